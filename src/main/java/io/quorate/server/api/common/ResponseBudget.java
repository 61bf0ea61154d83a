package io.quorate.server.api.common;

import io.quorate.base.Check;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.base.Heap;
import io.quorate.platform.metrics.BudgetMetrics;
import io.quorate.platform.metrics.Counter;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The heap memory that large responses may hold together, from the first pair that is collected
 * until the last byte is sent. When it is exhausted, requests are refused with "too many requests":
 * waiting would occupy threads or queues for clients that do not read. Thread-safe.
 */
public final class ResponseBudget {
  /** The budget is the maximum heap divided by this. */
  private static final int HEAP_DIVISOR = 4;

  private static final String REMEDY =
      "set a limit, read fewer keys, or use a range sorted by key outside a transaction";

  private final long bytesMax;
  private final AtomicLong reserved = new AtomicLong();
  private final Counter refused = new Counter();

  /**
   * @param bytesMax the size of the budget
   */
  public ResponseBudget(long bytesMax) {
    Check.that(bytesMax > 0, "budget of %d bytes", bytesMax);
    this.bytesMax = bytesMax;
  }

  /** The budget for the heap of this process. */
  public static ResponseBudget ofHeap() {
    return new ResponseBudget(Heap.share(HEAP_DIVISOR));
  }

  /** The size of the budget, in bytes. */
  public long bytesMax() {
    return bytesMax;
  }

  /** The bytes that are reserved at the moment. */
  public long reservedBytes() {
    return reserved.get();
  }

  /** The state of the budget, for metrics. */
  public BudgetMetrics.Usage usage() {
    return new BudgetMetrics.Usage(bytesMax, reserved.get(), refused.value());
  }

  /** Refuses a request if the budget is exhausted: for a write, before it is proposed. */
  public void checkNotExhausted() {
    if (reserved.get() >= bytesMax) {
      refused.increment();
      throw EtcdError.REQUEST_TOO_MANY_REQUESTS.exception();
    }
  }

  /** An empty reservation for one request. */
  public Reservation reservation() {
    return new Reservation();
  }

  /**
   * The memory that one request has reserved. Closing it releases everything; closing it again has
   * no effect. Thread-safe.
   */
  public final class Reservation implements AutoCloseable {
    private long bytes;
    private boolean closed;

    /**
     * Reserves {@code more} bytes.
     *
     * @throws EtcdException "too many requests" if other requests hold the memory; another error if
     *     this one alone needs more than the budget, or has ended
     */
    public synchronized void reserve(long more) {
      if (closed) {
        throw EtcdError.CANCELED.exception();
      }
      if (bytes + more > bytesMax) {
        refused.increment();
        throw EtcdException.responseTooLarge(bytesMax, REMEDY);
      }
      if (reserved.addAndGet(more) > bytesMax) {
        reserved.addAndGet(-more);
        refused.increment();
        throw EtcdError.REQUEST_TOO_MANY_REQUESTS.exception();
      }
      bytes += more;
    }

    /** Releases a part of the reservation. */
    public synchronized void release(long released) {
      if (!closed) {
        Check.that(released <= bytes, "releases %d of %d bytes", released, bytes);
        bytes -= released;
        reserved.addAndGet(-released);
      }
    }

    @Override
    public synchronized void close() {
      if (!closed) {
        closed = true;
        reserved.addAndGet(-bytes);
      }
    }
  }
}
