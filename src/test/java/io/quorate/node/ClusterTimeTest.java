package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.mvcc.RevisionTimes;
import io.quorate.node.members.PeerCapabilities;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The times of revisions in a cluster whose clocks are wrong. */
class ClusterTimeTest extends SimulatedCluster {
  private static final Duration HOUR = Duration.ofHours(1);

  private long now() {
    return unixMillis() / 1_000;
  }

  /** Those of all revisions but the first. */
  private List<Long> times(Node node) {
    readIndex(node);
    return node.store()
        .tryRead(view ->
            LongStream.rangeClosed(2, view.revision())
                .mapToObj(new RevisionTimes(view)::secondsOf)
                .toList());
  }

  /** Waits until all members agree on the right time. */
  private void awaitAgreement() {
    for (Node node : nodes.values()) {
      PeerCapabilities peers = node.cluster().capabilities();
      await(() -> Math.abs(peers.agreedSeconds() - now()) <= 1);
    }
  }

  @Test
  void leadersWhoseClocksAreAnHourOffAreOutvoted() {
    skews.put(2L, HOUR);
    skews.put(3L, HOUR.negated());
    bootstrap(3);
    awaitAgreement();
    for (long leader = 1; leader <= 3; leader++) {
      moveLeader(leader);
      for (Node through : nodes.values()) {
        pass(Duration.ofSeconds(1));
        long before = now();
        put(through, "a", "1");
        List<Long> times = times(through);
        assertThat(times.get(times.size() - 1)).isBetween(before - 1, now() + 1);
      }
    }
    List<Long> times = times(leader());
    assertThat(times).hasSize(9).isSorted();
    assertThat(nodes.values()).allSatisfy(node -> assertThat(times(node)).isEqualTo(times));
  }

  @Test
  void oneWrongClockGivesNoWrongTimeWhileMembersRestart() {
    bootstrap(3);
    awaitAgreement();
    put(leader(), "a", "1");
    Random random = new Random(1);
    Set<Boolean> known = new TreeSet<>();
    for (int round = 0; round < 12; round++) {
      boolean isThirdDown = round % 2 == 0;
      skews.put(
          1L, HOUR.multipliedBy(random.nextInt(1, 9_000) * (random.nextBoolean() ? 1L : -1L)));
      if (isThirdDown) {
        stop(3);
      } else {
        start(3);
      }
      boolean isThirdForgotten = round % 4 == 2;
      if (isThirdForgotten) {
        restart(2);
      }
      restart(1);
      moveLeader(1);
      for (int puts = 0; puts < 3; puts++) {
        put(leader(), "a", "1");
        List<Long> times = times(leader());
        long time = times.get(times.size() - 1);
        known.add(time != RevisionTimes.UNKNOWN);
        assertThat(time == RevisionTimes.UNKNOWN ? now() : time).isBetween(now() - 2, now() + 1);
        pass(Duration.ofMillis(700));
      }
      assertThat(leader().cluster().capabilities().agreedSeconds() == RevisionTimes.UNKNOWN)
          .isEqualTo(isThirdForgotten);
    }
    assertThat(known).hasSize(2);
    assertThat(times(leader()).get(0)).isPositive();
  }

  @Test
  void timesSurviveDefragmentationRestartAndASnapshot() {
    bootstrap(1);
    for (int hours = 0; hours < 3; hours++) {
      skews.put(1L, HOUR.multipliedBy(hours));
      put(leader(), "a", "1");
    }
    List<Long> times = times(leader());
    assertThat(times).doesNotHaveDuplicates().doesNotContain(RevisionTimes.UNKNOWN);
    join(leader().maintenance().defragment());
    stop(1);
    assertThat(times(start(1, List.of(members.get(1L)), false))).isEqualTo(times);

    add(2, true);
    Node learner = startJoining(2);
    await(() -> learner.revision() == 4);
    assertThat(times(learner)).isEqualTo(times);
  }

  @Test
  void aClockThatDriftsIsOutvotedWithoutANewConnection() {
    bootstrap(3);
    awaitAgreement();
    pass(Duration.ofSeconds(5));
    // A drift moves the monotonic clock too, so to member 1 it seems that the others have moved.
    skews.put(2L, HOUR);
    skews.put(3L, HOUR);
    pass(Duration.ofMinutes(2));
    PeerCapabilities drifted = nodes.get(1L).cluster().capabilities();
    await(() -> Math.abs(drifted.unixSeconds() - now() - HOUR.toSeconds()) <= 1);
  }

  @Test
  void aNewClusterRecordsTimesAlthoughAFounderHasNotStarted() {
    declareVoters(3);
    start(1);
    start(2);
    awaitAgreement();
    put(leader(), "a", "1");
    assertThat(times(leader()).get(0)).isBetween(now() - 2, now() + 1);
  }
}
