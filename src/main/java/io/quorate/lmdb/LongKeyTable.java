package io.quorate.lmdb;

import io.quorate.base.Bytes;
import io.quorate.mvcc.Revision;
import io.quorate.mvcc.RevisionRow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;

/**
 * Table {@code long}: user keys too long for LMDB. Keys with the same first {@value #PREFIX_BYTES}
 * bytes share a sequence of buckets. Each bucket is a sorted list of entries (suffix of the key,
 * newest revision). Values are only in {@code revs}.
 *
 * <p>The LMDB key of a bucket ends with its ordinal. Ordinals ascend with the keys, with gaps: when
 * a bucket splits, its upper half gets an ordinal between its own and the next one. When no ordinal
 * is left between them, all buckets of the prefix are renumbered. A binary search over the ordinals
 * finds a bucket, with at most 64 seeks.
 */
final class LongKeyTable {
  /** The length of the prefix that is part of the LMDB key, in bytes. */
  static final int PREFIX_BYTES = 480;

  private static final long ORDINAL_FIRST = 1L << 40;
  private static final long ORDINAL_STEP = 1L << 32;

  /** The newest revision of a long key. */
  record LongKeyEntry(Bytes suffix, Revision revision, boolean tombstone) {}

  /** A bucket that was read, with its ordinal. */
  private record LocatedBucket(long ordinal, List<LongKeyEntry> entries) {}

  private LongKeyTable() {}

  static boolean isEmpty(LmdbGeneration generation, Txn<ByteBuffer> txn) {
    return generation.longKeys().stat(txn).entries == 0;
  }

  static @Nullable LongKeyEntry find(LmdbGeneration generation, Txn<ByteBuffer> txn, Bytes key) {
    try (Cursor<ByteBuffer> cursor = generation.longKeys().openCursor(txn)) {
      LocatedBucket bucket = locate(cursor, key);
      if (bucket == null) {
        return null;
      }
      int index = LongKeyBucket.indexOf(bucket.entries(), suffixOf(key));
      return index < 0 ? null : bucket.entries().get(index);
    }
  }

  /** Makes the revision of {@code row} the newest of its key. */
  static void put(LmdbGeneration generation, Txn<ByteBuffer> txn, RevisionRow row) {
    Bytes key = row.key();
    LongKeyEntry entry = new LongKeyEntry(suffixOf(key), row.revision(), row.isTombstone());
    try (Cursor<ByteBuffer> cursor = generation.longKeys().openCursor(txn)) {
      LocatedBucket bucket = locate(cursor, key);
      if (bucket == null) {
        store(generation, txn, key, ORDINAL_FIRST, List.of(entry));
        return;
      }
      List<LongKeyEntry> entries = bucket.entries();
      int index = LongKeyBucket.indexOf(entries, entry.suffix());
      if (index >= 0) {
        entries.set(index, entry);
      } else {
        entries.add(-index - 1, entry);
      }
      if (entries.size() == 1 || LongKeyBucket.sizeOf(entries) <= LongKeyBucket.BYTES_MAX) {
        store(generation, txn, key, bucket.ordinal(), entries);
      } else {
        split(generation, txn, cursor, key, bucket);
      }
    }
  }

  /** Removes {@code key} if {@code revision} is still its newest revision. */
  static void remove(LmdbGeneration generation, Txn<ByteBuffer> txn, Bytes key, Revision revision) {
    try (Cursor<ByteBuffer> cursor = generation.longKeys().openCursor(txn)) {
      LocatedBucket bucket = locate(cursor, key);
      int index = bucket == null ? -1 : LongKeyBucket.indexOf(bucket.entries(), suffixOf(key));
      if (bucket == null || index < 0 || !bucket.entries().get(index).revision().equals(revision)) {
        return;
      }
      bucket.entries().remove(index);
      if (bucket.entries().isEmpty()) {
        generation.longKeys().delete(txn, lmdbKey(key, bucket.ordinal()));
      } else {
        store(generation, txn, key, bucket.ordinal(), bucket.entries());
      }
    }
  }

  private static void split(
      LmdbGeneration generation,
      Txn<ByteBuffer> txn,
      Cursor<ByteBuffer> cursor,
      Bytes key,
      LocatedBucket bucket) {
    int half = bucket.entries().size() / 2;
    long next = ordinalAfter(cursor, key, bucket.ordinal());
    long upper =
        next == Long.MAX_VALUE
            ? bucket.ordinal() + ORDINAL_STEP
            : bucket.ordinal() + (next - bucket.ordinal()) / 2;
    if (upper == bucket.ordinal() || upper < 0) {
      renumber(generation, txn, cursor, key);
      LocatedBucket again = Objects.requireNonNull(locate(cursor, key));
      split(generation, txn, cursor, key, new LocatedBucket(again.ordinal(), bucket.entries()));
      return;
    }
    store(generation, txn, key, bucket.ordinal(), bucket.entries().subList(0, half));
    store(generation, txn, key, upper, bucket.entries().subList(half, bucket.entries().size()));
  }

  private static void renumber(
      LmdbGeneration generation, Txn<ByteBuffer> txn, Cursor<ByteBuffer> cursor, Bytes key) {
    List<Long> ordinals = new ArrayList<>();
    long ordinal = -1;
    while ((ordinal = ordinalAfter(cursor, key, ordinal)) != Long.MAX_VALUE) {
      ordinals.add(ordinal);
    }
    // One bucket at a time. In this order none moves onto another one, or past it.
    for (int i = 0; i < ordinals.size(); i++) {
      if (ordinals.get(i) > ORDINAL_FIRST + i * ORDINAL_STEP) {
        move(generation, txn, key, ordinals.get(i), ORDINAL_FIRST + i * ORDINAL_STEP);
      }
    }
    for (int i = ordinals.size() - 1; i >= 0; i--) {
      if (ordinals.get(i) < ORDINAL_FIRST + i * ORDINAL_STEP) {
        move(generation, txn, key, ordinals.get(i), ORDINAL_FIRST + i * ORDINAL_STEP);
      }
    }
  }

  private static void move(
      LmdbGeneration generation, Txn<ByteBuffer> txn, Bytes key, long from, long to) {
    ByteBuffer old = lmdbKey(key, from);
    List<LongKeyEntry> entries =
        LongKeyBucket.decode(old, Objects.requireNonNull(generation.longKeys().get(txn, old)));
    generation.longKeys().delete(txn, old);
    store(generation, txn, key, to, entries);
  }

  private static void store(
      LmdbGeneration generation,
      Txn<ByteBuffer> txn,
      Bytes key,
      long ordinal,
      List<LongKeyEntry> entries) {
    ByteBuffer lmdbKey = lmdbKey(key, ordinal);
    generation.longKeys().put(txn, lmdbKey, LongKeyBucket.encode(lmdbKey, entries));
  }

  /**
   * The bucket for {@code key}, whether it has the key or not; null when the prefix has no bucket.
   */
  private static @Nullable LocatedBucket locate(Cursor<ByteBuffer> cursor, Bytes key) {
    Bytes suffix = suffixOf(key);
    long low = ordinalAfter(cursor, key, -1);
    if (low == Long.MAX_VALUE) {
      return null;
    }
    // The ordinal of the bucket is at least low, and below high.
    List<LongKeyEntry> best = LongKeyBucket.decode(cursor.key(), cursor.val());
    long high = Long.MAX_VALUE;
    while (low + 1 < high) {
      long middle = low + (high - low) / 2;
      long found = ordinalAfter(cursor, key, middle - 1);
      if (found >= high) {
        high = middle;
        continue;
      }
      List<LongKeyEntry> entries = LongKeyBucket.decode(cursor.key(), cursor.val());
      if (entries.get(0).suffix().compareTo(suffix) <= 0) {
        low = found;
        best = entries;
      } else {
        high = middle;
      }
    }
    return new LocatedBucket(low, best);
  }

  /**
   * Moves to the first bucket of the prefix above {@code ordinal}; returns its ordinal, or {@link
   * Long#MAX_VALUE} if there is none.
   */
  private static long ordinalAfter(Cursor<ByteBuffer> cursor, Bytes key, long ordinal) {
    ByteBuffer sought = lmdbKey(key, ordinal + 1);
    if (!cursor.get(sought, GetOp.MDB_SET_RANGE)) {
      return Long.MAX_VALUE;
    }
    ByteBuffer found = cursor.key();
    int prefixBytes = Integer.BYTES + PREFIX_BYTES;
    ByteBuffer foundPrefix = found.duplicate().limit(found.position() + prefixBytes);
    if (!foundPrefix.equals(sought.duplicate().position(0).limit(prefixBytes))) {
      return Long.MAX_VALUE;
    }
    return found.getLong(found.position() + prefixBytes);
  }

  private static ByteBuffer lmdbKey(Bytes key, long ordinal) {
    return ByteBuffer.allocateDirect(Integer.BYTES + PREFIX_BYTES + Long.BYTES)
        .putInt(0)
        .put(key.unsafeArray(), 0, PREFIX_BYTES)
        .putLong(ordinal)
        .flip();
  }

  private static Bytes suffixOf(Bytes key) {
    return key.slice(PREFIX_BYTES, key.size());
  }

  /**
   * Moves to the bucket that has {@code key} or would have it, or else to the first one above;
   * false if there is none.
   */
  static boolean seek(Cursor<ByteBuffer> cursor, Bytes key) {
    if (key.size() <= PREFIX_BYTES) {
      return cursor.get(new LmdbKeys().ofKeyPrefix(key), GetOp.MDB_SET_RANGE);
    }
    LocatedBucket bucket = locate(cursor, key);
    return cursor.get(lmdbKey(key, bucket == null ? 0 : bucket.ordinal()), GetOp.MDB_SET_RANGE);
  }
}
