package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.Availability.State;
import io.quorate.simulator.member.SimDisk;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** When a member sends its clients to others. */
class AvailabilityTest extends SimulatedCluster {
  private static final Duration LONG = Duration.ofSeconds(15);

  private SimDisk disk(Node node) {
    return machines.get(node.memberId()).disk();
  }

  private static State state(Node node) {
    return node.availability().state();
  }

  private boolean allServe() {
    return nodes.values().stream().allMatch(node -> state(node) == State.SERVING);
  }

  private void startThree() {
    bootstrap(3);
    putMany(1);
    pass(Duration.ofSeconds(1));
  }

  @Test
  void aMemberWithAFullDiskWithdrawsAtOnceAndComesBack() {
    startThree();
    Node full = follower();
    BooleanSupplier hasWithdrawn = full.availability().trackWithdrawal();
    disk(full).setRoom(SimDisk.Room.FULL);
    putMany(1);
    pass(Duration.ofMillis(300));
    assertHolds(LONG, () -> state(full) == State.WITHDRAWN);
    disk(full).setRoom(SimDisk.Room.AMPLE);
    await(this::allServe);
    put(full, "k", "v");
    assertThat(hasWithdrawn.getAsBoolean()).isTrue();
    assertThat(full.availability().trackWithdrawal().getAsBoolean()).isFalse();
  }

  @Test
  void aMemberWithAHungDiskWithdrawsOnlyOnceCallsWouldTimeOut() {
    startThree();
    Node hung = follower();
    disk(hung).isHung = true;
    putMany(3);
    pass(Duration.ofMillis(1500));
    assertHolds(Duration.ofSeconds(4), () -> state(hung) == State.LAGGING);
    await(() -> state(hung) == State.WITHDRAWN);
    disk(hung).isHung = false;
    await(this::allServe);
  }

  @Test
  void aMemberThatIsCutOffNeverWithdraws() {
    startThree();
    Node alone = leader();
    world.network().isolate(Set.of(alone.memberId()), members.keySet());
    pass(Duration.ofSeconds(3));
    assertHolds(LONG, () -> state(alone) == State.ISOLATED);
    world.network().endFaults();
    await(this::allServe);
  }

  @Test
  void twoOfFiveThatAreCutOffTogetherAreBothIsolated() {
    bootstrap(5);
    putMany(1);
    Node one = leader();
    Node other = follower();
    world.network().isolate(Set.of(one.memberId(), other.memberId()), members.keySet());
    pass(Duration.ofSeconds(8));
    assertHolds(LONG, () -> state(one) == State.ISOLATED && state(other) == State.ISOLATED);
  }

  @Test
  void aMemberThatOnlyLacksTheLeaderStaysToSaySo() {
    startThree();
    Node cut = follower();
    world.network().isolate(Set.of(cut.memberId()), Set.of(cut.memberId(), leader().memberId()));
    await(() -> state(cut) == State.LAGGING);
    assertHolds(LONG, () -> state(cut) == State.LAGGING);
  }

  @Test
  void nobodyWithdrawsIfAllHaveTheSameTrouble() {
    startThree();
    nodes.values().forEach(node -> disk(node).setRoom(SimDisk.Room.FULL));
    beginPut(leader(), "k", "v");
    pass(LONG);
    assertHolds(LONG, this::allServe);
  }

  @Test
  void aMemberThatTheOthersNeedKeepsItsClients() {
    bootstrap(2);
    kill(follower().memberId());
    assertHolds(LONG, this::allServe);
  }

  @Test
  void aMemberThatIsSteadilySlowKeepsItsClients() {
    startThree();
    Node slow = follower();
    for (int round = 0; round < 4; round++) {
      disk(slow).isHung = true;
      putMany(3);
      CompletionStage<?> read = slow.requests().readIndex();
      pass(Duration.ofSeconds(2));
      assertThat(state(slow)).isEqualTo(round == 0 ? State.LAGGING : State.SERVING);
      disk(slow).isHung = false;
      join(read);
    }
  }
}
