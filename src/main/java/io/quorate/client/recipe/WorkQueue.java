package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Interval;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.blocking.BlockingClient;
import io.quorate.client.codec.Codec;
import io.quorate.client.codec.TypedValue;
import io.quorate.client.recipe.core.JobCore;
import io.quorate.client.recipe.core.JobKeys;
import io.quorate.client.recipe.core.QueueSettings;
import io.quorate.client.recipe.core.QueueSettings.Outcome;
import io.quorate.client.recipe.core.Taking;
import io.quorate.client.recipe.core.WorkerCore;
import io.quorate.client.wire.transport.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A queue of jobs that is shared by all programs that use the same name. Jobs are delivered in the
 * order of their offers, and at least once. A job that is released, or whose session loses its
 * lease, is delivered again before all later ones; one that has failed, after a delay.
 *
 * <p>Consumers wait in a line, and claim in parallel. One that is cut off delays one job until its
 * lease expires. All keys below {@code name/} belong to the queue. Thread-safe; the methods that
 * change a setting return a copy.
 *
 * @param <T> the type of the jobs' values
 */
public final class WorkQueue<T> {
  /** The most dead letters that one call lists. */
  public static final int DEAD_LETTERS_MAX = 1_000;

  private final Session session;
  private final QueueSettings settings;
  private final JobKeys keys;
  private final Codec<T> codec;
  private final Scheduler scheduler;
  private final String producer;
  private final AtomicLong lastPosition = new AtomicLong();

  /** Does the work of a job; see {@link #start}. */
  @FunctionalInterface
  public interface Handler<T> {
    /** May block, and may acknowledge the job itself. */
    void handle(Job<T> job) throws Exception;
  }

  /**
   * The jobs in the store, at one revision.
   *
   * @param backlog those that are not acknowledged, without the dead letters
   * @param delayed the part of the backlog that was offered with a delay, or has failed
   * @param claimed the part of the backlog that consumers work on
   * @param deadLetters those that are no longer delivered
   */
  public record Counts(long backlog, long delayed, long claimed, long deadLetters) {}

  /**
   * How many attempts have ended in each way.
   *
   * @param acknowledged the job is done
   * @param failed the handler has failed or run out of time, or {@link Job#fail} was called
   * @param released the job was released or closed, or its worker or session was
   * @param lost the claim was lost, or the handler has ignored the end of its worker
   */
  public record Attempts(long acknowledged, long failed, long released, long lost) {}

  private WorkQueue(Session session, QueueSettings settings, Codec<T> codec) {
    this.session = session;
    this.settings = settings;
    this.keys = settings.keys();
    this.codec = Objects.requireNonNull(codec, "codec");
    this.scheduler = session.driver.scheduler();
    this.producer = JobKeys.digits(scheduler.uniqueId());
  }

  /**
   * The queue with this name. Sends no request, and a producer never uses the session's lease.
   *
   * @param codec decodes on an I/O thread of the client. A job that it refuses is logged, and moved
   *     to {@code name/malformed/} as a dead letter
   */
  public static <T> WorkQueue<T> of(Session session, String name, Codec<T> codec) {
    return new WorkQueue<>(session, QueueSettings.of(name), codec);
  }

  /** The name of the queue. */
  public String name() {
    return keys.name();
  }

  // Settings of consumers.

  /**
   * Returns a copy whose consumers make a job a {@link DeadLetter} when attempt {@code max} has
   * failed. By default, a job is tried until it succeeds.
   */
  public WorkQueue<T> maxAttempts(int max) {
    return new WorkQueue<>(session, settings.withAttempts(max), codec);
  }

  /**
   * Returns a copy whose consumers delay a failed job by {@code first}, and twice as long after
   * each further failure, up to {@code max}. The defaults are one second and five minutes.
   */
  public WorkQueue<T> backoff(Duration first, Duration max) {
    return new WorkQueue<>(session, settings.withDelays(first, max), codec);
  }

  /**
   * Returns a copy whose attempts fail after {@code limit}, which interrupts a handler. If that
   * does not return within a second, its worker takes the next job regardless, for up to 64 such
   * handlers. By default, a claim lasts as long as its lease.
   */
  public WorkQueue<T> claimTimeout(Duration limit) {
    return new WorkQueue<>(session, settings.withClaimTimeout(limit), codec);
  }

  // Producers.

  /**
   * Appends a job, after all those whose offers have completed.
   *
   * @return the id of the job. If it fails with {@link ClientException.Ambiguous}, the job may have
   *     been appended, and another offer may duplicate it
   */
  public CompletionStage<String> offer(T value) {
    return append(value, Txn.when(), (id, _) -> id);
  }

  /**
   * Runs {@code txn}, and appends a job in the same revision if its comparisons are true. They can
   * guard the offer with a lock, or make it safe to repeat.
   *
   * @return the result of {@code txn}
   */
  public CompletionStage<TxnResult> offer(T value, Txn txn) {
    return append(value, txn, (_, response) -> JobCore.resultOf(txn, response));
  }

  /**
   * As {@link #offer(Object)}, for a job that joins the queue after {@code delay}. The clocks of
   * the producer and of the consumers measure the delay.
   */
  public CompletionStage<String> offerAfter(T value, Duration delay) {
    String id = nextId(scheduler.unixMicros());
    return RecipeFuture.of(delay(id, value, delay, Txn.when()), _ -> id);
  }

  /**
   * As {@link #offerAfter(Object, Duration)}, with a transaction as in {@link #offer(Object, Txn)}.
   */
  public CompletionStage<TxnResult> offerAfter(T value, Duration delay, Txn txn) {
    return RecipeFuture.of(
        delay(nextId(scheduler.unixMicros()), value, delay, txn),
        response -> JobCore.resultOf(txn, response));
  }

  private CompletionStage<TxnResult> delay(String id, T value, Duration delay, Txn txn) {
    Bytes key = keys.delayed(scheduler.unixMicros(), delay, id);
    Put put = session.client().typed(codec).putOf(key, value);
    return session.client().txn(JobCore.offering(Txn.when(), txn, put));
  }

  private <R> CompletionStage<R> append(T value, Txn txn, BiFunction<String, TxnResult, R> mapper) {
    Client client = session.client();
    Interval jobs = keys.jobs();
    // The clock only saves the second call: the comparison decides the order.
    String id = nextId(scheduler.unixMicros());
    Put put = client.typed(codec).putOf(JobKeys.in(jobs, id), value);
    Interval later = Interval.between(put.key(), jobs.end());
    Txn append =
        JobCore.offering(Txn.when(JobKeys.isEmpty(later)), txn, put)
            .otherwise(
                Range.of(later).sorted(Range.SortBy.KEY, true).limit(1).only(Range.Parts.KEYS));
    CompletionStage<R> appended =
        client
            .txn(append)
            .thenCompose(response -> {
              if (response.succeeded()) {
                return CompletableFuture.completedFuture(mapper.apply(id, response));
              }
              String last = idAfter(response.range(0).first().orElseThrow().key());
              return client
                  .txn(
                      JobCore.offering(
                          Txn.when(), txn, Put.of(JobKeys.in(jobs, last), put.value())))
                  .thenApply(second -> mapper.apply(last, second));
            });
    return RecipeFuture.of(appended, result -> result);
  }

  private String idAfter(Bytes job) {
    long position = JobKeys.numberOf(keys.jobs(), job);
    if (position < 0) {
      throw new IllegalStateException(
          "key " + job + " is no job; store no data under the name of a queue");
    }
    return nextId(position + 1);
  }

  private String nextId(long positionMin) {
    long position = lastPosition.updateAndGet(last -> Math.max(last + 1, positionMin));
    return JobKeys.digits(position) + "-" + producer;
  }

  // Consumers.

  private Taking<T> taking() {
    return new Taking<>(
        session.owner().shares(), settings, kv -> new TypedValue<>(kv, codec).value());
  }

  /**
   * Claims the first job that nobody has claimed, and waits for one without a time limit, also
   * through outages and while the store is full. Cancel the stage to stop waiting. Where results
   * can be discarded, as in Reactor, use an {@link Acquisition}.
   *
   * @return fails with {@link RecipeException.Closed} if the session is closed, and with {@link
   *     ClientException} if a member refuses, or the client is closed
   */
  public CompletionStage<Job<T>> take() {
    return session
        .owner()
        .<Job<T>>start(
            keys.describe(),
            call ->
                taking()
                    .start(
                        call.scope(), (job, value) -> call.handOver(new Job<>(job, value, false))));
  }

  /** As {@link #take()}, but waits as {@link BlockingClient#await} does. */
  public Job<T> takeBlocking() {
    return BlockingClient.await(take());
  }

  /**
   * Passes each job to {@code handler} on a virtual thread, for up to {@code concurrency} jobs at a
   * time. If the handler returns without having called {@code ack}, the job is acknowledged. If it
   * throws anything, returns with its thread interrupted, or its own {@code ack} does not remove
   * the job, that is logged, and the attempt {@linkplain Job#fail fails}. The loss of its claim
   * interrupts it.
   */
  public Worker start(int concurrency, Handler<T> handler) {
    Objects.requireNonNull(handler, "handler");
    return Worker.start(
        session.owner(),
        keys.describe(),
        concurrency,
        scope ->
            new WorkerCore<>(
                scope,
                settings,
                taking(),
                (job, value) -> () -> handler.handle(new Job<>(job, value, true))));
  }

  /**
   * As {@link #start}, for one job at a time.
   *
   * @return as {@link Worker#ended()}. Cancelling it closes the worker
   */
  public CompletionStage<Void> consume(Handler<T> handler) {
    Worker worker = start(1, handler);
    CompletionStage<Void> ended = worker.ended();
    ended.whenComplete((_, _) -> worker.closeAsync());
    return ended;
  }

  // Operators.

  /** Counts the jobs that are not acknowledged, without the dead letters. */
  public CompletionStage<Long> size() {
    return RecipeFuture.of(counts(), Counts::backlog);
  }

  /** Counts the jobs. The member's work grows with their number. */
  public CompletionStage<Counts> counts() {
    List<Range> reads =
        Stream.of(keys.jobs(), keys.delayed(), keys.claims(), keys.dead(), keys.malformed())
            .map(each -> Range.of(each).only(Range.Parts.COUNT))
            .toList();
    return RecipeFuture.of(
        session.client().txn(Txn.when().then(reads)),
        found -> {
          long[] n =
              IntStream.range(0, reads.size()).mapToLong(i -> found.range(i).count()).toArray();
          return new Counts(n[0] + n[1], n[1], n[2], n[3] + n[4]);
        });
  }

  /** Counts the attempts of the consumers of this object and its copies. Sends no request. */
  public Attempts attempts() {
    Map<Outcome, Long> all = session.driver.get(() -> Map.copyOf(settings.memory().attempts));
    return new Attempts(
        all.getOrDefault(Outcome.ACKNOWLEDGED, 0L),
        all.getOrDefault(Outcome.FAILED, 0L),
        all.getOrDefault(Outcome.RELEASED, 0L),
        all.getOrDefault(Outcome.LOST, 0L));
  }

  /**
   * Lists dead letters in the order of their offers.
   *
   * @param afterId the last id of the previous page; empty for the first
   * @param limit from 1 to {@link #DEAD_LETTERS_MAX}
   */
  public CompletionStage<List<DeadLetter<T>>> deadLetters(String afterId, int limit) {
    if (limit < 1 || limit > DEAD_LETTERS_MAX) {
      throw new IllegalArgumentException(
          "a call lists from 1 to " + DEAD_LETTERS_MAX + " dead letters, not " + limit);
    }
    return letters().list(Objects.requireNonNull(afterId, "afterId"), limit);
  }

  /**
   * Returns a dead letter to its old position in the queue, with its id and without its attempts.
   *
   * @return false if there is no such dead letter. The call is safe to repeat
   */
  public CompletionStage<Boolean> requeue(String id) {
    return letters().requeue(id);
  }

  /** Deletes a dead letter; returns whether there was one. */
  public CompletionStage<Boolean> discard(String id) {
    return letters().discard(id);
  }

  private DeadLetters<T> letters() {
    return new DeadLetters<>(session.client(), keys, codec);
  }
}
