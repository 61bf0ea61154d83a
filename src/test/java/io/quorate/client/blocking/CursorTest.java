package io.quorate.client.blocking;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.ClientException;
import io.quorate.testkit.Stages;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.SubmissionPublisher;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CursorTest {
  private final SubmissionPublisher<Integer> source = new SubmissionPublisher<>(Runnable::run, 16);
  private final Cursor<Integer> cursor = Cursor.of(source);

  @Test
  void requestsOneItemAhead() {
    IntStream.range(0, 10).forEach(source::submit);
    assertThat(source.estimateMaximumLag()).isEqualTo(9);
    assertThat(cursor.poll(ChronoUnit.FOREVER.getDuration())).hasValue(0);
    assertThat(source.estimateMaximumLag()).isEqualTo(8);
  }

  @Test
  void returnsEachItemOnceWhicheverWayItIsRead() {
    IntStream.range(0, 4).forEach(source::submit);
    source.close();
    Iterator<Integer> items = cursor.iterator();
    assertThat(items.hasNext() && items.hasNext()).isTrue();
    assertThat(cursor.poll(Duration.ZERO)).hasValue(0);
    assertThat(items.next()).isEqualTo(1);
    assertThat(cursor.isEnded()).isFalse();
    assertThat(cursor.stream().toList()).containsExactly(2, 3);
    assertThat(cursor.isEnded()).isTrue();
    assertThatThrownBy(items::next).isInstanceOf(NoSuchElementException.class);
  }

  @Test
  void throwsAFailureAfterTheItemsAndNeverLooksComplete() {
    source.submit(1);
    source.closeExceptionally(new ClientException.Closed());
    assertThat(cursor.iterator().next()).isEqualTo(1);
    for (int i = 0; i < 2; i++) {
      assertThat(cursor.isEnded()).isFalse();
      assertThatThrownBy(cursor.iterator()::hasNext).isInstanceOf(ClientException.Closed.class);
    }
  }

  @Test
  void losesNothingToATimeoutOrAnInterrupt() {
    assertThat(cursor.poll(Duration.ofMillis(1))).isEmpty();
    assertThat(cursor.isEnded()).isFalse();
    assertThat(Waiter.start(cursor.iterator()::next).interrupt())
        .isInstanceOf(ClientException.Interrupted.class);
    source.submit(1);
    Thread.currentThread().interrupt();
    assertThatThrownBy(cursor.iterator()::next).isInstanceOf(ClientException.Interrupted.class);
    assertThat(Thread.interrupted()).isTrue();
    assertThat(cursor.poll(Duration.ZERO)).hasValue(1);
  }

  @Test
  void closeEndsTheLoopOfAnotherThread() {
    Waiter reader = Waiter.start(() -> cursor.forEach(item -> {}));
    cursor.close();
    Stages.get(reader.done());
    assertThat(source.hasSubscribers()).isFalse();
  }

  @Test
  void closeKeepsThePromiseOfHasNextAndNoMore() {
    source.submit(1);
    source.submit(2);
    Iterator<Integer> items = cursor.iterator();
    assertThat(items.hasNext()).isTrue();
    cursor.close();
    assertThat(items.next()).isEqualTo(1);
    assertThat(items.hasNext()).isFalse();
  }

  @Test
  void closingTheStreamCancels() {
    source.submit(1);
    try (Stream<Integer> items = cursor.stream()) {
      assertThat(items.findFirst()).hasValue(1);
    }
    assertThat(source.hasSubscribers()).isFalse();
  }

  @Test
  void missesNeitherItemsNorTheEndOfAConcurrentSource() {
    for (int round = 0; round < 2_000; round++) {
      SubmissionPublisher<Integer> racing = new SubmissionPublisher<>();
      Cursor<Integer> items = Cursor.of(racing);
      CompletableFuture<Void> sent =
          CompletableFuture.runAsync(() -> {
            IntStream.range(0, 3).forEach(racing::submit);
            racing.close();
          });
      assertThat(items.stream().toList()).containsExactly(0, 1, 2);
      Stages.get(sent);
    }
  }
}
