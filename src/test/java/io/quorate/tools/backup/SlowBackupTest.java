package io.quorate.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Backups whose steps outlast the history, in virtual time. */
class SlowBackupTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration COMPACTION_INTERVAL = Duration.ofSeconds(90);

  private final MemoryTarget target = new MemoryTarget();
  private final OneKeyCluster cluster = new OneKeyCluster();
  private final List<String> notes = new ArrayList<>();
  private int proofs;

  /** Each run is a new process, as under a CronJob. */
  private BackupPart run() throws IOException {
    cluster.write();
    Clock clock = ((InstantSource) () -> cluster.time).withZone(ZoneOffset.UTC);
    BackupFiles files = new BackupFiles(target, Optional.empty());
    return new Backup(files, cluster, cluster, Duration.ofDays(1), clock, notes::add).run();
  }

  private void pass(Duration time) {
    for (Instant end = cluster.time.plus(time); cluster.time.isBefore(end); cluster.compact()) {
      cluster.time = cluster.time.plus(COMPACTION_INTERVAL);
    }
  }

  private List<Chain> chains() {
    return Chain.of(target.listing().parts());
  }

  @Test
  void aBaseOfAnHourIsDatedByItsSnapshotAndFollowedByChanges() throws Exception {
    Instant begun = cluster.time;
    cluster.duringSnapshot = () -> pass(HOUR);
    target.fault = request -> pass(request.matches("write .*base") ? HOUR : Duration.ZERO);
    assertThat(run().time()).isEqualTo(begun);
    assertThat(run().isBase()).isFalse();
    assertThat(chains()).singleElement().returns(cluster.revision(), Chain::revision);
    assertThat(notes).isEmpty();
  }

  @Test
  void aScheduledBaseOfAnHourLeavesNoRevisionOut() throws Exception {
    run();
    cluster.time = cluster.time.plus(Duration.ofDays(1));
    cluster.afterProof = () -> pass(proofs++ == 0 ? HOUR : Duration.ZERO);
    cluster.duringSnapshot = () -> pass(HOUR);
    run();
    run();
    List<Chain> chains = chains();
    assertThat(chains).hasSize(2);
    assertThat(chains.get(0).revision()).isEqualTo(chains.get(1).base().revision());
    assertThat(chains.get(1).revision()).isEqualTo(cluster.revision());
  }

  @Test
  void aChainContinuesAlthoughEveryProofOutlastsTheHistory() throws Exception {
    run();
    cluster.afterProof =
        () -> {
          proofs++;
          pass(HOUR);
        };
    for (int i = 0; i < 3; i++) {
      assertThat(run().revision()).isEqualTo(cluster.revision());
    }
    assertThat(chains()).hasSize(1);
    assertThat(proofs).isEqualTo(3);
  }

  @Test
  void changesAreDatedByTheBeginningOfTheirProof() throws Exception {
    run();
    cluster.time = cluster.time.plusSeconds(60);
    Instant begun = cluster.time;
    cluster.afterProof = () -> cluster.time = begun.plusSeconds(3);
    assertThat(run().time()).isEqualTo(begun);
  }

  @Test
  void provesTheHistoryAgainAfterTheWatchWasInterrupted() throws Exception {
    run();
    cluster.afterProof =
        () -> {
          if (proofs++ == 0) {
            pass(HOUR);
            cluster.interruptions++;
          }
        };
    run();
    assertThat(proofs).isEqualTo(2);
  }

  @Test
  void storesNoChangesOfAnotherHistoryAfterABase() throws Exception {
    cluster.write();
    target.fault =
        request -> {
          if (request.matches("read .*base") && proofs++ == 0) {
            cluster.returnTo(1);
            cluster.write();
            cluster.write();
          }
        };
    BackupPart base = run();
    assertThat(target.listing().parts()).containsExactly(base);
    assertThat(target.listing().isMarked(base)).isTrue();
  }

  @Test
  void endsOnceTheLatencyOfTheTargetIsAllThatIsLeft() throws Exception {
    cluster.duringSnapshot = () -> pass(HOUR);
    target.fault = request -> cluster.time = cluster.time.plusSeconds(4);
    run();
    assertThat(chains().get(0).changes()).hasSize(2);
    assertThat(notes).isEmpty();
  }

  @Test
  void warnsIfTheTargetIsSlowerThanTheWrites() throws Exception {
    cluster.duringSnapshot = () -> pass(HOUR);
    target.fault = request -> pass(request.startsWith("write") ? HOUR : Duration.ZERO);
    run();
    assertThat(notes)
        .containsExactly("Warning: the cluster writes faster than its changes are stored");
  }
}
