package io.quorate.tools.backup;

import io.quorate.platform.log.Progress;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** Reads what {@link SealedOutput} wrote; nothing that is damaged or out of place gets out. */
final class SealedInput extends InputStream {
  private final InputStream from;
  private final ChunkSeal seal;
  private final String part;
  private byte[] chunk = new byte[0];
  private int at;
  private long index;
  private boolean isLast;
  private long plainBytes;

  SealedInput(InputStream from, ChunkSeal seal, String part) {
    this.from = from;
    this.seal = seal;
    this.part = part;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] to, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    while (at == chunk.length) {
      if (isLast) {
        return -1;
      }
      readChunk();
    }
    int now = Math.min(length, chunk.length - at);
    System.arraycopy(chunk, at, to, offset, now);
    at += now;
    return now;
  }

  private void readChunk() throws IOException {
    if (Thread.currentThread().isInterrupted()) {
      throw new BackupException("interrupted");
    }
    int length = ByteBuffer.wrap(readFully(Integer.BYTES)).getInt();
    isLast = length < 0;
    int sealed = Math.abs(length);
    if (sealed < seal.overheadBytes() || sealed > SealedOutput.CHUNK_BYTES + seal.overheadBytes()) {
      throw new BackupException.Damaged(part, "is damaged: chunk " + index + " has a wrong length");
    }
    chunk = seal.open(index++, isLast, readFully(sealed));
    at = 0;
    plainBytes += chunk.length;
    Progress.current().reportBytes("reading " + part, plainBytes, 0);
    if (isLast && from.read() >= 0) {
      throw new BackupException.Damaged(part, "is damaged: there is trailing data");
    }
  }

  private byte[] readFully(int length) throws IOException {
    byte[] bytes = from.readNBytes(length);
    if (bytes.length < length) {
      throw new BackupException.Damaged(part, "is truncated");
    }
    return bytes;
  }

  @Override
  public void close() throws IOException {
    from.close();
  }
}
