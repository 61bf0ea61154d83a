package io.quorate.server;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.ThreadMXBean;
import io.quorate.platform.threads.Daemons;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Makes the size of the heap follow the load. No fixed flags of G1 do that: with little free heap a
 * busy member marks it all the time, and with much it stays as large as the last burst of requests
 * has made it. So this class changes the flags by the rate of allocation and the cost of
 * collections. It never requests a full collection, whose pause could cause an election.
 */
final class HeapSizer {
  /** The load of the process, by the bytes that it allocates between two checks. */
  enum Load {
    /** Up to about 100 small puts per second. */
    IDLE(8L << 20),
    /** Up to about 1,000 writes per second of a Kubernetes control plane. */
    LIGHT(400L << 20),
    /** Anything above. */
    HEAVY(Long.MAX_VALUE);

    final long bytesMax;

    Load(long bytesMax) {
      this.bytesMax = bytesMax;
    }

    static Load of(long bytes) {
      return bytes <= IDLE.bytesMax ? IDLE : bytes <= LIGHT.bytesMax ? LIGHT : HEAVY;
    }
  }

  /**
   * What the collector is told.
   *
   * @param load determines how much of the heap is kept free
   * @param isShrinking whether to collect periodically, since G1 resizes the heap only after
   *     marking
   */
  record Mode(Load load, boolean isShrinking) {}

  private record FreePercent(int min, int max) {}

  private static final int CHECK_SECONDS = 5;

  /**
   * With longer pauses between two checks, the load is heavy for this machine, however little it
   * allocates.
   */
  static final long LIGHT_PAUSE_MILLIS_MAX = 125;

  /** The checks for which a lower load must last, by when the last memtable has been flushed. */
  static final int LOWER_CHECKS = 4;

  /**
   * The checks after which shrinking is repeated under a light load, since the first one may have
   * met the end of a burst. The interval then doubles.
   */
  static final int REPEAT_CHECKS_MIN = 6;

  /** Shrinking is repeated at least every hour, since even an idle member leaves garbage. */
  static final int REPEAT_CHECKS_MAX = 720;

  private static final String FREE_MIN = "MinHeapFreeRatio";
  private static final String FREE_MAX = "MaxHeapFreeRatio";
  private static final String PERIODIC_MILLIS = "G1PeriodicGCInterval";

  private final Consumer<Mode> collector;
  private long allocatedBytes;
  private long pausedMillis;
  private Mode mode = new Mode(Load.HEAVY, false);
  // The checks in a row that found less than the load of the mode, and the most that they found.
  private int lowerChecks;
  private Load lower = Load.IDLE;
  private int repeatChecks = REPEAT_CHECKS_MAX;
  private int checksSinceShrink;

  /**
   * @param collector is told each change of the mode
   */
  HeapSizer(Consumer<Mode> collector) {
    this.collector = collector;
  }

  /** Manages the heap of this process from now on, if its JVM is HotSpot with G1. */
  static void start() {
    ScheduledExecutorService timer =
        Executors.newSingleThreadScheduledExecutor(Daemons.named("quorate-heap-sizer"));
    // Loading the management classes now would delay the start.
    var _ = timer.schedule(() -> manage(timer), CHECK_SECONDS, TimeUnit.SECONDS);
  }

  private static void manage(ScheduledExecutorService timer) {
    HotSpotDiagnosticMXBean jvm =
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    if (jvm == null || !jvm.getVMOption("UseG1GC").getValue().equals("true")) {
      return;
    }
    ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
    HeapSizer heap = new HeapSizer(flagsOf(jvm));
    Runnable check =
        () -> {
          long[] bytes = threads.getThreadAllocatedBytes(threads.getAllThreadIds());
          heap.check(
              Arrays.stream(bytes).sum(),
              collectors.stream().mapToLong(GarbageCollectorMXBean::getCollectionTime).sum());
        };
    var _ = timer.scheduleWithFixedDelay(check, 0, CHECK_SECONDS, TimeUnit.SECONDS);
  }

  /** Sets the flags of {@code jvm} for a mode. Their present values are those of a busy member. */
  static Consumer<Mode> flagsOf(HotSpotDiagnosticMXBean jvm) {
    FreePercent configured =
        new FreePercent(
            Integer.parseInt(jvm.getVMOption(FREE_MIN).getValue()),
            Integer.parseInt(jvm.getVMOption(FREE_MAX).getValue()));
    String periodicMillis = jvm.getVMOption(PERIODIC_MILLIS).getValue();
    return mode -> {
      FreePercent free =
          switch (mode.load()) {
            case IDLE -> new FreePercent(15, 25);
            case LIGHT -> new FreePercent(50, 55);
            case HEAVY -> configured;
          };
      // The JVM rejects a minimum above the maximum at every step.
      jvm.setVMOption(FREE_MIN, "0");
      jvm.setVMOption(FREE_MAX, String.valueOf(Math.min(free.max(), configured.max())));
      jvm.setVMOption(FREE_MIN, String.valueOf(Math.min(free.min(), configured.min())));
      // G1 needs several cycles to compact the old regions.
      jvm.setVMOption(PERIODIC_MILLIS, mode.isShrinking() ? "500" : periodicMillis);
    };
  }

  /**
   * Called at each interval.
   *
   * @param totalBytes what the living threads have allocated so far
   * @param totalPauseMillis how long the collector has paused them so far
   */
  void check(long totalBytes, long totalPauseMillis) {
    boolean isCostly =
        !mode.isShrinking() && totalPauseMillis - pausedMillis > LIGHT_PAUSE_MILLIS_MAX;
    Load load = settled(isCostly ? Load.HEAVY : Load.of(totalBytes - allocatedBytes));
    allocatedBytes = totalBytes;
    pausedMillis = totalPauseMillis;
    checksSinceShrink++;
    if (load.compareTo(mode.load()) < 0) {
      checksSinceShrink = 0;
      repeatChecks = load == Load.IDLE ? REPEAT_CHECKS_MAX : REPEAT_CHECKS_MIN;
    } else if (checksSinceShrink == repeatChecks) {
      checksSinceShrink = 0;
      repeatChecks = Math.min(2 * repeatChecks, REPEAT_CHECKS_MAX);
    }
    Mode next = new Mode(load, load != Load.HEAVY && checksSinceShrink == 0);
    if (!next.equals(mode)) {
      mode = next;
      collector.accept(next);
    }
  }

  /** A higher load counts at once, a lower one after {@link #LOWER_CHECKS}. */
  private Load settled(Load measured) {
    if (measured.compareTo(mode.load()) >= 0) {
      lowerChecks = 0;
      return measured;
    }
    lower = lowerChecks == 0 || measured.compareTo(lower) > 0 ? measured : lower;
    lowerChecks = (lowerChecks + 1) % LOWER_CHECKS;
    return lowerChecks == 0 ? lower : mode.load();
  }
}
