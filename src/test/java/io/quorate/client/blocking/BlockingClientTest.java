package io.quorate.client.blocking;

import static io.quorate.testkit.Stages.failure;
import static io.quorate.testkit.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.quorate.base.EtcdError;
import io.quorate.base.WaitLimit;
import io.quorate.client.Change;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Compare;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Lease;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.Watcher;
import io.quorate.client.recipe.Mutex;
import io.quorate.client.recipe.RecipeException;
import io.quorate.testkit.InterceptingProxy;
import io.quorate.testkit.StoreFixture;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests {@link Client#blocking} with a real store. */
class BlockingClientTest extends StoreFixture {
  private BlockingClient store;

  @BeforeEach
  void open() {
    store = client.blocking();
  }

  @Test
  void returnsTheResultsOfTheClient() {
    long revision = store.put("a", "1").revision();
    assertThat(store.get("a")).map(KeyValue::modRevision).hasValue(revision);
    assertThat(store.txn(Txn.when(Compare.exists("a")).then(Put.of("b", "2"))).succeeded())
        .isTrue();
    assertThat(store.count(Interval.all())).isEqualTo(2);
    assertThat(store.delete("a").deleted()).isEqualTo(1);
    assertThat(store.range(Range.prefix("")).kvs()).map(KeyValue::keyText).containsExactly("b");
    Lease lease = store.lease(WaitLimit.MAX);
    assertThat(lease.isHeld()).isTrue();
    BlockingClient.await(lease.revoke());
    assertThat(store.async()).isSameAs(client);
  }

  @Test
  void throwsTheExceptionOfTheClientWithTheStackOfTheCaller() {
    assertThatThrownBy(() -> store.put(Put.of("k", "v").withLease(7)))
        .isInstanceOfSatisfying(
            ClientException.Refused.class,
            refused -> assertThat(refused.error()).hasValue(EtcdError.LEASE_NOT_FOUND))
        .satisfies(thrown ->
            assertThat(thrown.getStackTrace())
                .anyMatch(frame -> frame.getMethodName().startsWith("throwsTheException")));
  }

  @Test
  void interruptedWriteMayHaveBeenApplied() throws Exception {
    try (InterceptingProxy proxy = new InterceptingProxy(port);
        Client cut = clientAt(proxy.endpoint()).open()) {
      cut.blocking().get("k");
      proxy.dropResponseTo("marked");
      Waiter writer = Waiter.start(() -> cut.blocking().put("k", "marked"));
      await().until(() -> store.get("k").isPresent());
      assertThat(writer.interrupt())
          .isInstanceOf(ClientException.Interrupted.class)
          .hasMessageContaining("may have been applied");
    }
  }

  @Test
  void interruptedThreadSendsNothing() {
    Thread.currentThread().interrupt();
    Throwable thrown = catchThrowable(() -> store.put("k", "v"));
    assertThat(Thread.interrupted()).isTrue();
    assertThat(thrown).isInstanceOf(ClientException.Interrupted.class);
    store.put("later", "v");
    assertThat(store.get("k")).isEmpty();
  }

  @Test
  void interruptedGrantLeavesNoLease() throws Exception {
    try (InterceptingProxy proxy = new InterceptingProxy(port)) {
      proxy.disconnect();
      try (Client late = clientAt(proxy.endpoint()).open()) {
        List<Long> before = get(client.leases().list());
        long index = get(client.maintenance().status()).raft().index();
        Waiter granter = Waiter.start(() -> late.blocking().lease(Duration.ofDays(1)));
        assertThat(granter.interrupt()).isInstanceOf(ClientException.Interrupted.class);
        proxy.restore();
        // One entry grants the lease, and the next revokes it.
        await().until(() -> get(client.maintenance().status()).raft().appliedIndex() >= index + 2);
        await().until(() -> before.containsAll(get(client.leases().list())));
      }
    }
  }

  @Test
  void interruptedWaitForALockLeavesTheQueue() {
    Mutex mutex = Mutex.of(client, "lock", Duration.ofDays(1));
    Mutex.Held held = BlockingClient.await(mutex.acquire());
    Waiter contender = Waiter.start(() -> BlockingClient.await(mutex.acquire()));
    await().until(() -> store.count(Interval.prefix("lock/")) == 2);
    assertThat(contender.interrupt()).isInstanceOf(ClientException.Interrupted.class);
    await().until(() -> store.count(Interval.prefix("lock/")) == 1);
    assertThatThrownBy(() -> BlockingClient.await(mutex.acquire(Duration.ofMillis(1))))
        .isInstanceOf(RecipeException.TimedOut.class);
    BlockingClient.await(held.release());
  }

  @Test
  void sendsNothingFromAnIoThread() {
    CompletableFuture<Void> failed = new CompletableFuture<>();
    Watcher watcher =
        client.watch(Watch.of("w"), signal -> store.put("k", "v"), failed::completeExceptionally);
    assertThat(failure(failed))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("I/O thread");
    watcher.close();
    store.put("later", "v");
    assertThat(store.get("k")).isEmpty();
  }

  @Test
  void interruptEndsTheWaitOfACallAndOfACursor() throws Exception {
    try (InterceptingProxy proxy = new InterceptingProxy(port)) {
      proxy.disconnect();
      try (Client cut = clientAt(proxy.endpoint()).open();
          Cursor<KeyValue> kvs = cut.blocking().stream(Range.prefix(""))) {
        for (Runnable wait :
            List.<Runnable>of(() -> cut.blocking().get("k"), () -> kvs.iterator().next())) {
          assertThat(Waiter.start(wait).interrupt())
              .isInstanceOf(ClientException.Interrupted.class);
        }
      }
    }
  }

  @Test
  void watchHasEveryChangeAfterItsCreation() {
    for (int i = 0; i < 20; i++) {
      try (Cursor<WatchSignal> signals = store.watch(Watch.of("k"))) {
        long revision = store.put("k", "v").revision();
        assertThat(signals.poll(WaitLimit.MAX).orElseThrow().changes())
            .map(Change::revision)
            .containsExactly(revision);
      }
    }
  }

  @Test
  void cursorsThrowWhenTheirRevisionIsCompacted() {
    long old = store.put("k", "1").revision();
    store.compact(store.put("k", "2").revision(), false);
    try (Cursor<KeyValue> kvs = store.stream(Range.prefix("").at(old));
        Cursor<WatchSignal> signals = store.watch(Watch.of("k").at(old))) {
      assertThatThrownBy(() -> kvs.iterator().next()).isInstanceOf(ClientException.Compacted.class);
      assertThatThrownBy(() -> signals.iterator().next())
          .isInstanceOfSatisfying(
              ClientException.Compacted.class,
              compacted -> assertThat(compacted.revision()).isEqualTo(old + 1));
    }
  }

  @Test
  void closingTheClientEndsAWaitingCursor() {
    Client own = clientAt(endpoint()).open();
    try (Cursor<WatchSignal> signals = own.blocking().watch(Watch.of("k"))) {
      Waiter reader = Waiter.start(() -> signals.forEach(signal -> {}));
      own.close();
      assertThat(failure(reader.done())).isInstanceOf(ClientException.Closed.class);
    }
  }
}
