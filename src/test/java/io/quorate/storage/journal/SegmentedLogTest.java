package io.quorate.storage.journal;

import static io.quorate.storage.journal.JournalFixture.RAFT_0;
import static io.quorate.storage.journal.JournalFixture.append;
import static io.quorate.storage.journal.JournalFixture.copy;
import static io.quorate.storage.journal.JournalFixture.replay;
import static io.quorate.storage.journal.JournalFixture.segment;
import static io.quorate.storage.journal.JournalFixture.segments;
import static io.quorate.storage.journal.JournalFixture.settings;
import static io.quorate.storage.journal.JournalFixture.state;
import static io.quorate.storage.journal.JournalFixture.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.base.Membership;
import io.quorate.core.raft.HardState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SegmentedLogTest {
  private static final String OTHER = "other";

  private static final long SEGMENT_BYTES = 2 << 10;

  private static final List<LogEvent> GOLDEN =
      List.of(
          append(1, 1, 3),
          new LogEvent.MembersChanged(2, Membership.of(Set.of(1L, 2L))),
          append(2, 3, 9),
          append(2, 10, 20),
          new LogEvent.LogReset(new HardState(3, 2, 30), 30, 3, 30, Membership.of(Set.of(5L))));

  @TempDir Path directory;

  @Test
  void recoversEveryWriteAfterACrash() throws IOException {
    Path journal = directory.resolve("journal");
    List<LogEvent> written = new ArrayList<>();
    try (SegmentedLog log = SegmentedLog.open(settings(journal, SEGMENT_BYTES))) {
      for (long index = 1; index <= 60; index++) {
        written.add(append(1, index, index));
        write(log, append(1, index, index));
        if (index % 7 == 0) {
          Path crashed = copy(journal, directory.resolve("crash-" + index));
          try (SegmentedLog after = SegmentedLog.open(settings(crashed, SEGMENT_BYTES))) {
            assertThat(replay(after)).isEqualTo(written);
          }
        }
      }
      assertThat(segments(log)).isGreaterThan(3);
    }
  }

  @Test
  void oneCallIsOneFsync() throws IOException {
    try (SegmentedLog log = open()) {
      AtomicInteger syncs = new AtomicInteger();
      log.observeWrites((bytes, writeNanos, syncNanos) -> syncs.incrementAndGet());
      write(log, append(1, 1, 1), append(1, 2, 9), append(1, 10, 10));
      assertThat(syncs).hasValue(1);
      assertThat(replay(log)).hasSize(3);
    }
  }

  @Test
  void keepsPersistenceIdsApart() throws IOException {
    LogEvent other = new LogEvent.EntriesAppended(state(4), 1, List.of());
    try (SegmentedLog log = open()) {
      write(log, append(1, 1, 2));
      write(log, OTHER, other);
    }
    try (SegmentedLog log = open()) {
      assertThat(replay(log)).containsExactly(append(1, 1, 2));
      assertThat(replay(log, OTHER, 0)).containsExactly(other);
    }
  }

  @Test
  void deletesWholeSegmentsAndKeepsTheirResult() throws IOException {
    Membership members = Membership.of(Set.of(1L, 2L, 3L));
    HardState lastState;
    LogEvent.LogReset base;
    try (SegmentedLog log = open()) {
      write(log, new LogEvent.MembersChanged(1, members));
      for (long index = 1; index <= 60; index++) {
        write(log, append(index < 20 ? 1 : 2, index, index));
      }
      long deletable = log.deletableTo(RAFT_0, 40);
      assertThat(deletable).isPositive();
      int before = segments(log);
      log.deleteTo(RAFT_0, deletable);
      log.awaitBackground();
      assertThat(segments(log)).isLessThan(before);
      assertThat(Files.exists(segment(directory, 1))).isFalse();

      List<LogEvent> events = replay(log);
      base = (LogEvent.LogReset) events.get(0);
      assertThat(base.members()).isEqualTo(members);
      assertThat(base.prevIndex()).isLessThanOrEqualTo(40).isGreaterThan(20);
      assertThat(base.prevTerm()).isEqualTo(2);
      lastState = base.hardState();
      assertThat(lastState).isEqualTo(state(2));
      assertThat(events.get(1)).isEqualTo(append(2, base.prevIndex() + 1, base.prevIndex() + 1));
      assertThat(log.state().firstIndex(RAFT_0)).isEqualTo(base.prevIndex() + 1);
    }
    try (SegmentedLog log = open()) {
      assertThat(replay(log).get(0)).isEqualTo(base);
      assertThat(log.state().highestSequenceNr(RAFT_0)).isEqualTo(61);
    }
  }

  @Test
  void aStartSkipsTheSegmentsThatWereKeptForFollowers() throws IOException {
    List<LogEvent> needed;
    try (SegmentedLog log = open()) {
      log.keepReadableAfter(RAFT_0, 0);
      for (long index = 1; index <= 120; index++) {
        write(log, append(1, index, index));
        log.deleteTo(RAFT_0, log.deletableTo(RAFT_0, index));
      }
      log.keepReadableAfter(RAFT_0, 30);
      log.saveSyncedOffset();
      log.awaitBackground();
      assertThat(segment(directory, 1)).doesNotExist();
      assertThat(new LogReader(log).read(31, 120, Long.MAX_VALUE)).hasSize(90);
      needed = replay(log);
    }
    List<Path> files = JournalDisk.REAL.list(directory, Segment.SUFFIX);
    List<Path> kept = files.subList(0, files.size() - 2);
    assertThat(kept).hasSizeGreaterThan(2);
    for (Path unread : kept) {
      Files.writeString(unread, "a start that reads this fails");
    }
    try (SegmentedLog log = open()) {
      assertThat(replay(log)).isEqualTo(needed);
      log.saveSyncedOffset();
      log.awaitBackground();
      assertThat(kept).noneMatch(Files::exists);
    }
  }

  @Test
  void writesNoZerosWhileRecordsAreLarge() throws IOException {
    JournalSettings settings =
        new JournalSettings(directory, 64 << 10, 4 << 10, 1 << 20, 256, 1000);
    long index = 0;
    try (SegmentedLog log = SegmentedLog.open(settings, JournalDisk.WITHOUT_FSYNC)) {
      for (int entries : List.of(100, 1, 100)) {
        for (int records = 0; records < 300; records++, index += entries) {
          write(log, append(1, index + 1, index + entries));
          log.awaitBackground();
        }
        long zeros =
            Files.size(log.state().segments().get(segments(log) - 1).path())
                - JournalFixture.end(log);
        assertThat(zeros > 0)
            .as("zeros after records of %d entries", entries)
            .isEqualTo(entries == 1);
      }
    }
    try (SegmentedLog log = SegmentedLog.open(settings, JournalDisk.WITHOUT_FSYNC)) {
      write(log, append(1, index + 1, index + 1));
      assertThat(new LogReader(log).read(1, index + 1, Long.MAX_VALUE))
          .isEqualTo(append(1, 1, index + 1).entries());
    }
  }

  @Test
  void deletesNoSegmentThatAnotherPersistenceIdNeeds() throws IOException {
    LogEvent other = new LogEvent.EntriesAppended(state(4), 1, List.of());
    try (SegmentedLog log = open()) {
      write(log, OTHER, other);
      for (long index = 1; index <= 60; index++) {
        write(log, append(1, index, index));
      }
      log.deleteTo(RAFT_0, log.deletableTo(RAFT_0, 40));
      log.awaitBackground();
      assertThat(Files.exists(segment(directory, 1))).isTrue();
    }
    try (SegmentedLog log = open()) {
      assertThat(replay(log, OTHER, 0)).containsExactly(other);
      LogEvent.LogReset base = (LogEvent.LogReset) replay(log).get(0);
      assertThat(base.prevIndex()).isBetween(20L, 40L);
      assertThat(replay(log).get(1))
          .isEqualTo(append(1, base.prevIndex() + 1, base.prevIndex() + 1));
    }
  }

  @Test
  void keepsTheResultOfDeletedMessagesWithinASegment() throws IOException {
    try (SegmentedLog log = open()) {
      write(log, append(1, 1, 2));
      write(log, append(2, 3, 3));
      write(log, append(3, 4, 4));
      log.deleteTo(RAFT_0, 2);
      assertThat(replay(log))
          .containsExactly(new LogEvent.LogReset(state(2), 3, 2, 0, null), append(3, 4, 4));
      log.deleteTo(RAFT_0, 3);
      assertThat(replay(log)).containsExactly(new LogEvent.LogReset(state(3), 4, 3, 0, null));
    }
  }

  @Test
  void opensWhatTheFirstFormatWrote() throws IOException {
    Path golden = Path.of("src/test/resources/golden/journal-1");
    Path journal = copy(golden, directory.resolve("golden"));
    try (SegmentedLog log = SegmentedLog.open(settings(journal, 1 << 10))) {
      assertThat(replay(log)).isEqualTo(GOLDEN);
    }
    Path written = directory.resolve("written");
    writeGolden(written);
    for (int number = 1; number <= 2; number++) {
      assertThat(segment(written, number)).hasSameBinaryContentAs(segment(golden, number));
    }
  }

  @Test
  void completesADeletionAfterACrash() throws IOException {
    Path journal = directory.resolve("journal");
    Path crashed;
    try (SegmentedLog log = SegmentedLog.open(settings(journal, SEGMENT_BYTES))) {
      for (long index = 1; index <= 60; index++) {
        write(log, append(1, index, index));
      }
      Path before = copy(journal, directory.resolve("before"));
      log.deleteTo(RAFT_0, log.deletableTo(RAFT_0, 40));
      log.awaitBackground();
      crashed = copy(journal, directory.resolve("crashed"));
      Files.copy(segment(before, 1), segment(crashed, 1));
      Files.copy(segment(before, 2), segment(crashed, 2));
      Files.copy(segment(before, 3), segment(crashed, 3));
    }
    try (SegmentedLog log = SegmentedLog.open(settings(crashed, SEGMENT_BYTES))) {
      log.awaitBackground();
      assertThat(Files.exists(segment(crashed, 1))).isFalse();
      assertThat(replay(log).get(0)).isInstanceOf(LogEvent.LogReset.class);
    }
  }

  @Test
  void rejectsAGapBetweenSegments() throws IOException {
    try (SegmentedLog log = open()) {
      for (long index = 1; index <= 60; index++) {
        write(log, append(1, index, index));
      }
    }
    Files.delete(segment(directory, 2));
    assertThatThrownBy(this::open)
        .isInstanceOf(CorruptJournalException.class)
        .hasMessageContaining("segment 3 follows segment 1");
    Files.delete(segment(directory, 1));
    assertThatThrownBy(this::open)
        .isInstanceOf(CorruptJournalException.class)
        .hasMessageContaining("is missing, but raft-0 needs it");
  }

  @Test
  void rejectsATornRecordBeforeAnotherSegment() throws IOException {
    try (SegmentedLog log = open()) {
      for (long index = 1; index <= 60; index++) {
        write(log, append(1, index, index));
      }
      long end = log.state().segments().get(0).end();
      try (JournalDisk.DiskFile file = JournalDisk.REAL.open(segment(directory, 1))) {
        Segment.fillZeros(file, end - 20, end);
      }
    }
    assertThatThrownBy(this::open)
        .isInstanceOf(CorruptJournalException.class)
        .hasMessageContaining("another segment follows");
  }

  @Test
  void rejectsASecondProcess() throws IOException {
    try (SegmentedLog log = open()) {
      assertThat(segments(log)).isEqualTo(1);
      assertThatThrownBy(this::open).hasMessageContaining("is in use");
    }
    open().close();
  }

  @Test
  void aFreshJournalIsSmall() throws IOException {
    JournalSettings product =
        new JournalSettings(directory, 64 << 20, 1 << 20, 16 << 20, 64 << 10, 64 << 10);
    try (SegmentedLog log = SegmentedLog.open(product)) {
      write(log, append(1, 1, 1));
      log.awaitBackground();
      try (var files = Files.list(directory)) {
        assertThat(files.mapToLong(file -> file.toFile().length()).sum())
            .isLessThanOrEqualTo((1 << 20) + Files.size(SyncedOffset.pathIn(directory)));
      }
    }
  }

  @Test
  void preallocatesGrowingSegments() throws IOException {
    JournalSettings growing =
        new JournalSettings(directory, 256 << 10, 4 << 10, 16 << 20, 64 << 10, 64 << 10);
    try (SegmentedLog log = SegmentedLog.open(growing)) {
      for (long index = 1; index <= 400; index++) {
        write(log, append(1, index, index));
        log.awaitBackground();
      }
      assertThat(log.state().segments())
          .extracting(Segment::capacity)
          .startsWith(4L << 10, 6L << 10, 9L << 10);
    }
    assertThat(Files.size(segment(directory, 2))).isEqualTo(6 << 10);
  }

  @Test
  void preallocatesInStepWithTheActiveSegment() throws IOException {
    JournalSettings growing =
        new JournalSettings(directory, 8 << 20, 2 << 20, 16 << 20, 64 << 10, 64 << 10);
    Path next = directory.resolve("next-0.tmp");
    Set<Long> mebibytes = new LinkedHashSet<>();
    try (SegmentedLog log = SegmentedLog.open(growing)) {
      for (long index = 1; log.state().segments().size() == 1; index += 20) {
        mebibytes.add(Files.exists(next) ? Files.size(next) >> 20 : 0);
        write(log, append(1, index, index + 19));
        log.awaitBackground();
      }
      assertThat(mebibytes).containsExactly(0L, 1L, 2L, 3L);
      assertThat(log.state().segments().get(1).capacity()).isEqualTo(3 << 20);
    }
  }

  @Test
  void acceptsARecordLargerThanASegment() throws IOException {
    try (SegmentedLog log = open()) {
      write(log, append(1, 1, 1));
      write(log, append(1, 2, 500));
      write(log, append(1, 501, 501));
    }
    try (SegmentedLog log = open()) {
      assertThat(replay(log))
          .containsExactly(append(1, 1, 1), append(1, 2, 500), append(1, 501, 501));
    }
  }

  private static void writeGolden(Path golden) throws IOException {
    try (SegmentedLog log = SegmentedLog.open(settings(golden, 1 << 10))) {
      for (LogEvent event : GOLDEN) {
        write(log, event);
      }
      assertThat(segments(log)).isEqualTo(2);
    }
  }

  private SegmentedLog open() throws IOException {
    return SegmentedLog.open(settings(directory, SEGMENT_BYTES));
  }

  /**
   * Writes a log that deletes its first segments; returns a copy from when it had three entries.
   */
  private Path earlyCopyOf(Path journal, long deletedIndex) throws IOException {
    try (SegmentedLog log = SegmentedLog.open(settings(journal, SEGMENT_BYTES))) {
      write(log, append(1, 1, 3));
      log.awaitBackground();
      Path early = copy(journal, directory.resolve("early"));
      for (long index = 4; index <= 60; index++) {
        write(log, append(1, index, index));
      }
      log.saveSyncedOffset();
      log.deleteTo(RAFT_0, log.deletableTo(RAFT_0, deletedIndex));
      log.awaitBackground();
      return early;
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {15, 40})
  void passesOverAStaleSegmentAndDeletesItAfterACheckpoint(long deletedIndex) throws IOException {
    Path journal = directory.resolve("journal");
    Files.copy(segment(earlyCopyOf(journal, deletedIndex), 1), segment(journal, 1));
    try (SegmentedLog log = SegmentedLog.open(settings(journal, SEGMENT_BYTES))) {
      log.awaitBackground();
      assertThat(log.state().lastIndex(RAFT_0)).isEqualTo(60);
      assertThat(segment(journal, 1)).exists();
      log.saveSyncedOffset();
      log.awaitBackground();
      assertThat(segment(journal, 1)).doesNotExist();
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 40})
  void namesTheSegmentsThatAreNewerThanAnUnpackedCopy(long deletedIndex) throws IOException {
    Path journal = directory.resolve("journal");
    Path early = earlyCopyOf(journal, deletedIndex);
    for (Path file : List.of(segment(early, 1), SyncedOffset.pathIn(early))) {
      Files.write(journal.resolve(file.getFileName()), Files.readAllBytes(file));
    }
    String advice = catchThrowable(() -> LogFiles.open(journal)).toString();
    for (String name : advice.replaceFirst(".* remove ", "").split(" ", -1)) {
      Files.delete(directory.resolve(name.substring("member/".length())));
    }
    try (SegmentedLog log = SegmentedLog.open(settings(journal, SEGMENT_BYTES))) {
      assertThat(log.state().lastIndex(RAFT_0)).isEqualTo(3);
    }
  }

  @Test
  void neededSegmentThatHasLostItsEndIsDamage() throws IOException {
    Path journal = directory.resolve("journal");
    Files.write(segment(journal, 1), Files.readAllBytes(segment(earlyCopyOf(journal, 0), 1)));
    assertThatThrownBy(() -> LogFiles.open(journal))
        .hasMessageContaining("the segment ends here")
        .hasMessageNotContaining("remove");
  }
}
