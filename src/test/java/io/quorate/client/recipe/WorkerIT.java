package io.quorate.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MockClock;
import io.micrometer.core.instrument.simple.SimpleConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.client.Client;
import io.quorate.client.Compare;
import io.quorate.client.Delete;
import io.quorate.client.Interval;
import io.quorate.client.LeaseState;
import io.quorate.client.Maintenance;
import io.quorate.client.Txn;
import io.quorate.client.codec.Codec;
import io.quorate.client.micrometer.ClientMetrics;
import io.quorate.testkit.InterceptingProxy;
import io.quorate.testkit.Stages;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Workers, attempts, delays and dead letters. */
@Tag("java-client")
class WorkerIT extends RecipeFixture {
  private static final Duration MOMENT = Duration.ofMillis(1);

  private final Session session = Session.of(client, TTL);

  @AfterEach
  void close() {
    session.close();
  }

  private WorkQueue<String> offered(String name, String... jobs) {
    WorkQueue<String> queue = WorkQueue.of(session, name, Codec.TEXT);
    Stream.of(jobs).forEach(job -> Stages.get(queue.offer(job)));
    return queue;
  }

  private static List<DeadLetter<String>> awaitDeadLetters(WorkQueue<String> queue, int count) {
    until(() -> Stages.get(queue.counts()).deadLetters() == count);
    return Stages.get(queue.deadLetters("", 10));
  }

  @Test
  void aJobThatAlwaysFailsBlocksNoOtherAndIsKeptByDefault() {
    WorkQueue<String> queue = offered("kept", "bad", "a", "b").backoff(TTL, TTL);
    List<String> seen = new CopyOnWriteArrayList<>();
    queue.consume(job -> {
      seen.add(job.value());
      assertThat(job.value()).isNotEqualTo("bad");
    });
    until(() -> queue.attempts().acknowledged() == 2);
    assertThat(seen).containsExactly("bad", "a", "b");
    assertThat(Stages.get(queue.counts())).isEqualTo(new WorkQueue.Counts(1, 1, 0, 0));
    assertThat(queue.attempts()).isEqualTo(new WorkQueue.Attempts(2, 1, 0, 0));
  }

  @Test
  void deadLettersAreListedRequeuedAndDiscarded() {
    WorkQueue<String> queue = offered("dead", "a", "b").maxAttempts(3).backoff(MOMENT, MOMENT);
    List<String> seen = new CopyOnWriteArrayList<>();
    Worker worker =
        queue.start(
            2,
            job -> {
              seen.add(job.value() + job.attempt());
              throw new IOException("no route to " + job.value());
            });
    List<DeadLetter<String>> letters = awaitDeadLetters(queue, 2);
    worker.close();
    assertThat(seen).containsExactlyInAnyOrder("a1", "a2", "a3", "b1", "b2", "b3");
    assertThat(letters)
        .map(each -> each.value() + each.attempts() + " " + each.reason())
        .containsExactly(
            "a3 java.io.IOException: no route to a", "b3 java.io.IOException: no route to b");
    String first = letters.getFirst().id();
    assertThat(Stages.get(queue.deadLetters(first, 10))).containsExactly(letters.getLast());
    assertThat(Stages.get(queue.deadLetters("", 1))).containsExactly(letters.getFirst());
    assertThat(Stages.get(queue.discard(letters.getLast().id()))).isTrue();
    assertThat(Stages.get(queue.requeue(first))).isTrue();
    assertThat(Stages.get(queue.requeue(first))).isFalse();
    assertThat(Stages.get(queue.discard(first))).isFalse();
    Job<String> again = queue.takeBlocking();
    assertThat(again.id() + again.attempt()).isEqualTo(first + 1);
    Stages.get(again.ack());
    assertThat(keys("dead")).isZero();
  }

  @Test
  void aMalformedJobIsADeadLetter() {
    WorkQueue<String> text = offered("junk", "junk");
    CompletionStage<Job<Long>> take = WorkQueue.of(session, "junk", Codec.LONG).take();
    DeadLetter<String> letter = awaitDeadLetters(text, 1).getFirst();
    take.toCompletableFuture().cancel(false);
    assertThat(letter.reason()).contains("NumberFormatException");
    assertThat(Stages.get(text.requeue(letter.id()))).isTrue();
    assertThat(text.takeBlocking().value()).isEqualTo("junk");
  }

  @Test
  void aLostClaimCountsAsAnAttemptAndAReleaseDoesNot() {
    WorkQueue<String> queue = offered("crash", "poison").maxAttempts(2);
    Stages.get(queue.takeBlocking().release());
    for (int attempt = 1; attempt <= 2; attempt++) {
      Job<String> job = queue.takeBlocking();
      assertThat(job.attempt()).isEqualTo(attempt);
      Stages.get(Stages.get(session.lease()).revoke());
      Stages.get(job.lost());
    }
    CompletionStage<Job<String>> take = queue.take();
    assertThat(awaitDeadLetters(queue, 1).getFirst().attempts()).isEqualTo(2);
    assertThat(take.toCompletableFuture()).isNotDone();
    assertThat(queue.attempts()).isEqualTo(new WorkQueue.Attempts(0, 0, 1, 2));
  }

  @Test
  void aDelayedJobWaitsForItsTime() {
    WorkQueue<String> queue = offered("later");
    Stages.get(queue.offerAfter("never", ChronoUnit.FOREVER.getDuration()));
    Txn refused = Txn.when(Compare.exists("nothing"));
    assertThat(Stages.get(queue.offerAfter("no", MOMENT, refused)).succeeded()).isFalse();
    Instant due = Instant.now().plusMillis(300).truncatedTo(ChronoUnit.MICROS);
    String id = Stages.get(queue.offerAfter("soon", Duration.ofMillis(300)));
    assertThat(queue.takeBlocking().id()).isEqualTo(id);
    assertThat(Instant.now()).isAfterOrEqualTo(due);
    Stages.get(queue.offer("now"));
    assertThat(queue.takeBlocking().value()).isEqualTo("now");
  }

  @Test
  void aHandlerThatHangsLosesItsJobAndItsPlace() {
    WorkQueue<String> queue =
        offered("hung", "deaf", "deaf").maxAttempts(1).claimTimeout(Duration.ofMillis(100));
    Semaphore hang = new Semaphore(0);
    try (RecipeLog log = new RecipeLog("queue hung")) {
      queue.consume(_ -> hang.acquireUninterruptibly());
      assertThat(awaitDeadLetters(queue, 2)).allMatch(each -> each.reason().contains("timed out"));
      assertThat(log.lines).anyMatch(line -> line.endsWith("ignores its interrupt"));
    } finally {
      hang.release(2);
    }
  }

  @Test
  void stopLetsRunningJobsFinishAndTakesNoMore() {
    WorkQueue<String> queue = offered("stop", "a", "b", "c");
    Semaphore finish = new Semaphore(0);
    Worker worker = queue.start(2, _ -> finish.acquire());
    until(() -> finish.getQueueLength() == 2);
    CompletionStage<Void> stopped = worker.stop(TTL);
    assertThat(worker.status().state()).isEqualTo(Recipe.State.STOPPING);
    finish.release(3);
    Stages.get(stopped);
    Stages.get(worker.ended());
    assertThat(worker.status().state()).isEqualTo(Recipe.State.ENDED);
    assertThat(queue.attempts()).isEqualTo(new WorkQueue.Attempts(2, 0, 0, 0));
    assertThat(keys("stop")).isOne();
  }

  @Test
  void stopReleasesAJobThatTakesTooLong() {
    WorkQueue<String> queue = offered("slow", "a").maxAttempts(1);
    Semaphore never = new Semaphore(0);
    Worker worker = queue.start(3, _ -> never.acquire());
    until(never::hasQueuedThreads);
    Stages.get(worker.stop(MOMENT));
    assertThat(keys("slow")).isOne();
    assertThat(queue.takeBlocking().attempt()).isOne();
    until(() -> !never.hasQueuedThreads());
  }

  @Test
  void closingTheSessionCostsItsJobNoAttempt() {
    WorkQueue<String> queue = offered("closed", "a").maxAttempts(1);
    try (Session other = Session.of(client, TTL)) {
      var _ = WorkQueue.of(other, "closed", Codec.TEXT).takeBlocking();
    }
    assertThat(keys("closed")).isOne();
    assertThat(queue.takeBlocking().attempt()).isOne();
  }

  @Test
  void retriesDoNotStarveOtherJobs() {
    WorkQueue<String> queue = offered("fair", "bad", "bad", "good").backoff(MOMENT, MOMENT);
    List<String> seen = new CopyOnWriteArrayList<>();
    queue.consume(job -> {
      seen.add(job.value());
      // So that the retry of the other job is due.
      Instant due = Instant.now().plus(MOMENT);
      until(() -> Instant.now().isAfter(due));
      assertThat(job.value()).isEqualTo("good");
    });
    until(() -> seen.size() >= 3);
    assertThat(seen).startsWith("bad", "bad", "good");
  }

  @Test
  void theLargestJobThatCanBeOfferedCanBecomeADeadLetter() {
    WorkQueue<String> queue = offered("large").maxAttempts(2).backoff(MOMENT, MOMENT);
    int size = 3 << 19;
    while (!Stages.get(queue.offer("x".repeat(size)).handle((id, _) -> id != null))) {
      size -= 256;
    }
    queue.consume(_ -> {
      throw new IOException("\u20ac".repeat(2_000));
    });
    assertThat(awaitDeadLetters(queue, 1).getFirst().value()).hasSize(size);
  }

  @Test
  void aJobThatIsTooLargeToBeMovedWaitsUnderItsClaim() {
    Stages.get(client.put("stuck/items/jobs/0000000000000001-0", "x".repeat((3 << 19) - 100)));
    WorkQueue<String> queue = offered("stuck", "good").backoff(TTL, TTL);
    queue.consume(job -> assertThat(job.value().length()).isLessThan(10));
    until(() -> queue.attempts().acknowledged() == 1);
    assertThat(Stages.get(queue.counts())).isEqualTo(new WorkQueue.Counts(1, 0, 1, 0));
  }

  @Test
  void anExceptionWithoutATextAndAClosedJobFailTheAttempt() {
    WorkQueue<String> queue = offered("odd", "mute", "closed").maxAttempts(1);
    queue.consume(job -> {
      try (job) {
        if (job.value().equals("mute")) {
          throw new MuteException();
        }
      }
    });
    assertThat(awaitDeadLetters(queue, 2))
        .map(DeadLetter::reason)
        .containsExactly(MuteException.class.getName(), "its handler has closed it");
  }

  private static final class MuteException extends Exception {
    private static final long serialVersionUID = 1;

    @Override
    public String getMessage() {
      throw new IllegalStateException();
    }
  }

  @Test
  void aDeletedJobDoesNotReturn() {
    Job<String> job = offered("deleted", "a").takeBlocking();
    Stages.get(client.delete(Delete.of(Interval.prefix("deleted/items/jobs/"))));
    Stages.get(job.fail(new IOException()));
    assertThat(keys("deleted")).isZero();
  }

  @Test
  void aDeletedClaimInterruptsItsHandler() {
    WorkQueue<String> queue = offered("unclaimed", "a");
    CompletableFuture<Job<String>> first = new CompletableFuture<>();
    queue.consume(job -> {
      if (job.attempt() == 1) {
        Stages.get(job.ack(Txn.when(Compare.exists("nothing"))));
        first.complete(job);
        new Semaphore(0).acquire();
      }
    });
    Job<String> job = Stages.get(first);
    Stages.get(client.delete(Delete.of(Interval.prefix("unclaimed/items/claims/"))));
    assertThat(Stages.get(job.lost()).reason()).isEqualTo(LeaseState.Reason.GONE);
    until(() -> queue.attempts().equals(new WorkQueue.Attempts(1, 0, 0, 1)));
  }

  @Test
  void stopEndsWithoutAMemberAndCountsAHandlerThatNeverReturns() throws Exception {
    WorkQueue<String> queue = offered("cut", "a");
    Semaphore hang = new Semaphore(0);
    try (InterceptingProxy proxy = new InterceptingProxy(server.clientPort());
        Client through = open(proxy);
        Session other = Session.of(through, TTL)) {
      Worker worker =
          WorkQueue.of(other, "cut", Codec.TEXT).start(1, _ -> hang.acquireUninterruptibly());
      until(hang::hasQueuedThreads);
      proxy.disconnect();
      Stages.get(worker.stop(MOMENT));
      assertThat(worker.status().state()).isEqualTo(Recipe.State.STOPPING);
      proxy.restore();
      assertThat(queue.takeBlocking().attempt()).isEqualTo(2);
    } finally {
      hang.release();
    }
  }

  @Test
  void aWorkerSaysThatTheStoreIsFullAndGoesOn() {
    WorkQueue<String> queue = offered("full", "a");
    long member = Stages.get(client.cluster().members()).getFirst().id();
    var alarm = new Maintenance.Alarm(member, Maintenance.Alarm.Type.NOSPACE);
    try (RecipeLog log = new RecipeLog("queue full")) {
      Stages.get(client.maintenance().raise(alarm));
      Worker worker;
      try {
        worker = queue.start(4, _ -> {});
        until(() -> log.has("space exceeded"));
        assertThat(worker.status().state()).isEqualTo(Recipe.State.WAITING);
        assertThat(worker.status().cause().orElseThrow()).hasMessageContaining("space exceeded");
      } finally {
        Stages.get(client.maintenance().disarm(alarm));
      }
      until(() -> Stages.get(queue.size()) == 0 && log.has("no longer waits"));
      assertThat(log.lines).hasSize(2);
      assertThat(worker.status())
          .isEqualTo(new Recipe.Status(Recipe.State.ACTIVE, Optional.empty()));
    }
  }

  @Test
  void metersShowTheRecipes() {
    MockClock clock = new MockClock();
    MeterRegistry registry = new SimpleMeterRegistry(SimpleConfig.DEFAULT, clock);
    Function<String, Double> gauge = name -> registry.get("quorate.client." + name).gauge().value();
    try (Client own = open();
        Session metered = Session.of(own, TTL)) {
      WorkQueue<String> queue = WorkQueue.of(metered, "metered", Codec.TEXT);
      ClientMetrics metrics = new ClientMetrics(registry);
      metrics.monitor(own);
      metrics.monitorQueue(queue);
      Mutex.Held held = Mutex.of(metered, "metered-lock").acquireBlocking();
      Stages.get(LeaderLatch.start(metered, "metered-latch", "me").awaitLeadership());
      Cache cache = Stages.get(Cache.open(own, "metered-cache/"));
      Gauge following = registry.get("quorate.client.caches").tag("standing", "following").gauge();
      assertThat(List.of(gauge.apply("locks.held"), gauge.apply("leaderships"), following.value()))
          .containsOnly(1.0);
      held.close();
      cache.close();
      assertThat(List.of(gauge.apply("locks.held"), following.value())).containsOnly(0.0);
      List.of("a", "b", "c").forEach(job -> Stages.get(queue.offer(job)));
      Stages.get(queue.maxAttempts(1).takeBlocking().fail(new IOException()));
      until(() -> {
        clock.add(TTL);
        return gauge.apply("queue.dead.letters") == 1;
      });
      assertThat(gauge.apply("queue.backlog")).isEqualTo(2);
      assertThat(
              registry
                  .get("quorate.client.queue.attempts")
                  .tag("outcome", "failed")
                  .functionCounter()
                  .count())
          .isOne();
    }
  }
}
