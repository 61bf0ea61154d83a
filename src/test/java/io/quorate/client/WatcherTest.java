package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow.Publisher;
import java.util.concurrent.SubmissionPublisher;
import org.junit.jupiter.api.Test;

class WatcherTest {
  private final SubmissionPublisher<String> source = new SubmissionPublisher<>(Runnable::run, 16);
  private final List<Object> seen = new CopyOnWriteArrayList<>();

  @Test
  void listenerGetsChangesAndThenTheFailure() {
    FakeStore store = new FakeStore();
    long revision = store.put("k", "v");
    try (FakeGrpcMember member = new FakeGrpcMember(store);
        Client client = Client.at(member.endpoint()).open()) {
      client.watch(
          Watch.of("k").at(revision),
          signal -> signal.changes().forEach(change -> seen.add(change.revision())),
          failure -> seen.add(failure.getClass()));
      await().until(() -> seen.size() == 1);
    }
    await().until(() -> seen.equals(List.of(revision, ClientException.Closed.class)));
  }

  @Test
  void closeCancelsWithoutAFailure() {
    Watcher watcher = Watcher.of(source, seen::add, seen::add);
    source.submit("before");
    watcher.close();
    assertThat(source.hasSubscribers()).isFalse();
    source.closeExceptionally(new IllegalStateException());
    assertThat(seen).containsExactly("before");
  }

  @Test
  void closeBeforeTheSubscriptionArrivesCancelsIt() {
    List<Runnable> later = new CopyOnWriteArrayList<>();
    Publisher<String> slow = subscriber -> later.add(() -> source.subscribe(subscriber));
    Watcher.of(slow, seen::add, seen::add).close();
    later.forEach(Runnable::run);
    assertThat(source.hasSubscribers()).isFalse();
  }

  @Test
  void exceptionOfTheListenerEndsTheWatchAndIsReported() {
    RuntimeException thrown = new IllegalStateException();
    Watcher.of(
        source,
        item -> {
          throw thrown;
        },
        seen::add);
    source.submit("first");
    source.submit("second");
    assertThat(seen).containsExactly(thrown);
    assertThat(source.hasSubscribers()).isFalse();
  }
}
