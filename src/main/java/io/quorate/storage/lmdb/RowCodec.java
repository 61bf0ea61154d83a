package io.quorate.storage.lmdb;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.DiskView.RowHead;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.RowSize;
import io.quorate.core.mvcc.value.Value;
import java.nio.ByteBuffer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the rows of tables {@code keys} and {@code revs}.
 *
 * <pre>
 * flags (1) | main | sub | create | version | prevMain | prevSub   varints
 *           | lease (8, if there is one)
 *           | key length | key                     in revs, and in keys for a long key
 *           | plain length                         if the value is compressed; in keys: may be
 *           | value length | value                 if the row contains its value
 *           | value length | its CRC-32C (4)       if its value is in {@link ValuePieces}
 *           | CRC-32C (4) over the LMDB key and all bytes before
 * </pre>
 *
 * <p>Not thread-safe: the checksum is a field.
 */
final class RowCodec {
  /**
   * The largest value that is written to {@code keys}, too, in bytes. That saves a lookup, but each
   * checkpoint rewrites the neighbors of a changed key. Readers follow the flags of each row.
   */
  static final int VALUE_INLINE_BYTES_MAX = 128;

  static final IntConsumer NO_LISTENER = _ -> {};

  private static final int TOMBSTONE = 1;
  private static final int HAS_VALUE = 2;
  private static final int HAS_LEASE = 4;
  private static final int HAS_KEY = 8;
  private static final int IN_PIECES = 16;
  private static final int HAS_PLAIN_LENGTH = 32;
  private static final int FIELDS_BEFORE_PREVIOUS = 4;
  private static final int FIXED_BYTES_MAX = 1 + 6 * 10 + 8 + 5 + 5 + 5 + 4;

  /** Reads the value of a revision from {@link ValuePieces}. */
  interface Pieces {
    Bytes read(Revision revision, int valueBytes);
  }

  private final Pieces pieces;
  private final CRC32C crc = new CRC32C();
  private ByteBuffer out = ByteBuffer.allocateDirect(4096);
  private int at;
  private int plainLength;
  private IntConsumer beforeValue = NO_LISTENER;

  /** A codec that reads no values in pieces. */
  RowCodec() {
    this((revision, valueBytes) -> {
      throw new CorruptStoreException("revision " + revision + " must not be in pieces");
    });
  }

  RowCodec(Pieces pieces) {
    this.pieces = pieces;
  }

  /** See {@link io.quorate.core.mvcc.DiskView#beforeEachValue}. */
  void beforeEachValue(IntConsumer listener) {
    beforeValue = listener;
  }

  /** Encodes {@code row} under LMDB key {@code lmdbKey}; valid until the next call. */
  ByteBuffer encode(ByteBuffer lmdbKey, RevisionRow row, boolean withKey, boolean withValue) {
    int content = (withKey ? HAS_KEY : 0) | (withValue ? HAS_VALUE : 0);
    return encode(lmdbKey, row, content, plainLengthOf(row));
  }

  /**
   * The same for a row of {@code keys} whose value has {@code plainBytes} and may be compressed.
   */
  ByteBuffer encodeSized(ByteBuffer lmdbKey, RevisionRow row, int plainBytes) {
    return encode(lmdbKey, row, 0, plainBytes);
  }

  /** The same for a row of {@code revs} whose value the caller stores in pieces. */
  ByteBuffer encodeForPieces(ByteBuffer lmdbKey, RevisionRow row) {
    return encode(lmdbKey, row, HAS_KEY | IN_PIECES, plainLengthOf(row));
  }

  private static int plainLengthOf(RevisionRow row) {
    return row.kv().value().isCompressed() ? row.kv().value().size() : 0;
  }

  private ByteBuffer encode(ByteBuffer lmdbKey, RevisionRow row, int content, int plainBytes) {
    MvccKeyValue kv = row.kv();
    boolean withValue = (content & HAS_VALUE) != 0;
    Bytes value = kv.value().stored();
    clear(FIXED_BYTES_MAX + kv.key().size() + (withValue ? value.size() : Integer.BYTES));
    int flags = content | (kv.isTombstone() ? TOMBSTONE : 0) | (kv.lease() != 0 ? HAS_LEASE : 0);
    out.put((byte) (flags | (plainBytes > 0 ? HAS_PLAIN_LENGTH : 0)));
    putVarLong(kv.modRevision());
    putVarLong(row.sub());
    putVarLong(kv.createRevision());
    putVarLong(kv.version());
    putVarLong(row.storedPrevious().main());
    putVarLong(row.storedPrevious().sub());
    if (kv.lease() != 0) {
      out.putLong(kv.lease());
    }
    if ((content & HAS_KEY) != 0) {
      putBytes(kv.key());
    }
    if (plainBytes > 0) {
      putVarLong(plainBytes);
    }
    if (withValue) {
      putBytes(value);
    } else if ((content & IN_PIECES) != 0) {
      putVarLong(value.size());
      out.putInt(checksum(value));
    }
    out.putInt(checksum(lmdbKey, out.duplicate().flip()));
    return out.flip();
  }

  /** About how much a row of {@code kv} takes beyond its key and value, in bytes. */
  static int overheadBytes(MvccKeyValue kv, int sub) {
    int revisions = 3 * varLongBytes(kv.modRevision()) + 2 * varLongBytes(sub);
    int lengths = varLongBytes(kv.key().size()) + varLongBytes(kv.value().size());
    int lease = kv.lease() == 0 ? 0 : Long.BYTES;
    return 1 + revisions + varLongBytes(kv.version()) + lease + lengths + Integer.BYTES;
  }

  /**
   * The size of the plain value that makes {@code row} take {@code rowBytes} in {@code revs}; -1 if
   * there is none.
   */
  static int valueBytes(RevisionRow row, int rowBytes) {
    MvccKeyValue kv = row.kv();
    Revision previous = row.storedPrevious();
    int head = 1 + varLongBytes(kv.modRevision()) + varLongBytes(row.sub());
    head += varLongBytes(kv.createRevision()) + varLongBytes(kv.version());
    head += varLongBytes(previous.main()) + varLongBytes(previous.sub());
    head += (kv.lease() == 0 ? 0 : Long.BYTES) + varLongBytes(kv.key().size()) + kv.key().size();
    int rest = rowBytes - head - Integer.BYTES;
    int valueBytes = rest - varLongBytes(rest - varLongBytes(rest));
    return valueBytes >= 0 && valueBytes + varLongBytes(valueBytes) == rest ? valueBytes : -1;
  }

  private static int varLongBytes(long value) {
    return (Long.SIZE - Long.numberOfLeadingZeros(value | 1) + 6) / 7;
  }

  /** {@code value} as it is, in memory that LMDB can read; valid until the next call. */
  ByteBuffer unencoded(Bytes value) {
    clear(value.size());
    return out.put(value.unsafeArray()).flip();
  }

  private void clear(int neededBytes) {
    if (out.capacity() < neededBytes) {
      out = ByteBuffer.allocateDirect(Math.max(out.capacity() * 2, neededBytes));
    }
    out.clear();
  }

  /** Whether the row in {@code in} is a tombstone. */
  static boolean isTombstone(ByteBuffer in) {
    return (in.get(in.position()) & TOMBSTONE) != 0;
  }

  /** Whether the row in {@code in} contains its value, or is a tombstone, which has none. */
  static boolean isComplete(ByteBuffer in) {
    return (in.get(in.position()) & (HAS_VALUE | TOMBSTONE)) != 0;
  }

  /**
   * Whether the value of the row in {@code in} is in pieces. Such a row has a short key, so this
   * touches no page of a large row.
   */
  static boolean isInPieces(ByteBuffer in) {
    return in.hasRemaining()
        && in.remaining() <= FIXED_BYTES_MAX + LmdbKeys.LMDB_BYTES_MAX
        && (in.get(in.position()) & IN_PIECES) != 0;
  }

  /**
   * Whether the value of the row in {@code in} is compressed; in {@code keys}, whether it may be.
   */
  static boolean hasPlainLength(ByteBuffer in) {
    return (in.get(in.position()) & HAS_PLAIN_LENGTH) != 0;
  }

  /** The plain length that the last decoded row had; 0 if it had none. */
  int plainLength() {
    return plainLength;
  }

  /** The size that a row of {@code revs} would have with its whole, plain value, or a bit more. */
  int plainRowBytes(ByteBuffer lmdbKey, ByteBuffer in) {
    int valueBytes = size(lmdbKey, in).valueBytes();
    return at - in.position() + valueBytes + 2 * Integer.BYTES;
  }

  /** The main revision of the row in {@code in}. */
  long main(ByteBuffer in) {
    at = in.position() + 1;
    return getVarLong(in);
  }

  /** Where the value of a row of the table of keys is; null if the row is complete. */
  @Nullable Revision revisionOfValue(ByteBuffer lmdbKey, ByteBuffer in) {
    verify(lmdbKey, in);
    return isComplete(in) ? null : revision(in);
  }

  /** The revision of the row in {@code in}. */
  Revision revision(ByteBuffer in) {
    long main = main(in);
    return new Revision(main, (int) getVarLong(in));
  }

  /** The superseded revision of the row in {@code in}, unverified; null if it cannot be read. */
  @Nullable Revision previous(ByteBuffer in) {
    try {
      at = in.position() + 1;
      for (int field = 0; field < FIELDS_BEFORE_PREVIOUS; field++) {
        getVarLong(in);
      }
      return RevisionRow.previousOf(getVarLong(in), (int) getVarLong(in));
    } catch (IndexOutOfBoundsException damaged) {
      return null;
    }
  }

  /**
   * The size of a row of {@code revs}. The checksum would take a read of the whole value, so it is
   * verified only if the lengths in the row do not add up.
   */
  RowSize size(ByteBuffer lmdbKey, ByteBuffer in) {
    if (isInPieces(in)) {
      verify(lmdbKey, in);
    }
    RowSize size = unverifiedSize(in);
    return size != null ? size : RowSize.of(decode(lmdbKey, in));
  }

  /**
   * The head of a row of {@code revs}. The checksum is verified if that reads at most {@code
   * verifiedBytesMax}, or if the fields contradict each other.
   */
  RowHead head(ByteBuffer lmdbKey, ByteBuffer in, int verifiedBytesMax) {
    RowSize size = in.remaining() > verifiedBytesMax ? unverifiedSize(in) : null;
    if (size != null && !size.isTombstone() && revision(in).equals(LmdbKeys.toRevision(lmdbKey))) {
      RevisionRow row = decode(in, Bytes.EMPTY, _ -> false);
      long version = row.kv().version();
      if (version == 1
          ? row.kv().createRevision() == row.main()
          : version > 1 && row.previous() != null) {
        return new RowHead(row, size.valueBytes());
      }
    }
    return new RowHead(decodeWithoutValue(lmdbKey, in), size(lmdbKey, in).valueBytes());
  }

  /** Up to {@code bytes} of an uncompressed value in {@code revs}, unverified, or else null. */
  @Nullable Bytes valueStart(ByteBuffer in, int bytes) {
    RowSize size = isInPieces(in) ? null : unverifiedSize(in);
    return size == null ? null : Bytes.copyOf(in.slice(at, Math.min(bytes, size.valueBytes())));
  }

  private @Nullable RowSize unverifiedSize(ByteBuffer in) {
    try {
      Revision previous = previous(in);
      at += (in.get(in.position()) & HAS_LEASE) != 0 ? Long.BYTES : 0;
      int keyBytes = (int) getVarLong(in);
      at += keyBytes;
      long plainBytes = hasPlainLength(in) ? getVarLong(in) : -1;
      long valueBytes = isTombstone(in) ? 0 : getVarLong(in);
      long end = at + (isInPieces(in) ? Integer.BYTES : valueBytes) + Integer.BYTES;
      boolean isConsistent =
          plainBytes < 0 || isInPieces(in) || plainBytes == in.getInt(at + Value.SIZE_AT);
      return keyBytes >= 0 && valueBytes >= 0 && end == in.limit() && isConsistent
          ? new RowSize((int) (plainBytes < 0 ? valueBytes : plainBytes), isTombstone(in), previous)
          : null;
    } catch (IndexOutOfBoundsException damaged) {
      return null;
    }
  }

  /**
   * Decodes a row of the table of keys, whose key the caller knows; without its value when {@code
   * withValue} is false or the row does not contain it.
   */
  RevisionRow decode(ByteBuffer lmdbKey, ByteBuffer in, Bytes key, boolean withValue) {
    verify(lmdbKey, in);
    return decode(in, key, _ -> withValue);
  }

  /** Decodes a row of {@code revs}, which contains its key. */
  RevisionRow decode(ByteBuffer lmdbKey, ByteBuffer in) {
    return decode(lmdbKey, in, _ -> true);
  }

  /** The same, but without the value unless the key passes {@code withValue}. */
  RevisionRow decode(ByteBuffer lmdbKey, ByteBuffer in, Predicate<Bytes> withValue) {
    verify(lmdbKey, in);
    return decode(in, Bytes.EMPTY, withValue);
  }

  /** Decodes a row of {@code revs}, and leaves its value empty. */
  RevisionRow decodeWithoutValue(ByteBuffer lmdbKey, ByteBuffer in) {
    return decode(lmdbKey, in, Bytes.EMPTY, false);
  }

  private RevisionRow decode(ByteBuffer in, Bytes knownKey, Predicate<Bytes> withValueOf) {
    int flags = in.get(in.position());
    at = in.position() + 1;
    long main = getVarLong(in);
    int sub = (int) getVarLong(in);
    long create = getVarLong(in);
    long version = getVarLong(in);
    long prevMain = getVarLong(in);
    int prevSub = (int) getVarLong(in);
    long lease = 0;
    if ((flags & HAS_LEASE) != 0) {
      lease = in.getLong(at);
      at += Long.BYTES;
    }
    Bytes key = (flags & HAS_KEY) != 0 ? getBytes(in) : knownKey;
    boolean withValue = withValueOf.test(key);
    plainLength = hasPlainLength(in) ? (int) getVarLong(in) : 0;
    Value value = Value.EMPTY;
    if (withValue && (flags & (HAS_VALUE | IN_PIECES)) != 0) {
      int storedBytes = (int) getVarLong(in);
      beforeValue.accept(Math.max(plainLength, storedBytes));
      Bytes stored =
          (flags & HAS_VALUE) != 0
              ? getBytes(in, storedBytes)
              : joined(in, new Revision(main, sub), storedBytes);
      value = Value.ofStored(stored, plainLength > 0);
      if (!value.isIntact()) {
        throw new CorruptStoreException("the compressed value of revision " + main + " is damaged");
      }
    }
    return new RevisionRow(
        new MvccKeyValue(key, create, main, version, value, lease),
        sub,
        RevisionRow.previousOf(prevMain, prevSub));
  }

  private Bytes joined(ByteBuffer in, Revision revision, int valueBytes) {
    int expected = in.getInt(at);
    Bytes value = pieces.read(revision, valueBytes);
    if (checksum(value) != expected) {
      throw new CorruptStoreException("the pieces of revision " + revision + " are damaged");
    }
    return value;
  }

  private int checksum(Bytes value) {
    crc.reset();
    crc.update(value.unsafeArray());
    return (int) crc.getValue();
  }

  private void verify(ByteBuffer lmdbKey, ByteBuffer in) {
    int end = in.limit() - Integer.BYTES;
    if (end <= in.position()) {
      throw new CorruptStoreException("row of " + in.remaining() + " bytes");
    }
    int expected = in.getInt(end);
    int actual = checksum(lmdbKey, in.duplicate().limit(end));
    if (expected != actual) {
      throw new CorruptStoreException(
          String.format("row checksum is %08x, expected %08x", actual, expected));
    }
  }

  private int checksum(ByteBuffer lmdbKey, ByteBuffer row) {
    crc.reset();
    crc.update(lmdbKey.duplicate());
    crc.update(row);
    return (int) crc.getValue();
  }

  private void putBytes(Bytes bytes) {
    putVarLong(bytes.size());
    out.put(bytes.unsafeArray());
  }

  private Bytes getBytes(ByteBuffer in) {
    return getBytes(in, (int) getVarLong(in));
  }

  private Bytes getBytes(ByteBuffer in, int size) {
    byte[] bytes = new byte[size];
    in.get(at, bytes);
    at += size;
    return Bytes.wrap(bytes);
  }

  private void putVarLong(long value) {
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      out.put((byte) (rest | 0x80));
      rest >>>= 7;
    }
    out.put((byte) rest);
  }

  private long getVarLong(ByteBuffer in) {
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      byte next = in.get(at++);
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return value;
      }
    }
  }
}
