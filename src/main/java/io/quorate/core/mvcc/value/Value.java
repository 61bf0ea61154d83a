package io.quorate.core.mvcc.value;

import com.github.luben.zstd.Zstd;
import io.quorate.base.Bytes;
import io.quorate.base.Check;
import io.quorate.base.Digest;
import io.quorate.base.Encryption;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The value of a key, which may be compressed. Its size, digest and equality are those of its plain
 * bytes. Immutable.
 *
 * <p>A compressed value has the same stored form in the log, between members and in the store:
 *
 * <pre>
 * codec (1) | plain size (4) | plain CRC-32C (4) | zstd frame | CRC-32C (4) of all bytes before
 * </pre>
 */
public final class Value {
  /** The empty value. */
  public static final Value EMPTY = new Value(Bytes.EMPTY, false);

  /** Values up to this size are never compressed. */
  public static final int PLAIN_BYTES_MAX = 1024;

  /** The offset of the plain size in the stored form of a compressed value. */
  public static final int SIZE_AT = 1;

  private static final int CHECKSUM_AT = SIZE_AT + Integer.BYTES;
  private static final int FRAME_AT = CHECKSUM_AT + Integer.BYTES;
  private static final int OVERHEAD_BYTES = FRAME_AT + Integer.BYTES;
  private static final byte ZSTD = 1;

  /** A value must shrink by this fraction to be worth decompressing at each read. */
  private static final int SAVING_DIVISOR = 8;

  private final Bytes stored;
  private final boolean isCompressed;

  private Value(Bytes stored, boolean isCompressed) {
    this.stored = stored;
    this.isCompressed = isCompressed;
  }

  /** A plain value. */
  public static Value of(Bytes plain) {
    return plain.isEmpty() ? EMPTY : new Value(plain, false);
  }

  /** The inverse of {@link #stored}. It does not check that the value {@link #isIntact}. */
  public static Value ofStored(Bytes stored, boolean isCompressed) {
    if (isCompressed && stored.size() <= OVERHEAD_BYTES) {
      throw new IllegalArgumentException("compressed value of " + stored.size() + " bytes");
    }
    return isCompressed ? new Value(stored, true) : of(stored);
  }

  /** Links the native functions, which takes a fifth of a second that no call should wait for. */
  public static void warmUp() {
    var _ = of(Bytes.wrap(new byte[PLAIN_BYTES_MAX + 1])).compressed().bytes();
  }

  /**
   * This value in compressed form, unless it is small or does not shrink. Ciphertext of
   * kube-apiserver is never compressed, so that its stored bytes show how it is encrypted.
   */
  public Value compressed() {
    int size = size();
    if (isCompressed || size <= PLAIN_BYTES_MAX || stored.startsWith(Encryption.MAGIC)) {
      return this;
    }
    int bound = (int) Zstd.compressBound(size);
    byte[] out = new byte[OVERHEAD_BYTES + bound];
    int frame =
        ZstdContexts.COMPRESSORS.with(
            zstd -> zstd.compressByteArray(out, FRAME_AT, bound, stored.unsafeArray(), 0, size));
    if (OVERHEAD_BYTES + frame > size - size / SAVING_DIVISOR) {
      return this;
    }
    ByteBuffer.wrap(out)
        .put(ZSTD)
        .putInt(size)
        .putInt(checksum(stored.unsafeArray(), size))
        .putInt(FRAME_AT + frame, checksum(out, FRAME_AT + frame));
    return new Value(Bytes.wrap(Arrays.copyOf(out, OVERHEAD_BYTES + frame)), true);
  }

  /**
   * The plain bytes. Each call decompresses a compressed value again.
   *
   * @throws IllegalStateException if a compressed value is damaged
   */
  public Bytes bytes() {
    if (!isCompressed) {
      return stored;
    }
    Check.that(isIntact(), "a compressed value is damaged");
    byte[] plain = new byte[size()];
    int frame = stored.size() - OVERHEAD_BYTES;
    int size =
        ZstdContexts.DECOMPRESSORS.with(zstd ->
            zstd.decompressByteArray(
                plain, 0, plain.length, stored.unsafeArray(), FRAME_AT, frame));
    Check.that(
        size == plain.length && checksum(plain, plain.length) == intAt(CHECKSUM_AT),
        "a decompressed value differs from the original");
    return Bytes.wrap(plain);
  }

  /** Whether a compressed value matches its own checksum; true for a plain value. */
  public boolean isIntact() {
    int end = stored.size() - Integer.BYTES;
    return !isCompressed
        || (stored.at(0) == ZSTD && checksum(stored.unsafeArray(), end) == intAt(end));
  }

  /** The number of plain bytes. */
  public int size() {
    return isCompressed ? intAt(SIZE_AT) : stored.size();
  }

  /** Whether there are no bytes. */
  public boolean isEmpty() {
    return stored.isEmpty();
  }

  /** Whether {@link #stored} is the compressed form. */
  public boolean isCompressed() {
    return isCompressed;
  }

  /** The bytes to store or to replicate, together with {@link #isCompressed}. */
  public Bytes stored() {
    return stored;
  }

  /** Adds the plain bytes to {@code digest}, without decompressing them. */
  public void addTo(Digest digest) {
    digest.add(plainChecksum(), size());
  }

  private int plainChecksum() {
    return isCompressed ? intAt(CHECKSUM_AT) : checksum(stored.unsafeArray(), stored.size());
  }

  private int intAt(int index) {
    return ByteBuffer.wrap(stored.unsafeArray()).getInt(index);
  }

  private static int checksum(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Value that
        && size() == that.size()
        && ((isCompressed == that.isCompressed && stored.equals(that.stored))
            || bytes().equals(that.bytes()));
  }

  @Override
  public int hashCode() {
    return plainChecksum();
  }

  @Override
  public String toString() {
    return isIntact() ? bytes().toString() : "(damaged)";
  }
}
