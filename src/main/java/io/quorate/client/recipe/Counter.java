package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.flow.Attempts;
import io.quorate.client.flow.Timers;
import io.quorate.client.recipe.CounterState.Outcome;
import io.quorate.client.wire.ClientClock;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A number that is shared by all programs that use the same name. It starts at 0. Each increment
 * counts exactly once, even if a response is lost.
 *
 * <p>The increments that arrive during a write are combined into the next, so share one instance
 * within a program. The number is stored in decimal in key {@code name}; the keys below {@code
 * name/} belong to the counter, too. Thread-safe.
 */
public final class Counter {
  /** The maximum number of increments that wait for a write. */
  public static final int PENDING_MAX = 100_000;

  /**
   * After this many conflicts a writer asks the others to pause, so that a distant one gets its
   * turn.
   */
  private static final int PATIENT_CONFLICTS = 3;

  private static final long PAUSE_MILLIS_MAX = 1_000;

  private final Client client;
  private final Bytes number;
  private final Bytes writers;
  private final Bytes waiting;
  // Guarded by this.
  private List<Increment> pending = new ArrayList<>();
  private boolean isWriting;
  // Only the batch that is being written uses these.
  private volatile long id = newId();
  private volatile CounterState known = CounterState.ABSENT;
  private volatile long honored;

  private record Increment(long delta, RecipeFuture<Long> result) {}

  private Counter(Client client, String name) {
    this.client = client;
    this.number = Bytes.utf8(ContenderQueue.checkName(name));
    this.writers = Bytes.utf8(name + "/writers");
    this.waiting = Bytes.utf8(name + "/waiting");
  }

  /** The counter with this name. Sends no request. */
  public static Counter of(Client client, String name) {
    return new Counter(client, name);
  }

  private static long newId() {
    return new SecureRandom().nextLong();
  }

  /** Reads the number. */
  public CompletionStage<Long> get() {
    return RecipeFuture.of(client.get(number), CounterState::valueOf);
  }

  /** As {@link #add}, with 1. */
  public CompletionStage<Long> increment() {
    return add(1);
  }

  /**
   * Adds {@code delta}, which may be negative. If the response is lost, it waits for a member that
   * can tell whether the write took effect. A cancelled increment may still count.
   *
   * @return the number right after this increment. After a failure it has not counted, except with
   *     {@link ClientException.Ambiguous}: the client was closed or refused meanwhile, or 64 other
   *     instances have written since the lost response
   */
  public CompletionStage<Long> add(long delta) {
    RecipeFuture<Long> result = new RecipeFuture<>(() -> {});
    synchronized (this) {
      if (pending.size() == PENDING_MAX) {
        result.completeExceptionally(new RecipeException.Crowded(PENDING_MAX));
        return result;
      }
      pending.add(new Increment(delta, result));
      if (isWriting) {
        return result;
      }
      isWriting = true;
    }
    writeNext();
    return result;
  }

  private void writeNext() {
    List<Increment> increments;
    synchronized (this) {
      increments = pending.stream().filter(each -> !each.result().isDone()).toList();
      pending = new ArrayList<>();
      isWriting = !increments.isEmpty();
    }
    if (!increments.isEmpty()) {
      new Batch(increments).write();
    }
  }

  /** Increments that one transaction writes. One step runs at a time. */
  private final class Batch {
    private final List<Increment> increments;
    private int conflicts;
    private int failures;
    private long roundTripMillis;

    /** The failure of a write, based on {@link #known}, that may have taken effect. */
    private @Nullable Throwable doubt;

    Batch(List<Increment> increments) {
      this.increments = increments;
    }

    void write() {
      long sum = increments.stream().mapToLong(Increment::delta).reduce(known.value(), Long::sum);
      Txn txn =
          Txn.when(
                  Compare.unchanged(number, known.revision()),
                  Compare.unchanged(writers, known.base()))
              .then(Range.of(waiting))
              .otherwise(Range.of(number), Range.of(writers));
      if (fits()) {
        txn =
            txn.then(
                Put.of(number, Bytes.utf8(Long.toString(sum))),
                Put.of(writers, known.written(id, sum, 0).encodedWrites()));
      }
      if (conflicts >= PATIENT_CONFLICTS) {
        txn = txn.otherwise(Put.of(waiting, Bytes.ofLong(2 * roundTripMillis + 1)));
      }
      long begin = ClientClock.SYSTEM.nanoTime();
      client
          .txn(txn)
          .whenComplete((response, failure) -> {
            roundTripMillis = TimeUnit.NANOSECONDS.toMillis(ClientClock.SYSTEM.nanoTime() - begin);
            try {
              if (failure != null) {
                onFailure(ClientException.unwrap(failure));
              } else if (response.succeeded()) {
                onWritten(sum, response);
              } else {
                onConflict(response);
              }
            } catch (IllegalStateException | ArithmeticException e) {
              fail(e);
            }
          });
    }

    /** If not, the transaction only confirms the value that is too large. */
    private boolean fits() {
      try {
        var _ =
            increments.stream().mapToLong(Increment::delta).reduce(known.value(), Math::addExact);
        return true;
      } catch (ArithmeticException e) {
        return false;
      }
    }

    private void onWritten(long sum, TxnResult response) {
      if (!fits()) {
        throw new ArithmeticException("counter " + number + " would overflow");
      }
      Optional<KeyValue> request =
          response
              .range(0)
              .first()
              .filter(kv -> kv.modRevision() > honored && kv.value().size() == Long.BYTES);
      request.ifPresent(kv -> honored = kv.modRevision());
      succeed(known.written(id, sum, response.revision()));
      if (request.isPresent()) {
        Timers.schedule(
            Duration.ofMillis(Math.clamp(request.get().value().longAt(0), 0, PAUSE_MILLIS_MAX)),
            Counter.this::writeNext);
      } else {
        writeNext();
      }
    }

    private void onConflict(TxnResult response) {
      if (conflicts++ >= PATIENT_CONFLICTS) {
        honored = response.revision();
      }
      CounterState now = CounterState.of(response.range(0).first(), response.range(1).first());
      switch (doubt == null ? Outcome.NOT_COUNTED : now.outcomeOf(id, known)) {
        case COUNTED -> {
          succeed(now);
          writeNext();
        }
        case NOT_COUNTED -> {
          doubt = null;
          known = now;
          write();
        }
        case UNKNOWN -> fail(Objects.requireNonNull(doubt));
      }
    }

    private void onFailure(Throwable why) {
      if (why instanceof ClientException.Ambiguous) {
        doubt = why;
      }
      if (doubt != null && Retries.isCurable(why)) {
        // The same write again: at most one of its copies finds the state that it expects.
        Attempts.backOff(++failures, this::write);
      } else {
        fail(why);
      }
    }

    private void succeed(CounterState now) {
      long value = known.value();
      known = now;
      for (Increment each : increments) {
        value += each.delta();
        each.result().complete(value);
      }
    }

    private void fail(Throwable why) {
      if (doubt != null) {
        // The next batch must not mistake the write in doubt for its own.
        id = newId();
      }
      increments.forEach(each -> each.result().completeExceptionally(doubt == null ? why : doubt));
      writeNext();
    }
  }
}
