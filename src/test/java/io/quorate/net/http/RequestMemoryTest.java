package io.quorate.net.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.EtcdError;
import io.quorate.platform.metrics.BudgetMetrics;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** How much memory messages hold that arrive in parts, and which of them are given up. */
class RequestMemoryTest {
  private static final int BUDGET = 1000;
  private static final byte[] PART = {1, 2, 3};

  private final RequestMemory memory = new RequestMemory(BUDGET);

  private PartialMessage message(int bytes) {
    PartialMessage message = new PartialMessage(memory);
    message.add(new byte[bytes], 0, bytes);
    return message;
  }

  private static void assertGivenUp(PartialMessage message) {
    String text = EtcdError.REQUEST_TOO_MANY_REQUESTS.text();
    assertThatThrownBy(() -> message.add(PART, 0, 1)).hasMessageContaining(text);
    assertThatThrownBy(message::take).hasMessageContaining(text);
  }

  @Test
  void joinsTheParts() {
    PartialMessage message = new PartialMessage(memory);
    message.add(PART, 0, 2);
    message.add(PART, 1, 3);
    assertThat(message.size()).isEqualTo(4);
    assertThat(message.take()).containsExactly(1, 2, 2, 3);
    assertThat(message.size()).isZero();
    assertThat(memory.heldBytes()).isZero();
  }

  @Test
  void givesUpThoseThatBeganFirst() {
    PartialMessage first = message(300);
    PartialMessage second = message(300);
    PartialMessage third = message(250);
    // It has begun first, though it also has the newest part.
    first.add(PART, 0, 1);
    PartialMessage fourth = message(300);
    assertGivenUp(first);
    assertThat(first.size()).isEqualTo(301);
    assertThat(memory.usage()).isEqualTo(new BudgetMetrics.Usage(BUDGET, memory.heldBytes(), 1));
    second.add(PART, 0, 1);
    assertThat(second.take()).hasSize(301);
    assertThat(third.take()).hasSize(250);
    assertThat(fourth.take()).hasSize(300);
    assertThat(memory.heldBytes()).isZero();
  }

  @Test
  void closesAConnectionWhoseHeadNeverEnds() {
    RequestMemory large = new RequestMemory(1 << 20);
    AtomicInteger aborted = new AtomicInteger();
    PartialRequests endless = new PartialRequests(large, aborted::incrementAndGet);
    endless.received(1000);
    assertThat(large.heldBytes()).as("a usual head").isZero();
    endless.decoded();
    endless.received(1 << 19);
    assertThat(large.heldBytes()).isEqualTo(1 << 19);
    endless.decoded();
    assertThat(large.heldBytes()).isZero();
    endless.received(1 << 20);
    assertThat(aborted).hasValue(0);
    new PartialMessage(large).add(PART, 0, 1);
    assertThat(aborted).hasValue(1);
    endless.received(1);
    endless.decoded();
    assertThat(large.heldBytes()).as("the message of the other").isLessThan(100).isPositive();
  }

  @Test
  void givesUpWhatIsLargerThanTheBudget() {
    PartialMessage large = new PartialMessage(memory);
    assertThatThrownBy(() -> large.add(new byte[BUDGET], 0, BUDGET))
        .hasMessageContaining(EtcdError.REQUEST_TOO_MANY_REQUESTS.text());
    assertThat(memory.heldBytes()).isZero();
    large.clear();
    assertThat(memory.heldBytes()).isZero();
  }

  @Test
  void anotherMessageOfTheSameRequestIsYounger() {
    PartialMessage stream = message(400);
    PartialMessage other = message(400);
    stream.take();
    stream.add(new byte[400], 0, 400);
    message(300);
    assertGivenUp(other);
    assertThat(stream.take()).hasSize(400);
  }
}
