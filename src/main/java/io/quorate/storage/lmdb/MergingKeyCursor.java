package io.quorate.storage.lmdb;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.DiskView.KeyCursor;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.SizedPair;

/** Merges two cursors, which have no key in common, in their order. */
final class MergingKeyCursor implements KeyCursor {
  private final KeyCursor first;
  private final LongKeyCursor second;
  private final boolean descending;
  private boolean started;
  private boolean hasFirst;
  private boolean hasSecond;
  private KeyCursor current;

  MergingKeyCursor(KeyCursor first, LongKeyCursor second, boolean descending) {
    this.first = first;
    this.second = second;
    this.descending = descending;
    this.current = first;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // The same instance, not an equal one.
  public boolean next() {
    if (!started) {
      started = true;
      hasFirst = first.next();
      hasSecond = second.next();
    } else if (current == first) {
      hasFirst = first.next();
    } else {
      hasSecond = second.next();
    }
    return choose();
  }

  @Override
  public boolean skipTo(Bytes key) {
    hasFirst = hasFirst && first.skipTo(key);
    hasSecond = hasSecond && second.skipTo(key);
    return choose();
  }

  /** Makes the cursor with the earlier key the current one; false if both are at their end. */
  private boolean choose() {
    boolean takesSecond =
        hasSecond && (!hasFirst || (first.compareKey(second.key()) > 0) != descending);
    current = takesSecond ? second : first;
    return hasFirst || hasSecond;
  }

  @Override
  public int compareKey(Bytes other) {
    return current.compareKey(other);
  }

  @Override
  public long main() {
    return current.main();
  }

  @Override
  public boolean isTombstone() {
    return current.isTombstone();
  }

  @Override
  public RevisionRow row(boolean withValue) {
    return current.row(withValue);
  }

  @Override
  public SizedPair sized() {
    return current.sized();
  }

  @Override
  public void close() {
    first.close();
    second.close();
  }
}
