package io.quorate.storage.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The end of the journal on which the last checkpoint relies. Every record below it was durable, so
 * a missing or torn record there is corruption and never the result of a crash.
 *
 * @param segment the number of the segment
 * @param offset the end of its last durable record, in bytes
 */
record SyncedOffset(long segment, long offset) implements Comparable<SyncedOffset> {
  private static final String NAME = "synced";
  private static final int MAGIC = 0x514a534e;
  private static final int BYTES = 24;

  static Path pathIn(Path directory) {
    return directory.resolve(NAME);
  }

  /** The saved offset in {@code directory}, or null if there is none. */
  static @Nullable SyncedOffset read(JournalDisk disk, Path directory) throws IOException {
    Path path = pathIn(directory);
    ByteBuffer bytes = ByteBuffer.allocate(BYTES + 1);
    try (JournalDisk.DiskFile file = disk.openReadOnly(path)) {
      int read = 0;
      while (read >= 0 && bytes.hasRemaining()) {
        read = file.read(bytes, bytes.position());
      }
    } catch (NoSuchFileException e) {
      return null;
    }
    bytes.flip();
    if (bytes.limit() != BYTES || bytes.getInt(0) != MAGIC || bytes.getInt(20) != checksum(bytes)) {
      throw new CorruptJournalException(path, 0, "checksum of the synced offset does not match");
    }
    return new SyncedOffset(bytes.getLong(4), bytes.getLong(12));
  }

  /** Replaces the saved offset in {@code directory}; it is durable when this returns. */
  void write(JournalDisk disk, Path directory) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(BYTES);
    bytes.putInt(MAGIC).putLong(segment).putLong(offset);
    bytes.putInt(checksum(bytes)).flip();
    Path temporary = directory.resolve(NAME + SegmentedLog.TEMPORARY_SUFFIX);
    try (JournalDisk.DiskFile file = disk.create(temporary)) {
      file.write(bytes, 0);
      file.force();
    }
    disk.rename(temporary, pathIn(directory));
  }

  @Override
  public int compareTo(SyncedOffset other) {
    int bySegment = Long.compare(segment, other.segment);
    return bySegment == 0 ? Long.compare(offset, other.offset) : bySegment;
  }

  private static int checksum(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.duplicate().position(0).limit(20));
    return (int) crc.getValue();
  }
}
