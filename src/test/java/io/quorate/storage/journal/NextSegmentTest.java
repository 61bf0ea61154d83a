package io.quorate.storage.journal;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.journal.NextSegment.Preallocated;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NextSegmentTest {
  private static final int MIB = 1 << 20;
  private static final int CAPACITY = 4 * MIB;

  @TempDir Path directory;
  private long freeBytes = 1L << 40;
  @AutoClose private NextSegment next;

  @BeforeEach
  void create() {
    JournalSettings settings =
        new JournalSettings(directory, 8 * MIB, MIB, 16 * MIB, 64 << 10, 64 << 10);
    next = new NextSegment(settings, JournalDisk.WITHOUT_FSYNC, Runnable::run, () -> freeBytes);
  }

  private void follow(long segment, long end) {
    next.follow(segment(segment, end));
  }

  private Segment segment(long number, long end) {
    return new Segment(directory, new SegmentHeader(number, 0, List.of()), CAPACITY, end);
  }

  /** On a slow disk, a step for a later segment may run before the writer has renamed the file. */
  @Test
  void leavesAFileAloneOnceItIsTaken() throws IOException {
    follow(1, CAPACITY / 2);
    Preallocated taken = requireNonNull(next.take());
    try (JournalDisk.DiskFile file = taken.file()) {
      file.write(ByteBuffer.wrap(new byte[] {7}), 0);
      follow(2, CAPACITY / 2);
      assertThat(Files.readAllBytes(taken.path())[0]).isEqualTo((byte) 7);
    }
  }

  @Test
  void spreadsTheZerosOverTheRestOfASegmentAfterAStart() throws IOException {
    next.resume(segment(1, CAPACITY / 2));
    follow(1, CAPACITY / 2 + 1);
    assertThat(directory).isEmptyDirectory();
    follow(1, CAPACITY / 2 + CAPACITY / 8);
    assertThat(directory.resolve("next-0" + SegmentedLog.TEMPORARY_SUFFIX)).hasSize(3 * MIB);
    follow(1, CAPACITY / 2 + CAPACITY / 4);
    assertThat(directory.resolve("next-0" + SegmentedLog.TEMPORARY_SUFFIX)).hasSize(6 * MIB);
  }

  @Test
  void endsEarlyIfTheDiskFillsBetweenTwoSteps() throws IOException {
    follow(1, CAPACITY / 4);
    assertThat(next.take()).isNull();
    freeBytes = MIB;
    follow(1, CAPACITY / 3 + 1);
    Preallocated taken = requireNonNull(next.take());
    taken.file().close();
    assertThat(taken.capacity()).isEqualTo(3 * MIB).isEqualTo(Files.size(taken.path()));
  }
}
