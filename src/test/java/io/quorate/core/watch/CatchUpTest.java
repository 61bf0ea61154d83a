package io.quorate.core.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.Event;
import io.quorate.core.mvcc.KeyRange;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What watches that are behind make the hub read from history. */
class CatchUpTest {
  private static final int REVISIONS = 200;

  /** A slice has about ten revisions, and three slices can be kept. */
  private static final WatchLimits LIMITS =
      new WatchLimits(10_000, 2_000, Long.MAX_VALUE, 100, 1000);

  private final FakeHistory history = new FakeHistory();
  private WatchHub hub;

  @BeforeEach
  void fill() {
    for (int i = 0; i < REVISIONS; i++) {
      history.change("a", "b");
    }
    hub = new WatchHub(LIMITS, REVISIONS, 0, bound -> 0);
  }

  /** A stream with one watch, which takes one revision whenever it has room. */
  private RecordingWatchSink watch(long stream, String key, long start, boolean previous) {
    RecordingWatchSink out = new RecordingWatchSink();
    out.room = 1;
    out.response = 1;
    hub.open(stream, out, 0);
    var options = new WatchRequest.Options(false, false, previous, false, false);
    hub.create(stream, new WatchRequest(0, KeyRange.single(Bytes.utf8(key)), start, options));
    history.settle(hub);
    return out;
  }

  private void resume(long stream, RecordingWatchSink out, long room) {
    out.makeRoom(room, hub, stream);
    history.settle(hub);
  }

  private static List<Event> events(RecordingWatchSink out) {
    return out.deliveries.stream()
        .filter(Delivery.Events.class::isInstance)
        .flatMap(delivery -> ((Delivery.Events) delivery).events().stream())
        .toList();
  }

  @Test
  void readsEachRevisionOnceForAStreamThatTakesLittleAtATime() {
    RecordingWatchSink first = watch(1, "a", 1, true);
    RecordingWatchSink second = watch(2, "a", 101, true);
    for (int i = 0; i < REVISIONS; i++) {
      resume(1, first, 1);
      resume(2, second, 1);
    }
    assertThat(events(first).stream().map(Event::revision))
        .isEqualTo(LongStream.rangeClosed(1, REVISIONS).boxed().toList());
    assertThat(events(second)).hasSize(100);
    assertThat(hub.stats()).isEqualTo(new WatchStats(2, 2, 0, REVISIONS + 100));
    assertThat(history.revisionsRead).isEqualTo(REVISIONS + 100);
  }

  private static List<Long> headers(RecordingWatchSink out) {
    return out.deliveries.stream()
        .filter(Delivery.Events.class::isInstance)
        .map(delivery -> ((Delivery.Events) delivery).revision())
        .toList();
  }

  @Test
  void eachResponseOfAReplayNamesTheRevisionOfTheStore() {
    RecordingWatchSink out = watch(1, "a", 1, false);
    resume(1, out, Long.MAX_VALUE);

    assertThat(headers(out)).hasSize(REVISIONS).containsOnly((long) REVISIONS);
  }

  @Test
  void aKeptSliceNamesNoRevisionBeforeTheCreationOfTheWatch() {
    watch(1, "a", 1, false);
    hub.onApplied(List.of(history.change("a")));
    int read = history.revisionsRead;

    assertThat(headers(watch(2, "a", 3, false))).containsExactly(REVISIONS + 1L);
    assertThat(history.revisionsRead).isEqualTo(read);
  }

  /** The sizes of the responses to a watch from revision 1, with the limits of a server. */
  private List<Integer> replay(int stored, int recent, String key) {
    FakeHistory store = new FakeHistory();
    IntStream.range(0, stored).forEach(_ -> store.change(key));
    hub = new WatchHub(WatchLimits.DEFAULT, stored, 0, _ -> 0);
    IntStream.range(0, recent).forEach(_ -> hub.onApplied(List.of(store.change(key))));
    RecordingWatchSink out = new RecordingWatchSink();
    hub.open(1, out, 0);
    hub.create(1, WatchRequest.of(KeyRange.single(Bytes.utf8(key)), 1));
    store.settle(hub);
    return out.deliveries.stream()
        .skip(1)
        .map(each -> ((Delivery.Events) each).events().size())
        .toList();
  }

  @Test
  void aResponseHasAThousandRevisions() {
    assertThat(replay(2_500, 0, "a")).containsExactly(1_000, 1_000, 500);
  }

  @Test
  void oneResponseHasTheStoredAndTheRecentEventsOfAShortReplay() {
    assertThat(replay(990, 10, "k".repeat(2_000))).containsExactly(1_000);
  }

  @Test
  void readsForTwoPositionsAtOnce() {
    hub.open(1, new RecordingWatchSink(), 0);
    for (long start : new long[] {1, 50, 100}) {
      hub.create(1, WatchRequest.of(KeyRange.single(Bytes.utf8("a")), start));
    }
    HistoryRead nearest = hub.nextRead();
    assertThat(nearest.fromRevision()).isEqualTo(100);
    assertThat(hub.nextRead().fromRevision()).isEqualTo(1);
    assertThat(hub.nextRead()).isNull();
    hub.onHistory(nearest, history.read(nearest));
    assertThat(hub.nextRead().fromRevision()).isGreaterThan(100);
  }

  @Test
  void readsOnlyThePreviousPairsThatAWatchWants() {
    resume(1, watch(1, "a", 1, false), Long.MAX_VALUE);
    assertThat(history.previousRead).isZero();
    resume(2, watch(2, "a", 1, true), Long.MAX_VALUE);
    assertThat(history.previousRead).isEqualTo(REVISIONS - 1);
  }

  @Test
  void aSliceDoesNotServeAWatchOfOtherKeys() {
    watch(1, "a", 1, false);
    RecordingWatchSink out = watch(2, "b", 3, false);
    resume(2, out, Long.MAX_VALUE);
    assertThat(events(out)).hasSize(REVISIONS - 2);
  }

  @Test
  void aSliceWithoutPreviousPairsDoesNotServeAWatchThatWantsThem() {
    // The slice has the events of both keys, and the previous pairs of "a".
    hub.open(3, new RecordingWatchSink(), 0);
    hub.create(3, WatchRequest.of(KeyRange.single(Bytes.utf8("b")), 1));
    watch(1, "a", 1, true);
    RecordingWatchSink out = watch(2, "b", 3, true);
    resume(2, out, Long.MAX_VALUE);
    assertThat(events(out)).hasSize(REVISIONS - 2).allMatch(event -> event.prevKv() != null);
  }

  @Test
  void readsAllPreviousPairsForVeryManyRanges() {
    for (int stream = 2; stream < 300; stream++) {
      hub.open(stream, new RecordingWatchSink(), 0);
      var options = new WatchRequest.Options(false, false, true, false, false);
      hub.create(
          stream, new WatchRequest(0, KeyRange.single(Bytes.utf8("c" + stream)), 1, options));
    }
    RecordingWatchSink out = watch(1, "a", 2, true);
    resume(1, out, Long.MAX_VALUE);
    assertThat(events(out)).hasSize(REVISIONS - 1).allMatch(event -> event.prevKv() != null);
  }

  @Test
  void aKeptSliceDoesNotOutliveACompaction() {
    RecordingWatchSink out = watch(1, "a", 1, true);
    history.compacted = 5;
    hub.onCompacted(5);
    resume(1, out, Long.MAX_VALUE);
    assertThat(out.take()).last().isEqualTo("compacted 0 at 5");
  }

  @Test
  void keptSlicesAndRecentEventsShareOneBound() {
    RecordingWatchSink first = watch(1, "a", 1, true);
    for (int stream = 2; stream < 10; stream++) {
      watch(stream, "a", 20L * stream, true);
    }
    int read = history.revisionsRead;
    resume(1, first, 1);
    assertThat(history.revisionsRead).as("the oldest slice was dropped").isGreaterThan(read);

    // These events have about half of the bound.
    for (int i = 0; i < 50; i++) {
      hub.onApplied(List.of(history.change("a")));
    }
    read = history.revisionsRead;
    watch(10, "a", REVISIONS + 1, false);
    assertThat(history.revisionsRead).as("recent events were dropped").isGreaterThan(read);
  }
}
