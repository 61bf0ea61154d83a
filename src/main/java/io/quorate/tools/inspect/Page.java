package io.quorate.tools.inspect;

/** Counts the rows and bytes of a page that is derived from ranges. */
final class Page {
  private static final int ROWS_DEFAULT = 100;
  private static final int ROWS_MAX = 1000;

  /** The row that exceeds this size is the last one. */
  private static final int BYTES_MAX = 1024 * 1024;

  private long rowsLeft;
  private long bytesLeft = BYTES_MAX;

  /** An empty page for the {@code limit} of a request. */
  Page(long limit) {
    rowsLeft = limit <= 0 ? ROWS_DEFAULT : Math.min(limit, ROWS_MAX);
  }

  void add(int bytes) {
    rowsLeft--;
    bytesLeft -= bytes;
  }

  boolean isFull() {
    return rowsLeft <= 0 || bytesLeft <= 0;
  }
}
