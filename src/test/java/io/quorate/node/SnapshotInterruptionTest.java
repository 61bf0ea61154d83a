package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.simulator.VirtualTime;
import io.quorate.simulator.member.SimMachine;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a new member whose snapshot transfer is interrupted, under continuous writes. */
@Tag("slow")
class SnapshotInterruptionTest extends SimulatedCluster {
  private static final int VALUE_BYTES = 32 * 1024;
  private static final int KEYS = 100;
  private static final long WHOLE_BYTES = (long) KEYS * VALUE_BYTES;
  private static final long CUT_BYTES = 2L << 20;

  /** The additional bytes that may be sent: small rows, and the chunks that were in transit. */
  private static final long EXTRA_BYTES = CUT_BYTES / 2;

  private static final long WRITE_EVERY = 20 * VirtualTime.MILLIS;

  private SimMachine receiver;
  private boolean writing = true;

  /** Starts three members with much data, and runs until a fourth one has a part of it. */
  private void beginTransfer() {
    bootstrap(3);
    for (int i = 0; i < KEYS; i++) {
      put(leader(), "large" + i, String.valueOf(i % 10).repeat(VALUE_BYTES));
    }
    write(0);
    add(4, true);
    startJoining(4);
    receiver = machines.get(4L);
    stepUntil(() -> receiver.snapshotBytes >= CUT_BYTES);
  }

  private void write(int number) {
    if (writing) {
      nodes.values().stream()
          .filter(node -> node.state().isLeader())
          .forEach(node -> beginPut(node, "small" + number % 50, "v" + number));
      world.time().after(WRITE_EVERY, () -> write(number + 1));
    }
  }

  private void beginAndDisconnect() {
    beginTransfer();
    world.network().isolate(Set.of(4L), members.keySet());
    // The receiver gives the transfer up after a second.
    pass(Duration.ofSeconds(2));
  }

  private void moveLeaderAway() {
    moveLeader(leader().memberId() % 3 + 1);
  }

  private void compactNow() {
    propose(leader(), new StateMachineCommand.Compact(leader().revision() - 5));
    join(leader().maintenance().whenCompacted());
  }

  private void awaitOnlyTheRest() {
    assertThat(receiver.snapshotBytes).isLessThan(WHOLE_BYTES);
    world.network().endFaults();
    receiver.process().pause(false);
    Node fourth = nodes.get(4L);
    await(() -> fourth.revision() > KEYS);
    writing = false;
    put(leader(), "last", "v");
    assertThat(hash(fourth)).isEqualTo(hash(leader()));
    assertThat(keys(fourth)).isEqualTo(keys(leader()));
    assertThat(receiver.snapshotBytes).isBetween(WHOLE_BYTES, WHOLE_BYTES + EXTRA_BYTES);
  }

  @Test
  void sendsOnlyTheRestAfterADisconnection() {
    beginAndDisconnect();
    awaitOnlyTheRest();
  }

  @Test
  void newLeaderSendsTheRestForADeposedSender() {
    beginTransfer();
    receiver.process().pause(true);
    moveLeaderAway();
    awaitOnlyTheRest();
  }

  @Test
  void newLeaderSendsTheRestAfterACompaction() {
    beginAndDisconnect();
    moveLeaderAway();
    compactNow();
    awaitOnlyTheRest();
  }

  @Test
  void newLeaderSendsTheRestForAStoppedSender() {
    beginAndDisconnect();
    stop(leader().memberId());
    compactNow();
    awaitOnlyTheRest();
  }

  @Test
  void restartedReceiverNeedsOnlyTheRest() {
    beginAndDisconnect();
    stop(4);
    compactNow();
    startJoining(4);
    awaitOnlyTheRest();
  }
}
