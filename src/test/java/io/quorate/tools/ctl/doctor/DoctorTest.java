package io.quorate.tools.ctl.doctor;

import static io.quorate.tools.ctl.doctor.DoctorRun.ctl;
import static io.quorate.tools.ctl.doctor.DoctorRun.doctor;
import static io.quorate.tools.ctl.doctor.DoctorRun.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.Quorate;
import io.quorate.embedded.QuorateOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code doctor} at members in this JVM. {@code DoctorIT} has the faults that need processes. */
class DoctorTest {
  @Test
  @Tag("clusters")
  void findsAHealthyClusterThenADeadMemberThenALostQuorum() {
    QuorateOptions three = QuorateOptions.defaults().withMembers(3);
    try (Quorate cluster = Quorate.start(three.withFlags("--unsafe-no-fsync"))) {
      Object endpoint = cluster.endpoints().get(0);
      DoctorRun healthy = until(run -> assertThat(run.exit()).as(run.out()).isZero(), endpoint);
      assertThat(healthy.out())
          .containsOnlyOnce("leader  Quorate")
          .contains("ADVICE NoPassword", "ADVICE CompactionOff", "NOT CHECKED backups")
          .endsWith("No problem found in what was checked.\n");

      cluster.members().get(2).kill();
      DoctorRun dead = until(DoctorRun.finds("QuorateMemberDown"), endpoint);
      assertThat(dead.exit()).isOne();
      assertThat(dead.text())
          .contains(cluster.members().get(2).name() + " is down or cut off", "Connection refused");

      cluster.members().get(1).kill();
      DoctorRun lost =
          until(
              DoctorRun.finds("QuorateNoLeader", "QuorateMemberDown"),
              endpoint,
              "--command-timeout=2s");
      assertThat(lost.text()).contains("1 of 3 voters respond, and 2 are needed");
    }
  }

  @Test
  void endsIfTheOnlyEndpointIsSilent() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 9, InetAddress.getLoopbackAddress())) {
      DoctorRun run = doctor("127.0.0.1:" + silent.getLocalPort(), "--command-timeout=200ms");
      assertThat(run.exit()).isOne();
      assertThat(run.problems()).containsExactly("QuorateNoLeader", "QuorateMemberDown");
      assertThat(run.out()).contains("NOT CHECKED the health of members");
    }
  }

  @Test
  void refusesWrongArgumentsBeforeItConnects() {
    for (String wrong :
        List.of("extra", "--window=-1s", "--backup=s3://b", "--backup-max-age=0s")) {
      // No endpoint: a run that got further would fail with another text.
      assertThat(ctl(" ", "doctor", wrong).err()).containsPattern("Error: (doctor command|--)");
    }
  }
}
