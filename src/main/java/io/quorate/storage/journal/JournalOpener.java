package io.quorate.storage.journal;

import io.quorate.platform.log.Progress;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Opens a journal: reads and checks the needed segments in their order, and removes a torn last
 * record. Used once.
 *
 * <p>A complete last record may be in the page cache alone: the last process may have ended before
 * its sync, or because that failed. After a failed sync, another one succeeds without writing
 * anything (Rebello et al., "Can Applications Recover from fsync Failures?", 2020). So the last
 * record is written again, and synced, before anyone relies on it. No other record needs this,
 * since each is written only after the one before is durable.
 */
final class JournalOpener {
  /**
   * An opened journal.
   *
   * @param state everything known of the journal; without segments if it is new
   * @param nextRecordNumber the number of the next record
   * @param torn the record that was removed, if any
   * @param stale segments that the journal had deleted, and that a leader has kept or a copy has
   *     left
   */
  record Opened(
      JournalState state, long nextRecordNumber, @Nullable TornRecord torn, List<Path> stale) {}

  private final JournalSettings settings;
  private final JournalDisk disk;
  private final JournalState state;
  private long nextRecordNumber = 1;
  private @Nullable TornRecord removed;

  /** The last segment that was read, if the next one does not continue it. */
  private @Nullable Segment beforeBreak;

  private JournalOpener(JournalSettings settings, JournalDisk disk) {
    this.settings = settings;
    this.disk = disk;
    this.state = new JournalState(settings.indexStepBytes());
  }

  static Opened open(JournalSettings settings, JournalDisk disk) throws IOException {
    Path directory = settings.directory();
    // The last process may have ended between a rename and its sync.
    disk.force(directory);
    for (Path leftover : disk.list(directory, SegmentedLog.TEMPORARY_SUFFIX)) {
      try {
        disk.delete(leftover);
      } catch (IOException notYet) {
        // Nothing reads it, and the next start tries again.
      }
    }
    List<Path> paths = disk.list(directory, Segment.SUFFIX);
    CorruptJournalException lastBreak = null;
    for (int first = firstNeeded(settings, disk, paths); ; ) {
      JournalOpener opener = new JournalOpener(settings, disk);
      try {
        opener.read(paths.subList(first, paths.size()), lastBreak);
        return new Opened(
            opener.state, opener.nextRecordNumber, opener.removed, paths.subList(0, first));
      } catch (CorruptJournalException e) {
        first = opener.afterBreak(paths, e);
        lastBreak = e;
      }
    }
  }

  /**
   * Finds by their headers the segments that a leader had kept for its followers, which may be as
   * large as the store. It starts at the synced offset, since later segments may belong to another
   * copy. A damaged file is left to the full scan, which reports it.
   *
   * @return the index of the last segment before which all events are deleted, or 0
   */
  private static int firstNeeded(JournalSettings settings, JournalDisk disk, List<Path> paths)
      throws IOException {
    try {
      SyncedOffset synced = SyncedOffset.read(disk, settings.directory());
      int at =
          synced == null
              ? 0
              : paths.indexOf(Segment.pathOf(settings.directory(), synced.segment()));
      for (Segment latest = null; at > 0; at--) {
        Segment segment = peek(settings, disk, paths.get(at));
        latest = latest == null ? segment : latest;
        if (isAllDeletedBefore(segment, latest)) {
          return at;
        }
      }
      return 0;
    } catch (CorruptJournalException damaged) {
      return 0;
    }
  }

  private static Segment peek(JournalSettings settings, JournalDisk disk, Path path)
      throws IOException {
    try (JournalDisk.DiskFile file = disk.openReadOnly(path)) {
      RecordReader reader = new RecordReader(file, path, 0, file.size(), settings.recordBytesMax());
      return new JournalOpener(settings, disk).readHeader(reader, path, file.size(), null);
    }
  }

  private static boolean isAllDeletedBefore(Segment segment, Segment latest) {
    return segment.header().persistenceIds().stream()
        .allMatch(
            row -> row.highestSequenceNr() <= latest.stateOf(row.persistenceId()).deletedTo());
  }

  /**
   * A copy onto an existing directory leaves segments of two times. The synced offset has one name,
   * so it belongs to those that were copied last.
   *
   * @return the index of the segment after the break, if the ones before may be stale
   */
  private int afterBreak(List<Path> paths, CorruptJournalException failure) throws IOException {
    Segment before = beforeBreak;
    SyncedOffset synced = before == null ? null : SyncedOffset.read(disk, settings.directory());
    if (before == null || synced == null) {
      throw failure;
    }
    int next = paths.indexOf(before.path()) + 1;
    if (paths.indexOf(Segment.pathOf(settings.directory(), synced.segment())) >= next) {
      return next;
    }
    if (synced.compareTo(new SyncedOffset(before.number(), before.end())) > 0) {
      throw failure;
    }
    // Writes that the disk has lost since the last checkpoint look the same.
    throw failure.withAdvice(
        "if an older copy was unpacked over this directory, and only then, remove "
            + paths.subList(next, paths.size()).stream()
                .map(path -> "member/journal/" + path.getFileName())
                .collect(Collectors.joining(" ")));
  }

  /**
   * @param skipped why the segments before {@code paths} are skipped; thrown if they are needed
   */
  private void read(List<Path> paths, @Nullable CorruptJournalException skipped)
      throws IOException {
    @Nullable Segment previous = null;
    for (int i = 0; i < paths.size(); i++) {
      previous = scan(paths.get(i), previous, i == paths.size() - 1);
      Progress.current().report("reading the log", i + 1, paths.size());
    }
    checkSyncedOffset(previous);
    if (previous != null) {
      String lacking = state.incompletePersistenceId();
      if (lacking != null) {
        throw skipped != null
            ? skipped
            : new CorruptJournalException(
                paths.get(0), 0, "the previous segment is missing, but " + lacking + " needs it");
      }
    }
  }

  private void checkSyncedOffset(@Nullable Segment last) throws IOException {
    SyncedOffset note = SyncedOffset.read(disk, settings.directory());
    if (note == null) {
      return;
    }
    if (last == null) {
      throw new CorruptJournalException(
          Segment.pathOf(settings.directory(), note.segment()),
          note.offset(),
          "there is no segment, but a checkpoint relied on this one");
    }
    if (new SyncedOffset(last.number(), last.end()).compareTo(note) < 0) {
      throw endsBelowSyncedOffset(last.path(), last.end(), note);
    }
  }

  private static CorruptJournalException endsBelowSyncedOffset(
      Path path, long end, SyncedOffset note) {
    return new CorruptJournalException(
        path,
        end,
        "the journal ends here, but a checkpoint relied on it up to segment "
            + note.segment()
            + " offset "
            + note.offset());
  }

  private Segment scan(Path path, @Nullable Segment previous, boolean last) throws IOException {
    try (JournalDisk.DiskFile file = disk.open(path)) {
      long size = file.size();
      RecordReader reader = new RecordReader(file, path, 0, size, settings.recordBytesMax());
      Segment segment = readHeader(reader, path, size, previous);
      checkNumber(reader);
      state.add(segment);
      while (reader.next()) {
        checkNumber(reader);
        take(segment, reader);
      }
      finish(segment, reader, file, last);
      return segment;
    }
  }

  private Segment readHeader(RecordReader reader, Path path, long size, @Nullable Segment previous)
      throws IOException {
    if (!reader.next() || reader.type() != RecordBuffer.Type.SEGMENT_HEADER) {
      throw new CorruptJournalException(path, 0, "the segment does not begin with its header");
    }
    SegmentHeader header;
    try {
      header = SegmentHeader.decode(reader.body());
    } catch (IllegalArgumentException | IndexOutOfBoundsException | BufferUnderflowException e) {
      throw reader.corruptRecord("header cannot be read: " + e.getMessage());
    }
    if (!path.equals(Segment.pathOf(settings.directory(), header.segment()))) {
      throw reader.corruptRecord("header belongs to segment " + header.segment());
    }
    if (previous == null) {
      nextRecordNumber = reader.recordNumber();
    } else if (header.segment() != previous.number() + 1) {
      beforeBreak = previous;
      throw reader.corruptRecord(
          "segment " + header.segment() + " follows segment " + previous.number());
    } else if (header.previousEnd() != previous.end()) {
      beforeBreak = previous;
      throw new CorruptJournalException(
          previous.path(),
          previous.end(),
          "the segment ends here, but the next one says it ended at " + header.previousEnd());
    } else if (!header.equals(state.newHeader(header.segment(), header.previousEnd()))) {
      throw reader.corruptRecord("header contradicts the preceding segments");
    }
    return new Segment(path, header, size, reader.position());
  }

  private void checkNumber(RecordReader reader) throws CorruptJournalException {
    if (reader.recordNumber() != nextRecordNumber) {
      throw reader.corruptRecord(
          "record has number " + reader.recordNumber() + ", expected " + nextRecordNumber);
    }
    nextRecordNumber++;
  }

  private void take(Segment segment, RecordReader reader) throws CorruptJournalException {
    long offset = reader.recordOffset();
    try {
      switch (reader.type()) {
        case WRITES -> {
          for (WriteRecord.Message message : WriteRecord.read(reader.body())) {
            state.found(segment, offset, message);
          }
        }
        case DELETION ->
            state.deleted(RecordBuffer.getText(reader.body()), reader.body().getLong());
        case SEGMENT_HEADER -> throw reader.corruptRecord("a header in the middle of a segment");
      }
    } catch (IllegalArgumentException | IndexOutOfBoundsException | BufferUnderflowException e) {
      throw reader.corruptRecord("record cannot be read: " + e.getMessage());
    }
  }

  private void finish(Segment segment, RecordReader reader, JournalDisk.DiskFile file, boolean last)
      throws IOException {
    long end = reader.position();
    segment.setEnd(end);
    long tornEnd = TornWriteCheck.tornEnd(file, segment.path(), end, nextRecordNumber);
    boolean torn = tornEnd > end;
    if (last) {
      if (torn) {
        removed = new TornRecord(segment.path(), end, Math.min(tornEnd, file.size()) - end);
        removeTornRecord(segment, file);
      }
      Segment.copy(file, file, reader.recordOffset(), end);
    } else if (torn) {
      beforeBreak = segment;
      throw new CorruptJournalException(
          segment.path(), end, "a record is incomplete, but another segment follows");
    }
  }

  private void removeTornRecord(Segment segment, JournalDisk.DiskFile file) throws IOException {
    long end = segment.end();
    SyncedOffset note = SyncedOffset.read(disk, settings.directory());
    if (note != null && new SyncedOffset(segment.number(), end).compareTo(note) < 0) {
      throw endsBelowSyncedOffset(segment.path(), end, note);
    }
    segment.truncate(file);
  }
}
