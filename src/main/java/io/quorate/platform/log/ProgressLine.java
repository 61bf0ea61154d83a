package io.quorate.platform.log;

import java.io.PrintWriter;
import java.util.function.Consumer;

/**
 * Progress on a terminal: a last line that is rewritten, below lines that stay. Without a terminal
 * only the latter are printed.
 */
public final class ProgressLine {
  /** Narrower than a terminal, so that the line never wraps. */
  private static final int COLUMNS_MAX = 79;

  /** The system property that the launcher sets if standard error is a terminal. */
  private static final String TERMINAL = "quorate.terminal";

  private static final String ERASE_LINE = "\r\033[K";

  private final Consumer<String> out;
  private final boolean isTerminal;
  private boolean isShown;

  ProgressLine(Consumer<String> out, boolean isTerminal) {
    this.out = out;
    this.isTerminal = isTerminal;
  }

  /** The progress on standard error. */
  public static ProgressLine of(PrintWriter err) {
    return of(text -> err.append(text).flush());
  }

  /** The same for an {@code err} that prints each text at once. */
  public static ProgressLine of(Consumer<String> err) {
    return new ProgressLine(err, isTerminal());
  }

  /** Whether standard error is a terminal. */
  public static boolean isTerminal() {
    return Boolean.getBoolean(TERMINAL);
  }

  /** Whether {@link #update} shows anything. */
  boolean isRewritten() {
    return isTerminal;
  }

  /** Replaces the last line. */
  public synchronized void update(String text) {
    if (isTerminal) {
      out.accept(ERASE_LINE + text.substring(0, Math.min(text.length(), COLUMNS_MAX)));
      isShown = true;
    }
  }

  /** Prints a line that stays. */
  public synchronized void print(String text) {
    clear();
    out.accept(text + System.lineSeparator());
  }

  /** Removes the last line. */
  public synchronized void clear() {
    if (isShown) {
      out.accept(ERASE_LINE);
      isShown = false;
    }
  }
}
