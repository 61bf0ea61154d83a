package io.quorate.storage.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * Tells a torn write from corruption after the last complete record. A record is written only after
 * the previous one is durable, and segments are filled with zeros or end with their last record. So
 * a crash can tear only the very last record, and its missing parts read as zeros.
 *
 * <p>Let {@code o} be the offset where a record should start, and {@code z} the end of the last
 * non-zero byte of the file. Then the bytes after {@code o} are
 *
 * <ul>
 *   <li>clean if {@code z <= o};
 *   <li>torn if only zeros follow a part of the header;
 *   <li>torn if the header is complete and {@code z} is before the end of its record;
 *   <li>torn if the record has its full length but one of its sectors is all zeros, since a device
 *       may write sectors in any order;
 *   <li>torn if a sector with a part of the header is all zeros, unless the footer at {@code z}
 *       belongs to a later record or, without a footer, the header of a later record follows;
 *   <li>corrupt in every other case: a flipped bit, a damaged length, or bytes after the record.
 * </ul>
 *
 * <p>Two kinds of corruption look like a torn write: the loss of a sector of the last record after
 * its fsync, and a flipped bit in a last record that contains a sector of zeros.
 */
final class TornWriteCheck {
  /** The unit that a device writes atomically, in bytes. */
  static final int SECTOR_BYTES = 512;

  private static final int CHUNK_BYTES = 64 << 10;
  private static final byte[] ZEROS = new byte[CHUNK_BYTES];

  /**
   * The result of the check.
   *
   * @param end the end of the last non-zero byte, but not before the offset where the record should
   *     start
   * @param problem why the bytes are corrupt; empty for a torn record and for nothing but zeros
   */
  record Result(long end, String problem) {}

  private final JournalDisk.DiskFile file;
  private final Path path;
  private final long start;
  private final long number;
  private final long size;

  private TornWriteCheck(JournalDisk.DiskFile file, Path path, long start, long number)
      throws IOException {
    this.file = file;
    this.path = path;
    this.start = start;
    this.number = number;
    this.size = file.size();
  }

  /**
   * Checks {@code file} from {@code start}, where no complete record starts. Returns the end of the
   * torn record, which is {@code start} if there is none; throws {@link CorruptJournalException}
   * for corruption.
   *
   * @param number the number of the record that should start there
   */
  static long tornEnd(JournalDisk.DiskFile file, Path path, long start, long number)
      throws IOException {
    Result verdict = new TornWriteCheck(file, path, start, number).check();
    if (!verdict.problem().isEmpty()) {
      throw new CorruptJournalException(path, start, verdict.problem());
    }
    return verdict.end();
  }

  private Result check() throws IOException {
    long end = lastNonZero();
    if (end <= start) {
      return new Result(start, "");
    }
    ByteBuffer header = readAt(start, RecordBuffer.HEADER_BYTES);
    CRC32C crc = new CRC32C();
    crc.update(header.duplicate().limit(28));
    boolean headerWhole =
        header.getInt(0) == RecordBuffer.HEADER_MAGIC && header.getInt(28) == (int) crc.getValue();
    if (headerWhole) {
      return checkBody(end, start + RecordBuffer.OVERHEAD_BYTES + header.getInt(4));
    }
    if (end < start + RecordBuffer.HEADER_BYTES && beginsLikeHeader(header, end - start)) {
      return new Result(end, "");
    }
    if (lacksHeaderSector() && !showsLaterRecord(end)) {
      return new Result(end, "");
    }
    return new Result(end, "no record starts here, but bytes follow up to offset " + end);
  }

  private Result checkBody(long end, long recordEnd) throws IOException {
    if (end > recordEnd) {
      return new Result(
          end,
          "checksum does not match, and the record ends at " + recordEnd + ", the file at " + end);
    }
    if (end < recordEnd || hasZeroSector(start, end)) {
      return new Result(end, "");
    }
    return new Result(end, "checksum of the last record does not match");
  }

  private static boolean beginsLikeHeader(ByteBuffer header, long bytes) {
    ByteBuffer magic = ByteBuffer.allocate(4).putInt(0, RecordBuffer.HEADER_MAGIC);
    int compared = (int) Math.min(bytes, 4);
    return header.duplicate().limit(compared).equals(magic.limit(compared));
  }

  /** Whether one of the sectors with the header, from {@link #start} on, is all zeros. */
  private boolean lacksHeaderSector() throws IOException {
    long sectorEnd = sectorEnd(start);
    long headerEnd = start + RecordBuffer.HEADER_BYTES;
    return isZero(readAt(start, (int) (sectorEnd - start)))
        || (headerEnd > sectorEnd && isZero(readAt(sectorEnd, SECTOR_BYTES)));
  }

  /** Whether the bytes up to {@code end} belong to a later record than the expected one. */
  private boolean showsLaterRecord(long end) throws IOException {
    long footerStart = end - RecordBuffer.FOOTER_BYTES;
    // One sector may be missing if the footer spans two.
    if (end - start >= RecordBuffer.OVERHEAD_BYTES && sectorEnd(footerStart) >= end) {
      ByteBuffer footer = readAt(footerStart, RecordBuffer.FOOTER_BYTES);
      long from = end - RecordBuffer.OVERHEAD_BYTES - footer.getInt(0);
      if (footer.getInt(4) == RecordBuffer.FOOTER_MAGIC && from >= start && from < end) {
        return from != start;
      }
    }
    return hasLaterHeader(end);
  }

  /** Whether there is a valid header before {@code end} that can belong to a later record. */
  private boolean hasLaterHeader(long end) throws IOException {
    CRC32C crc = new CRC32C();
    for (long at = start; at < end; at += CHUNK_BYTES) {
      ByteBuffer chunk = readAt(at, CHUNK_BYTES + RecordBuffer.HEADER_BYTES);
      for (int i = 0; i < CHUNK_BYTES; i++) {
        if (chunk.getInt(i) == RecordBuffer.HEADER_MAGIC) {
          crc.reset();
          crc.update(chunk.duplicate().position(i).limit(i + 28));
          long later = chunk.getLong(i + 8) - number;
          if (chunk.getInt(i + 28) == (int) crc.getValue()
              && later > 0
              && later <= (at + i - start) / RecordBuffer.OVERHEAD_BYTES) {
            return true;
          }
        }
      }
    }
    return false;
  }

  /** The end of the sector with the byte at {@code offset}. */
  private static long sectorEnd(long offset) {
    return (offset / SECTOR_BYTES + 1) * SECTOR_BYTES;
  }

  /** Whether the part in [from, to) of any sector is all zeros. */
  private boolean hasZeroSector(long from, long to) throws IOException {
    long at = from;
    while (at < to) {
      long next = Math.min(sectorEnd(at), to);
      if (isZero(readAt(at, (int) (next - at)))) {
        return true;
      }
      at = next;
    }
    return false;
  }

  private long lastNonZero() throws IOException {
    ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
    for (long end = size; end > start; end -= chunk.limit()) {
      long from = Math.max(start, end - CHUNK_BYTES);
      if (!isZero(read(chunk.clear().limit((int) (end - from)), from))) {
        int length = chunk.limit();
        while (chunk.get(length - 1) == 0) {
          length--;
        }
        return from + length;
      }
    }
    return start;
  }

  /** Compares many bytes at a time, since a start checks up to a whole segment of zeros. */
  private static boolean isZero(ByteBuffer bytes) {
    return bytes.mismatch(ByteBuffer.wrap(ZEROS, 0, bytes.remaining())) < 0;
  }

  /** The bytes at {@code offset}, with zeros for those after the end of the file. */
  private ByteBuffer readAt(long offset, int bytes) throws IOException {
    return read(ByteBuffer.allocate(bytes), offset);
  }

  /** Fills {@code chunk} with the bytes at {@code offset}, as far as the file goes. */
  private ByteBuffer read(ByteBuffer chunk, long offset) throws IOException {
    while (chunk.hasRemaining() && offset + chunk.position() < size) {
      if (file.read(chunk, offset + chunk.position()) < 0) {
        throw new IOException(path + " became shorter than " + size + " bytes");
      }
    }
    return chunk.rewind();
  }
}
