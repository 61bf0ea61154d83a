package io.quorate.net.http;

import io.quorate.base.Check;
import io.quorate.base.Heap;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.metrics.BudgetMetrics;
import io.quorate.platform.metrics.Counter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.slf4j.Logger;

/**
 * The heap memory that all responses hold until their clients have read them, and its limits.
 * HTTP/2 lets a client request thousands of responses and read none (RFC 9113, section 10.5); each
 * is small, but together they fill the heap.
 *
 * <p>Up to the budget every response is admitted. Beyond it, a connection that holds more than its
 * share gets no further response, and beyond one and a half times the budget no connection does.
 * Stalled connections are closed, those that hold most first, until the rest fits. Thread-safe.
 */
final class ResponseMemory implements Extension {
  /** The budget is the maximum heap divided by this. */
  private static final int HEAP_DIVISOR = 4;

  /** The share of a connection, once the budget is exhausted, is the budget divided by this. */
  private static final int SHARE_DIVISOR = 16;

  /** A response up to this size is always admitted; that includes most responses to writes. */
  static final int ALWAYS_ADMITTED_BYTES_MAX = 1024;

  /**
   * What an open stream costs, rounded up. Streams, used or not, may fill as much memory as unread
   * responses.
   */
  static final int STREAM_BYTES = 2048;

  /** How long a connection may go without progress. */
  static final Duration SWEEP = Duration.ofSeconds(5);

  /**
   * A connection makes progress if its client reads what it holds, divided by this, between two
   * sweeps.
   */
  private static final int PROGRESS_DIVISOR = 16;

  private static final Logger LOG = FieldLogger.of(ResponseMemory.class);

  /** The key of this extension of an actor system. */
  static final class Id extends org.apache.pekko.actor.AbstractExtensionId<ResponseMemory> {
    private static final Id INSTANCE = new Id();

    @Override
    public ResponseMemory createExtension(ExtendedActorSystem system) {
      ResponseMemory memory = new ResponseMemory(Heap.share(HEAP_DIVISOR));
      system.scheduler().scheduleWithFixedDelay(SWEEP, SWEEP, memory::sweep, system.dispatcher());
      return memory;
    }
  }

  private final long bytesMax;
  private final AtomicLong heldBytes = new AtomicLong();
  private final Counter refusals = new Counter();
  private final AtomicLong openStreams = new AtomicLong();
  private final Set<ConnectionMemory> connections = ConcurrentHashMap.newKeySet();
  private long refusalsAtSweep;

  /**
   * @param bytesMax the budget
   */
  ResponseMemory(long bytesMax) {
    Check.that(bytesMax > 0, "budget of %d bytes", bytesMax);
    this.bytesMax = bytesMax;
  }

  /** The instance of {@code system}, which all its ports share. */
  static ResponseMemory of(ActorSystem system) {
    return Id.INSTANCE.get(system);
  }

  /** Registers a connection that was accepted. */
  ConnectionMemory open(String remote, Runnable abort) {
    ConnectionMemory connection = new ConnectionMemory(this, remote, abort);
    connections.add(connection);
    return connection;
  }

  /** Removes a closed connection. */
  void close(ConnectionMemory connection) {
    connections.remove(connection);
  }

  /**
   * Counts one more stream, unless a connection with {@code streams} open ones may have no more.
   */
  boolean admitsStream(int streams) {
    long max = bytesMax / STREAM_BYTES;
    long all = openStreams.incrementAndGet();
    if (all <= max || (all <= max + max / 2 && streams < max / SHARE_DIVISOR)) {
      return true;
    }
    openStreams.decrementAndGet();
    return false;
  }

  void streamClosed() {
    openStreams.decrementAndGet();
  }

  /** The bytes that all responses hold. */
  long heldBytes() {
    return heldBytes.get();
  }

  BudgetMetrics.Usage usage() {
    return new BudgetMetrics.Usage(bytesMax, heldBytes.get(), refusals.value());
  }

  void addHeldBytes(long bytes) {
    heldBytes.addAndGet(bytes);
  }

  boolean hasRoomFor(ConnectionMemory connection, int bytes) {
    long all = heldBytes.get() + bytes;
    if (all <= bytesMax || bytes <= ALWAYS_ADMITTED_BYTES_MAX) {
      return true;
    }
    boolean room =
        all <= bytesMax + bytesMax / 2
            && connection.heldBytes() + bytes <= bytesMax / SHARE_DIVISOR;
    if (!room) {
      refusals.increment();
    }
    return room;
  }

  /**
   * While the responses hold too much, closes connections without progress since the last sweep,
   * those that hold most first. Call it every {@link #SWEEP}, from one thread at a time.
   */
  void sweep() {
    List<ConnectionMemory> stalled = new ArrayList<>();
    for (ConnectionMemory connection : connections) {
      if (!connection.isReading(PROGRESS_DIVISOR)) {
        stalled.add(connection);
      }
    }
    long refused = refusals.value() - refusalsAtSweep;
    refusalsAtSweep += refused;
    if (refused > 0) {
      LOG.atWarn()
          .addKeyValue("count", refused)
          .addKeyValue("unread-bytes", heldBytes.get())
          .log("refused responses because clients have not read earlier ones");
    }
    long surplus = heldBytes.get() - bytesMax + bytesMax / SHARE_DIVISOR;
    if (surplus <= 0) {
      return;
    }
    stalled.sort(Comparator.comparingLong(ConnectionMemory::heldBytes).reversed());
    for (ConnectionMemory connection : stalled) {
      if (surplus <= 0) {
        return;
      }
      long held = connection.heldBytes();
      surplus -= held;
      LOG.atWarn()
          .addKeyValue("remote-addr", connection.remote())
          .addKeyValue("unread-bytes", held)
          .log("closing a connection that does not read its responses");
      connection.abort();
    }
  }
}
