package io.quorate.platform.heap;

import io.quorate.base.Check;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;

/**
 * The heap that one owner has reserved for one use. Closing it releases everything, and it holds
 * nothing afterwards, so that an owner that is cancelled leaks nothing. Thread-safe.
 */
public final class HeapClaim implements AutoCloseable {
  private final HeapHolder holder;
  private final HeapUse use;
  private final Runnable onClose;

  // Guarded by this.
  private long bytes;
  private boolean closed;

  HeapClaim(HeapHolder holder, HeapUse use, Runnable onClose) {
    this.holder = holder;
    this.use = use;
    this.onClose = onClose;
  }

  /** Reserves {@code more} bytes, if the account admits that and the claim is open. */
  public synchronized boolean tryAdd(long more) {
    if (closed) {
      return false;
    }
    // Added first, so that concurrent claims see each other.
    add(more);
    if (more <= 0 || holder.account.admits(holder, use, more)) {
      return true;
    }
    add(-more);
    return false;
  }

  /**
   * Reserves {@code more} bytes.
   *
   * @throws EtcdException "too many requests" if there is no room; "canceled" if it is closed
   */
  public synchronized void reserve(long more) {
    if (closed) {
      throw EtcdError.CANCELED.exception();
    }
    if (!tryReserve(more)) {
      throw EtcdError.REQUEST_TOO_MANY_REQUESTS.exception();
    }
  }

  /** The same for a request, which fails with {@code hopeless} if it can never have room. */
  public synchronized void reserve(long more, EtcdError hopeless) {
    try {
      reserve(more);
    } catch (EtcdException refusal) {
      throw closed || bytes() + more <= messageBytesMax() ? refusal : hopeless.exception();
    }
  }

  /** Like {@link #tryAdd}, for an owner that refuses its client if there is no room. */
  public boolean tryReserve(long more) {
    boolean added = tryAdd(more);
    if (!added) {
      countRefusal();
    }
    return added;
  }

  /** Like {@link #tryAdd}, for a use that is optional, and must leave room for the others. */
  public boolean tryAddSpare(long more) {
    return more <= spareBytes() && tryAdd(more);
  }

  /** What optional uses may add at the moment; negative if the others need more. */
  public long spareBytes() {
    return holder.account.spareBytes();
  }

  /** Counts that the owner gives up for lack of room. */
  public void countRefusal() {
    holder.account.countRefusal(use);
  }

  /** Counts {@code more} bytes that cannot be refused, since they follow from admitted ones. */
  public synchronized void add(long more) {
    if (!closed && more != 0) {
      Check.that(bytes + more >= 0, "releases %d of %d bytes", -more, bytes);
      bytes += more;
      holder.add(use, more);
    }
  }

  /** Releases a part. */
  public synchronized void release(long released) {
    add(-released);
  }

  /** Holds {@code total} bytes from now on, without asking. */
  public synchronized void set(long total) {
    add(total - bytes);
  }

  /** What it holds. */
  public synchronized long bytes() {
    return bytes;
  }

  /** The most that one call can hold, even if no other call holds anything. */
  public long bytesMax() {
    return holder.account.callBytesMax();
  }

  /** The size beyond which a request would wait for room in vain. */
  public long messageBytesMax() {
    return holder.account.messageBytesMax();
  }

  @Override
  public void close() {
    synchronized (this) {
      if (closed) {
        return;
      }
      set(0);
      closed = true;
    }
    onClose.run();
  }
}
