package io.quorate.storage.undo;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Arrays;
import java.util.zip.CRC32C;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/**
 * The compressed blocks of a file: {@code storedBytes:4 plainBytes:4 crc:4 stored}. The checksum
 * covers the offset, the sizes and the stored bytes, which are deflated if the sizes differ. Damage
 * causes an {@link IllegalArgumentException}. For one thread; blocks.
 */
final class Frames implements Closeable {
  private static final int HEAD_BYTES = 12;

  /** The JDK keeps a native buffer of the largest transfer for each thread. */
  private static final int TRANSFER_BYTES_MAX = 128 << 10;

  /** Encrypted values would cost most of the time, so after such a block these are not tried. */
  private static final int UNTRIED_BLOCKS = 7;

  private final FileChannel file;
  private int untried;

  Frames(FileChannel file) {
    this.file = file;
  }

  long size() throws IOException {
    return file.size();
  }

  /** Appends a block of values, which may not be compressible. */
  void appendValues(Bytes plain) throws IOException {
    if (untried > 0) {
      untried--;
      append(plain, plain);
    } else {
      Bytes stored = deflate(plain);
      untried = stored.size() == plain.size() ? UNTRIED_BLOCKS : 0;
      append(plain, stored);
    }
  }

  /** Appends a block, and returns its offset. */
  long append(Bytes plain) throws IOException {
    return append(plain, deflate(plain));
  }

  private long append(Bytes plain, Bytes stored) throws IOException {
    long offset = file.position();
    CRC32C crc = checksum(offset, stored.size(), plain.size());
    crc.update(stored.unsafeArray());
    appendRaw(
        new ByteWriter(HEAD_BYTES)
            .putInt(stored.size())
            .putInt(plain.size())
            .putInt((int) crc.getValue())
            .toBytes());
    appendRaw(stored);
    return offset;
  }

  void appendRaw(Bytes bytes) throws IOException {
    for (int at = 0; at < bytes.size(); ) {
      at +=
          file.write(
              ByteBuffer.wrap(
                  bytes.unsafeArray(), at, Math.min(TRANSFER_BYTES_MAX, bytes.size() - at)));
    }
  }

  /** Returns {@code plain} itself unless that saves an eighth. */
  private static Bytes deflate(Bytes plain) {
    Deflater deflater = new Deflater(Deflater.BEST_SPEED, true);
    try {
      deflater.setInput(plain.unsafeArray());
      deflater.finish();
      byte[] packed = new byte[plain.size() / 8 * 7];
      int size = deflater.deflate(packed);
      return deflater.finished() ? Bytes.wrap(Arrays.copyOf(packed, size)) : plain;
    } finally {
      deflater.end();
    }
  }

  Bytes read(long offset) throws IOException {
    ByteReader head = new ByteReader(readRaw(offset, HEAD_BYTES));
    int storedBytes = head.getInt();
    int plainBytes = head.getInt();
    require(storedBytes <= plainBytes);
    Bytes stored = readRaw(offset + HEAD_BYTES, storedBytes);
    CRC32C crc = checksum(offset, storedBytes, plainBytes);
    crc.update(stored.unsafeArray());
    require(head.getInt() == (int) crc.getValue());
    if (storedBytes == plainBytes) {
      return stored;
    }
    Inflater inflater = new Inflater(true);
    try {
      byte[] plain = new byte[plainBytes];
      inflater.setInput(stored.unsafeArray());
      require(inflater.inflate(plain) == plainBytes);
      return Bytes.wrap(plain);
    } catch (DataFormatException e) {
      throw new IllegalArgumentException("a block is damaged", e);
    } finally {
      inflater.end();
    }
  }

  /** The offset that follows the block at {@code offset}, which has been {@link #read}. */
  long end(long offset) throws IOException {
    return offset + HEAD_BYTES + new ByteReader(readRaw(offset, Integer.BYTES)).getInt();
  }

  Bytes readRaw(long offset, int size) throws IOException {
    require(offset >= 0 && size >= 0 && offset <= file.size() - size);
    byte[] bytes = new byte[size];
    for (int at = 0; at < size; ) {
      int read =
          file.read(
              ByteBuffer.wrap(bytes, at, Math.min(TRANSFER_BYTES_MAX, size - at)), offset + at);
      require(read > 0);
      at += read;
    }
    return Bytes.wrap(bytes);
  }

  private static CRC32C checksum(long offset, int storedBytes, int plainBytes) {
    CRC32C crc = new CRC32C();
    new ByteWriter(16).putLong(offset).putInt(storedBytes).putInt(plainBytes).addTo(crc);
    return crc;
  }

  private static void require(boolean isIntact) {
    if (!isIntact) {
      throw new IllegalArgumentException("a block is damaged");
    }
  }

  void sync() throws IOException {
    file.force(true);
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
