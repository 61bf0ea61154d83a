package io.quorate.base;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Durations in Go's notation, such as {@code 1m30s}, {@code 9.616018ms} and {@code 0}. */
public final class GoDuration {
  /** Digits, digits behind the point, and a unit. */
  private static final Pattern PART = Pattern.compile("([0-9]*)(?:\\.([0-9]*))?([^0-9.]*)");

  private static final long MICRO = 1_000;
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000_000_000;

  private GoDuration() {}

  /**
   * Parses exactly what Go's {@code time.ParseDuration} does, up to 292 years.
   *
   * @throws NumberFormatException with Go's text
   */
  public static Duration parse(String text) {
    Duration duration = sum(text, text, false);
    if (duration.compareTo(Duration.ofNanos(Long.MAX_VALUE)) > 0
        || duration.compareTo(Duration.ofNanos(Long.MIN_VALUE)) < 0) {
      throw invalid(text);
    }
    return duration;
  }

  /**
   * Also accepts days of 24 hours ({@code 7d}), capitals, a decimal comma, and more than 292 years.
   * For the tools that are Quorate's own.
   *
   * @throws NumberFormatException with Go's text
   */
  public static Duration parseExtended(String text) {
    return sum(text.toLowerCase(Locale.ROOT).replace(',', '.'), text, true);
  }

  private static Duration sum(String text, String given, boolean hasDays) {
    String parts = text.startsWith("-") || text.startsWith("+") ? text.substring(1) : text;
    if (parts.equals("0")) {
      return Duration.ZERO;
    }
    Duration sum = Duration.ZERO;
    Matcher part = PART.matcher(parts);
    do {
      String whole = part.find() ? part.group(1) : "";
      String fraction = part.group(2) == null ? "" : part.group(2);
      if (whole.isEmpty() && fraction.isEmpty()) {
        throw invalid(given);
      }
      ChronoUnit unit = unit(part.group(3), given, hasDays);
      try {
        sum = sum.plus(whole.isEmpty() ? 0 : Long.parseLong(whole), unit);
        sum = sum.plusNanos(nanos(fraction, unit));
      } catch (ArithmeticException | NumberFormatException e) {
        throw invalid(given);
      }
    } while (part.end() < parts.length());
    return text.startsWith("-") ? Duration.ZERO.minus(sum) : sum;
  }

  /** Rounds as Go does, which ignores the digits that a long cannot hold. */
  private static long nanos(String fraction, ChronoUnit unit) {
    long digits = 0;
    double scale = 1;
    for (int at = 0; at < fraction.length() && digits < Long.MAX_VALUE / 10; at++) {
      digits = digits * 10 + (fraction.charAt(at) - '0');
      scale *= 10;
    }
    return (long) ((double) digits * ((double) unit.getDuration().toNanos() / scale));
  }

  private static ChronoUnit unit(String name, String given, boolean hasDays) {
    if (hasDays && name.equals("d")) {
      return ChronoUnit.DAYS;
    }
    return switch (name) {
      case "ns" -> ChronoUnit.NANOS;
      case "us", "\u00b5s", "\u03bcs" -> ChronoUnit.MICROS;
      case "ms" -> ChronoUnit.MILLIS;
      case "s" -> ChronoUnit.SECONDS;
      case "m" -> ChronoUnit.MINUTES;
      case "h" -> ChronoUnit.HOURS;
      case "" ->
          throw new NumberFormatException("time: missing unit in duration " + GoText.quote(given));
      default ->
          throw new NumberFormatException(
              "time: unknown unit " + GoText.quote(name) + " in duration " + GoText.quote(given));
    };
  }

  private static NumberFormatException invalid(String text) {
    return new NumberFormatException("time: invalid duration " + GoText.quote(text));
  }

  /** Formats a duration that is not negative. */
  public static String format(long nanos) {
    if (nanos < MICRO) {
      return nanos == 0 ? "0s" : nanos + "ns";
    }
    if (nanos < MILLI) {
      return decimal(nanos, MICRO) + "µs";
    }
    if (nanos < SECOND) {
      return decimal(nanos, MILLI) + "ms";
    }
    long minutes = nanos / SECOND / 60;
    String seconds = decimal(nanos - minutes * 60 * SECOND, SECOND) + "s";
    if (minutes == 0) {
      return seconds;
    }
    return (minutes < 60 ? "" : minutes / 60 + "h") + minutes % 60 + "m" + seconds;
  }

  private static String decimal(long nanos, long unit) {
    return BigDecimal.valueOf(nanos)
        .divide(BigDecimal.valueOf(unit))
        .stripTrailingZeros()
        .toPlainString();
  }
}
