package io.quorate.compat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;

/**
 * The time for which the hypervisor kept the processors of this machine waiting. It delays requests
 * whatever the server does, so latencies compare only where its share is similar.
 *
 * @param stolen that time since the boot, in ticks
 * @param total all time of the processors since the boot, in ticks
 */
record StealTime(long stolen, long total) {
  /** The columns of {@code /proc/stat} up to that of the steal time; the others overlap them. */
  private static final int COLUMNS = 8;

  static StealTime fromNow() {
    try {
      long[] ticks =
          Arrays.stream(Files.readAllLines(Path.of("/proc/stat")).get(0).split(" +", -1))
              .skip(1)
              .limit(COLUMNS)
              .mapToLong(Long::parseLong)
              .toArray();
      return new StealTime(ticks[COLUMNS - 1], Arrays.stream(ticks).sum());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The share of the steal time from then until this call. */
  String share() {
    StealTime now = fromNow();
    double share = (double) (now.stolen - stolen) / Math.max(1, now.total - total);
    return String.format(Locale.ROOT, "steal time %.0f %%", 100 * share);
  }
}
