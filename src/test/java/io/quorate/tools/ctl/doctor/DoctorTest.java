package io.quorate.tools.ctl.doctor;

import static io.quorate.tools.ctl.doctor.DoctorRun.ctl;
import static io.quorate.tools.ctl.doctor.DoctorRun.doctor;
import static io.quorate.tools.ctl.doctor.DoctorRun.finds;
import static io.quorate.tools.ctl.doctor.DoctorRun.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Client;
import io.quorate.client.Maintenance.Alarm;
import io.quorate.client.blocking.BlockingClient;
import io.quorate.embedded.Quorate;
import io.quorate.embedded.QuorateOptions;
import io.quorate.tools.backup.BackupPart;
import io.quorate.tools.backup.MetricsFile;
import io.quorate.tools.cli.MigrationFence;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code doctor} at members in this JVM. {@code DoctorIT} has the faults that need processes. */
class DoctorTest {
  @Test
  void passesATrialAndFindsItsBackups(@TempDir Path folder) throws IOException {
    try (Quorate member = Quorate.start(QuorateOptions.defaults().withFlags("--unsafe-no-fsync"))) {
      Object endpoint = member.endpoints().get(0);
      assertThat(until(run -> assertThat(run.exit()).as(run.out()).isZero(), endpoint).out())
          .contains("leader  Quorate", "ADVICE NoPassword", "ADVICE CompactionOff")
          .contains("NOT CHECKED backups")
          .endsWith("No problem found in what was checked.\n");

      String fields = ctl(endpoint, "member", "list", "-w", "fields").out();
      long cluster = Long.parseUnsignedLong(fields.split("\\s+", -1)[2]);
      BackupPart old = BackupPart.base(cluster, 1, Instant.now().minus(Duration.ofHours(3)));
      Files.createFile(folder.resolve(old.name()));
      Files.createFile(folder.resolve(BackupPart.base(cluster + 1, 1, Instant.now()).name()));
      DoctorRun late = until(finds("QuorateBackupTooOld"), endpoint, "--backup=" + folder);
      assertThat(late.text()).contains("is 3h old");
      assertThat(late.exit()).isOne();
    }
  }

  @Test
  void findsTheForceFlagAndAnApiServer() {
    try (Quorate member =
        Quorate.start(QuorateOptions.defaults().withFlags("--force-new-cluster"))) {
      Object endpoint = member.endpoints().get(0);
      // Whether the API server's first compaction is overdue depends on the uptime of this JVM.
      String withoutApiServer = "auto-compaction is off";
      until(run -> assertThat(run.text()).contains(withoutApiServer), endpoint);
      ctl(endpoint, "put", "/registry/masterleases/10.0.0.1", "v");
      until(
          run ->
              assertThat(run.text())
                  .contains("PROBLEM ForceFlagSet", "ADVICE VoterCount")
                  .doesNotContain(withoutApiServer),
          endpoint);
    }
  }

  @Test
  void readsTheTimeOfTheLastBackupFromAMetricsFile(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("backup.prom");
    assertThat(LastBackup.in(file, Optional.empty()).reason()).containsIgnoringCase("no such");
    Instant time = Instant.ofEpochSecond(1_800_000_000);
    MetricsFile.write(file, BackupPart.base(1, 1, time), true);
    assertThat(LastBackup.in(file, Optional.empty()).value()).contains(time);
    assertThat(LastBackup.in(folder, Optional.empty()).reason()).contains("no backup");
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

  @Test
  void knowsTheFenceOfAMigrationAndNeverAdvisesToLiftIt() {
    try (Quorate member = Quorate.start(QuorateOptions.defaults());
        Client client = Client.at(member.endpoints().get(0).toString()).open()) {
      Object endpoint = member.endpoints().get(0);
      BlockingClient.await(
          client.maintenance().raise(new Alarm(MigrationFence.MEMBER_ID, Alarm.Type.CORRUPT)));
      assertThat(until(finds("Fenced"), endpoint).text()).doesNotContain("disarm", "repair");
      BlockingClient.await(client.maintenance().raise(new Alarm(1, Alarm.Type.NOSPACE)));
      assertThat(until(finds("Fenced", "QuorateQuotaFull"), endpoint).text())
          .doesNotContain("disarm");
    }
  }
}
