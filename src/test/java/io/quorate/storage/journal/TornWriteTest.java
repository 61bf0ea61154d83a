package io.quorate.storage.journal;

import static io.quorate.storage.journal.JournalFixture.RAFT_0;
import static io.quorate.storage.journal.JournalFixture.append;
import static io.quorate.storage.journal.JournalFixture.end;
import static io.quorate.storage.journal.JournalFixture.replay;
import static io.quorate.storage.journal.JournalFixture.segment;
import static io.quorate.storage.journal.JournalFixture.settings;
import static io.quorate.storage.journal.JournalFixture.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.SeededRandom;
import io.quorate.core.raft.LogEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Distinguishes torn writes from corruption at the end of the journal. */
class TornWriteTest {
  private static final long SEGMENT_BYTES = 8 << 10;
  private static final int CRASHES = 20;

  /** Opening a journal with a torn record syncs the names, the removal and the last record. */
  private static final int OPEN_STEPS = 3;

  private static final int LAST_DATA_BYTES = 1100;

  @TempDir Path directory;
  private Path journal;
  private byte[] whole;
  private int lastStart;
  private int lastEnd;
  private int firstStart;

  /** Three records; the last one is longer than two sectors. */
  @BeforeEach
  void writeThreeRecords() throws IOException {
    journal = directory.resolve("journal");
    try (SegmentedLog log = SegmentedLog.open(settings(journal, SEGMENT_BYTES))) {
      firstStart = (int) end(log);
      write(log, append(1, 1, 3));
      write(log, append(1, 4, 6));
      lastStart = (int) end(log);
      write(log, seventhEntry(LAST_DATA_BYTES));
      lastEnd = (int) end(log);
    }
    whole = Files.readAllBytes(segment(journal, 1));
  }

  private static LogEvent seventhEntry(int dataBytes) {
    byte[] data = new byte[dataBytes];
    new Random(7).nextBytes(data);
    LogEntry entry = new LogEntry(1, 7, LogEntry.Kind.NORMAL, Bytes.wrap(data));
    return new LogEvent.EntriesAppended(JournalFixture.state(1), 7, List.of(entry));
  }

  @Test
  void removesATornRecordWhereverItEnds() throws IOException {
    for (int cut : bytesThatMatter(lastStart)) {
      byte[] bytes = whole.clone();
      Arrays.fill(bytes, cut, lastEnd, (byte) 0);
      assertTorn(bytes);
    }
  }

  @Test
  void removesATornRecordWhereverTheFileEnds() throws IOException {
    for (int cut = lastStart; cut < lastEnd; cut += 17) {
      assertTorn(Arrays.copyOf(whole, cut));
    }
  }

  @Test
  void removesATornRecordWhicheverSectorsAreMissing() throws IOException {
    for (int missing = 1; missing < 1 << sectors(); missing++) {
      assertTorn(without(missing));
    }
  }

  @Test
  void removesATornRecordAfterACrashDuringItsRemoval() throws IOException {
    for (int missing = 1; missing < (1 << sectors()) - 1; missing++) {
      for (int seed = 0; seed < CRASHES; seed++) {
        SimDevice device = new SimDevice(new SeededRandom(seed));
        Path path = Segment.pathOf(journal, 1);
        device.create(path).write(ByteBuffer.wrap(without(missing)), 0);
        device.open(path).force();
        device.losePowerAfter(seed % OPEN_STEPS);
        assertThatThrownBy(() -> SegmentedLog.open(settings(journal, SEGMENT_BYTES), device))
            .isInstanceOf(SimDevice.PowerLoss.class);
        byte[] after = new byte[whole.length];
        device.open(path).read(ByteBuffer.wrap(after), 0);
        assertTorn(after);
      }
    }
  }

  /**
   * The next record is as long as the torn one without its last sector. Written in the same place,
   * it would be followed by that sector if the device still had it.
   */
  @Test
  void removesATornRecordAfterAFailedSyncOfItsRemoval() throws IOException {
    int lastSectorBytes = lastEnd % TornWriteCheck.SECTOR_BYTES;
    LogEvent next = seventhEntry(LAST_DATA_BYTES - lastSectorBytes);
    for (int missing = 1; missing < (1 << sectors()) - 1; missing++) {
      for (int seed = 0; seed < CRASHES; seed++) {
        SimDevice device = new SimDevice(new SeededRandom(seed));
        Path path = Segment.pathOf(journal, 1);
        device.create(path).write(ByteBuffer.wrap(without(missing)), 0);
        device.open(path).force();
        device.failSyncAfter(0);
        assertThatThrownBy(() -> SegmentedLog.open(settings(journal, SEGMENT_BYTES), device))
            .hasMessage("Input/output error");
        try (SegmentedLog log = SegmentedLog.open(settings(journal, SEGMENT_BYTES), device)) {
          write(log, next);
        }
        device.losePower();
        try (SegmentedLog log = SegmentedLog.open(settings(journal, SEGMENT_BYTES), device)) {
          assertThat(replay(log)).containsExactly(append(1, 1, 3), append(1, 4, 6), next);
        }
      }
    }
  }

  /**
   * The offsets from {@code begin} to the last record's end, but inside the data of that record
   * only every eleventh and those at the edges of sectors.
   */
  private int[] bytesThatMatter(int begin) {
    int sector = TornWriteCheck.SECTOR_BYTES;
    int data = lastStart + 100;
    return IntStream.range(begin, lastEnd)
        .filter(at -> at < data || at % 11 == 0 || (at + 1) % sector < 2 || at == lastEnd - 1)
        .toArray();
  }

  private int sectors() {
    return (lastEnd - 1) / TornWriteCheck.SECTOR_BYTES
        - lastStart / TornWriteCheck.SECTOR_BYTES
        + 1;
  }

  /** The file without the sectors of the last record whose bits are set in {@code missing}. */
  private byte[] without(int missing) {
    int sector = TornWriteCheck.SECTOR_BYTES;
    int at = lastStart / sector * sector;
    byte[] bytes = whole.clone();
    for (int bits = missing; bits != 0; bits >>= 1) {
      if ((bits & 1) != 0) {
        Arrays.fill(bytes, Math.max(at, lastStart), Math.min(at + sector, lastEnd), (byte) 0);
      }
      at += sector;
    }
    return bytes;
  }

  @Test
  void rejectsEveryFlippedBit() throws IOException {
    for (int at : bytesThatMatter(0)) {
      byte[] bytes = whole.clone();
      bytes[at] ^= (byte) (1 << (at % 8));
      assertCorrupt(bytes);
    }
  }

  @Test
  void rejectsZeroSectorBeforeLastRecord() throws IOException {
    byte[] bytes = whole.clone();
    Arrays.fill(bytes, firstStart, lastStart, (byte) 0);
    assertCorrupt(bytes);
    bytes = whole.clone();
    Arrays.fill(bytes, firstStart, firstStart + 64, (byte) 0);
    assertCorrupt(bytes);
  }

  @Test
  void rejectsBytesAfterTheEnd() throws IOException {
    for (int at : new int[] {lastEnd, lastEnd + 1}) {
      byte[] bytes = whole.clone();
      bytes[at] = 1;
      assertCorrupt(bytes);
    }
  }

  @Test
  void treatsBytesFurtherAfterTheEndAsATornRecord() throws IOException {
    for (int at : new int[] {lastEnd + 3000, whole.length - 1}) {
      byte[] bytes = whole.clone();
      bytes[at] = 1;
      assertThat(events(bytes)).hasSize(3);
    }
  }

  @Test
  void rejectsTheLossOfASectorWithSeveralRecords() throws IOException {
    int sector = TornWriteCheck.SECTOR_BYTES;
    byte[] bytes = whole.clone();
    Arrays.fill(bytes, firstStart, lastStart / sector * sector + sector, (byte) 0);
    assertCorrupt(bytes);
  }

  @Test
  void rejectsALaterHeaderAfterAMissingSector() throws IOException {
    assertCorrupt(withHeaderAlone(firstStart, lastStart));
  }

  @Test
  void treatsImpossibleHeaderAsRecordContent() throws IOException {
    assertTorn(withHeaderAlone(lastStart, firstStart));
  }

  /**
   * Replaces the records from {@code from} on by zeros, and copies the header at {@code of} to the
   * sector after all records.
   */
  private byte[] withHeaderAlone(int from, int of) {
    byte[] bytes = whole.clone();
    int sector = TornWriteCheck.SECTOR_BYTES;
    Arrays.fill(bytes, from, lastEnd, (byte) 0);
    System.arraycopy(
        whole, of, bytes, lastEnd / sector * sector + sector, RecordBuffer.HEADER_BYTES);
    return bytes;
  }

  @Test
  void rejectsBytesAfterATornRecord() throws IOException {
    byte[] bytes = whole.clone();
    Arrays.fill(bytes, lastStart + 100, lastEnd, (byte) 0);
    bytes[lastEnd] = 1;
    assertCorrupt(bytes);
  }

  @Test
  void reportsFileAndOffset() throws IOException {
    byte[] bytes = whole.clone();
    bytes[lastStart + RecordBuffer.HEADER_BYTES + 5] ^= 1;
    Path copied = withSegment(bytes);
    assertThatThrownBy(() -> open(copied))
        .isInstanceOf(CorruptJournalException.class)
        .hasMessageContaining(segment(copied, 1).toString())
        .hasMessageContaining("offset " + lastStart);
  }

  @Test
  void tellsWhereItCutsAndHowMuch() throws IOException {
    Path copied = withSegment(Arrays.copyOf(whole, lastStart + 700));
    try (SegmentedLog log = open(copied)) {
      assertThat(log.tornRecord()).isEqualTo(new TornRecord(segment(copied, 1), lastStart, 700));
    }
    try (SegmentedLog log = open(copied)) {
      assertThat(log.tornRecord()).isNull();
    }
  }

  @Test
  void rejectsATornRecordBelowTheSyncedOffset() throws IOException {
    try (SegmentedLog log = SegmentedLog.open(settings(journal, SEGMENT_BYTES))) {
      log.saveSyncedOffset();
      log.awaitBackground();
    }
    byte[] bytes = whole.clone();
    Arrays.fill(bytes, lastEnd - 1, lastEnd, (byte) 0);
    assertCorrupt(bytes);
    bytes = whole.clone();
    Arrays.fill(bytes, lastStart, lastEnd, (byte) 0);
    assertCorrupt(bytes);
    assertThat(events(whole)).hasSize(3);
  }

  @Test
  void rejectsALostSegmentBelowTheSyncedOffset() throws IOException {
    try (SegmentedLog log = SegmentedLog.open(settings(journal, SEGMENT_BYTES))) {
      log.saveSyncedOffset();
      log.awaitBackground();
    }
    Files.delete(segment(journal, 1));
    assertThatThrownBy(() -> SegmentedLog.open(settings(journal, SEGMENT_BYTES)))
        .isInstanceOf(CorruptJournalException.class)
        .hasMessageContaining("there is no segment");
  }

  @Test
  void rejectsACorruptSyncedOffset() throws IOException {
    try (SegmentedLog log = SegmentedLog.open(settings(journal, SEGMENT_BYTES))) {
      log.saveSyncedOffset();
      log.awaitBackground();
    }
    byte[] note = Files.readAllBytes(SyncedOffset.pathIn(journal));
    note[6] ^= 1;
    Files.write(SyncedOffset.pathIn(journal), note);
    assertThatThrownBy(() -> SegmentedLog.open(settings(journal, SEGMENT_BYTES)))
        .isInstanceOf(CorruptJournalException.class)
        .hasMessageContaining("synced offset");
  }

  /**
   * Checks that opening the journal leaves the first two records, and that later writes are
   * recovered.
   */
  private void assertTorn(byte[] bytes) throws IOException {
    Path copied = withSegment(bytes);
    try (SegmentedLog log = open(copied)) {
      assertThat(replay(log)).containsExactly(append(1, 1, 3), append(1, 4, 6));
      assertThat(log.state().lastIndex(RAFT_0)).isEqualTo(6);
      write(log, append(2, 7, 7));
    }
    try (SegmentedLog log = open(copied)) {
      assertThat(replay(log)).containsExactly(append(1, 1, 3), append(1, 4, 6), append(2, 7, 7));
    }
  }

  private void assertCorrupt(byte[] bytes) throws IOException {
    Path copied = withSegment(bytes);
    assertThatThrownBy(() -> open(copied).close()).isInstanceOf(CorruptJournalException.class);
  }

  private List<LogEvent> events(byte[] bytes) throws IOException {
    try (SegmentedLog log = open(withSegment(bytes))) {
      return replay(log);
    }
  }

  private static SegmentedLog open(Path copied) throws IOException {
    return SegmentedLog.open(settings(copied, SEGMENT_BYTES), FailingDisk.withoutSyncs());
  }

  private Path withSegment(byte[] bytes) throws IOException {
    Path copied = Files.createDirectories(directory.resolve("copy"));
    Files.write(segment(copied, 1), bytes);
    Files.deleteIfExists(segment(copied, 2));
    if (Files.exists(SyncedOffset.pathIn(journal))) {
      Files.copy(
          SyncedOffset.pathIn(journal),
          SyncedOffset.pathIn(copied),
          StandardCopyOption.REPLACE_EXISTING);
    }
    return copied;
  }
}
