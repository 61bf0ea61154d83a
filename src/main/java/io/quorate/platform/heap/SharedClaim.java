package io.quorate.platform.heap;

import io.quorate.base.Check;
import io.quorate.base.Heap;
import org.jspecify.annotations.Nullable;

/**
 * The heap of an array that many responses send, such as a large event. It is reserved once, by its
 * first user, and released after its last one. Thread-safe.
 */
public final class SharedClaim {
  private final long bytes;

  // Guarded by this.
  private @Nullable HeapClaim claim;
  private int users;

  /** The claim for an array of {@code length} bytes, which nobody uses yet. */
  public SharedClaim(int length) {
    this.bytes = Heap.sizeOf(length);
  }

  /** Adds a user; false if it is the first one, and there is no room. */
  public synchronized boolean tryAcquire(HeapHolder holder) {
    if (users == 0 && !first(holder).tryAdd(bytes)) {
      return false;
    }
    users++;
    return true;
  }

  /** Adds a user that cannot be refused. */
  public synchronized void acquire(HeapHolder holder) {
    if (users++ == 0) {
      first(holder).add(bytes);
    }
  }

  private HeapClaim first(HeapHolder holder) {
    HeapClaim empty = holder.claim(HeapUse.RESPONSES);
    claim = empty;
    return empty;
  }

  /** Removes a user. */
  public synchronized void release() {
    Check.that(users > 0, "a shared claim without users is released");
    if (--users == 0 && claim != null) {
      claim.close();
    }
  }
}
