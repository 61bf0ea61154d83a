package io.quorate.core.undo;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.SizedPair;
import java.util.Comparator;
import java.util.function.Supplier;

/**
 * What a key held from the revision {@code kv.modRevision()} up to, but not at, {@code until}. That
 * stays true whatever else is lost. A lost entry has no value, since that was erased or had a
 * lease. It may stand for several versions.
 *
 * @param kv the pair without its value
 * @param valueBytes the size of the value, or {@link #LOST}
 * @param wasDeleted whether revision {@code until} deleted the key
 * @param value reads the value; valid while the source of this entry is open
 */
public record Retired(
    MvccKeyValue kv, int valueBytes, long until, boolean wasDeleted, Supplier<Bytes> value) {
  /** The size of a value that was not kept. */
  public static final int LOST = -1;

  /** The order of a segment: by key, and then newest first. */
  public static final Comparator<Retired> ORDER =
      Comparator.comparing(Retired::key).thenComparingLong(entry -> -entry.until());

  /** The key. */
  public Bytes key() {
    return kv.key();
  }

  /** Whether the value was not kept. */
  public boolean isLost() {
    return valueBytes == LOST;
  }

  /** This version without its value. */
  public Retired erased() {
    return withoutValue(kv, until, wasDeleted);
  }

  static Retired withoutValue(MvccKeyValue kv, long until, boolean wasDeleted) {
    return new Retired(kv, LOST, until, wasDeleted, () -> Bytes.EMPTY);
  }

  Retired with(Bytes held) {
    return new Retired(kv, held.size(), until, wasDeleted, () -> held);
  }

  /** Whether it is listed as a deletion. Keys with a lease come and go all day. */
  public boolean isListedDeletion() {
    return wasDeleted && kv.lease() == 0;
  }

  /** Stands for the versions of {@code kv}'s key from {@code revision} on that were not kept. */
  static SizedPair lost(MvccKeyValue kv, long revision, long version) {
    return new SizedPair(
        new MvccKeyValue(kv.key(), kv.createRevision(), revision, version, Bytes.EMPTY, kv.lease()),
        LOST);
  }

  SizedPair pair(boolean withValue) {
    Bytes held = withValue && !isLost() ? value.get() : Bytes.EMPTY;
    return new SizedPair(
        new MvccKeyValue(
            key(), kv.createRevision(), kv.modRevision(), kv.version(), held, kv.lease()),
        valueBytes);
  }
}
