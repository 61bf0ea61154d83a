package io.quorate.client.recipe;

import io.quorate.client.ClientException;
import io.quorate.client.Compare;
import io.quorate.client.LeaseState;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.driver.Operation;
import io.quorate.client.driver.Scope;
import io.quorate.client.driver.UserCode;
import io.quorate.client.recipe.core.JobCore;
import io.quorate.client.recipe.core.Share;
import io.quorate.client.wire.ClientFuture;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A claimed job of a {@link WorkQueue}. Acknowledge it after the work; otherwise it is delivered
 * again when it is closed or its session loses the lease.
 *
 * @param <T> the type of its value
 */
public final class Job<T> implements AutoCloseable {
  private final JobCore core;
  private final Share share;
  private final T value;

  /** Whether a worker ends the attempt when its handler returns. */
  private final boolean hasWorker;

  Job(JobCore core, T value, boolean hasWorker) {
    this.hasWorker = hasWorker;
    this.core = core;
    this.share = core.claim.share();
    this.value = value;
  }

  /** What {@link WorkQueue#offer} returned. It is the same at each delivery. */
  public String id() {
    return core.id;
  }

  /** The value that was offered. */
  public T value() {
    return value;
  }

  /**
   * The number of this attempt, from 1. An earlier one counts if it has failed or lost its claim,
   * but not if it was released.
   */
  public int attempt() {
    return core.attempt;
  }

  /** A fencing token, which is greater at each delivery. */
  public long fence() {
    return core.claim.fence();
  }

  /** True in a transaction as long as this claim lasts. */
  public Compare guard() {
    return core.claim.guard();
  }

  /** Completes when the claim ends, also by an acknowledgement or a release. Never fails. */
  public CompletionStage<LeaseState.Lost> lost() {
    return Endings.lost(share);
  }

  /**
   * Removes the job from the queue.
   *
   * @return fails with {@link RecipeException.Lost} if the claim has ended, and the job will be
   *     delivered again
   */
  public CompletionStage<Void> ack() {
    return this.<Void>start(call -> core.ack(call.scope(), null, _ -> call.succeed(null)));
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
    Objects.requireNonNull(txn, "txn");
    return this.<TxnResult>start(call -> core.ack(call.scope(), txn, call::succeed));
  }

  private <R extends @Nullable Object> Operation<R> start(Consumer<Operation<R>> body) {
    return Operation.start(share.holder().driver(), share.holder()::detached, body);
  }

  /**
   * Reports that this attempt has failed. The job is delivered again after the {@linkplain
   * WorkQueue#backoff back-off}, or becomes a dead letter after its {@linkplain
   * WorkQueue#maxAttempts last attempt}. Has no effect if the claim has ended.
   *
   * @param why its text is stored with a dead letter
   * @return completes when the attempt has ended
   */
  public CompletionStage<Void> fail(Throwable why) {
    String reason = UserCode.describe(Objects.requireNonNull(why, "why"));
    ClientFuture<Void> settled = new ClientFuture<>();
    Scope scope = share.holder();
    scope
        .driver()
        .run(() -> {
          core.fail(reason);
          core.whenSettled(() -> scope.tell(() -> settled.complete(null)));
        });
    return settled;
  }

  /**
   * Returns the job to the head of the queue, without counting the attempt. Has no effect after an
   * acknowledgement.
   */
  public CompletionStage<Void> release() {
    return Endings.release(share);
  }

  /**
   * Releases the job, and waits for that as {@link Session#close()} does. In the handler of a
   * {@link Worker}, it makes the attempt fail instead, unless the job is acknowledged.
   */
  @Override
  public void close() {
    if (hasWorker) {
      share.holder().driver().run(core::markClosed);
    } else {
      Endings.await(release());
    }
  }
}
