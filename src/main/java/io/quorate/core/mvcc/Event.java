package io.quorate.core.mvcc;

import org.jspecify.annotations.Nullable;

/**
 * What one operation did to one key, as etcd's {@code mvccpb.Event}. A put when {@code kv} is not
 * deleted, else a delete.
 *
 * <p>Compared by identity: all watchers share one instance, so that the server can cache its
 * encoded form.
 */
public final class Event {
  private final MvccKeyValue kv;
  private final @Nullable MvccKeyValue prevKv;

  /** An event that left {@code kv}, where before there was {@code previous}, or nothing. */
  public Event(MvccKeyValue kv, @Nullable MvccKeyValue previous) {
    this.kv = kv;
    this.prevKv = previous;
  }

  /** The key after the change. */
  public MvccKeyValue kv() {
    return kv;
  }

  /** The key before the change; null when it did not exist, or its revision was compacted. */
  public @Nullable MvccKeyValue prevKv() {
    return prevKv;
  }

  /** Whether the change was a deletion. */
  public boolean isDelete() {
    return kv.isTombstone();
  }

  /** The revision of the change. */
  public long revision() {
    return kv.modRevision();
  }

  /** An estimate of the heap that this event takes, in bytes. */
  public long heapBytes() {
    return kv.heapBytes() + (prevKv == null ? 0 : prevKv.heapBytes());
  }

  @Override
  public String toString() {
    return (isDelete() ? "DELETE " : "PUT ") + kv;
  }
}
