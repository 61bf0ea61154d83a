package io.quorate.base;

import java.util.List;
import java.util.Locale;

/** Sizes as {@code etcdctl} prints them: powers of 1000 with at most one decimal. */
public final class HumanBytes {
  private static final List<String> UNITS = List.of("B", "kB", "MB", "GB", "TB", "PB", "EB");
  private static final int THOUSAND = 1000;

  private HumanBytes() {}

  /** Formats a size that is not negative. */
  public static String of(long bytes) {
    double left = bytes;
    int unit = 0;
    while (left >= THOUSAND) {
      left /= THOUSAND;
      unit++;
    }
    double rounded = Math.floor(left * 10 + 0.5) / 10;
    // Rounds half to even, as Go does.
    String number =
        unit == 0 || rounded >= 10
            ? Long.toString((long) Math.rint(rounded))
            : String.format(Locale.ROOT, "%.1f", rounded);
    return number + " " + UNITS.get(unit);
  }
}
