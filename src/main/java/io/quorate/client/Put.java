package io.quorate.client;

import io.quorate.base.Bytes;

/**
 * Writes one key. Source: {@code etcdserverpb.PutRequest}.
 *
 * @param key the key, not empty
 * @param value the value; ignored with {@code keepsValue}
 * @param lease the id of the lease to attach; 0 for none; ignored with {@code keepsLease}
 * @param returnsPrevious whether the result contains the previous key
 * @param keepsValue whether the key keeps its value
 * @param keepsLease whether the key keeps its lease
 */
public record Put(
    Bytes key,
    Bytes value,
    long lease,
    boolean returnsPrevious,
    boolean keepsValue,
    boolean keepsLease)
    implements Op {
  /** Writes {@code value} to {@code key}, without a lease. */
  public static Put of(Bytes key, Bytes value) {
    return new Put(key, value, 0, false, false, false);
  }

  /** Writes {@code value} to {@code key}, both in UTF-8, without a lease. */
  public static Put of(String key, String value) {
    return of(Bytes.utf8(key), Bytes.utf8(value));
  }

  /** Returns a copy that attaches a lease. */
  public Put withLease(long id) {
    return new Put(key, value, id, returnsPrevious, keepsValue, keepsLease);
  }

  /** Returns a copy whose result contains the previous key. */
  public Put withPrevious() {
    return new Put(key, value, lease, true, keepsValue, keepsLease);
  }

  /** Returns a copy that keeps the value of the key. */
  public Put keepingValue() {
    return new Put(key, Bytes.EMPTY, lease, returnsPrevious, true, keepsLease);
  }

  /** Returns a copy that keeps the lease of the key. With {@link #withLease}, the put fails. */
  public Put keepingLease() {
    return new Put(key, value, lease, returnsPrevious, keepsValue, true);
  }

  @Override
  public boolean isRead() {
    return false;
  }
}
