package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.TxnResult;
import io.quorate.client.driver.Driver;
import io.quorate.client.driver.UserCode;
import io.quorate.client.wire.ClientFuture;
import io.quorate.client.wire.transport.Backoff;
import io.quorate.client.wire.transport.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Software transactional memory: a transaction is a function that reads and writes a view of the
 * store. Its writes take effect atomically if no other program changed what it read; otherwise the
 * function is called again. Source: {@code STM} of etcd's {@code client/v3/concurrency}.
 *
 * <p>Immutable: each method returns a copy. A transaction can read and write as many keys as
 * members allow operations in a transaction, 128 each by default.
 */
public final class Stm {
  /** The maximum number of attempts that can be set. */
  public static final int ATTEMPTS_MAX = 1_000;

  private static final int ATTEMPTS = 128;
  private static final Backoff BACKOFF = new Backoff(2, 250);

  /** The attempts that follow each other without a back-off. */
  private static final int BURST_ATTEMPTS = 2;

  private final Client client;
  private final Isolation isolation;
  private final int attemptsMax;

  /**
   * What a commit checks. At both levels, all reads are of one revision: that of the first read,
   * which is linearizable.
   */
  public enum Isolation {
    /** No other program wrote a key that was read. Transactions are serializable. */
    SERIALIZABLE,
    /** In addition, no other program wrote a key that this one writes, since the first read. */
    SERIALIZABLE_SNAPSHOT
  }

  /**
   * The store as one attempt sees it. Thread-safe; valid until the stage of the function completes.
   */
  public interface View {
    /** Reads a key, at the revision of the first read, or as this attempt has written it. */
    CompletionStage<Optional<Bytes>> get(Bytes key);

    /** Writes a key when the transaction commits. */
    void put(Bytes key, Bytes value);

    /** Deletes a key when the transaction commits. */
    void delete(Bytes key);

    /** Reads a key; key and value are in UTF-8. */
    default CompletionStage<Optional<String>> get(String key) {
      return get(Bytes.utf8(key)).thenApply(value -> value.map(Bytes::utf8));
    }

    /** Writes a key when the transaction commits; key and value are in UTF-8. */
    default void put(String key, String value) {
      put(Bytes.utf8(key), Bytes.utf8(value));
    }

    /** Deletes a key, in UTF-8, when the transaction commits. */
    default void delete(String key) {
      delete(Bytes.utf8(key));
    }
  }

  /**
   * The result of a committed transaction.
   *
   * @param value the result of the function
   * @param revision the revision of the write; of the reads if nothing was written; 0 if nothing
   *     was read either
   * @param attempts the number of times the function was called
   */
  public record Done<T extends @Nullable Object>(T value, long revision, int attempts) {}

  private Stm(Client client, Isolation isolation, int attemptsMax) {
    this.client = client;
    this.isolation = isolation;
    this.attemptsMax = attemptsMax;
  }

  /** Transactions with {@link Isolation#SERIALIZABLE_SNAPSHOT} and {@value #ATTEMPTS} attempts. */
  public static Stm of(Client client) {
    return new Stm(client, Isolation.SERIALIZABLE_SNAPSHOT, ATTEMPTS);
  }

  /** Returns a copy with another isolation level. */
  public Stm isolation(Isolation wanted) {
    return new Stm(client, wanted, attemptsMax);
  }

  /** Returns a copy with at most {@code max} attempts, 1 to {@link #ATTEMPTS_MAX}. */
  public Stm attempts(int max) {
    if (max < 1 || max > ATTEMPTS_MAX) {
      throw new IllegalArgumentException("1 to " + ATTEMPTS_MAX + " attempts, not " + max);
    }
    return new Stm(client, isolation, max);
  }

  /**
   * Executes {@code body} as a transaction. The first call runs on the caller's thread, calls after
   * a conflict on a virtual thread, and never before the last stage has completed. The function may
   * only compute and use the view, since it can run several times. If it throws or its stage fails,
   * the transaction fails and writes nothing. The same applies if the result is cancelled before
   * the commit is sent.
   *
   * @return fails with {@link RecipeException.Conflict} after the last attempt, and with {@link
   *     io.quorate.client.ClientException.Ambiguous} if the outcome of the commit is unknown; it is
   *     not retried then
   */
  public <T extends @Nullable Object> CompletionStage<Done<T>> run(
      Function<View, ? extends CompletionStage<T>> body) {
    Run<T> run = new Run<>(body);
    run.attempt(1, new StmAttempt(client, isolation));
    return run.result;
  }

  private final class Run<T extends @Nullable Object> {
    private final Function<View, ? extends CompletionStage<T>> body;
    private final Scheduler scheduler = Driver.of(client).scheduler();
    final ClientFuture<Done<T>> result = new ClientFuture<>();

    Run(Function<View, ? extends CompletionStage<T>> body) {
      this.body = body;
    }

    void attempt(int number, StmAttempt view) {
      if (result.isDone()) {
        return;
      }
      CompletionStage<T> computed = UserCode.begin(() -> body.apply(view));
      computed.whenComplete((value, failure) -> {
        view.seal();
        if (failure == null) {
          commit(number, view, value);
        } else if (view.isCompacted()) {
          conflict(number, new StmAttempt(client, isolation));
        } else {
          result.completeExceptionally(ClientException.unwrap(failure));
        }
      });
    }

    private void commit(int number, StmAttempt view, T value) {
      if (result.isDone()) {
        return;
      }
      if (!view.hasWrites()) {
        result.complete(new Done<>(value, view.revision(), number));
        return;
      }
      client
          .txn(view.toTxn())
          .whenComplete((response, failure) -> {
            if (failure != null) {
              result.completeExceptionally(failure);
            } else if (response.succeeded()) {
              result.complete(new Done<>(value, response.revision(), number));
            } else {
              conflict(number, after(view, response));
            }
          });
    }

    private StmAttempt after(StmAttempt view, TxnResult response) {
      return new StmAttempt(client, isolation, response.revision(), view.prefetch(response));
    }

    /**
     * The values that a failed commit has read save a round trip, which is the loser's lead over
     * the winner's next transaction. They are stale after a back-off, so that attempt reads again.
     */
    private void conflict(int number, StmAttempt next) {
      if (number >= attemptsMax) {
        result.completeExceptionally(new RecipeException.Conflict(number));
      } else if (number % BURST_ATTEMPTS != 0) {
        scheduler.spawn(() -> attempt(number + 1, next));
      } else {
        // A function that blocks must not delay the timers of other recipes.
        scheduler.after(
            Duration.ofMillis(BACKOFF.delayMillis(number, scheduler.random())),
            () -> scheduler.spawn(() -> attempt(number + 1, new StmAttempt(client, isolation))));
      }
    }
  }
}
