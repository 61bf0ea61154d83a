package io.quorate.chaos.workload;

import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.Request;
import io.quorate.chaos.history.Span;
import io.quorate.chaos.history.Step;
import io.quorate.client.Put;
import io.quorate.client.Txn;
import io.quorate.client.codec.Codec;
import io.quorate.client.recipe.Job;
import io.quorate.client.recipe.Session;
import io.quorate.client.recipe.WorkQueue;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Offers a job and takes one. It acknowledges most with a write of their id, and releases others.
 */
final class QueueWorkload implements Workload {
  private static final String NAME = "queue/0";
  private static final Duration TTL = Duration.ofSeconds(3);
  private static final Duration TAKE_WITHIN = Duration.ofSeconds(2);

  /** One of so many jobs is released. */
  private static final int SOMETIMES = 5;

  private final RecordingClient client;
  private final RandomGenerator random;
  private final Session session;
  private final WorkQueue<String> queue;

  QueueWorkload(RecordingClient client, RandomGenerator random) {
    this.client = client;
    this.random = random;
    this.session = Session.of(client.client(), TTL);
    this.queue = WorkQueue.of(session, NAME, Codec.TEXT);
  }

  @Override
  public void step() {
    HistoryRecorder recorder = client.recorder();
    long begin = recorder.now();
    RecordingClient.await(queue.offer(client.name()))
        .ifPresent(id ->
            recorder.record(new Fact.Offer(new Span(begin, recorder.now()), client.name(), id)));
    CompletableFuture<Job<String>> take = queue.take().toCompletableFuture();
    Job<String> job =
        take.orTimeout(TAKE_WITHIN.toMillis(), TimeUnit.MILLISECONDS)
            .exceptionally(_ -> null)
            .join();
    if (job == null) {
      return;
    }
    String done = "queue/done/" + job.id();
    if (random.nextInt(SOMETIMES) > 0) {
      RecordingClient.await(job.ack(Txn.when().then(Put.of(done, client.name()))));
    }
    job.release();
    // The other checks need writes that are recorded.
    client.invoke(
        Request.of(new Step.Write("queue/" + client.name(), Long.toString(job.fence()), 0)));
  }

  @Override
  public void close() {
    session.close();
  }
}
