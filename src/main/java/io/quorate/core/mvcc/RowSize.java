package io.quorate.core.mvcc;

import org.jspecify.annotations.Nullable;

/**
 * What the head of a row tells about its size, without a read of its value.
 *
 * @param previous the revision of the superseded row, or null
 */
public record RowSize(int valueBytes, boolean isTombstone, @Nullable Revision previous) {
  /** The size of {@code row}, which has its value. */
  public static RowSize of(RevisionRow row) {
    return new RowSize(row.kv().value().size(), row.isTombstone(), row.previous());
  }
}
