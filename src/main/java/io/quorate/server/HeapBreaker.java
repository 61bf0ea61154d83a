package io.quorate.server;

import com.sun.management.GarbageCollectionNotificationInfo;
import io.quorate.base.Heap;
import io.quorate.net.http.ClientConnections;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.metrics.MetricsSource;
import io.quorate.platform.metrics.MetricsText;
import io.quorate.platform.threads.Daemons;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import javax.management.JMException;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.ObjectName;
import javax.management.openmbean.CompositeData;
import org.slf4j.Logger;

/**
 * A circuit breaker on the real heap, for whatever the heap account does not count. If the heap is
 * nearly full after a collection, it stops reading from clients. A full collection then tells
 * whether that was garbage. If not, it closes the connections that have sent most until there is
 * room. If that does not help, clients are not the cause: it reads again, and tolerates that much.
 */
final class HeapBreaker implements MetricsSource {
  /** The system property that switches it off with the value {@code off}. */
  static final String PROPERTY = "quorate.heap-breaker";

  /** Above this, G1 has too few free regions to evacuate, and soon collects the whole heap. */
  static final int SUSPECT_PERCENT = 88;

  /** Above what the heap account admits, if all of it is in use. */
  static final int FULL_PERCENT = 80;

  /** The pause for closed connections to release their memory. It grows with each round. */
  private static final long PAUSE_MILLIS_FIRST = 100;

  /** It gives up instead of a longer pause, which is after about 11 s. */
  private static final long PAUSE_MILLIS_MAX = 5_000;

  /** By how much of the heap the live data may grow after it has given up. */
  private static final int TOLERANCE_PERCENT = 4;

  private static final Logger LOG = FieldLogger.of(HeapBreaker.class);

  private final ClientConnections clients;
  private final long heapBytes;
  private final LongSupplier liveBytes;
  private final LongAdder trips = new LongAdder();
  private final AtomicBoolean isOpen = new AtomicBoolean();
  private final LongAdder collections = new LongAdder();
  private final ScheduledExecutorService thread;
  private volatile long toleratedBytes;

  /**
   * @param liveBytes collects the whole heap, and returns what is left
   */
  HeapBreaker(
      ClientConnections clients,
      long heapBytes,
      LongSupplier liveBytes,
      ScheduledExecutorService thread) {
    this.clients = clients;
    this.heapBytes = heapBytes;
    this.liveBytes = liveBytes;
    this.thread = thread;
  }

  /** A breaker for the heap of this process. Its thread runs from {@link #start} until the exit. */
  static HeapBreaker ofProcess(ClientConnections clients) {
    ScheduledExecutorService thread =
        Executors.newSingleThreadScheduledExecutor(Daemons.named("quorate-heap-breaker"));
    return new HeapBreaker(clients, Heap.MAX_BYTES, HeapBreaker::collect, thread);
  }

  private static long collect() {
    WeakReference<Object> garbage = new WeakReference<>(new Object());
    System.gc();
    if (!garbage.refersTo(null)) {
      collectByCommand();
    }
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }

  /** Works despite {@code -XX:+DisableExplicitGC}, but loads the MBean server. */
  private static void collectByCommand() {
    try {
      ManagementFactory.getPlatformMBeanServer()
          .invoke(new ObjectName("com.sun.management:type=DiagnosticCommand"), "gcRun", null, null);
    } catch (JMException e) {
      LOG.debug("cannot collect the heap", e);
    }
  }

  /** Follows the collections for the life of the process, unless it is switched off. */
  void start() {
    if (!"off".equals(System.getProperty(PROPERTY))) {
      thread.execute(this::listen);
    }
  }

  private void listen() {
    List<String> pools =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .map(MemoryPoolMXBean::getName)
            .toList();
    for (var collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      ((NotificationEmitter) collector)
          .addNotificationListener((event, _) -> collected(usedBytes(event, pools)), null, null);
    }
  }

  private static long usedBytes(Notification event, List<String> pools) {
    var after =
        GarbageCollectionNotificationInfo.from((CompositeData) event.getUserData())
            .getGcInfo()
            .getMemoryUsageAfterGc();
    return after.entrySet().stream()
        .filter(pool -> pools.contains(pool.getKey()))
        .mapToLong(pool -> pool.getValue().getUsed())
        .sum();
  }

  /** A collection has left {@code usedBytes}, which may include garbage. */
  void collected(long usedBytes) {
    if (usedBytes < percent(FULL_PERCENT)) {
      toleratedBytes = 0;
    }
    if (usedBytes >= Math.max(percent(SUSPECT_PERCENT), toleratedBytes)
        && !isOpen.getAndSet(true)) {
      clients.pauseReading(true);
      thread.execute(() -> relieve(PAUSE_MILLIS_FIRST));
    }
  }

  /** Reads from clients again if there is room, or else closes some and looks again later. */
  private void relieve(long pauseMillis) {
    long live = liveBytes.getAsLong();
    collections.increment();
    if (pauseMillis > PAUSE_MILLIS_MAX && live >= percent(FULL_PERCENT)) {
      toleratedBytes = live + percent(TOLERANCE_PERCENT);
      LOG.atWarn()
          .addKeyValue("live-bytes", live)
          .addKeyValue("max-bytes", heapBytes)
          .log("heap stays nearly full without clients; serving them again");
    }
    if (live < Math.max(percent(FULL_PERCENT), toleratedBytes)) {
      clients.pauseReading(false);
      isOpen.set(false);
      return;
    }
    List<String> closed = clients.closeLargestSenders();
    if (pauseMillis == PAUSE_MILLIS_FIRST) {
      trips.increment();
      LOG.atWarn()
          .addKeyValue("live-bytes", live)
          .addKeyValue("max-bytes", heapBytes)
          .addKeyValue("largest-client", closed.isEmpty() ? "" : closed.get(0))
          .log("heap is nearly full; closing the connections that have sent most");
    }
    long next = pauseMillis * 3 / 2;
    var _ = thread.schedule(() -> relieve(next), pauseMillis, TimeUnit.MILLISECONDS);
  }

  private long percent(int percent) {
    return heapBytes / 100 * percent;
  }

  @Override
  public void writeTo(MetricsText page) {
    page.counter(
        "quorate_heap_breaker_collections_total", "Full collections by the breaker.", collections);
    page.counter(
        "quorate_heap_breaker_trips_total", "Times that the live heap was nearly full.", trips);
  }
}
