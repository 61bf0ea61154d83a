package io.quorate.tools.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;

/**
 * Writes chunks of up to one MiB, each sealed. {@link #finish} writes the last one, which is
 * marked; a part without it is incomplete. {@link #close} does not close the stream below. Not
 * thread-safe.
 *
 * <pre>
 * length of the sealed chunk (4), negative for the last one | sealed chunk
 * </pre>
 */
final class SealedOutput extends OutputStream {
  /** The size of a chunk before it is sealed. */
  static final int CHUNK_BYTES = 1 << 20;

  private final OutputStream to;
  private final ChunkSeal seal;
  private final LongConsumer written;
  private final byte[] chunk = new byte[CHUNK_BYTES];
  private int filled;
  private long index;

  SealedOutput(OutputStream to, ChunkSeal seal, LongConsumer written) {
    this.written = written;
    this.to = to;
    this.seal = seal;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] from, int offset, int length) throws IOException {
    int done = 0;
    while (done < length) {
      if (filled == CHUNK_BYTES) {
        writeChunk(false);
      }
      int now = Math.min(length - done, CHUNK_BYTES - filled);
      System.arraycopy(from, offset + done, chunk, filled, now);
      filled += now;
      done += now;
    }
  }

  /** Ends a chunk early, so that a reader of the bytes so far needs none of those that follow. */
  void endChunk() throws IOException {
    writeChunk(false);
  }

  /** Writes the last chunk. */
  void finish() throws IOException {
    writeChunk(true);
  }

  private void writeChunk(boolean isLast) throws IOException {
    byte[] sealed = seal.seal(index++, isLast, chunk, filled);
    int length = isLast ? -sealed.length : sealed.length;
    to.write(ByteBuffer.allocate(Integer.BYTES).putInt(length).array());
    to.write(sealed);
    written.accept((index - 1) * CHUNK_BYTES);
    filled = 0;
  }
}
