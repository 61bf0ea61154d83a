package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.Interval;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.blocking.BlockingClient;
import io.quorate.client.codec.Codec;
import io.quorate.client.flow.Attempts;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/**
 * A queue of jobs that is shared by all programs that use the same name. Jobs are delivered in the
 * order of their offers, and at least once: a job that is released, or whose session loses its
 * lease, is delivered again, before all later ones.
 *
 * <p>Consumers wait in a line, and only the first one watches the jobs. If that one is cut off, the
 * others wait until its lease expires. All keys below {@code name/} belong to the queue.
 * Thread-safe.
 *
 * @param <T> the type of the jobs' values
 */
public final class WorkQueue<T> {
  private static final Duration REDELIVER_AFTER = Duration.ofSeconds(1);
  private static final System.Logger LOG = System.getLogger("io.quorate.client");

  private final Session session;
  private final JobKeys keys;
  private final Codec<T> codec;
  private final String producer = HexFormat.of().toHexDigits(new SecureRandom().nextLong());
  private final AtomicLong lastPosition = new AtomicLong();

  /** Does the work of a job; see {@link #consume}. */
  @FunctionalInterface
  public interface Handler<T> {
    /** May block, and may acknowledge the job itself. */
    void handle(Job<T> job) throws Exception;
  }

  private WorkQueue(Session session, String name, Codec<T> codec) {
    this.session = session;
    this.keys = new JobKeys(ContenderQueue.checkName(name));
    this.codec = Objects.requireNonNull(codec, "codec");
  }

  /**
   * The queue with this name. Sends no request, and a producer never uses the session's lease.
   *
   * @param codec decodes on an I/O thread of the client. A job that it refuses is logged, and moved
   *     to {@code name/malformed/}
   */
  public static <T> WorkQueue<T> of(Session session, String name, Codec<T> codec) {
    return new WorkQueue<>(session, name, codec);
  }

  /**
   * Appends a job, after all those whose offers have completed.
   *
   * @return the id of the job. If it fails with {@link
   *     io.quorate.client.ClientException.Ambiguous}, the job may have been appended, and another
   *     offer may duplicate it
   */
  public CompletionStage<String> offer(T value) {
    return append(value, Txn.when(), (key, _) -> keys.idOf(key));
  }

  /**
   * Runs {@code txn}, and appends a job in the same revision if its comparisons are true. They can
   * guard the offer with a lock, or make it safe to repeat.
   *
   * @return the result of {@code txn}
   */
  public CompletionStage<TxnResult> offer(T value, Txn txn) {
    return append(value, txn, (_, response) -> Job.resultOf(txn, response));
  }

  private <R> CompletionStage<R> append(T value, Txn txn, BiFunction<Bytes, TxnResult, R> mapper) {
    Client client = session.client();
    // The clock only saves the second call: the comparison decides the order.
    Bytes key = nextKey(ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()));
    Put put = client.typed(codec).putOf(key, value);
    Interval later = keys.from(key);
    Txn append =
        Txn.when(JobKeys.isEmpty(later))
            .then(txn.then(put))
            .otherwise(
                Range.of(later).sorted(Range.SortBy.KEY, true).limit(1).only(Range.Parts.KEYS));
    CompletionStage<R> appended =
        client
            .txn(append)
            .thenCompose(response -> {
              if (response.succeeded()) {
                return CompletableFuture.completedFuture(mapper.apply(key, response));
              }
              Bytes last =
                  nextKey(keys.positionOf(response.range(0).first().orElseThrow().key()) + 1);
              return client
                  .txn(Txn.when().then(txn.then(Put.of(last, put.value()))))
                  .thenApply(second -> mapper.apply(last, second));
            });
    return RecipeFuture.of(appended, result -> result);
  }

  private Bytes nextKey(long positionMin) {
    return keys.job(lastPosition.updateAndGet(last -> Math.max(last + 1, positionMin)), producer);
  }

  /**
   * Claims the first job that nobody has claimed, and waits for one without a time limit, also
   * through outages. Cancel the stage to stop waiting. Where results can be discarded, as in
   * Reactor, use an {@link Acquisition}.
   *
   * @return fails with {@link RecipeException.Closed} if the session is closed, and with {@link
   *     io.quorate.client.ClientException} if a member refuses, or the client is closed
   */
  public CompletionStage<Job<T>> take() {
    RecipeFuture<Job<T>> result = new RecipeFuture<>(() -> {});
    Attempts.start(
        result, () -> new Taker<>(session, keys, codec).start(), Retries::isCurable, Job::release);
    return result;
  }

  /** As {@link #take()}, but waits as {@link BlockingClient#await} does. */
  public Job<T> takeBlocking() {
    return BlockingClient.await(take());
  }

  /**
   * Takes one job after another on a new virtual thread, and passes each to {@code handler}. If
   * that returns without having called {@code ack}, the job is acknowledged. If it throws anything,
   * returns with its thread interrupted, or its own {@code ack} does not remove the job, that is
   * logged, and the job is delivered again after a second.
   *
   * @return completes when the session is closed, and fails as {@link #take()} otherwise.
   *     Cancelling it interrupts the thread, and releases a job that is not acknowledged yet
   */
  public CompletionStage<Void> consume(Handler<T> handler) {
    Objects.requireNonNull(handler, "handler");
    RecipeFuture<Void> ended = new RecipeFuture<>(() -> {});
    Thread thread =
        Thread.startVirtualThread(() -> {
          try {
            while (!ended.isDone()) {
              handleNext(handler, ended::isDone);
            }
          } catch (RecipeException.Closed e) {
            ended.complete(null);
          } catch (InterruptedException | RuntimeException | Error e) {
            ended.completeExceptionally(e);
          }
        });
    var _ =
        ended.whenComplete((_, _) -> {
          if (ended.isCancelled()) {
            thread.interrupt();
          }
        });
    return ended;
  }

  private void handleNext(Handler<T> handler, BooleanSupplier isCancelled)
      throws InterruptedException {
    try (Job<T> job = takeBlocking()) {
      try {
        handler.handle(job);
        if (Thread.currentThread().isInterrupted() || isCancelled.getAsBoolean()) {
          throw new InterruptedException("its handler was interrupted");
        }
        BlockingClient.await(job.ackByDefault());
        if (job.isHeld()) {
          throw new IllegalStateException("the comparisons of its acknowledgement are false");
        }
      } catch (Throwable e) {
        // An interrupt ends only this job. Whether the consumer ends does not depend on the flag.
        var _ = Thread.interrupted();
        if (isCancelled.getAsBoolean()) {
          return;
        }
        LOG.log(
            System.Logger.Level.WARNING,
            "job " + job.id() + " of queue " + keys.name() + " has failed",
            e);
        keepBriefly(job);
      }
    }
  }

  /** Keeps the claim of a failed job for a moment, so that it is not delivered in a tight loop. */
  private static void keepBriefly(Job<?> job) throws InterruptedException {
    CountDownLatch ended = new CountDownLatch(1);
    job.lost().thenRun(ended::countDown);
    var _ = ended.await(REDELIVER_AFTER.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Counts the jobs that are not acknowledged, whether they are claimed or not. */
  public CompletionStage<Long> size() {
    return session.client().count(keys.jobs());
  }
}
