package io.quorate.core.mvcc;

import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.Sha256;
import java.security.MessageDigest;

/**
 * A hash of the keys that exist at one revision: the sum of the first 128 bits of the SHA-256 of
 * each pair. Unlike {@link KeyValueHash}, it does not depend on compactions, and a write changes it
 * without a scan. Backups store it, so its definition never changes.
 *
 * @param high the sum of the first 64 bits
 * @param low the sum of the second 64 bits
 */
public record Fingerprint(long high, long low) {
  /** The fingerprint of no pairs. */
  public static final Fingerprint EMPTY = new Fingerprint(0, 0);

  private static final int BYTES = 2 * Long.BYTES;

  /** An odd number without a pattern, which makes {@link #then} depend on the order. */
  private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

  /** The fingerprint of one pair or tombstone. */
  public static Fingerprint of(MvccKeyValue pair) {
    MessageDigest digest = Sha256.create();
    digest.update(
        new ByteWriter(5 * Long.BYTES)
            .putLong(pair.createRevision())
            .putLong(pair.modRevision())
            .putLong(pair.version())
            .putLong(pair.lease())
            .putLong(pair.key().size())
            .toBytes()
            .unsafeArray());
    digest.update(pair.key().unsafeArray());
    Bytes hash = Bytes.wrap(digest.digest(pair.value().bytes().unsafeArray()));
    return new Fingerprint(hash.longAt(0), hash.longAt(Long.BYTES));
  }

  /** The fingerprint of {@code view} at {@code revision}. Reads all keys and values. */
  public static Fingerprint of(StoreView view, long revision) {
    Fingerprint sum = EMPTY;
    try (StoreView.Scan scan = view.scan(new KeyRange(Bytes.EMPTY, null), revision, true)) {
      while (scan.next()) {
        sum = sum.plus(of(scan.row().kv()));
      }
    }
    return sum;
  }

  /** Decodes the result of {@link #encode}; {@link IllegalArgumentException} for anything else. */
  public static Fingerprint decode(Bytes bytes) {
    if (bytes.size() != BYTES) {
      throw new IllegalArgumentException("a fingerprint has 16 bytes, not " + bytes.size());
    }
    return new Fingerprint(bytes.longAt(0), bytes.longAt(Long.BYTES));
  }

  /** Encodes this in 16 bytes. */
  public Bytes encode() {
    return new ByteWriter(BYTES).putLong(high).putLong(low).toBytes();
  }

  /** The fingerprint of a sequence of writes: those of this one, and then {@code next}. */
  public Fingerprint then(Fingerprint next) {
    return new Fingerprint(high * MULTIPLIER, low * MULTIPLIER).plus(next);
  }

  /** The fingerprint of these pairs together with those of {@code other}. */
  public Fingerprint plus(Fingerprint other) {
    return new Fingerprint(high + other.high, low + other.low);
  }

  /** The fingerprint of these pairs without those of {@code other}. */
  public Fingerprint minus(Fingerprint other) {
    return new Fingerprint(high - other.high, low - other.low);
  }
}
