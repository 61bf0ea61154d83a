package io.quorate.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.CallListener;
import io.quorate.client.Client;
import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.Put;
import io.quorate.client.Txn;
import io.quorate.client.codec.Codec;
import io.quorate.testkit.InterceptingProxy;
import io.quorate.testkit.Stages;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("java-client")
class WorkQueueIT extends RecipeFixture {
  private static WorkQueue<Long> queue(Session session, String name) {
    return WorkQueue.of(session, name, Codec.LONG);
  }

  @Test
  void deliversInOrderPastManyClaims() {
    try (Session session = Session.of(client, TTL)) {
      // A producer whose clock is far ahead.
      Stages.get(client.put("order/items/jobs/7000000000000000-0", "0"));
      for (long i = 1; i < 150; i++) {
        Stages.get(queue(session, "order").offer(i));
      }
      WorkQueue<Long> queue = queue(session, "order");
      List<Job<Long>> jobs = Stream.generate(queue::takeBlocking).limit(150).toList();
      assertThat(jobs)
          .map(Job::value)
          .containsExactlyElementsOf(LongStream.range(0, 150).boxed().toList());
      jobs.forEach(job -> Stages.get(job.ack()));
      assertThat(keys("order")).isZero();
    }
  }

  @Test
  void jobOfAnEndedSessionIsDeliveredAgainAndItsAckRefused() {
    try (Session first = Session.of(client, TTL);
        Session second = Session.of(client, TTL)) {
      Stages.get(queue(first, "again").offer(1L));
      Job<Long> lost = queue(first, "again").takeBlocking();
      CompletionStage<Job<Long>> waiting = queue(second, "again").take();
      awaitKeys("again/takers", 1);
      Stages.get(client.leases().revoke(Stages.get(first.lease()).id()));
      Job<Long> job = Stages.get(waiting);
      assertThat(job.id()).isEqualTo(lost.id());
      assertThat(job.fence()).isGreaterThan(lost.fence());
      Txn write = Txn.when().then(Put.of("again-done", "v"));
      assertThat(Stages.failure(lost.ack(write))).isInstanceOf(RecipeException.Lost.class);
      assertThat(Stages.get(job.ack(Txn.when(Compare.exists("nothing")))).succeeded()).isFalse();
      assertThat(Stages.get(job.ack(write)).results()).hasSize(1);
      assertThat(Stages.get(client.get("again-done")).orElseThrow().version()).isOne();
      assertThat(keys("again")).isZero();
    }
  }

  @Test
  void lostResponsesNeitherLoseNorDuplicateAJob() throws Exception {
    try (InterceptingProxy proxy = new InterceptingProxy(server.clientPort());
        Client through = open(proxy);
        Session session = Session.of(through, TTL)) {
      WorkQueue<Long> queue = queue(session, "doubt");
      String id = Stages.get(queue.offer(1L));
      proxy.dropResponseTo("claims/" + id);
      CompletionStage<Job<Long>> taken = queue.take();
      awaitKeys("doubt/items/claims", 1);
      proxy.disconnect();
      proxy.restore();
      Job<Long> job = Stages.get(taken);
      proxy.dropResponseTo("claims/" + id);
      CompletionStage<Void> acknowledged = job.ack();
      awaitKeys("doubt", 0);
      proxy.disconnect();
      proxy.restore();
      Stages.get(acknowledged);
    }
  }

  @Test
  void closeEndsAWaitAndACancelledConsumerPassesItsTurn() {
    Session session = Session.of(client, TTL);
    WorkQueue<Long> queue = queue(session, "turn");
    List<CompletionStage<Job<Long>>> takes = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      takes.add(queue.take());
      awaitKeys("turn/takers", i);
    }
    takes.get(0).toCompletableFuture().cancel(false);
    awaitKeys("turn/takers", 2);
    Stages.get(queue.offer(1L));
    assertThat(Stages.get(takes.get(1)).value()).isOne();
    session.close();
    assertThat(Stages.failure(takes.get(2))).isInstanceOf(RecipeException.Closed.class);
    assertThat(Stages.get(queue.size())).isOne();
  }

  @Test
  void jobCostsFourCallsWith64Consumers() {
    AtomicInteger calls = new AtomicInteger();
    CallListener counting =
        _ -> {
          calls.incrementAndGet();
          return _ -> {};
        };
    try (Client counted =
            Client.at(server.clientUrl())
                .withoutMemberSync()
                .callTimeout(WITHIN)
                .attemptTimeout(WITHIN)
                .listener(counting)
                .open();
        Session session = Session.of(counted, TTL)) {
      WorkQueue<Long> queue = queue(session, "cost");
      Deque<CompletionStage<Job<Long>>> takes = new ArrayDeque<>();
      for (int i = 1; i <= 64; i++) {
        takes.add(queue.take());
        awaitKeys("cost/takers", i);
      }
      // A job of each kind shows that the consumers' copy of the queue is complete.
      Stages.get(queue.offerAfter(-1L, Duration.ZERO));
      Stages.get(queue.offer(-1L));
      for (int i = 0; i < 2; i++) {
        Stages.get(Stages.get(takes.remove()).ack());
      }
      for (int i = 63; i <= 64; i++) {
        takes.add(queue.take());
        awaitKeys("cost/takers", i);
      }
      int before = calls.get();
      for (long i = 0; i < 100; i++) {
        Stages.get(queue.offer(i));
        Stages.get(Stages.get(takes.remove()).ack());
        takes.add(queue.take());
        awaitKeys("cost/takers", 64);
      }
      assertThat(calls.get() - before).isEqualTo(400);
    }
  }

  @Test
  void consumerGoesOnPastAMalformedJobAndAFailure() {
    Session session = Session.of(client, TTL);
    String junk = Stages.get(WorkQueue.of(session, "past", Codec.TEXT).offer("junk"));
    WorkQueue<Long> queue = queue(session, "past");
    assertThat(Stages.get(queue.offer(1L, Txn.when(Compare.exists("nothing")))).succeeded())
        .isFalse();
    assertThat(Stages.get(queue.offer(2L, Txn.when().then(Put.of("past-last", "2")))).results())
        .hasSize(1);
    List<Long> seen = new CopyOnWriteArrayList<>();
    CompletionStage<Void> ended =
        queue.consume(job -> {
          seen.add(job.value());
          if (seen.size() == 1) {
            throw new IOException("once");
          }
        });
    until(() -> Stages.get(queue.size()) == 0);
    session.close();
    Stages.get(ended);
    assertThat(seen).containsExactly(2L, 2L);
    assertThat(Stages.get(client.get("past/malformed/" + junk)))
        .map(KeyValue::valueText)
        .hasValue("junk");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void consumerKeepsAJobWhoseOwnAckIsRefused(boolean waits) {
    String name = "refused-" + waits;
    Session session = Session.of(client, TTL);
    WorkQueue<Long> queue = queue(session, name);
    Stages.get(queue.offer(1L));
    AtomicInteger deliveries = new AtomicInteger();
    CompletionStage<Void> ended =
        queue.consume(job -> {
          Compare guard = deliveries.incrementAndGet() == 1 ? Compare.exists("no") : job.guard();
          CompletionStage<?> ack = job.ack(Txn.when(guard).then(Put.of(name + "-done", "yes")));
          if (waits) {
            Stages.get(ack);
          }
        });
    until(() -> Stages.get(queue.size()) == 0);
    session.close();
    Stages.get(ended);
    assertThat(Stages.get(client.get(name + "-done"))).isPresent();
    assertThat(deliveries).hasValue(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void cancelledConsumerReleasesItsJob(boolean restoresTheFlag) {
    try (Session session = Session.of(client, TTL)) {
      WorkQueue<Long> queue = queue(session, "cancelled-" + restoresTheFlag);
      Stages.get(queue.offer(1L));
      CompletableFuture<Thread> working = new CompletableFuture<>();
      CompletionStage<Void> ended =
          queue.consume(_ -> {
            working.complete(Thread.currentThread());
            try {
              new CountDownLatch(1).await();
            } catch (InterruptedException e) {
              if (restoresTheFlag) {
                Thread.currentThread().interrupt();
              }
            }
          });
      Thread consumer = Stages.get(working);
      ended.toCompletableFuture().cancel(true);
      until(() -> !consumer.isAlive());
      assertThat(Stages.get(queue.size())).isOne();
      assertThat(Stages.get(queue.take()).value()).isOne();
    }
  }

  @Test
  void whateverAHandlerThrowsFailsOnlyItsJob() {
    Session session = Session.of(client, TTL);
    WorkQueue<Long> queue = queue(session, "thrown");
    Stages.get(queue.offer(1L));
    AtomicInteger deliveries = new AtomicInteger();
    CompletionStage<Void> ended =
        queue.consume(_ -> {
          switch (deliveries.incrementAndGet()) {
            case 1 -> throw new StackOverflowError();
            case 2 -> throw new InterruptedException();
            case 3 -> Thread.currentThread().interrupt();
            default -> {}
          }
        });
    until(() -> Stages.get(queue.size()) == 0 || ended.toCompletableFuture().isDone());
    session.close();
    Stages.get(ended);
    assertThat(deliveries).hasValue(4);
  }
}
