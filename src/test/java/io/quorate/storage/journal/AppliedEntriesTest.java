package io.quorate.storage.journal;

import static io.quorate.storage.journal.JournalFixture.RAFT_0;
import static io.quorate.storage.journal.JournalFixture.append;
import static io.quorate.storage.journal.JournalFixture.entry;
import static io.quorate.storage.journal.JournalFixture.recover;
import static io.quorate.storage.journal.JournalFixture.replay;
import static io.quorate.storage.journal.JournalFixture.settings;
import static io.quorate.storage.journal.JournalFixture.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Membership;
import io.quorate.core.raft.HardState;
import io.quorate.core.raft.LogEntry;
import io.quorate.testkit.Scale;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A recovery skips the entries that the store contains, and still knows their terms. */
class AppliedEntriesTest {
  private static final long SEGMENT_BYTES = 2 << 10;
  private static final long NO_BOUND = Long.MAX_VALUE;

  @TempDir Path directory;

  @Test
  void replaysLittleMoreThanWhatIsNotApplied() throws IOException {
    try (SegmentedLog log = open(directory)) {
      for (int index = 1; index <= 1000; index++) {
        write(log, append(1, index, index));
      }
    }
    try (SegmentedLog log = open(directory)) {
      assertThat(replay(log, 990)).hasSizeBetween(11, 14).endsWith(append(1, 1000, 1000));
      assertThat(recover(log, 990, NO_BOUND).prevIndex()).isZero();
    }
  }

  @Test
  void replaysEverythingWithoutAStore() throws IOException {
    try (SegmentedLog log = open(directory)) {
      for (int index = 1; index <= 100; index++) {
        write(log, append(1, index, index));
      }
      assertThat(replay(log, LogRecovery.AS_COMMITTED)).hasSize(100);
    }
  }

  @Test
  void recoversTheSameLogAsAFullReplay() throws IOException {
    for (int seed = 1; seed <= Scale.of(10, 40); seed++) {
      Random random = new Random(seed);
      Path journal = directory.resolve("seed-" + seed);
      History history = new History(random);
      long checkpoint;
      try (SegmentedLog log = open(journal)) {
        for (int step = 0; step < 80; step++) {
          write(log, history.next(), history.next());
        }
        checkpoint = history.prevIndex + random.nextInt(1 + history.entries.size() / 2);
        log.deleteTo(RAFT_0, log.deletableTo(RAFT_0, checkpoint));
        assertRecovers(log, history, checkpoint);
      }
      try (SegmentedLog log = open(journal)) {
        assertRecovers(log, history, checkpoint);
      }
    }
  }

  private static void assertRecovers(SegmentedLog log, History history, long checkpoint)
      throws IOException {
    LogRecovery full = new LogRecovery(0, NO_BOUND);
    replay(log).forEach(full::apply);
    LogContent expected = full.content();
    LogReader reader = new LogReader(log);
    for (long applied = checkpoint; applied <= history.lastIndex() + 1; applied++) {
      LogContent found = recover(log, applied, NO_BOUND);
      assertThat(found.hardState()).isEqualTo(expected.hardState());
      assertThat(found.members()).isEqualTo(expected.members());
      assertThat(found.membersIndex()).isEqualTo(expected.membersIndex());
      assertThat(found.lastIndex()).isEqualTo(history.lastIndex());
      assertThat(found.prevIndex()).isBetween(reader.firstIndex() - 1, expected.prevIndex());
      assertThat(found.before().last()).isLessThanOrEqualTo(applied);
      assertThat(found.entries()).isEqualTo(history.after(found.before().last()));
      assertThat(terms(found)).isEqualTo(history.termsFrom(found.prevIndex()));
    }
  }

  private static List<Long> terms(LogContent log) {
    List<Long> terms = new ArrayList<>();
    for (long index = log.prevIndex(); index <= log.lastIndex(); index++) {
      terms.add(log.termAt(index));
    }
    return terms;
  }

  private static SegmentedLog open(Path journal) throws IOException {
    return SegmentedLog.open(settings(journal, SEGMENT_BYTES), JournalDisk.WITHOUT_FSYNC);
  }

  /** Random events of a follower, and the log that they make. */
  private static final class History {
    private final Random random;
    private final List<LogEntry> entries = new ArrayList<>();
    private long prevIndex;
    private long prevTerm;
    private long term = 1;

    History(Random random) {
      this.random = random;
    }

    long lastIndex() {
      return prevIndex + entries.size();
    }

    List<LogEntry> after(long index) {
      return entries.subList((int) (index - prevIndex), entries.size());
    }

    List<Long> termsFrom(long index) {
      List<Long> terms = new ArrayList<>(List.of(prevTerm));
      entries.forEach(entry -> terms.add(entry.term()));
      return terms.subList((int) (index - prevIndex), terms.size());
    }

    LogEvent next() {
      int kind = random.nextInt(200);
      Membership members = Membership.of(Set.of(1L + kind));
      if (kind == 0) {
        prevIndex = lastIndex() + 10;
        prevTerm = term;
        entries.clear();
        return new LogEvent.LogReset(hardState(), prevIndex, prevTerm, prevIndex, members);
      }
      if (kind < 10) {
        return new LogEvent.MembersChanged(lastIndex(), members);
      }
      if (kind < 25) {
        return new LogEvent.EntriesAppended(hardState(), lastIndex() + 1, List.of());
      }
      if (kind < 45) {
        after(lastIndex() - Math.min(entries.size(), random.nextInt(8))).clear();
        term++;
      }
      return appendSome();
    }

    private LogEvent appendSome() {
      long last = lastIndex();
      for (int left = 1 + random.nextInt(4); left > 0; left--) {
        term += random.nextInt(10) == 0 ? 1 : 0;
        entries.add(entry(term, lastIndex() + 1, "value"));
      }
      return new LogEvent.EntriesAppended(hardState(), last + 1, after(last));
    }

    private HardState hardState() {
      return new HardState(term, random.nextInt(3), prevIndex);
    }
  }
}
