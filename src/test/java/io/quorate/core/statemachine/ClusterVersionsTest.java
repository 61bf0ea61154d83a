package io.quorate.core.statemachine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.EtcdException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of cluster versions. The refusals are those of etcd 3.7.3. */
class ClusterVersionsTest {
  private static final ClusterVersion V35 = new ClusterVersion(3, 5);
  private static final ClusterVersion V36 = new ClusterVersion(3, 6);
  private static final ClusterVersion V37 = new ClusterVersion(3, 7);
  private static final ClusterVersions AT_37 = new ClusterVersions(V37, Optional.empty());
  private static final ClusterVersions FROM_37 = new ClusterVersions(V37, Optional.of(V36));
  private static final ClusterVersions AT_36 = new ClusterVersions(V36, Optional.of(V36));

  @ParameterizedTest
  @ValueSource(strings = {"3.6", "3.6.0", "3.6.12", "3.6.0-rc.1", "3.6.0+linux", "3.6.0-a+b"})
  void readsWhatEtcdReads(String text) {
    assertThat(ClusterVersion.parse(text)).isEqualTo(V36);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "3", "v3.6", "3.6.", "3.6-rc", "3.x", "3.6.0.0", " 3.6"})
  void refusesWhatEtcdRefuses(String text) {
    assertThatThrownBy(() -> ClusterVersion.parse(text))
        .hasMessage("etcdserver: wrong downgrade target version format");
  }

  @Test
  void downgradesByOneMinorVersionOnly() {
    AT_37.checkDowngrade(V36);
    assertRefused(AT_37, V37, "etcdserver: invalid downgrade target version");
    assertRefused(AT_37, V35, "etcdserver: invalid downgrade target version");
    assertRefused(FROM_37, V36, "etcdserver: cluster has a downgrade job in progress");
    assertRefused(AT_36, V36, "etcdserver: invalid downgrade target version");
    assertRefused(AT_36, V35, "etcdserver: cluster has a downgrade job in progress");
  }

  private static void assertRefused(ClusterVersions versions, ClusterVersion to, String text) {
    assertThatThrownBy(() -> versions.checkDowngrade(to))
        .isInstanceOf(EtcdException.class)
        .hasMessage(text);
  }

  @Test
  void followsTheLowestMemberUnlessItIsDowngraded() {
    ClusterVersions old = new ClusterVersions(V36, Optional.empty());
    assertThat(old.next(List.of(V37, V37))).contains(V37);
    assertThat(old.next(List.of(V37, V36))).isEmpty();
    assertThat(AT_37.next(List.of(V37, V36))).isEmpty();
    assertThat(FROM_37.next(List.of(V37, V37))).contains(V36);
    assertThat(AT_36.next(List.of(V37, V36))).isEmpty();
  }

  @Test
  void downgradeEndsOnceEveryMemberHasTheTarget() {
    assertThat(AT_36.isDowngraded(List.of(V36, V37))).isFalse();
    assertThat(AT_36.isDowngraded(List.of(V36, V36))).isTrue();
    assertThat(AT_37.isDowngraded(List.of(V37))).isFalse();
  }

  @Test
  void survivesCheckpointAndRestart(@TempDir Path dir) {
    try (StateMachineHarness machine = new StateMachineHarness(dir)) {
      assertThat(machine.state().versions()).isEqualTo(ClusterVersions.INITIAL);
      machine.apply(new StateMachineCommand.SetDowngrade(Optional.of(V36)));
      machine.apply(new StateMachineCommand.SetClusterVersion(V36));
      machine.checkpoint();
      machine.restore();
      assertThat(machine.state().versions()).isEqualTo(AT_36);
      machine.apply(new StateMachineCommand.SetDowngrade(Optional.empty()));
      assertThat(machine.state().versions().downgradeTarget()).isEmpty();
    }
  }

  @Test
  void newerClusterStopsTheMember(@TempDir Path dir) {
    try (StateMachineHarness machine = new StateMachineHarness(dir)) {
      ClusterVersion newer =
          new ClusterVersion(
              ClusterVersion.SUPPORTED.major(), ClusterVersion.SUPPORTED.minor() + 1);
      assertThatThrownBy(() -> machine.apply(new StateMachineCommand.SetClusterVersion(newer)))
          .hasMessageContaining("invalid downgrade: the cluster version is " + newer);
    }
  }
}
