package io.quorate.server.api.watch;

import static io.quorate.server.api.watch.QueueBudget.LONG_QUEUES_BUDGET_BYTES;
import static io.quorate.server.api.watch.QueueBudget.LONG_QUEUE_BYTES_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class QueueBudgetTest {
  private static final int STREAMS = 240;
  private static final long EVENT_BYTES = 8192;

  private final long[] queued = new long[STREAMS];
  private final List<QueueBudget.Share> shares = new ArrayList<>();

  @BeforeEach
  void open() {
    QueueBudget budget = new QueueBudget();
    for (int i = 0; i < STREAMS; i++) {
      int stream = i;
      shares.add(budget.open(() -> queued[stream]));
    }
  }

  private void fill(int stream) {
    queued[stream] = shares.get(stream).queueBytes(EVENT_BYTES);
    shares.get(stream).onQueued(EVENT_BYTES);
  }

  private void fillAll() {
    for (int stream = 0; stream < STREAMS; stream++) {
      fill(stream);
    }
  }

  @Test
  void idleStreamsDoNotShortenTheQueueOfABusyOne() {
    fill(0);
    fill(1);
    assertThat(queued).startsWith(LONG_QUEUE_BYTES_MAX, LONG_QUEUE_BYTES_MAX);
  }

  @Test
  void stalledStreamsBorrowAtMostTheBudgetAndLeaveEachItsEqualShare() {
    fillAll();
    assertThat(Arrays.stream(queued).sum()).isLessThan(2 * LONG_QUEUES_BUDGET_BYTES);
    assertThat(Arrays.stream(queued).min()).hasValue(LONG_QUEUES_BUDGET_BYTES / STREAMS);
  }

  @Test
  void queuesThatHaveDrainedReturnWhatTheyBorrowed() {
    fillAll();
    Arrays.fill(queued, 0);
    for (int i = 0; i < STREAMS; i++) {
      fill(STREAMS - 1);
    }
    assertThat(queued[STREAMS - 1]).isEqualTo(LONG_QUEUE_BYTES_MAX);
  }

  @Test
  void closedStreamsReturnWhatTheyBorrowed() {
    fillAll();
    shares.subList(0, 100).forEach(QueueBudget.Share::close);
    assertThat(shares.get(100).queueBytes(EVENT_BYTES)).isEqualTo(LONG_QUEUE_BYTES_MAX);
  }

  @Test
  void aResponseExceedsItsEqualShareOnlyWhileTheHeapCanSpareThat() {
    QueueBudget.Share share = shares.getFirst();

    assertThat(share.responseBytes(1L << 30)).isEqualTo(QueueBudget.RESPONSE_BYTES_MAX);
    assertThat(share.responseBytes(4L << 20)).isEqualTo(1L << 20);
    assertThat(share.responseBytes(-1)).isEqualTo(128L << 10);
  }
}
