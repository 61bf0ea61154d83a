package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.StateMachineCommand;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a new member whose snapshot transfer is interrupted. */
@Tag("clusters")
class SnapshotInterruptionTest extends InProcessCluster {
  private static final int VALUE_BYTES = 64 * 1024;
  private static final int KEYS = 200;
  private static final long CUT_BYTES = 8L << 20;

  /**
   * What the member has on disk at the interruption; the remaining bytes may still be in transit.
   */
  private static final long KEPT_BYTES = 6L << 20;

  private static final long WHOLE_BYTES = (long) KEYS * VALUE_BYTES;

  /** The additional bytes that may be sent: small rows, pages that are not full, and heartbeats. */
  private static final long SMALL_BYTES = 1L << 20;

  private static final long WRITE_EVERY_MILLIS = 20;

  private final Random random = new Random(5);
  private final ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
  private int written;
  private CuttingProxy proxy;

  @AfterEach
  void close() throws Exception {
    writer.shutdownNow();
    proxy.close();
  }

  private CompletionStage<?> putLarge(Node node, int number) {
    byte[] value = new byte[VALUE_BYTES];
    random.nextBytes(value);
    Bytes key = Bytes.utf8("large" + number);
    KvOp put = new KvOp.Put(key, Bytes.wrap(value), 0, false, false, false);
    return node.requests().propose(new StateMachineCommand.Write(put));
  }

  /** Like {@link #bootstrapAndHold}, and then disconnects the transfer. */
  private void bootstrapAndDisconnect() throws IOException {
    bootstrapAndHold();
    proxy.disconnect();
  }

  /** Starts three members with much data and continuous writes, and a fourth one behind a proxy. */
  private void bootstrapAndHold() throws IOException {
    bootstrap(3);
    Node first = leader();
    for (int i = 0; i < KEYS; i++) {
      join(putLarge(first, i));
    }
    writer.scheduleWithFixedDelay(this::writeOne, 0, WRITE_EVERY_MILLIS, TimeUnit.MILLISECONDS);
    ClusterMember real = member(4, false);
    proxy = new CuttingProxy(portOf(real));
    listens.put(4L, portOf(real));
    proxy.holdAfter(CUT_BYTES);
    String url = "http://127.0.0.1:" + proxy.port();
    members.put(4L, new ClusterMember(4, "m4", List.of(url), List.of(), true));
    add(members.get(4L));
    start(4, new ArrayList<>(members.values()), true);
    await().until(proxy::holds);
    await().until(() -> bytesKept() >= KEPT_BYTES);
  }

  /** The size of the store that member 4 builds; 0 if there is none. */
  private long bytesKept() {
    return dir.resolve("m4/store/import-partial/data.mdb").toFile().length();
  }

  private void writeOne() {
    written++;
    try {
      nodes.values().stream()
          .filter(node -> node.state().isLeader())
          .findFirst()
          .ifPresent(node -> put(node, "small" + written % 50, "v" + written));
    } catch (RuntimeException e) {
      // The leader has stopped.
      assertThat(e).isNotNull();
    }
  }

  private void compactNow() {
    join(leader().requests().propose(new StateMachineCommand.Compact(leader().revision() - 5)));
    join(leader().maintenance().whenCompacted());
  }

  private void awaitOnlyTheRest() {
    Node fourth = nodes.get(4L);
    await().until(() -> join(leader().cluster().progressOf(4)) >= 90);
    writer.shutdown();
    await().until(writer::isTerminated);
    assertThat(hash(fourth)).isNotZero();
    await().until(() -> hash(fourth) == hash(leader()));
    assertThat(proxy.passed()).isLessThan(WHOLE_BYTES - KEPT_BYTES + SMALL_BYTES);
    assertThat(keys(fourth)).isEqualTo(keys(leader()));
  }

  @Test
  void sendsOnlyTheRestAfterADisconnection() throws IOException {
    bootstrapAndDisconnect();
    proxy.restore();
    awaitOnlyTheRest();
  }

  private void moveLeaderAway() {
    long old = leader().memberId();
    long transferee = nodes.keySet().stream().filter(id -> id != old && id != 4).findFirst().get();
    moveLeader(transferee);
    await().until(() -> leader().memberId() == transferee);
  }

  @Test
  void newLeaderSendsTheRestForADeposedSender() throws IOException {
    bootstrapAndHold();
    moveLeaderAway();
    proxy.resume();
    awaitOnlyTheRest();
  }

  @Test
  void newLeaderSendsTheRestAfterACompaction() throws IOException {
    bootstrapAndDisconnect();
    moveLeaderAway();
    compactNow();
    proxy.restore();
    awaitOnlyTheRest();
  }

  @Test
  void newLeaderSendsTheRestForAStoppedSender() throws IOException {
    bootstrapAndDisconnect();
    stop(leader().memberId());
    compactNow();
    proxy.restore();
    awaitOnlyTheRest();
  }

  @Test
  void restartedReceiverNeedsOnlyTheRest() throws IOException {
    bootstrapAndDisconnect();
    stop(4);
    compactNow();
    start(4, new ArrayList<>(members.values()), true);
    proxy.restore();
    awaitOnlyTheRest();
  }
}
