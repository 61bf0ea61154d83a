package io.quorate.storage.journal;

import static io.quorate.storage.journal.JournalFixture.append;
import static io.quorate.storage.journal.JournalFixture.replay;
import static io.quorate.storage.journal.JournalFixture.settings;
import static io.quorate.storage.journal.JournalFixture.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.platform.files.DiskSpace;
import io.quorate.platform.files.Volume;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskFailureTest {
  private static final long SEGMENT_BYTES = 2 << 10;

  @TempDir Path directory;

  @Test
  void aFullDiskLosesNoAcknowledgedWrite() throws IOException {
    for (int free = 0; free < 3000; free += 37) {
      Path journal = directory.resolve("free-" + free);
      FailingDisk disk = FailingDisk.withoutSyncs();
      List<LogEvent> acknowledged = new ArrayList<>();
      try (SegmentedLog log = SegmentedLog.open(settings(journal, SEGMENT_BYTES), disk)) {
        disk.free(free);
        assertThatThrownBy(() -> fill(log, acknowledged)).hasMessage("No space left on device");
        assertThatThrownBy(() -> write(log, append(9, 1, 1)))
            .hasMessageContaining("failed before: No space left on device");
      }
      disk.free(Long.MAX_VALUE);
      try (SegmentedLog log = SegmentedLog.open(settings(journal, SEGMENT_BYTES), disk)) {
        assertThat(replay(log)).isEqualTo(acknowledged);
        LogEvent more = append(2, acknowledged.size() + 1, acknowledged.size() + 1);
        write(log, more);
        acknowledged.add(more);
        assertThat(replay(log)).isEqualTo(acknowledged);
      }
    }
  }

  @Test
  void aWriteWaitsForRoomWithinItsSegment() throws IOException {
    assertWaitsForRoom(1, 50);
  }

  @Test
  void aWriteWaitsForRoomForTheNextSegment() throws IOException {
    assertWaitsForRoom(100, 1_000);
  }

  private void assertWaitsForRoom(int entries, int freeBytes) throws IOException {
    FailingDisk disk = FailingDisk.withoutSyncs();
    AtomicLong growing = new AtomicLong();
    DiskSpace space =
        new DiskSpace(
            directory, directory, any -> new Volume(1 << 30, growing.incrementAndGet()), () -> 0);
    LogEvent event = append(1, 1, entries);
    try (SegmentedLog log = SegmentedLog.open(settings(directory, SEGMENT_BYTES), disk)) {
      log.useSpace(space);
      disk.free(freeBytes);
      FutureTask<Boolean> writing =
          new FutureTask<>(() -> {
            write(log, event);
            return true;
          });
      new Thread(writing).start();
      await().until(() -> space.isWriteWaiting() || writing.isDone());
      disk.free(Long.MAX_VALUE);
      assertThat(writing).succeedsWithin(WaitLimit.MAX);
    }
    try (SegmentedLog log = SegmentedLog.open(settings(directory, SEGMENT_BYTES), disk)) {
      assertThat(replay(log)).containsExactly(event);
    }
  }

  @Test
  void segmentsTakeASmallPartOfTheFreeSpace() throws IOException {
    JournalSettings growing =
        new JournalSettings(directory, 1 << 20, 4 << 10, 16 << 20, 64 << 10, 64 << 10);
    try (SegmentedLog log = SegmentedLog.open(growing, FailingDisk.withoutSyncs())) {
      log.useSpace(
          new DiskSpace(directory, directory, any -> new Volume(1 << 20, 128 << 10), () -> 0));
      for (long index = 1; index <= 200; index++) {
        write(log, append(1, index, index));
        log.awaitBackground();
      }
      assertThat(log.state().segments())
          .extracting(Segment::capacity)
          .containsOnly(4L << 10, 6L << 10, 8L << 10);
    }
  }

  @Test
  void opensWhileTheDiskIsStillFull() throws IOException {
    FailingDisk disk = new FailingDisk();
    List<LogEvent> acknowledged = new ArrayList<>();
    try (SegmentedLog log = SegmentedLog.open(settings(directory, SEGMENT_BYTES), disk)) {
      disk.free(500);
      assertThatThrownBy(() -> fill(log, acknowledged)).isInstanceOf(IOException.class);
    }
    try (SegmentedLog log = SegmentedLog.open(settings(directory, SEGMENT_BYTES))) {
      assertThat(replay(log)).isEqualTo(acknowledged);
    }
  }

  @Test
  void closesItsFilesIfItCannotBeOpened() {
    FailingDisk disk = new FailingDisk();
    // The first segment fits, but not the header that is written into it.
    disk.free(SEGMENT_BYTES);
    assertThatThrownBy(() -> SegmentedLog.open(settings(directory, SEGMENT_BYTES), disk))
        .hasMessage("No space left on device");
    assertThat(disk.openFiles()).isZero();
  }

  @Test
  void aFailedFsyncAcknowledgesNothingAndIsNotRetried() throws IOException {
    FailingDisk disk = new FailingDisk();
    try (SegmentedLog log = SegmentedLog.open(settings(directory, SEGMENT_BYTES), disk)) {
      write(log, append(1, 1, 1));
      disk.failSyncs(true);
      assertThatThrownBy(() -> write(log, append(1, 2, 2))).hasMessage("Input/output error");
      disk.failSyncs(false);
      assertThatThrownBy(() -> write(log, append(1, 2, 2)))
          .hasMessageContaining("failed before: Input/output error");
      assertThat(replay(log)).containsExactly(append(1, 1, 1));
    }
  }

  @Test
  void writesContinueWithoutAPreallocatedSegment() throws IOException {
    JournalSettings growing =
        new JournalSettings(directory, 1 << 20, 4 << 10, 16 << 20, 64 << 10, 64 << 10);
    FailingDisk disk = new FailingDisk();
    try (SegmentedLog log = SegmentedLog.open(growing, disk)) {
      disk.free(20 << 10);
      for (long index = 1; index <= 40; index++) {
        write(log, append(1, index, index));
        log.awaitBackground();
        disk.free(20 << 10);
      }
      assertThat(log.state().segments()).extracting(Segment::capacity).contains(4L << 10);
      assertThat(replay(log)).hasSize(40);
    }
  }

  private static void fill(SegmentedLog log, List<LogEvent> acknowledged) throws IOException {
    for (long index = 1; index <= 1000; index++) {
      LogEvent event = append(1, index, index);
      write(log, event);
      acknowledged.add(event);
    }
  }
}
