package io.quorate.client.recipe.core;

import io.quorate.base.Bytes;
import io.quorate.client.ClientException;
import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.driver.Patience;
import io.quorate.client.driver.Scope;
import io.quorate.client.recipe.core.CounterState.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Writes the increments of a counter, one batch at a time, so that each counts exactly once. */
public final class CounterCore {
  /**
   * After this many conflicts a writer asks the others to pause, so that a distant one gets its
   * turn.
   */
  private static final int PATIENT_CONFLICTS = 3;

  private static final long PAUSE_MILLIS_MAX = 1_000;

  /**
   * An older state is read again before a write. The fate of a lost response can be found only
   * while the list of writers reaches back to the state on which the write was based.
   */
  private static final long FRESH_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  /** A call that adds to the counter. */
  public interface Increment {
    /** May be negative. */
    long delta();

    /** Whether the caller has given up. */
    boolean isCancelled();

    /** Reports the number after it, unless there is a failure. Called outside of steps. */
    void settle(long number, @Nullable Throwable failure);
  }

  private final Bytes number;
  private final Bytes writers;
  private final Bytes waiting;
  private List<Increment> pending = new ArrayList<>();
  private boolean isWriting;
  private long id;
  private CounterState known = CounterState.ABSENT;
  private @Nullable Long knownNanos;
  private long honored;

  /** Sends no request. */
  public CounterCore(String name) {
    this.number = Bytes.utf8(Lock.checkName(name));
    this.writers = Bytes.utf8(name + "/writers");
    this.waiting = Bytes.utf8(name + "/waiting");
  }

  /** The number in the key of a counter. */
  public static long valueOf(Optional<KeyValue> number) {
    return CounterState.valueOf(number);
  }

  /** How many increments wait for the next batch. */
  public int pending() {
    return pending.size();
  }

  /** Adds an increment. An idle counter has no scope, so each batch gets one from {@code open}. */
  public void add(Increment increment, Supplier<Scope> open) {
    pending.add(increment);
    if (!isWriting) {
      writeNext(open);
    }
  }

  private void writeNext(Supplier<Scope> open) {
    List<Increment> increments = pending.stream().filter(each -> !each.isCancelled()).toList();
    pending = new ArrayList<>();
    isWriting = !increments.isEmpty();
    if (isWriting) {
      Scope scope = open.get();
      new Batch(scope, increments).start();
      scope.onEnd(_ -> writeNext(open));
    }
  }

  /** Increments that one transaction writes. */
  private final class Batch {
    private final Scope scope;
    private final List<Increment> increments;
    private int conflicts;
    private long roundTripMillis;
    private boolean isCounted;

    /** The failure of a write, based on {@link #known}, that may have taken effect. */
    private @Nullable Throwable doubt;

    Batch(Scope scope, List<Increment> increments) {
      this.scope = scope;
      this.increments = increments;
    }

    void start() {
      scope.onEnd(this::onEnd);
      id = id == 0 ? scope.uniqueId() : id;
      if (knownNanos != null && scope.nanoTime() - knownNanos < FRESH_NANOS_MAX) {
        write();
      } else {
        long begin = scope.nanoTime();
        scope.txn(
            Txn.when().then(Range.of(number), Range.of(writers)),
            result -> {
              learn(stateOf(result), begin);
              write();
            });
      }
    }

    private static CounterState stateOf(TxnResult result) {
      return CounterState.of(result.range(0).first(), result.range(1).first());
    }

    private void learn(CounterState state, long askedNanos) {
      known = state;
      knownNanos = askedNanos;
    }

    /** After a lost response, the same write again: at most one copy finds the expected state. */
    private void write() {
      scope.retry(why -> doubt != null && Patience.OUTAGE_OR_FULL.test(why), this::send);
    }

    private void send(Scope attempt) {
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
      long begin = scope.nanoTime();
      boolean isSent = !scope.isClientClosed();
      attempt.onEnd(why -> {
        if (why instanceof ClientException.Ambiguous) {
          doubt = why;
        } else if (why instanceof ClientException.Closed && isSent && doubt == null) {
          doubt = new ClientException.Ambiguous("the client was closed during the write");
        }
      });
      attempt.txn(
          txn,
          result -> {
            roundTripMillis = TimeUnit.NANOSECONDS.toMillis(scope.nanoTime() - begin);
            attempt.succeed(
                result.succeeded()
                    ? () -> onWritten(sum, result, begin)
                    : () -> onConflict(result, begin));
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

    private void onWritten(long sum, TxnResult result, long askedNanos) {
      if (!fits()) {
        throw new ArithmeticException("counter " + number + " would overflow");
      }
      Optional<KeyValue> request =
          result
              .range(0)
              .first()
              .filter(kv -> kv.modRevision() > honored && kv.value().size() == Long.BYTES);
      succeed(known.written(id, sum, result.revision()), askedNanos);
      if (request.isPresent()) {
        honored = request.get().modRevision();
        long millis = Math.clamp(request.get().value().longAt(0), 0, PAUSE_MILLIS_MAX);
        scope.after(Duration.ofMillis(millis), scope::end);
      } else {
        scope.end();
      }
    }

    private void onConflict(TxnResult result, long askedNanos) {
      if (conflicts++ >= PATIENT_CONFLICTS) {
        honored = result.revision();
      }
      CounterState now = stateOf(result);
      switch (doubt == null ? Outcome.NOT_COUNTED : now.outcomeOf(id, known)) {
        case COUNTED -> {
          succeed(now, askedNanos);
          scope.end();
        }
        case NOT_COUNTED -> {
          doubt = null;
          learn(now, askedNanos);
          write();
        }
        case UNKNOWN -> scope.fail(Objects.requireNonNull(doubt));
      }
    }

    private void succeed(CounterState now, long askedNanos) {
      isCounted = true;
      long value = known.value();
      learn(now, askedNanos);
      for (Increment each : increments) {
        value += each.delta();
        long after = value;
        scope.tell(() -> each.settle(after, null));
      }
    }

    private void onEnd(@Nullable Throwable why) {
      if (!isCounted) {
        Throwable failure = doubt == null ? why : doubt;
        // The next batch must not mistake the write in doubt for its own.
        id = doubt == null ? id : 0;
        scope.tell(() -> increments.forEach(each -> each.settle(0, failure)));
      }
    }
  }
}
