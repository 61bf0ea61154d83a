package io.quorate.tools.backup;

import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** Appends a CRC-32C, which detects damage, but no attacker. */
final class ChecksumSeal implements ChunkSeal {
  private final String part;

  /** A seal for the chunks of {@code part}. */
  ChecksumSeal(String part) {
    this.part = part;
  }

  @Override
  public int overheadBytes() {
    return Integer.BYTES;
  }

  @Override
  public byte[] seal(long index, boolean isLast, byte[] from, int length) {
    byte[] sealed = Arrays.copyOf(from, length + Integer.BYTES);
    ByteBuffer.wrap(sealed).putInt(length, checksum(index, isLast, from, length));
    return sealed;
  }

  @Override
  public byte[] open(long index, boolean isLast, byte[] sealed) throws BackupException {
    int length = sealed.length - Integer.BYTES;
    if (ByteBuffer.wrap(sealed).getInt(length) != checksum(index, isLast, sealed, length)) {
      throw new BackupException.Damaged(
          part, "is damaged: chunk " + index + " has a wrong checksum");
    }
    return Arrays.copyOf(sealed, length);
  }

  private int checksum(long index, boolean isLast, byte[] bytes, int length) {
    CRC32C sum = new CRC32C();
    Bytes place = new ByteWriter(128).putText(part).putLong(index).put(isLast).toBytes();
    sum.update(place.unsafeArray());
    sum.update(bytes, 0, length);
    return (int) sum.getValue();
  }
}
