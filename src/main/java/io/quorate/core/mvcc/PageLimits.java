package io.quorate.core.mvcc;

/**
 * The bounds of one page of a listing. A page reads at least one row, and takes its first item
 * whatever its size, so that a listing always advances.
 *
 * @param items the most items
 * @param bytes the most bytes of keys and values in the items
 * @param work the {@linkplain #workOf work} after which the page ends, even if it is empty
 */
public record PageLimits(long items, long bytes, long work) {
  /** Reading a row takes about as long as reading so many bytes more. */
  private static final int ROW_WORK = 256;

  /** The work of reading a row with {@code bytes}. */
  public static long workOf(long bytes) {
    return ROW_WORK + bytes;
  }

  /** Whether a page may grow to {@code count} items of {@code totalBytes}. */
  public boolean admit(int count, long totalBytes) {
    return count == 1 || (count <= items && totalBytes <= bytes);
  }
}
