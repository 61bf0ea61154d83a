package io.quorate.server.api.common;

import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.net.grpc.pekko.Call;
import io.quorate.node.space.QuotaRoom;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The check of the quota before a write is proposed. If the quota is exhausted, it raises the
 * NOSPACE alarm, so that all members refuse writes, and then refuses the write. The {@link
 * QuotaRoom} of a write may refuse it without an alarm instead. Thread-safe.
 */
public final class QuotaGuard {
  private static final CompletionStage<Void> STARTED = CompletableFuture.completedStage(null);

  private final Supplier<CompletionStage<?>> raiseAlarm;
  private final QuotaRoom commonRoom;
  private final BooleanSupplier disksLackSpace;
  private final Supplier<CompletionStage<?>> whenSettled;
  private final Executor threads;
  private final CallQueue waiting;
  private final AtomicLong inFlightBytes = new AtomicLong();

  /** The part of {@link #inFlightBytes} whose writes have timed out. */
  private final AtomicLong timedOutBytes = new AtomicLong();

  /** Wakes the write whose turn it is, when one in flight has ended. */
  private volatile CompletableFuture<Void> nextEnd = CompletableFuture.completedFuture(null);

  /** The latest proposal of the alarm. Guarded by this. */
  private CompletableFuture<?> raising = CompletableFuture.completedFuture(null);

  /**
   * @param raiseAlarm proposes the alarm; completes when it is applied or has timed out
   * @param commonRoom that of writes without keys
   * @param disksLackSpace whether writes are refused because of disks, whose members raise the
   *     alarm
   * @param whenSettled completes when the writes proposed so far are applied, or never will be
   * @param threads begin the writes that have waited
   */
  public QuotaGuard(
      Supplier<CompletionStage<?>> raiseAlarm,
      QuotaRoom commonRoom,
      BooleanSupplier disksLackSpace,
      Supplier<CompletionStage<?>> whenSettled,
      Executor threads) {
    this.whenSettled = whenSettled;
    this.raiseAlarm = raiseAlarm;
    this.commonRoom = commonRoom;
    this.disksLackSpace = disksLackSpace;
    this.threads = threads;
    this.waiting = new CallQueue(threads, 1);
  }

  /**
   * Runs a {@code write} that adds {@code bytes} to the store, or fails with {@code NO_SPACE}. As
   * in etcd, a write that exceeds the quota waits for the alarm, so that its client can see it.
   */
  public <T> CompletionStage<T> withRoomFor(long bytes, Supplier<CompletionStage<T>> write) {
    return withRoomFor(commonRoom, bytes, write);
  }

  /** The same for a write that must fit into {@code room}. */
  public <T> CompletionStage<T> withRoomFor(
      QuotaRoom room, long bytes, Supplier<CompletionStage<T>> write) {
    if (bytes > 0 && disksLackSpace.getAsBoolean()) {
      return CompletableFuture.failedFuture(EtcdError.NO_SPACE.exception());
    }
    if (bytes == 0 || room.fits(bytes)) {
      return write.get();
    }
    Optional<EtcdException> refusal = room.refuse();
    if (refusal.isPresent()) {
      return CompletableFuture.failedFuture(refusal.get());
    }
    return alarm()
        .handle((response, failure) -> {
          throw EtcdError.NO_SPACE.exception();
        });
  }

  /** Concurrent writes share one proposal. */
  private synchronized CompletionStage<?> alarm() {
    if (raising.isDone()) {
      raising = raiseAlarm.get().toCompletableFuture();
    }
    return raising;
  }

  /**
   * Begins a {@code write}, and counts it until it is applied. A write that might not fit beside
   * those in flight waits for its turn, and is refused only if the quota is exhausted by then.
   *
   * @param bytes what it adds to the store, in plain bytes
   * @param bytesMax the same with existing values that it may store again, which its request does
   *     not show
   * @param write gets what to run when it has been applied or has failed
   * @return {@code outcome}, unless the write is refused
   */
  public <T> CompletionStage<T> inTurn(
      Call call,
      QuotaRoom room,
      long bytes,
      long bytesMax,
      Consumer<Runnable> write,
      CompletionStage<T> outcome) {
    if (runsBesideOthers(room, bytesMax, write)) {
      return outcome;
    }
    return waiting
        .take(call, () -> takeTurn(call, room, bytes, bytesMax, write))
        .thenCompose(_ -> outcome);
  }

  private CompletionStage<Void> takeTurn(
      Call call, QuotaRoom room, long bytes, long bytesMax, Consumer<Runnable> write) {
    if (call.isDone()) {
      throw EtcdError.CANCELED.exception();
    }
    CompletableFuture<Void> ended = new CompletableFuture<>();
    nextEnd = ended;
    if (runsBesideOthers(room, bytesMax, write)) {
      return STARTED;
    }
    long others = inFlightBytes.get();
    if (others > 0 && room.fits(bytes) && !room.fits(others + bytes)) {
      // They may store less than they count for, so that no alarm is due.
      return ended.thenComposeAsync(_ -> takeTurn(call, room, bytes, bytesMax, write), threads);
    }
    return withRoomFor(room, bytes, () -> runAlone(write));
  }

  private static CompletionStage<Void> runAlone(Consumer<Runnable> write) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    write.accept(() -> ended.complete(null));
    return ended;
  }

  private boolean runsBesideOthers(QuotaRoom room, long bytesMax, Consumer<Runnable> write) {
    long others;
    do {
      others = inFlightBytes.get();
      if (bytesMax > 0 && !room.fits(others + bytesMax)) {
        return false;
      }
    } while (!inFlightBytes.compareAndSet(others, others + bytesMax));
    try {
      write.accept(() -> end(bytesMax));
      return true;
    } catch (RuntimeException refusal) {
      end(bytesMax);
      throw refusal;
    }
  }

  /** Goes on counting a write that has timed out, since it may be committed yet. */
  public void timedOut(long bytes) {
    inFlightBytes.addAndGet(bytes);
    if (bytes > 0 && timedOutBytes.getAndAdd(bytes) == 0) {
      settle(bytes);
    }
  }

  private void settle(long bytes) {
    whenSettled
        .get()
        .whenComplete((_, _) -> {
          long later = timedOutBytes.addAndGet(-bytes);
          end(bytes);
          if (later > 0) {
            settle(later);
          }
        });
  }

  private void end(long bytesMax) {
    inFlightBytes.addAndGet(-bytesMax);
    nextEnd.complete(null);
  }
}
