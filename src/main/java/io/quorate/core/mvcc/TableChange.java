package io.quorate.core.mvcc;

import io.quorate.base.Bytes;
import org.jspecify.annotations.Nullable;

/** The new value of a row of a system table; null if the row was removed. */
public record TableChange(SystemTable table, Bytes key, @Nullable Bytes value) {
  /** The place of a row among those of all tables. */
  static Bytes position(SystemTable table, Bytes key) {
    return Bytes.wrap(new byte[] {(byte) table.code()}).concat(key);
  }
}
