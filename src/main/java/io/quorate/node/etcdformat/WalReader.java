package io.quorate.node.etcdformat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.platform.log.Progress;
import io.quorate.proto.files.WalRecord;
import io.quorate.storage.lmdb.BadSnapshotException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Reads the records of etcd's write-ahead log, file after file. A length of zero ends a file, since
 * etcd fills files with zeros beforehand. The last record of the last file may be torn, and then
 * ends the log as if it was never written. Not thread-safe.
 *
 * <pre>
 * file     record, record, ...
 * record   length (7) | 0x80 and the number of padding bytes, or 0 (1) | message | padding
 * </pre>
 *
 * Numbers are little-endian; the message is a {@link WalRecord}.
 */
final class WalReader implements AutoCloseable {
  static final int METADATA = 1;
  static final int ENTRY = 2;
  static final int STATE = 3;
  static final int SNAPSHOT = 5;

  /** Begins a file, with the checksum of all files before it. */
  private static final int CHECKSUM = 4;

  private static final int BUFFER_BYTES = 1 << 20;
  private static final int SECTOR_BYTES = 512;
  private static final long LENGTH_MASK = (1L << 56) - 1;
  private static final int PADDING_SHIFT = 56;
  private static final int PADDING_MASK = 7;

  private final Deque<Path> files;
  private final int fileCount;
  private final FileChannel last;
  private Path file;
  private InputStream in;
  private long size;
  private long position;
  private int checksum;
  private WalRecord record = WalRecord.getDefaultInstance();

  /**
   * A reader of {@code files}, of which there is at least one.
   *
   * @param last the last of them, which stays open: a process loses its lock of a file as soon as
   *     it closes any descriptor of that file
   */
  WalReader(List<Path> files, FileChannel last) throws IOException {
    this.files = new ArrayDeque<>(files);
    this.fileCount = files.size();
    this.last = last;
    this.file = this.files.remove();
    this.size = Files.size(file);
    this.in = open(file);
  }

  private InputStream open(Path next) throws IOException {
    return new BufferedInputStream(
        files.isEmpty() ? Channels.newInputStream(last.position(0)) : Files.newInputStream(next),
        BUFFER_BYTES);
  }

  /**
   * Moves to the next record; false at the end of the log.
   *
   * @throws BadSnapshotException if the log is damaged
   */
  boolean next() throws IOException {
    long length = readLength();
    while (length == 0) {
      if (files.isEmpty()) {
        return false;
      }
      openNext();
      length = readLength();
    }
    int padding = length < 0 ? (int) (length >>> PADDING_SHIFT) & PADDING_MASK : 0;
    long total = (length & LENGTH_MASK) + padding;
    if (total > Math.min(size - position, Integer.MAX_VALUE)) {
      return end("a record extends beyond its end", true);
    }
    byte[] whole = in.readNBytes((int) total);
    if (!isValid(whole, whole.length - padding)) {
      return end("the checksum of a record is wrong", isTorn(whole));
    }
    position += total;
    return true;
  }

  /** Ends the log before a torn record; returns false. */
  private boolean end(String why, boolean torn) throws BadSnapshotException {
    if (torn && files.isEmpty()) {
      return false;
    }
    throw new BadSnapshotException(file + " is damaged at offset " + position + ": " + why);
  }

  private void openNext() throws IOException {
    Progress.current().report("reading etcd's WAL", fileCount - files.size(), fileCount);
    in.close();
    file = files.remove();
    size = Files.size(file);
    position = 0;
    in = open(file);
  }

  private long readLength() throws IOException {
    byte[] length = in.readNBytes(Long.BYTES);
    position += length.length;
    return length.length < Long.BYTES
        ? 0
        : ByteBuffer.wrap(length).order(ByteOrder.LITTLE_ENDIAN).getLong();
  }

  private boolean isValid(byte[] message, int length) {
    try {
      record = WalRecord.parser().parseFrom(message, 0, length);
    } catch (InvalidProtocolBufferException e) {
      return false;
    }
    int expected = record.getCrc();
    if (type() == CHECKSUM) {
      // The first file may follow deleted ones.
      boolean follows = checksum == 0 || checksum == expected;
      checksum = expected;
      return follows;
    }
    checksum = SeededCrc.update(checksum, data());
    return checksum == expected;
  }

  /** Whether a whole sector of a record is zero, so that it was never completely written. */
  private boolean isTorn(byte[] whole) {
    int zeros = 0;
    for (int i = 0; i < whole.length; i++) {
      zeros = whole[i] == 0 ? zeros + 1 : 0;
      boolean sectorEnds = (position + i + 1) % SECTOR_BYTES == 0 || i == whole.length - 1;
      if (sectorEnds) {
        int sectorBytes = (int) Math.min((position + i) % SECTOR_BYTES + 1, i + 1);
        if (zeros >= sectorBytes) {
          return true;
        }
      }
    }
    return false;
  }

  /** What the present record is, such as {@link #ENTRY}. */
  int type() {
    return (int) record.getType();
  }

  /** The data of the present record. */
  ByteString data() {
    return record.getData();
  }

  @Override
  public void close() throws IOException {
    if (!files.isEmpty()) {
      in.close();
    }
  }
}
