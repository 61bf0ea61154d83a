package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Compare;
import io.quorate.client.Delete;
import io.quorate.client.KeyValue;
import io.quorate.client.LeaseState;
import io.quorate.client.Op;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.flow.Attempts;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A claimed job of a {@link WorkQueue}. Acknowledge it after the work; otherwise it is delivered
 * again when it is closed or its session loses the lease.
 *
 * @param <T> the type of its value
 */
public final class Job<T> implements AutoCloseable {
  private final Client client;
  private final String id;
  private final Bytes job;
  private final T value;
  private final KeyValue claim;
  private final LeaseShare share;
  private volatile @Nullable CompletionStage<?> lastAck;

  Job(Client client, String id, Bytes job, T value, KeyValue claim, LeaseShare share) {
    this.client = client;
    this.id = id;
    this.job = job;
    this.value = value;
    this.claim = claim;
    this.share = share;
  }

  /** What {@link WorkQueue#offer} returned. It is the same at each delivery. */
  public String id() {
    return id;
  }

  /** The value that was offered. */
  public T value() {
    return value;
  }

  boolean isHeld() {
    return share.isHeld();
  }

  /** A fencing token, which is greater at each delivery. */
  public long fence() {
    return claim.createRevision();
  }

  /** True in a transaction as long as this claim lasts. */
  public Compare guard() {
    return Compare.exists(claim.key());
  }

  /** Completes when the claim ends, also by an acknowledgement or a release. Never fails. */
  public CompletionStage<LeaseState.Lost> lost() {
    return share.lost();
  }

  /**
   * Removes the job from the queue.
   *
   * @return fails with {@link RecipeException.Lost} if the claim has ended, and the job will be
   *     delivered again
   */
  public CompletionStage<Void> ack() {
    return remember(RecipeFuture.of(send(Txn.when(), _ -> null), _ -> null));
  }

  /**
   * Runs {@code txn} if this claim lasts, and removes the job in the same revision if the
   * comparisons of {@code txn} are true. So what it writes then is written exactly once for each
   * job.
   *
   * @return the result of {@code txn}. Fails with {@link RecipeException.Lost} if the claim has
   *     ended and nothing was written, and with {@link ClientException.Ambiguous} if a response was
   *     lost
   */
  public CompletionStage<TxnResult> ack(Txn txn) {
    return remember(
        RecipeFuture.of(
            send(txn, doubt -> doubt == null ? loss() : doubt),
            response -> resultOf(txn, response)));
  }

  private <R> CompletionStage<R> remember(CompletionStage<R> ack) {
    lastAck = ack;
    return ack;
  }

  /**
   * Acknowledges a job that is still held. If the application has called {@code ack}, returns that
   * call instead, because a plain acknowledgement would override its comparisons and writes.
   */
  CompletionStage<?> ackByDefault() {
    CompletionStage<?> own = lastAck;
    if (own != null) {
      return own;
    }
    return isHeld() ? ack() : CompletableFuture.completedFuture(null);
  }

  /**
   * The result of {@code txn}, from that of a transaction which had it first, with further
   * operations.
   */
  static TxnResult resultOf(Txn txn, TxnResult response) {
    TxnResult own = (TxnResult) response.results().getFirst();
    int size = (own.succeeded() ? txn.then() : txn.otherwise()).size();
    return new TxnResult(response.revision(), own.succeeded(), own.results().subList(0, size));
  }

  /**
   * {@code ifDone} maps the failure of an earlier attempt to that for a job that is already gone.
   */
  private CompletionStage<TxnResult> send(
      Txn txn, Function<@Nullable RuntimeException, @Nullable RuntimeException> ifDone) {
    Txn guarded =
        Txn.when(guard())
            .then(txn.then(Delete.of(job), Delete.of(claim.key())))
            .otherwise(Range.of(job).only(Range.Parts.KEYS));
    AtomicReference<@Nullable RuntimeException> doubt = new AtomicReference<>();
    CompletableFuture<TxnResult> sent = new CompletableFuture<>();
    Attempts.start(
        sent,
        () -> client.txn(guarded),
        why -> {
          if (why instanceof ClientException.Ambiguous ambiguous) {
            doubt.set(ambiguous);
          }
          // The operations for false comparisons leave the claim, so a repetition would run them
          // twice.
          return Attempts.isUnanswered(why)
              && share.isHeld()
              && txn.otherwise().stream().allMatch(Op::isRead);
        },
        _ -> {});
    return sent.handle((response, why) -> {
      if (why != null) {
        throw new CompletionException(Objects.requireNonNullElse(doubt.get(), why));
      }
      if (!response.succeeded() || ((TxnResult) response.results().getFirst()).succeeded()) {
        share.onDeleted(claim.key());
        share.release();
      }
      RuntimeException failure =
          response.succeeded()
              ? null
              : response.range(0).first().isPresent() ? loss() : ifDone.apply(doubt.get());
      if (failure != null) {
        throw failure;
      }
      return response;
    });
  }

  private RuntimeException loss() {
    return Contender.keyLost("the claim of job " + id + " has ended");
  }

  /** Returns the job to the queue. Has no effect after an acknowledgement. */
  public CompletionStage<Void> release() {
    return share.release();
  }

  /** Releases the job, and waits for that as {@link Session#close()} does. */
  @Override
  public void close() {
    Endings.await(release());
  }
}
