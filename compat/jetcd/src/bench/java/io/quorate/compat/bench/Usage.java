package io.quorate.compat.bench;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;

/**
 * The resources that this process has used so far.
 *
 * @param nanos the time of the measurement
 * @param cpuNanos the CPU time of all threads, including compiler and garbage collector
 * @param allocated the allocated bytes, by the ids of live threads
 */
record Usage(long nanos, long cpuNanos, Map<Long, Long> allocated) {
  private static final OperatingSystemMXBean SYSTEM =
      (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  static Usage now() {
    long[] ids = THREADS.getAllThreadIds();
    long[] bytes = THREADS.getThreadAllocatedBytes(ids);
    Map<Long, Long> allocated = new HashMap<>();
    for (int i = 0; i < ids.length; i++) {
      allocated.put(ids[i], Math.max(0, bytes[i]));
    }
    return new Usage(System.nanoTime(), SYSTEM.getProcessCpuTime(), allocated);
  }

  double secondsSince(Usage before) {
    return (nanos - before.nanos) / 1e9;
  }

  double cpuMicrosSince(Usage before) {
    return (cpuNanos - before.cpuNanos) / 1e3;
  }

  /** Excludes threads that have ended since. */
  double bytesSince(Usage before) {
    long bytes = 0;
    for (Map.Entry<Long, Long> each : allocated.entrySet()) {
      bytes += each.getValue() - before.allocated.getOrDefault(each.getKey(), 0L);
    }
    return bytes;
  }
}
