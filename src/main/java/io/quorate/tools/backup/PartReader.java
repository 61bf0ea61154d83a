package io.quorate.tools.backup;

import io.quorate.base.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * Reads a part: its head, and then the snapshot of a base, or the records of changes. Each record
 * follows its length (4). Throws {@link BackupException.Damaged} at the first damaged chunk. Not
 * thread-safe.
 */
final class PartReader implements AutoCloseable {
  /** The largest record, in bytes: a key with its value fits into one request. */
  private static final int RECORD_BYTES_MAX = 1 << 30;

  private final String part;
  private final InputStream from;
  private final Optional<PartHead> head;

  PartReader(String part, InputStream from, boolean hasHead) throws IOException {
    this.part = part;
    this.from = from;
    this.head = hasHead ? next(PartHead::decode) : Optional.empty();
    if (hasHead && head.isEmpty()) {
      throw new BackupException.Damaged(part, "is damaged: it is empty");
    }
  }

  /** Writes a record for this reader. */
  static void write(Bytes record, OutputStream to) throws IOException {
    to.write(ByteBuffer.allocate(Integer.BYTES).putInt(record.size()).array());
    to.write(record.unsafeArray());
  }

  /** The head; empty for a part in format 1. */
  Optional<PartHead> head() {
    return head;
  }

  /** Copies all that follows the head. */
  void copyTo(OutputStream to, LongConsumer progress) throws IOException {
    byte[] chunk = new byte[SealedOutput.CHUNK_BYTES];
    long done = 0;
    for (int count = from.read(chunk); count >= 0; count = from.read(chunk)) {
      to.write(chunk, 0, count);
      done += count;
      progress.accept(done);
    }
  }

  /** The next record; empty at the end. */
  Optional<HistoryRecord> next() throws IOException {
    return next(HistoryRecord::decode);
  }

  private <T> Optional<T> next(Function<Bytes, T> decode) throws IOException {
    byte[] length = from.readNBytes(Integer.BYTES);
    if (length.length == 0) {
      return Optional.empty();
    }
    int size = length.length < Integer.BYTES ? -1 : ByteBuffer.wrap(length).getInt();
    if (size < 0 || size > RECORD_BYTES_MAX) {
      throw new BackupException.Damaged(part, "is damaged: a record has a wrong length");
    }
    try {
      return Optional.of(decode.apply(Bytes.wrap(from.readNBytes(size))));
    } catch (IllegalArgumentException e) {
      throw new BackupException.Damaged(part, "is damaged: " + e.getMessage());
    }
  }

  @Override
  public void close() throws IOException {
    from.close();
  }
}
