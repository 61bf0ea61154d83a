package io.quorate.platform.files;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.locks.LockSupport;

/**
 * Writes a large file at a steady rate. The operating system would collect its data in memory, and
 * then write it as fast as the disk can, while every fsync of another program waits. This syncs
 * each part by itself, and leaves the disk to others as long as that took. Not thread-safe.
 */
public final class SteadyOutput extends OutputStream {
  /** The size of a part, in bytes. */
  private static final int PART_BYTES = 1 << 20;

  private final FileChannel file;
  private long unsyncedBytes;

  /** Writes to {@code file}, which this does not close. */
  public SteadyOutput(FileChannel file) {
    this.file = file;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    write(ByteBuffer.wrap(bytes, offset, length));
  }

  /** Writes all bytes that remain in {@code bytes}. */
  public void write(ByteBuffer bytes) throws IOException {
    unsyncedBytes += bytes.remaining();
    while (bytes.hasRemaining()) {
      file.write(bytes);
    }
    if (unsyncedBytes >= PART_BYTES) {
      long begin = System.nanoTime();
      file.force(false);
      unsyncedBytes = 0;
      LockSupport.parkNanos(System.nanoTime() - begin);
    }
  }
}
