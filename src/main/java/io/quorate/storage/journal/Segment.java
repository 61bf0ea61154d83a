package io.quorate.storage.journal;

import io.quorate.platform.files.DiskFullException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * One file of the journal. It gets its final name only once its header is durable, so a file of
 * that name without a complete header is corrupt. {@link #end} may be read by any thread; the rest
 * is guarded by {@link JournalState}.
 */
final class Segment {
  static final String SUFFIX = ".log";

  /** Files are filled and rewritten in pieces of this size. */
  static final int FILL_BYTES = 1 << 20;

  /** Preallocation forces the file to the device after each of so many bytes. */
  private static final int FORCE_BYTES = 4 << 20;

  private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(FILL_BYTES).asReadOnlyBuffer();

  private final Path path;
  private final SegmentHeader header;
  private final Map<String, Long> lastSequenceNrs = new HashMap<>();
  private long capacity;
  private volatile long end;

  Segment(Path path, SegmentHeader header, long capacity, long end) {
    this.path = path;
    this.header = header;
    this.capacity = capacity;
    this.end = end;
  }

  static Path pathOf(Path directory, long number) {
    return directory.resolve(String.format(Locale.ROOT, "%020d", number) + SUFFIX);
  }

  Path path() {
    return path;
  }

  SegmentHeader header() {
    return header;
  }

  long number() {
    return header.segment();
  }

  /** Up to where records may be written, in bytes. After a start, it is the file's length. */
  long capacity() {
    return capacity;
  }

  /** The end of the last durable record, in bytes. */
  long end() {
    return end;
  }

  void setEnd(long end) {
    this.end = end;
  }

  /** Records that the segment contains {@code sequenceNr} of {@code persistenceId}. */
  void noteSequenceNr(String persistenceId, long sequenceNr) {
    lastSequenceNrs.put(persistenceId, sequenceNr);
  }

  /** The last sequence number of each persistence id that has messages here. */
  Map<String, Long> lastSequenceNrs() {
    return lastSequenceNrs;
  }

  /** The state of {@code persistenceId} at the start of the segment; all zero if it was new. */
  SegmentHeader.PersistenceIdRow stateOf(String persistenceId) {
    for (SegmentHeader.PersistenceIdRow row : header.persistenceIds()) {
      if (row.persistenceId().equals(persistenceId)) {
        return row;
      }
    }
    return new SegmentHeader.PersistenceIdRow(persistenceId, 0, 0, null);
  }

  /** {@link #fillZeros}; if that fails, closes {@code file} and deletes its {@code path}. */
  static void fillOrDelete(
      JournalDisk disk, Path path, JournalDisk.DiskFile file, long from, long to)
      throws IOException {
    try {
      fillZeros(file, from, to);
    } catch (IOException | RuntimeException e) {
      file.close();
      disk.delete(path);
      throw e;
    }
  }

  /**
   * Shortens {@code file} to {@link #end}, durably. The next record begins a new segment. Zeros in
   * place of the removed bytes would not do: if their sync failed, the next process would read
   * them, although the device still had the removed bytes.
   */
  void truncate(JournalDisk.DiskFile file) throws IOException {
    file.truncate(end);
    capacity = end;
  }

  /**
   * Replaces the file by a durable copy, since its last record may have grown it. If the first
   * write to new blocks fails, ext4 reads them as zeros after a power loss, even if they were
   * written again and synced. A member whose disk is full starts without the copy, so that it can
   * serve reads.
   */
  void moveToNewBlocks(JournalDisk disk) throws IOException {
    Path copy = path.resolveSibling("copy" + SegmentedLog.TEMPORARY_SUFFIX);
    try (JournalDisk.DiskFile source = disk.openReadOnly(path);
        JournalDisk.DiskFile target = disk.create(copy)) {
      copy(source, target, 0, end);
    } catch (IOException e) {
      disk.delete(copy);
      if (DiskFullException.isCauseOf(e)) {
        return;
      }
      throw e;
    }
    disk.rename(copy, path);
  }

  /**
   * Copies the bytes from {@code from} to {@code to}, and syncs them. The files may be the same.
   */
  static void copy(JournalDisk.DiskFile file, JournalDisk.DiskFile target, long from, long to)
      throws IOException {
    ByteBuffer bytes = ByteBuffer.allocateDirect((int) Math.min(FILL_BYTES, to - from));
    for (long at = from; at < to; at += bytes.limit()) {
      bytes.clear().limit((int) Math.min(bytes.capacity(), to - at));
      while (bytes.hasRemaining()) {
        if (file.read(bytes, at + bytes.position()) < 0) {
          throw new EOFException("the file ends before " + to + " bytes");
        }
      }
      target.write(bytes.flip(), at);
    }
    target.force();
  }

  /** Writes zeros from {@code from} to {@code to} and returns once they are on the device. */
  static void fillZeros(JournalDisk.DiskFile file, long from, long to) throws IOException {
    ByteBuffer zeros = ZEROS.duplicate();
    long forced = from;
    for (long at = from; at < to; ) {
      zeros.clear().limit((int) Math.min(zeros.capacity(), to - at));
      int bytes = zeros.remaining();
      file.write(zeros, at);
      at += bytes;
      if (at - forced >= FORCE_BYTES) {
        file.force();
        forced = at;
      }
    }
    file.force();
  }
}
