package io.quorate.platform.heap;

import io.quorate.base.Heap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * The heap for the copies that a read makes of a large value: as it is stored, decompressed, and
 * encoded. A read reserves them before it touches the value, and otherwise waits for its turn. So
 * the peak depends neither on the number of threads nor on how well values compress.
 *
 * <p>Unlike the {@link HeapAccount}, this refuses nothing: only running threads hold it, and none
 * of them waits for a client. What outlasts a read belongs in the account. Thread-safe.
 */
public final class CopyBudget {
  /** The budget of all members in this process. */
  public static final CopyBudget OF_PROCESS = new CopyBudget(Heap.copiesBytes());

  /** The copies of smaller values do not matter, even on all threads at once. */
  public static final int UNCOUNTED_BYTES_MAX = 128 << 10;

  private static final int COPIES = 3;
  private static final int KIB = 1024;

  private final int totalKib;
  private final Semaphore freeKib;
  private final Set<Thread> holders = ConcurrentHashMap.newKeySet();

  CopyBudget(long bytes) {
    this.totalKib = Math.clamp(bytes / KIB, 1, Integer.MAX_VALUE);
    this.freeKib = new Semaphore(totalKib, true);
  }

  /** An empty reservation. */
  public Room open() {
    return new Room();
  }

  /** How many threads wait for room. */
  public int waiting() {
    return freeKib.getQueueLength();
  }

  /**
   * The room of one read, for the largest value that it has met. A value that exceeds the budget
   * gets all of it. For one thread, which closes it.
   */
  public final class Room implements AutoCloseable {
    private int valueBytesMax = UNCOUNTED_BYTES_MAX;
    private int heldKib;

    private Room() {}

    /** Reserves the copies of a value with {@code valueBytes} of plain bytes. Blocks. */
    public void fit(int valueBytes) {
      if (mustGrow(valueBytes)) {
        freeKib.acquireUninterruptibly(kibFor(valueBytes));
        hold(valueBytes);
      }
    }

    /** Like {@link #fit}, but holds nothing and returns false if that would wait. */
    public boolean tryFit(int valueBytes) {
      if (mustGrow(valueBytes)) {
        if (freeKib.hasQueuedThreads() || !freeKib.tryAcquire(kibFor(valueBytes))) {
          return false;
        }
        hold(valueBytes);
      }
      return true;
    }

    /**
     * No thread waits while it holds room, since two would wait for each other. So this room is
     * released first, and a read within another one uses the room of that.
     */
    private boolean mustGrow(int valueBytes) {
      if (valueBytes <= valueBytesMax) {
        return false;
      }
      release();
      return !holders.contains(Thread.currentThread());
    }

    private int kibFor(int valueBytes) {
      return (int) Math.min(totalKib, COPIES * Heap.sizeOf(valueBytes) / KIB);
    }

    private void hold(int valueBytes) {
      valueBytesMax = valueBytes;
      heldKib = kibFor(valueBytes);
      holders.add(Thread.currentThread());
    }

    /** Lets others have their turn, until the next large value. */
    public void release() {
      if (heldKib > 0) {
        holders.remove(Thread.currentThread());
        freeKib.release(heldKib);
        heldKib = 0;
        valueBytesMax = UNCOUNTED_BYTES_MAX;
      }
    }

    @Override
    public void close() {
      release();
    }
  }
}
