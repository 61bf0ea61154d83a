package io.quorate.core.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.FormatVersions;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KeyValueHash;
import io.quorate.core.mvcc.Memtable;
import io.quorate.core.mvcc.RevisionTimes;
import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.core.undo.TimeSearch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RevisionTimesTest {
  private static final long NOON = 1_800_000_000;
  private static final long YEAR = 365 * 24 * 3600;

  @TempDir Path dir;
  @AutoClose private StateMachineHarness state;

  @BeforeEach
  void open() {
    state = new StateMachineHarness(dir);
  }

  private long putAt(long seconds) {
    state.apply(new StateMachineCommand.SetTime(seconds));
    return put();
  }

  private long put() {
    state.put("a", "1", 0);
    return state.state().meta().revision();
  }

  private long timeOf(long revision) {
    return state.read(view -> new RevisionTimes(view).secondsOf(revision));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void agreesWithAModelThroughCheckpointsCompactionsAndRestarts(long seed) {
    Random random = new Random(seed);
    TreeMap<Long, Long> model = new TreeMap<>();
    long latest = 0;
    put();
    for (int step = 0; step < 300; step++) {
      int choice = random.nextInt(30);
      if (choice < 12) {
        long clock = NOON + step + (random.nextInt(8) == 0 ? random.nextInt(80) - 60 : 0);
        clock = random.nextInt(12) == 0 ? RevisionTimes.UNKNOWN : clock;
        latest = clock < latest && clock >= latest - 2 ? latest : clock;
        state.apply(new StateMachineCommand.SetTime(clock));
      } else if (choice < 26) {
        model.put(put(), latest);
      } else if (choice == 26 && !model.isEmpty()) {
        long at = model.firstKey() + random.nextInt(model.size());
        state.apply(new StateMachineCommand.Compact(at));
        model.headMap(at).clear();
      } else if (choice == 27) {
        state.checkpoint();
        state.restore();
      } else {
        StoreMeta meta = state.state().meta();
        Memtable immutable = state.state().switchMemtable();
        model.put(put(), latest);
        check(model, step);
        long bytes = state.disk().store().writeCheckpoint(immutable, meta);
        check(model, step);
        state.state().dropImmutableMemtable(bytes);
      }
      check(model, step);
    }
  }

  private void check(TreeMap<Long, Long> model, int step) {
    for (long revision = 1; revision <= state.state().meta().revision() + 1; revision++) {
      assertThat(timeOf(revision)).as("step %d", step).isEqualTo(model.getOrDefault(revision, 0L));
    }
    long asked = NOON + step * 9L / 10;
    TimeSearch expected = new TimeSearch(asked, NOON + YEAR);
    List<TimeMark> marks = new ArrayList<>();
    for (Map.Entry<Long, Long> each : model.entrySet()) {
      long time = each.getValue();
      expected.add(new TimeMark(each.getKey(), time));
      if (time != (marks.isEmpty() ? 0 : marks.get(marks.size() - 1).unixSeconds())) {
        marks.add(new TimeMark(each.getKey(), time));
      }
    }
    TimeSearch found = new TimeSearch(asked, NOON + YEAR);
    state.read(view -> new RevisionTimes(view).marksAround(asked)).forEach(found::add);
    assertThat(found.revision(-1)).as("step %d", step).isEqualTo(expected.revision(-1));
    long compacted = state.state().meta().compacted();
    List<TimeMark> listed =
        state.read(view -> new RevisionTimes(view).marks(compacted - 1, view.revision(), 1000));
    List<TimeMark> changes = new ArrayList<>();
    for (TimeMark mark : TimeMark.decode(TimeMark.encode(listed))) {
      if (mark.unixSeconds()
          != (changes.isEmpty() ? 0 : changes.get(changes.size() - 1).unixSeconds())) {
        changes.add(mark);
      }
    }
    assertThat(changes).isEqualTo(marks);
  }

  @Test
  void takesNoRevisionAndChangesNoHash() {
    put();
    KeyValueHash before = state.hash();
    state.apply(new StateMachineCommand.SetTime(NOON));
    assertThat(state.hash()).isEqualTo(before);
    assertThat(timeOf(before.revision())).isEqualTo(RevisionTimes.UNKNOWN);
  }

  @Test
  void followsAClockThatIsCorrected() {
    long right = putAt(NOON);
    putAt(NOON + YEAR);
    assertThat(timeOf(putAt(NOON + 5))).isEqualTo(NOON + 5);
    assertThat(timeOf(putAt(NOON + 4))).isEqualTo(NOON + 5);
    assertThat(timeOf(right)).isEqualTo(NOON);
  }

  @Test
  void removesTheRowsOfCompactedRevisions() {
    long last = 0;
    for (int second = 0; second < 300; second++) {
      last = putAt(NOON + second);
    }
    state.apply(new StateMachineCommand.Compact(last));
    putAt(NOON + 300);
    putAt(NOON + 301);
    state.checkpoint();
    List<Bytes> keys = new ArrayList<>();
    try (DiskView view = state.disk().openView()) {
      view.scan(SystemTable.TIME, Bytes.EMPTY, (key, value) -> keys.add(key));
    }
    assertThat(keys).hasSize(3);
  }

  @Test
  void metadataWithTimesStillTellsOfAnUnfinishedEntry() {
    StoreMeta meta = state.state().meta();
    for (boolean isUnfinished : List.of(false, true)) {
      Bytes encoded = meta.encode(isUnfinished, false);
      assertThat((int) encoded.at(0)).isEqualTo(FormatVersions.STORE_WITH_TIMES);
      assertThat(StoreMeta.isUnfinished(encoded)).isEqualTo(isUnfinished);
      assertThat(StoreMeta.decode(encoded)).isEqualTo(meta);
    }
  }
}
