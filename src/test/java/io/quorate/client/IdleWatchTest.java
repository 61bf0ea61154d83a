package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeWatchStream;
import io.quorate.client.fake.Http2FaultProxy;
import io.quorate.client.wire.RpcMethods;
import io.quorate.testkit.SignalRecorder;
import io.quorate.testkit.Stages;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Watches that send nothing while they are idle, and the checks of their connection. */
class IdleWatchTest extends TwoMemberFixture {
  private static final Watch SILENT = Watch.of("k").quiet(Watch.QUIET_FOREVER);

  @AutoClose private final Http2FaultProxy link = new Http2FaultProxy(one);
  private final SignalRecorder<WatchSignal> signals = new SignalRecorder<>();
  private final CompletableFuture<Runnable> started = new CompletableFuture<>();
  private volatile boolean isInterrupted;

  private Client open(String... endpoints) {
    return clock.open(Client.at(endpoints).withoutMemberSync());
  }

  private void watch(Client client) {
    Watch.Monitor monitor =
        new Watch.Monitor() {
          @Override
          public void onStart(Runnable requestBookmark) {
            started.complete(requestBookmark);
          }

          @Override
          public void onInterrupted() {
            isInterrupted = true;
          }

          @Override
          public void onCaughtUp() {
            isInterrupted = false;
          }
        };
    client.monitoredWatch(SILENT, monitor).subscribe(signals);
    await().until(() -> signals.items().size() == 1);
  }

  private void assertThatItResumes(Client client) {
    long revision = store.revision() + 1;
    store.put("k", "v");
    clock.advanceUntil(client, () -> !isInterrupted && signals.items().size() > 1);
    assertThat(signals.items())
        .filteredOn(WatchSignal.Changes.class::isInstance)
        .singleElement()
        .isInstanceOfSatisfying(
            WatchSignal.Changes.class, it -> assertThat(it.revision()).isEqualTo(revision));
  }

  @Test
  void idleWatchesCostOneProbeASecondAtMost() {
    try (Client client = open(one.endpoint())) {
      List<SignalRecorder<WatchSignal>> all =
          Stream.generate(SignalRecorder<WatchSignal>::new).limit(1_000).toList();
      all.forEach(client.watch(SILENT)::subscribe);
      await().until(() -> all.stream().noneMatch(each -> each.items().isEmpty()));
      int before = one.count(RpcMethods.MEMBER_LIST);
      for (int second = 0; second < 20; second++) {
        clock.advance(Duration.ofSeconds(1));
        Stages.get(client.get("k"));
      }
      assertThat(one.count(RpcMethods.MEMBER_LIST) - before).isBetween(1, 20);
      assertThat(one.watches())
          .hasSize(all.size())
          .allMatch(stream -> !stream.isOver() && stream.progressRequests() == 0);
    }
  }

  @Test
  void bookmarksThatAreDueCostNoProbes() {
    try (Client client = open(one.endpoint())) {
      client.watch(Watch.of("k").quiet(Watch.QUIET_MIN)).subscribe(signals);
      await().until(() -> !signals.items().isEmpty());
      clock.advance(client, Duration.ofSeconds(3));
      assertThat(one.watches().getFirst().progressRequests()).isGreaterThan(5);
      assertThat(one.count(RpcMethods.MEMBER_LIST)).isEqualTo(1);
    }
  }

  @Test
  void monitorRequestsABookmark() {
    try (Client client = open(one.endpoint())) {
      watch(client);
      store.put("other", "v");
      Stages.get(started).run();
      await().until(() -> signals.items().size() == 2);
      assertThat(signals.items().getLast()).isEqualTo(new WatchSignal.Bookmark(store.revision()));
      assertThat(one.watches().getFirst().progressRequests()).isEqualTo(1);
    }
  }

  @Test
  void learnsThatItsOnlyMemberIsCutOff() {
    try (Client client = open(link.endpoint())) {
      watch(client);
      link.setMode(Http2FaultProxy.Mode.HOLD);
      assertThat(clock.advanceUntil(() -> isInterrupted)).isLessThan(Duration.ofSeconds(5));
      link.setMode(Http2FaultProxy.Mode.PASS);
      assertThatItResumes(client);
    }
  }

  @Test
  void longAttemptTimeoutDelaysThatOnlyByAFewSeconds() {
    ClientBuilder patient = Client.at(link.endpoint()).attemptTimeout(Duration.ofHours(1));
    try (Client client = clock.open(patient.withoutMemberSync())) {
      watch(client);
      link.setMode(Http2FaultProxy.Mode.HOLD);
      assertThat(clock.advanceUntil(() -> isInterrupted)).isLessThan(Duration.ofSeconds(9));
    }
  }

  @Test
  void leavesAPausedMember() {
    try (Http2FaultProxy other = new Http2FaultProxy(two);
        Client client = open(link.endpoint(), other.endpoint())) {
      await().until(() -> one.health().listeners() + two.health().listeners() == 2);
      watch(client);
      (one.watches().isEmpty() ? other : link).setMode(Http2FaultProxy.Mode.HOLD);
      assertThat(clock.advanceUntil(() -> isInterrupted)).isLessThan(Duration.ofSeconds(3));
      assertThatItResumes(client);
    }
  }

  @Test
  void leavesAMemberThatAnswersCallsButFailsProbes() {
    try (Client client = open(one.endpoint(), two.endpoint())) {
      await().until(() -> one.health().listeners() + two.health().listeners() == 2);
      watch(client);
      FakeGrpcMember stuck = one.watches().isEmpty() ? two : one;
      FakeWatchStream first = stuck.watches().getFirst();
      stuck.on(RpcMethods.MEMBER_LIST, call -> call.fail(Status.UNAVAILABLE));
      clock.advance(client, Duration.ofSeconds(6));
      await().until(first::isOver);
      assertThatItResumes(client);
    }
  }
}
