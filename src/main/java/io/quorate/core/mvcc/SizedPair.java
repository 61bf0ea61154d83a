package io.quorate.core.mvcc;

/**
 * A pair that may lack its value, and the size of that value.
 *
 * @param kv the pair, perhaps a tombstone
 */
public record SizedPair(MvccKeyValue kv, int valueBytes) {
  /** {@code kv}, which has its value. */
  public static SizedPair of(MvccKeyValue kv) {
    return new SizedPair(kv, kv.value().size());
  }
}
