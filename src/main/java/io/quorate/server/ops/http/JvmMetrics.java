package io.quorate.server.ops.http;

import com.sun.management.GarbageCollectorMXBean;
import com.sun.management.GcInfo;
import io.quorate.platform.metrics.MetricsSource;
import io.quorate.platform.metrics.MetricsText;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The heap and the garbage collector, with the names of the Java client of Prometheus. They are
 * read for each page, so that they cost nothing at the start or between scrapes.
 */
final class JvmMetrics implements MetricsSource {
  private static final String HEAP = MetricsText.labels("area", "heap");

  /**
   * The part of a heap of {@code committed} bytes that is in use; the heap may have grown since.
   */
  static long usedBytes(long committed) {
    return Math.max(0, committed - Runtime.getRuntime().freeMemory());
  }

  @Override
  public void writeTo(MetricsText page) {
    Runtime runtime = Runtime.getRuntime();
    long committed = runtime.totalMemory();
    long used = usedBytes(committed);
    page.family("jvm_memory_used_bytes", MetricsText.Type.GAUGE, "Heap in use, with garbage.")
        .sample(HEAP, used)
        .family("jvm_memory_committed_bytes", MetricsText.Type.GAUGE, "The size of the heap.")
        .sample(HEAP, committed)
        .family("jvm_memory_max_bytes", MetricsText.Type.GAUGE, "The maximum size of the heap.")
        .sample(HEAP, runtime.maxMemory());
    List<GarbageCollectorMXBean> collectors =
        ManagementFactory.getPlatformMXBeans(GarbageCollectorMXBean.class);
    page.gauge(
        "quorate_heap_live_bytes",
        "Heap in use after the latest collection.",
        Math.min(used, afterLatestCollection(collectors)));
    page.family("jvm_gc_collection_seconds", MetricsText.Type.SUMMARY, "Pauses of the collector.");
    for (GarbageCollectorMXBean collector : collectors) {
      // The cycles of ZGC and Shenandoah run beside the program.
      if (!collector.getName().endsWith("Cycles")) {
        page.samplesOfNanos(
            MetricsText.labels("gc", collector.getName()),
            collector.getCollectionCount(),
            TimeUnit.MILLISECONDS.toNanos(collector.getCollectionTime()));
      }
    }
  }

  /** The bytes in use after the latest collection; {@link Long#MAX_VALUE} before the first. */
  private static long afterLatestCollection(List<GarbageCollectorMXBean> collectors) {
    long latest = Long.MIN_VALUE;
    long bytes = Long.MAX_VALUE;
    for (GarbageCollectorMXBean collector : collectors) {
      GcInfo last = collector.getLastGcInfo();
      // The pauses of ZGC and Shenandoah report no memory.
      long after = last == null ? 0 : heapOf(last.getMemoryUsageAfterGc());
      if (last != null && after > 0 && last.getEndTime() >= latest) {
        latest = last.getEndTime();
        bytes = after;
      }
    }
    return bytes;
  }

  private static long heapOf(Map<String, MemoryUsage> pools) {
    long bytes = 0;
    for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
      MemoryUsage usage = pools.get(pool.getName());
      if (usage != null && pool.getType() == MemoryType.HEAP) {
        bytes += usage.getUsed();
      }
    }
    return bytes;
  }
}
