package io.quorate.tools.inspect;

import io.quorate.base.GoDuration;
import io.quorate.base.GoText;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Times as people type and read them. */
public final class TimeText {
  private static final Pattern AGO = Pattern.compile("(.+?) *ago");
  private static final Pattern UNIT =
      Pattern.compile(" *(?=(?:sec(?:ond)?|min(?:ute)?|hour|day)s?\\b)([a-z])[a-z]+ *");
  private static final Pattern DATE = Pattern.compile("[0-9]{4}-[0-9]{2}-[0-9]{2}");
  private static final Pattern ABSOLUTE =
      Pattern.compile("(?:(" + DATE + ")[t ])?([0-9]{2}:[0-9:.]+) ?(z|[+-][0-9:]+)?");

  private TimeText() {}

  /** RFC 3339 in the local time zone, which {@link #parse} accepts. */
  public static String of(long unixSeconds) {
    return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(
        Instant.ofEpochSecond(unixSeconds).atZone(ZoneId.systemDefault()));
  }

  /**
   * Reads RFC 3339, a date and time in {@code zone}, a time of today, or {@code 10m ago}.
   *
   * @param now is asked only if the text depends on it
   * @throws BadPointException for anything else, and for an ambiguous time
   */
  public static Instant parse(String typed, ZoneId zone, Supplier<Instant> now) {
    String text = typed.strip().toLowerCase(Locale.ROOT);
    Matcher ago = AGO.matcher(text);
    Matcher absolute = ABSOLUTE.matcher(text);
    try {
      if (ago.matches()) {
        Duration age = GoDuration.parseExtended(UNIT.matcher(ago.group(1)).replaceAll("$1"));
        return now.get().minus(age);
      }
      if (absolute.matches()) {
        String offset = absolute.group(3);
        ZoneId given = offset == null ? zone : ZoneOffset.of(offset.toUpperCase(Locale.ROOT));
        LocalDate date =
            absolute.group(1) == null
                ? LocalDate.ofInstant(now.get(), given)
                : LocalDate.parse(absolute.group(1));
        return inZone(date.atTime(LocalTime.parse(absolute.group(2))), given, typed);
      }
    } catch (DateTimeException | NumberFormatException e) {
      // It gets the same message as a text that matches nothing.
    }
    throw new BadPointException(
        DATE.matcher(text).matches()
            ? "time %s is ambiguous; add the time of day, as in \"%s 09:30\""
                .formatted(GoText.quote(typed), text)
            : "invalid time %s; use 2026-12-24T09:30:00Z, \"2026-12-24 09:30\" or \"10m ago\""
                .formatted(GoText.quote(typed)));
  }

  private static Instant inZone(LocalDateTime local, ZoneId zone, String typed) {
    List<OffsetDateTime> meant =
        zone.getRules().getValidOffsets(local).stream().map(local::atOffset).toList();
    if (meant.size() == 1) {
      return meant.get(0).toInstant();
    }
    throw new BadPointException(
        meant.isEmpty()
            ? "time %s does not exist in %s, where the clocks were set forward; add an offset"
                .formatted(GoText.quote(typed), zone)
            : "time %s occurs twice in %s; use %s or %s"
                .formatted(GoText.quote(typed), zone, meant.get(0), meant.get(1)));
  }
}
