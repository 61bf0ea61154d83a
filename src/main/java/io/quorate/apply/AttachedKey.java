package io.quorate.apply;

import io.quorate.base.Bytes;
import org.jspecify.annotations.Nullable;

/** A row of the table of attached keys: {@code key} is deleted when {@code lease} ends. */
public record AttachedKey(long lease, Bytes key) {
  /** Decodes a row of the table; null if it is too short to be one. */
  public static @Nullable AttachedKey decode(Bytes row, Bytes value) {
    return row.size() <= Long.BYTES
        ? null
        : new AttachedKey(row.longAt(0), LongKeys.nameIn(row, Long.BYTES, value));
  }

  /** The key of the row. */
  public Bytes row() {
    return LongKeys.of(Bytes.ofLong(lease), key);
  }

  /** The value of the row. */
  public Bytes value() {
    return LongKeys.isInline(key) ? Bytes.EMPTY : key;
  }
}
