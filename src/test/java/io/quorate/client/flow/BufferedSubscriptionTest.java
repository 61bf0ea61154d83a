package io.quorate.client.flow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Range;
import io.quorate.client.Watch;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.client.wire.RpcMethods;
import io.quorate.testkit.SignalRecorder;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Flow.Publisher;
import java.util.concurrent.Flow.Subscriber;
import java.util.concurrent.Flow.Subscription;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BufferedSubscriptionTest {
  private final AtomicInteger ends = new AtomicInteger();

  /** Items are offered by the test. */
  private final class Offered extends BufferedSubscription<Long> {
    Offered(Subscriber<? super Long> subscriber) {
      super(subscriber);
    }

    @Override
    protected void onDemand() {}

    @Override
    protected void onTerminated() {
      ends.incrementAndGet();
    }
  }

  @Test
  void signalsNothingBeforeOnSubscribe() {
    SignalRecorder<Long> recorder = new SignalRecorder<>(5);
    Offered offered = new Offered(recorder);
    offered.offer(1L);
    offered.fail(new ClientException.Closed());
    assertThat(recorder.isOver()).isFalse();
    offered.signalSubscribe();
    assertThat(recorder.items()).containsExactly(1L);
    assertThat(recorder.failure()).isInstanceOf(ClientException.Closed.class);
    assertThat(recorder.hasViolation()).isFalse();
    assertThat(ends).hasValue(1);
  }

  @Test
  void dropsSubscriberThatThrows() {
    for (Throwable thrown : List.of(new IllegalStateException("x"), new AssertionError("x"))) {
      ends.set(0);
      SignalRecorder<Long> recorder = new SignalRecorder<>(5);
      recorder.onItem = item -> sneak(thrown);
      Offered offered = new Offered(recorder);
      offered.signalSubscribe();
      offered.offer(1L);
      offered.offer(2L);
      offered.complete();
      assertThat(recorder.items()).containsExactly(1L);
      assertThat(recorder.isOver()).isFalse();
      assertThat(ends).hasValue(1);
    }
  }

  @SuppressWarnings("unchecked")
  private static <E extends Throwable> void sneak(Throwable thrown) throws E {
    throw (E) thrown;
  }

  @Test
  void serializesItemsOfManyThreads() throws InterruptedException {
    SignalRecorder<Long> recorder = new SignalRecorder<>(0);
    Offered offered = new Offered(recorder);
    offered.signalSubscribe();
    List<Thread> threads =
        IntStream.range(0, 4)
            .mapToObj(n ->
                new Thread(
                    () -> LongStream.range(0, 5_000).forEach(i -> offered.offer(n * 10_000 + i))))
            .toList();
    threads.forEach(Thread::start);
    Thread asking = new Thread(() -> IntStream.range(0, 20_000).forEach(i -> offered.request(1)));
    asking.start();
    for (Thread thread : threads) {
      thread.join();
    }
    asking.join();
    offered.complete();
    await().until(recorder::isComplete);
    assertThat(recorder.hasViolation()).isFalse();
    assertThat(recorder.items()).hasSize(20_000);
    for (int n = 0; n < 4; n++) {
      long begin = n * 10_000L;
      assertThat(recorder.items().stream().filter(i -> i >= begin && i < begin + 10_000))
          .containsExactlyElementsOf(LongStream.range(begin, begin + 5_000).boxed().toList());
    }
  }

  @Test
  void emitsQueuedItemsBeforeCompletion() {
    SignalRecorder<Long> recorder = new SignalRecorder<>(1);
    Offered offered = new Offered(recorder);
    offered.signalSubscribe();
    LongStream.range(0, 3).forEach(offered::offer);
    offered.complete();
    assertThat(recorder.isOver()).isFalse();
    recorder.request(2);
    assertThat(recorder.items()).containsExactly(0L, 1L, 2L);
    assertThat(recorder.isComplete()).isTrue();
  }

  /** Cancels in {@code onSubscribe}. */
  private static <T> WeakReference<Subscription> subscribeAndCancel(Publisher<T> publisher) {
    SignalRecorder<T> recorder =
        new SignalRecorder<>(0) {
          @Override
          public void onSubscribe(Subscription to) {
            super.onSubscribe(to);
            to.cancel();
          }
        };
    publisher.subscribe(recorder);
    return new WeakReference<>(recorder.subscription());
  }

  private static <T> WeakReference<Subscription> subscribeReadAndCancel(Publisher<T> publisher) {
    SignalRecorder<T> recorder = new SignalRecorder<>(1);
    publisher.subscribe(recorder);
    await().until(() -> !recorder.items().isEmpty());
    recorder.cancel();
    return new WeakReference<>(recorder.subscription());
  }

  private static void awaitCollected(WeakReference<?> reference) {
    await()
        .until(() -> {
          System.gc();
          return reference.get() == null;
        });
  }

  @Test
  void clientReleasesCancelledSubscribers() {
    FakeStore store = new FakeStore();
    store.put("k", "v");
    try (FakeGrpcMember member = new FakeGrpcMember(store);
        Client client = Client.at(member.endpoint()).open()) {
      Watch watch = Watch.of("k").at(1).quiet(Duration.ofHours(1));
      awaitCollected(subscribeAndCancel(client.watch(watch)));
      awaitCollected(subscribeAndCancel(client.stream(Range.of("k"))));
      awaitCollected(subscribeReadAndCancel(client.watch(watch)));
      awaitCollected(subscribeReadAndCancel(client.stream(Range.of("k"))));
      assertThat(member.count(RpcMethods.RANGE)).isPositive();
    }
  }
}
