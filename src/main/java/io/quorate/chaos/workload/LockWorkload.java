package io.quorate.chaos.workload;

import io.quorate.chaos.check.LockRules;
import io.quorate.chaos.history.Fact;
import io.quorate.client.LeaseState;
import io.quorate.client.recipe.DistributedLock;
import io.quorate.client.recipe.DistributedReadWriteLock;
import io.quorate.client.recipe.DistributedSemaphore;
import io.quorate.client.recipe.Mutex;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Acquires a lock or a permit, writes keys guarded by its fencing token, and releases it. Some
 * holders lose their key or their lease instead, and then do nothing until they notice.
 */
final class LockWorkload implements Workload {
  private static final Duration TTL = Duration.ofSeconds(5);
  private static final Duration WITHIN = Duration.ofSeconds(5);
  private static final Duration NOTICE_WITHIN = LockRules.NOTICE_MAX.plusSeconds(2);
  private static final int LOCKS = 2;
  private static final int PERMITS = 2;
  private static final int WRITES_MAX = 4;

  /** One of so many acquisitions is tried, one is cancelled, one is evicted, and one disagrees. */
  private static final int RARELY = 8;

  /** A lock to acquire, with the most holders at a time. */
  private record Choice(String name, DistributedLock lock, int holdersMax) {}

  private final RecordingClient client;
  private final RandomGenerator random;
  private final Supplier<Choice> choices;
  private final List<CompletableFuture<?>> unnoticed = new ArrayList<>();
  private long count;

  private LockWorkload(RecordingClient client, RandomGenerator random, Supplier<Choice> choices) {
    this.client = client;
    this.random = random;
    this.choices = choices;
  }

  static Workload mutex(RecordingClient client, RandomGenerator random) {
    return new LockWorkload(
        client,
        random,
        () -> {
          String name = "lock/" + random.nextInt(LOCKS);
          return new Choice(name, Mutex.of(client.client(), name, TTL), 1);
        });
  }

  static Workload semaphore(RecordingClient client, RandomGenerator random) {
    return new LockWorkload(
        client,
        random,
        () -> {
          String name = "semaphore/0";
          int permits = random.nextInt(RARELY) == 0 ? PERMITS + 1 : PERMITS;
          return new Choice(
              name, DistributedSemaphore.of(client.client(), name, permits, TTL), permits);
        });
  }

  static Workload readWrite(RecordingClient client, RandomGenerator random) {
    String name = "rwlock/0";
    DistributedReadWriteLock lock = DistributedReadWriteLock.of(client.client(), name, TTL);
    return new LockWorkload(
        client,
        random,
        () ->
            random.nextInt(3) == 0
                ? new Choice(name, lock.writeLock(), 1)
                : new Choice(name, lock.readLock(), Integer.MAX_VALUE));
  }

  @Override
  public void step() {
    unnoticed.removeIf(CompletableFuture::isDone);
    Choice choice = choices.get();
    if (random.nextInt(RARELY) == 0) {
      RecordingClient.await(choice.lock().tryAcquire())
          .flatMap(held -> held)
          .ifPresent(held -> hold(choice, held).thenRun(held::release));
    } else {
      withLock(choice);
    }
  }

  private void withLock(Choice choice) {
    CompletableFuture<Optional<Mutex.Held>> begun = new CompletableFuture<>();
    CompletableFuture<Boolean> work = new CompletableFuture<>();
    CompletableFuture<Boolean> result =
        choice
            .lock()
            .withLock(
                WITHIN,
                held -> {
                  begun.complete(Optional.of(held));
                  return work;
                })
            .toCompletableFuture();
    var _ = result.whenComplete((done, failure) -> begun.complete(Optional.empty()));
    Optional<Mutex.Held> held = begun.join();
    if (held.isEmpty()) {
      RecordingClient.await(result);
      return;
    }
    if (random.nextInt(RARELY) == 0) {
      // The lock must stay held until the work has ended.
      result.cancel(false);
    }
    hold(choice, held.get()).thenRun(() -> work.complete(true));
    if (work.isDone() && !result.isCancelled()) {
      RecordingClient.await(result);
    }
  }

  /**
   * Records the acquisition, writes, and records the end: the loss of the lock or the last write,
   * whichever is earlier. After an eviction only the loss ends it.
   *
   * @return completes at the end
   */
  private CompletionStage<Void> hold(Choice choice, Mutex.Held held) {
    if (!held.isHeld()) {
      return CompletableFuture.completedFuture(null);
    }
    HoldRecorder hold = new HoldRecorder(client, choice.name(), held.key().utf8(), held.fence());
    String target = "locked/" + choice.name();
    if (choice.holdersMax() > 1) {
      target += "/" + client.name();
      HistoryRecorder recorder = client.recorder();
      recorder.record(
          new Fact.LockShared(
              recorder.now(), client.name(), choice.name(), held.fence(), choice.holdersMax()));
    }
    hold.held(true);
    AtomicBoolean isOver = new AtomicBoolean();
    CompletableFuture<Void> ended = new CompletableFuture<>();
    Runnable over =
        () -> {
          if (isOver.compareAndSet(false, true)) {
            hold.held(false);
            ended.complete(null);
          }
        };
    // A release before the end of the work is no excuse for a second holder.
    held.lost().thenAccept(how -> runIf(how.reason() != LeaseState.Reason.RELEASED, over));
    int writes = 1 + random.nextInt(WRITES_MAX);
    for (int i = 0; i < writes && !isOver.get(); i++) {
      hold.write(target, client.name() + "." + count++);
    }
    if (random.nextInt(RARELY) == 0 && hold.evict(random)) {
      hold.write(target, client.name() + "." + count++);
      unnoticed.add(ended);
    } else {
      over.run();
    }
    return ended;
  }

  private static void runIf(boolean condition, Runnable task) {
    if (condition) {
      task.run();
    }
  }

  /** Gives evicted holders the time that the checker allows, so that a short run proves it too. */
  @Override
  public void close() {
    CompletableFuture.allOf(unnoticed.toArray(CompletableFuture<?>[]::new))
        .completeOnTimeout(null, NOTICE_WITHIN.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }
}
