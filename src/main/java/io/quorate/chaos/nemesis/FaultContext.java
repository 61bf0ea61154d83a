package io.quorate.chaos.nemesis;

import io.quorate.chaos.cluster.LocalCluster;
import io.quorate.chaos.cluster.MemberEndpoint;
import io.quorate.chaos.cluster.MemberProcess;
import io.quorate.chaos.workload.HistoryRecorder;
import io.quorate.client.Client;
import io.quorate.client.wire.ChannelSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * What fault injectors work with.
 *
 * @param target the cluster
 * @param leaders knows the current leader
 * @param client a client of all members, through the network
 * @param login the user to log in as, if logins are on
 * @param recorder knows when the last write was answered
 * @param stopped a latch that opens if the run ends early
 */
record FaultContext(
    FaultTarget target,
    LeaderMonitor leaders,
    Client client,
    Optional<ChannelSettings.Credentials> login,
    HistoryRecorder recorder,
    CountDownLatch stopped) {
  private static final long POLL_MILLIS = 20;

  /** Returns the local cluster, which faults of processes, disks and the network need. */
  LocalCluster cluster() {
    if (target instanceof LocalFaultTarget local) {
      return local.cluster();
    }
    throw new IllegalStateException("the harness did not start this cluster");
  }

  /** Returns a random member. */
  MemberEndpoint anyEndpoint(Random random) {
    List<MemberEndpoint> members = target.members();
    return members.get(random.nextInt(members.size()));
  }

  /** Returns the leader, or a random member if there is none. */
  MemberEndpoint leaderEndpoint(Random random) {
    return leaders
        .leader()
        .flatMap(name -> target.members().stream().filter(it -> it.name().equals(name)).findFirst())
        .orElseGet(() -> anyEndpoint(random));
  }

  /** Returns a random follower. */
  MemberEndpoint followerEndpoint(Random random) {
    MemberEndpoint leader = leaderEndpoint(random);
    List<MemberEndpoint> others =
        target.members().stream().filter(each -> !each.name().equals(leader.name())).toList();
    return others.isEmpty() ? leader : others.get(random.nextInt(others.size()));
  }

  /** Returns a random local member. */
  MemberProcess any(Random random) {
    return cluster().member(anyEndpoint(random).name());
  }

  /** Returns the local leader, or a random member if there is none. */
  MemberProcess leader(Random random) {
    return cluster().member(leaderEndpoint(random).name());
  }

  /** Returns a random local follower. */
  MemberProcess follower(Random random) {
    return cluster().member(followerEndpoint(random).name());
  }

  /** Returns all local members in random order. */
  List<MemberProcess> shuffled(Random random) {
    List<MemberProcess> members = new ArrayList<>(cluster().members());
    Collections.shuffle(members, random);
    return members;
  }

  List<String> names() {
    return target.members().stream().map(MemberEndpoint::name).toList();
  }

  /** Sleeps, but ends early with the run. */
  void sleep(Duration time) throws InterruptedException {
    stopped.await(time.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Waits for a condition and returns whether it was met in time. */
  boolean await(Duration within, BooleanSupplier isSo) throws InterruptedException {
    long deadline = System.nanoTime() + within.toNanos();
    while (!isSo.getAsBoolean()) {
      if (System.nanoTime() - deadline >= 0) {
        return false;
      }
      // Do not wait for the latch: it stays open after an early end, and this loop would spin.
      Thread.sleep(POLL_MILLIS);
    }
    return true;
  }
}
