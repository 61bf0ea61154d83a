package io.quorate.tools.bench;

import java.io.PrintWriter;

/**
 * Shows on the terminal what happens: a last line that changes all the time, below lines that stay.
 * Without a terminal only the latter are printed.
 */
final class ProgressLine {
  /** Narrower than a terminal, so that the line never wraps. */
  private static final int COLUMNS_MAX = 79;

  private static final String ERASE_LINE = "\r\033[K";

  private final PrintWriter out;
  private final boolean isTerminal;
  private boolean isShown;

  ProgressLine(PrintWriter out, boolean isTerminal) {
    this.out = out;
    this.isTerminal = isTerminal;
  }

  /** Replaces the last line. */
  synchronized void update(String text) {
    if (isTerminal) {
      out.print(ERASE_LINE + text.substring(0, Math.min(text.length(), COLUMNS_MAX)));
      out.flush();
      isShown = true;
    }
  }

  /** Prints a line that stays. */
  synchronized void print(String text) {
    clear();
    out.println(text);
    out.flush();
  }

  /** Removes the last line. */
  synchronized void clear() {
    if (isShown) {
      out.print(ERASE_LINE);
      out.flush();
      isShown = false;
    }
  }
}
