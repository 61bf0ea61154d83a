package io.quorate.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.SeededRandom;
import io.quorate.platform.process.MemberProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The members are shell scripts that only print the ready message. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc")
class MemberProcessTest {
  private static final String READY = "echo '{\"msg\":\"" + MemberProcess.READY + "\"}'; ";

  @TempDir Path folder;

  private LocalCluster cluster;

  private LocalCluster cluster(int members, String script) throws IOException {
    MemberProgram program =
        new MemberProgram(
            List.of("sh", "-c", script, "sh"), MemberProgram.Kind.QUORATE, "of a test");
    cluster = LocalCluster.create(folder, LocalCluster.Setup.of(program, members, 1).withDisks(0));
    return cluster;
  }

  @AfterEach
  void close() throws IOException {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void isStartedWithTheFlagsOfEtcdAndThePortsOfItsProxies() throws IOException {
    List<MemberProcess> members = cluster(2, "echo \"$@\"; " + READY + "exec sleep 1000").members();
    cluster.startAll();
    MemberProcess first = members.get(0);
    assertThat(first.logTail())
        .contains("--name m1 --data-dir " + first.dataDir())
        .contains("--listen-client-urls " + first.directEndpoint())
        .contains("--advertise-client-urls " + first.endpoint())
        .contains("--initial-advertise-peer-urls " + first.peerUrl())
        .contains("m1=" + first.peerUrl() + ",m2=" + members.get(1).peerUrl())
        .contains("--initial-cluster-state new")
        .contains("--fleet-port ");
    assertThat(first.endpoint()).isNotEqualTo(first.directEndpoint());
  }

  @Test
  void pausesAndResumesAMember() throws IOException {
    MemberProcess member = cluster(1, READY + "exec sleep 1000").members().get(0);
    member.start();
    assertThat(member.isPaused()).isFalse();
    member.pause();
    assertThat(member.isPaused()).isTrue();
    assertThat(Processes.states(member.pid())).containsOnly("T");
    member.resume();
    assertThat(member.isPaused()).isFalse();
    assertThat(member.isAlive()).isTrue();
  }

  @Test
  void killEndsAPausedMemberAndTerminateARunningOne() throws IOException {
    MemberProcess member = cluster(1, READY + "exec sleep 1000").members().get(0);
    member.start();
    member.pause();
    member.kill();
    assertThat(member.isAlive()).isFalse();
    assertThat(member.process().exitValue()).isEqualTo(128 + 9);
    member.start();
    member.terminate();
    assertThat(member.process().exitValue()).isEqualTo(128 + 15);
  }

  @Test
  void failedStartContainsTheOutput() throws IOException {
    MemberProcess member = cluster(1, "echo it is broken; exit 3").members().get(0);
    assertThatThrownBy(member::start)
        .isInstanceOf(IOException.class)
        .hasMessageContaining("m1 exited before it was ready")
        .hasMessageContaining("it is broken");
    assertThat(member.process().exitValue()).isEqualTo(3);
  }

  @Test
  void readyOfAnEarlierRunDoesNotCount() throws IOException {
    String once = "[ -e \"$4\" ] && exit 4; mkdir -p \"$4\"; " + READY + "exec sleep 1000";
    MemberProcess member = cluster(1, once).members().get(0);
    member.start();
    member.kill();
    assertThatThrownBy(member::start).hasMessageContaining("exited before it was ready");
  }

  @Test
  void reportsAStartThatTakesTooLong() throws IOException {
    MemberProcess member = cluster(1, "exec sleep 1000").members().get(0);
    member.launch();
    assertThatThrownBy(() -> member.awaitReady(Duration.ofMillis(100)))
        .hasMessageContaining("m1 is not ready within PT0.1S");
    assertThatThrownBy(member::launch).hasMessage("m1 is already running");
  }

  @Test
  void refusesToFlipBitsOfARunningMember() throws IOException {
    MemberProcess member = cluster(1, READY + "exec sleep 1000").members().get(0);
    member.start();
    assertThatThrownBy(() -> member.flip(BitFlip.FileKind.LOG, new SeededRandom(1)))
        .hasMessageContaining("m1 is running");
  }

  @Test
  void plainFolderRefusesDiskFaults() throws IOException {
    MemberProcess member = cluster(1, READY + "exec sleep 1000").members().get(0);
    String why = "the disk is a plain directory: no image was requested";
    assertThat(member.disk().missing()).hasValue(why);
    assertThatThrownBy(() -> member.disk().fill()).hasMessage(why);
    assertThatThrownBy(() -> member.disk().freeze(Duration.ofSeconds(1))).hasMessage(why);
    assertThatThrownBy(() -> cluster.cutPower(List.of(member))).hasMessage(why);
  }

  @Test
  void addsAndRemovesMembers() throws IOException {
    cluster(2, "echo \"$@\"; " + READY + "exec sleep 1000");
    cluster.startAll();
    MemberProcess third = cluster.add();
    third.start();
    assertThat(third.name()).isEqualTo("m3");
    assertThat(third.logTail())
        .contains("--initial-cluster-state existing")
        .contains("m1=" + cluster.member("m1").peerUrl())
        .contains("m3=" + third.peerUrl());
    cluster.remove(third);
    assertThat(third.isAlive()).isFalse();
    assertThat(cluster.members()).extracting(MemberProcess::name).containsExactly("m1", "m2");
    assertThatThrownBy(() -> cluster.network().block("m1", "m3"))
        .hasMessageContaining("m3 is not in the network");
  }

  @Test
  void closeLeavesNothingAndIsFinal() throws IOException {
    cluster(2, READY + "exec sleep 1000");
    cluster.startAll();
    List<MemberProcess> members = cluster.members();
    cluster.close();
    assertThat(members).noneMatch(MemberProcess::isAlive);
    assertThatThrownBy(members.get(0)::launch).hasMessage("m1 is closed");
  }

  @Test
  void cleanUpEndsWhatAKilledHarnessLeft() throws Exception {
    MemberProcess member = cluster(1, READY + "exec sleep 1000").members().get(0);
    member.start();
    // The cleanup does not depend on whether the harness that started the member is still running.
    assertThat(LocalCluster.cleanUpLeftovers(folder))
        .containsExactly("killed process " + member.pid());
    Awaitility.await().until(() -> !member.isAlive());
    assertThat(LocalCluster.cleanUpLeftovers(folder)).isEmpty();
  }

  @Test
  void cleanUpSparesAnotherProcessOfThatPid() throws Exception {
    MemberProcess member = cluster(1, READY + "exec sleep 1000").members().get(0);
    member.start();
    Path file = folder.resolve("m1").resolve(MemberProcess.PID_FILE);
    Files.writeString(file, member.pid() + " 1");
    assertThat(LocalCluster.cleanUpLeftovers(folder)).isEmpty();
    assertThat(member.isAlive()).isTrue();
  }
}
