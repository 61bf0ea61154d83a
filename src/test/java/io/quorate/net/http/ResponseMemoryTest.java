package io.quorate.net.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * How the memory of responses and streams is tracked, when they are refused, and which connections
 * are closed.
 */
class ResponseMemoryTest {
  private static final int BUDGET = 1 << 20;
  private static final int LARGE = 1 << 18;

  private final ResponseMemory responses = new ResponseMemory(BUDGET);
  private final List<String> aborted = new ArrayList<>();

  private ConnectionMemory connection(String name) {
    return responses.open("127.0.0.1:1", () -> aborted.add(name));
  }

  private static boolean reserve(ConnectionMemory connection, int bytes) {
    return new StreamMemory(connection).reserve(bytes);
  }

  @Test
  void aResponseIsHeldUntilItIsSent() {
    StreamMemory memory = new StreamMemory(connection("a"));
    assertThat(memory.reserve(60_000)).isTrue();
    memory.sent(20_000);
    assertThat(responses.heldBytes()).isEqualTo(40_000);
    memory.release(30_000);
    assertThat(memory.holdsBytes()).isTrue();
    memory.sent(10_000);
    assertThat(responses.heldBytes()).isZero();
    assertThat(memory.holdsBytes()).isFalse();
  }

  @Test
  void nothingIsHeldOnceAnExchangeIsOver() {
    StreamMemory memory = new StreamMemory(connection("a"));
    memory.reserve(500);
    memory.close();
    assertThat(responses.heldBytes()).isZero();
    // What comes later has no effect.
    memory.sent(500);
    memory.reserve(100);
    assertThat(responses.heldBytes()).isZero();
  }

  @Test
  void refusesLargeHoldersOverTheBudgetAndAllAtOneAndAHalf() {
    ConnectionMemory greedy = connection("greedy");
    while (reserve(greedy, LARGE)) {
      assertThat(responses.heldBytes()).isLessThanOrEqualTo(BUDGET);
    }
    assertThat(responses.heldBytes()).isBetween((long) BUDGET - LARGE, (long) BUDGET);
    assertThat(reserve(greedy, ResponseMemory.ALWAYS_ADMITTED_BYTES_MAX)).isTrue();
    assertThat(reserve(connection("modest"), BUDGET / 32)).isTrue();
    int refused = 0;
    for (int i = 0; i < 100; i++) {
      refused += reserve(connection("other" + i), BUDGET / 32) ? 0 : 1;
    }
    assertThat(refused).isPositive();
    assertThat(responses.usage().refused()).isEqualTo(refused + 1);
    assertThat(responses.heldBytes()).isBetween(BUDGET * 5L / 4, BUDGET + BUDGET / 2L);
  }

  @Test
  void refusesStreamsOfLargeHoldersOverTheBudgetAndAllAtOneAndAHalf() {
    int max = BUDGET / ResponseMemory.STREAM_BYTES;
    ConnectionMemory greedy = connection("greedy");
    for (int i = 0; i < max; i++) {
      assertThat(greedy.openStream()).isTrue();
    }
    assertThat(greedy.openStream()).isFalse();
    int admitted = 0;
    while (connection("modest" + admitted).openStream()) {
      admitted++;
    }
    assertThat(admitted).isEqualTo(max / 2);
    greedy.streamClosed();
    assertThat(connection("next").openStream()).isTrue();
  }

  @Test
  void theStateOfAHandlerCountsAsStreamsUntilItIsReleased() {
    ConnectionMemory connection = connection("a");
    StreamMemory stream = new StreamMemory(connection);
    Runnable release = stream.holdState(4 * ResponseMemory.STREAM_BYTES);
    while (connection.openStream()) {
      // Takes all others.
    }
    connection.streamClosed();
    assertThat(stream.holdState(2 * ResponseMemory.STREAM_BYTES)).isNull();
    stream.close();
    assertThat(stream.holdState(2 * ResponseMemory.STREAM_BYTES)).isNull();
    release.run();
    assertThat(stream.holdState(5 * ResponseMemory.STREAM_BYTES)).isNotNull();
    assertThat(connection.openStream()).isFalse();
  }

  @Test
  void closesTheLargestStalledConnectionsUntilTheRestFits() {
    StreamMemory reads = new StreamMemory(connection("reads"));
    ConnectionMemory little = connection("little");
    reads.reserve(LARGE * 2);
    reserve(connection("most"), LARGE);
    reserve(connection("more"), LARGE / 2);
    reserve(little, 2000);
    responses.sweep();
    responses.sweep();
    assertThat(aborted).as("within the budget").isEmpty();
    reserve(little, LARGE / 2 - 10_000);
    reads.sent(LARGE / 4);
    reserve(little, LARGE / 4);
    responses.sweep();
    assertThat(aborted).containsExactly("most");
  }

  @Test
  void aConnectionThatWasJustGivenMuchIsNotStalled() {
    ConnectionMemory a = connection("a");
    responses.sweep();
    while (reserve(a, LARGE / 8)) {
      assertThat(responses.heldBytes()).isLessThanOrEqualTo(BUDGET);
    }
    responses.sweep();
    assertThat(aborted).isEmpty();
    responses.sweep();
    assertThat(aborted).containsExactly("a");
  }
}
