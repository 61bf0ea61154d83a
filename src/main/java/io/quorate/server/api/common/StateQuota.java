package io.quorate.server.api.common;

import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Limits one part of the replicated state, by refusing proposals that would make it too large.
 *
 * <p>A member sees only the entries that it has applied and its own proposals. So these may take
 * only a fraction of the limit at a time, and all members together exceed the limit by at most that
 * fraction each. A proposal that has failed may still be committed, so the member catches up before
 * it admits the next one. Thread-safe.
 */
public final class StateQuota {
  /** The proposals of one member may add the limit divided by this, unless there is only one. */
  private static final int IN_FLIGHT_DIVISOR = 8;

  private final LongSupplier currentLimit;
  private final LongFunction<String> refusal;
  private final LongSupplier used;
  private final Supplier<CompletionStage<?>> catchUp;
  private final AtomicLong inFlight = new AtomicLong();
  private final AtomicLong failures = new AtomicLong();
  private final AtomicLong failuresAtCatchUp = new AtomicLong();
  private final Runnable onRefusal;

  /**
   * @param refusal the error text for a proposal beyond the given limit
   * @param used the size of the applied state, in the unit of {@code limit}
   * @param catchUp completes when {@code used} includes everything that is committed now
   */
  public StateQuota(
      LongSupplier limit,
      LongFunction<String> refusal,
      LongSupplier used,
      Supplier<CompletionStage<?>> catchUp,
      Runnable onRefusal) {
    this.currentLimit = limit;
    this.onRefusal = onRefusal;
    this.refusal = refusal;
    this.used = used;
    this.catchUp = catchUp;
  }

  /**
   * Calls {@code propose} if there is room for {@code added} more. A refusal is thrown, or fails
   * the result.
   */
  public <T> CompletionStage<T> withRoomFor(long added, Supplier<CompletionStage<T>> propose) {
    if (added == 0) {
      return propose.get();
    }
    long failed = failures.get();
    if (failed == failuresAtCatchUp.get()) {
      return admit(added, propose);
    }
    return catchUp
        .get()
        .thenCompose(caughtUp -> {
          failuresAtCatchUp.accumulateAndGet(failed, Math::max);
          return admit(added, propose);
        });
  }

  /** The error for a request beyond a limit of the replicated state. */
  public static EtcdException exceeded(String text) {
    return new EtcdException(EtcdError.Code.RESOURCE_EXHAUSTED, "etcdserver: " + text);
  }

  private <T> CompletionStage<T> admit(long added, Supplier<CompletionStage<T>> propose) {
    long limit = currentLimit.getAsLong();
    // In this order: a proposal is in flight until it has entered the state.
    long proposed = inFlight.addAndGet(added);
    CompletionStage<T> outcome;
    try {
      if (proposed + used.getAsLong() > limit) {
        onRefusal.run();
        throw exceeded(refusal.apply(limit));
      }
      if (proposed > Math.max(added, limit / IN_FLIGHT_DIVISOR)) {
        onRefusal.run();
        throw EtcdError.REQUEST_TOO_MANY_REQUESTS.exception();
      }
      outcome = propose.get();
    } catch (RuntimeException refused) {
      inFlight.addAndGet(-added);
      throw refused;
    }
    return outcome.whenComplete((done, failure) -> {
      if (failure != null) {
        failures.incrementAndGet();
      }
      inFlight.addAndGet(-added);
    });
  }
}
