package io.quorate.server;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Returns the heap of an idle member to the operating system. No fixed flags of G1 serve both
 * cases: with little free heap a busy member marks it all the time, and with much an idle one keeps
 * it. So this class changes the flags while the process allocates little. It never requests a full
 * collection, whose pause could cause an election.
 */
final class IdleHeap {
  /** What the collector is told. */
  enum Mode {
    /** The flags of the command line. */
    BUSY,
    /** Keep little free heap, and collect periodically. */
    SHRINKING,
    /** Keep little free heap. */
    IDLE
  }

  private static final int CHECK_SECONDS = 5;

  /** A process that allocates more between two checks is busy; about 100 puts per second. */
  static final long IDLE_BYTES_MAX = 8 << 20;

  /** The idle checks before shrinking begins, by when the last memtable has been flushed. */
  static final int SHRINK_FROM_CHECK = 4;

  /** The idle checks before it ends. G1 needs several collections to compact the old regions. */
  static final int SHRINK_UNTIL_CHECK = 12;

  /** Shrinking is repeated every hour, since even a light load may leave garbage. */
  static final int REPEAT_CHECKS = 720;

  private static final String FREE_MIN = "MinHeapFreeRatio";
  private static final String FREE_MAX = "MaxHeapFreeRatio";
  private static final String PERIODIC_MILLIS = "G1PeriodicGCInterval";

  private final Consumer<Mode> collector;
  private long allocatedBytes;
  private long idleChecks;
  private Mode mode = Mode.BUSY;

  /**
   * @param collector is told each change of the mode
   */
  IdleHeap(Consumer<Mode> collector) {
    this.collector = collector;
  }

  /** Manages the heap of this process from now on, if its JVM is HotSpot with G1. */
  static void start() {
    ScheduledExecutorService timer =
        Executors.newSingleThreadScheduledExecutor(
            task -> {
              Thread thread = new Thread(task, "quorate-idle-heap");
              thread.setDaemon(true);
              return thread;
            });
    // Loading the management classes now would delay the start.
    var unused = timer.schedule(() -> manage(timer), CHECK_SECONDS, TimeUnit.SECONDS);
  }

  private static void manage(ScheduledExecutorService timer) {
    HotSpotDiagnosticMXBean jvm =
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    if (jvm == null || !jvm.getVMOption("UseG1GC").getValue().equals("true")) {
      return;
    }
    ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    IdleHeap heap = new IdleHeap(flagsOf(jvm));
    Runnable check =
        () -> {
          long[] bytes = threads.getThreadAllocatedBytes(threads.getAllThreadIds());
          heap.check(Arrays.stream(bytes).sum());
        };
    var unused = timer.scheduleWithFixedDelay(check, 0, CHECK_SECONDS, TimeUnit.SECONDS);
  }

  /** Sets the flags of {@code jvm} for a mode. Their present values are those of a busy member. */
  static Consumer<Mode> flagsOf(HotSpotDiagnosticMXBean jvm) {
    String freeMin = jvm.getVMOption(FREE_MIN).getValue();
    String freeMax = jvm.getVMOption(FREE_MAX).getValue();
    String periodicMillis = jvm.getVMOption(PERIODIC_MILLIS).getValue();
    return mode -> {
      // The JVM rejects a minimum above the maximum at every step.
      jvm.setVMOption(FREE_MIN, "0");
      jvm.setVMOption(FREE_MAX, mode == Mode.BUSY ? freeMax : "25");
      jvm.setVMOption(FREE_MIN, mode == Mode.BUSY ? freeMin : "15");
      jvm.setVMOption(PERIODIC_MILLIS, mode == Mode.SHRINKING ? "2000" : periodicMillis);
    };
  }

  /** Takes the bytes that the living threads have allocated so far; called at each interval. */
  void check(long totalBytes) {
    idleChecks = totalBytes - allocatedBytes > IDLE_BYTES_MAX ? 0 : idleChecks + 1;
    allocatedBytes = totalBytes;
    Mode next = modeAfter(idleChecks);
    if (next != mode) {
      mode = next;
      collector.accept(next);
    }
  }

  private static Mode modeAfter(long idleChecks) {
    if (idleChecks < SHRINK_FROM_CHECK) {
      return Mode.BUSY;
    }
    long sinceBegin = (idleChecks - SHRINK_FROM_CHECK) % REPEAT_CHECKS;
    return sinceBegin < SHRINK_UNTIL_CHECK - SHRINK_FROM_CHECK ? Mode.SHRINKING : Mode.IDLE;
  }
}
