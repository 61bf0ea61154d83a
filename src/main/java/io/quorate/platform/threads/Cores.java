package io.quorate.platform.threads;

/**
 * The number of cores from which the pools of a member derive their sizes. A pod without a CPU
 * limit sees all processors of its node, and each thread takes memory, so the heap limits the
 * number. {@code bin/quorate} applies the same rule to the threads of the JVM.
 */
public record Cores(int count) {
  private static final int COUNT_MAX = 64;
  private static final long HEAP_BYTES_PER_CORE = 32L << 20;

  /** Reads also wait for the disk, so even one core has use for several. */
  private static final int READERS_MIN = 4;

  /** Together with the shared threads, they need little more than half of LMDB's reader slots. */
  private static final int READERS_MAX = 32;

  /** The cores of this process. */
  public static final Cores OF_PROCESS =
      of(Runtime.getRuntime().availableProcessors(), Runtime.getRuntime().maxMemory());

  /** The cores of a process that sees {@code processors}, and has a heap of {@code heapBytes}. */
  public static Cores of(int processors, long heapBytes) {
    long affordable = Math.max(2, (heapBytes - 1) / HEAP_BYTES_PER_CORE + 1);
    return new Cores((int) Math.min(Math.min(processors, COUNT_MAX), affordable));
  }

  /** The threads for work that must leave room for requests. */
  public int half() {
    return Math.max(1, count / 2);
  }

  /** How many long ranges are read at a time. */
  public int longRanges() {
    return Math.min(count, READERS_MAX);
  }

  /** The threads that read ranges. */
  public int readers() {
    return Math.max(READERS_MIN, longRanges());
  }
}
