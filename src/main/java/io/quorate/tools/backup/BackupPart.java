package io.quorate.tools.backup;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoField;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One file or object of a backup: a base, or changes after one. Its name says everything that is
 * needed to choose parts, so that a list of names is enough:
 *
 * <pre>
 * cdf818194e3a8c32-20261224T020000000Z-1234.base
 * cdf818194e3a8c32-20261224T020000000Z-1234-2000-20261224T020100000Z.changes
 * </pre>
 *
 * @param cluster the id of the cluster
 * @param baseTime the time of the base that this part is, or follows
 * @param after the revision that the changes follow; 0 for a base
 * @param revision the last revision of this part
 * @param time a time at which the cluster had reached {@code revision}
 */
public record BackupPart(long cluster, Instant baseTime, long after, long revision, Instant time) {
  /** The order in which parts were made. */
  static final Comparator<BackupPart> IN_ORDER =
      Comparator.comparing(BackupPart::baseTime)
          .thenComparingLong(BackupPart::revision)
          .thenComparingLong(BackupPart::after)
          .thenComparing(BackupPart::time);

  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder()
          .appendPattern("uuuuMMdd'T'HHmmss")
          .appendValue(ChronoField.MILLI_OF_SECOND, 3)
          .appendLiteral('Z')
          .toFormatter()
          .withZone(ZoneOffset.UTC);

  private static final Pattern NAME =
      Pattern.compile(
          "([0-9a-f]{16})-(\\d{8}T\\d{9}Z)-(\\d{1,18})"
              + "(?:\\.base|-(\\d{1,18})-(\\d{8}T\\d{9}Z)\\.changes)");

  private static final int RADIX = 16;

  /** The base of a new chain. */
  public static BackupPart base(long cluster, long revision, Instant time) {
    Instant millis = Instant.ofEpochMilli(time.toEpochMilli());
    return new BackupPart(cluster, millis, 0, revision, millis);
  }

  /** The changes from the end of this part to {@code to}, possibly none. */
  public BackupPart next(long to, Instant reached) {
    return new BackupPart(
        cluster, baseTime, revision, to, Instant.ofEpochMilli(reached.toEpochMilli()));
  }

  /** The part with this name; empty for the names of other files. */
  public static Optional<BackupPart> parse(String name) {
    Matcher fields = NAME.matcher(name);
    if (!fields.matches()) {
      return Optional.empty();
    }
    try {
      long cluster = Long.parseUnsignedLong(fields.group(1), RADIX);
      Instant baseTime = TIME.parse(fields.group(2), Instant::from);
      long first = Long.parseLong(fields.group(3));
      if (fields.group(4) == null) {
        return Optional.of(new BackupPart(cluster, baseTime, 0, first, baseTime));
      }
      return Optional.of(
          new BackupPart(
              cluster,
              baseTime,
              first,
              Long.parseLong(fields.group(4)),
              TIME.parse(fields.group(5), Instant::from)));
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }

  /** Whether this is a base. */
  public boolean isBase() {
    return after == 0;
  }

  /** Whether these are changes without a write, which have only the users and a time. */
  public boolean isIdle() {
    return after == revision;
  }

  /** The id of the cluster, as tools print it. */
  public String clusterText() {
    return Long.toHexString(cluster);
  }

  /** What the names of all files of this part's cluster begin with. */
  String clusterName() {
    return HexFormat.of().toHexDigits(cluster) + "-";
  }

  /** What the names of all files of this part's chain begin with. */
  public String chainName() {
    return clusterName() + TIME.format(baseTime);
  }

  /** The name of the file with which {@link LostWrites} marks this part's chain. */
  String markName() {
    return chainName() + ".lost";
  }

  /** The name of the file with the ancestry of this part's chain, which is on {@code timeline}. */
  String historyName(long timeline) {
    return "%s-%016x.history".formatted(chainName(), timeline);
  }

  /** What that mark means, in one line. */
  public String markText() {
    return "the chain of %s has writes that the cluster has lost; it is kept until you delete %s"
        .formatted(baseTime, markName());
  }

  /** The name of the file or object. */
  public String name() {
    String chain = chainName() + "-";
    return isBase()
        ? chain + revision + ".base"
        : chain + after + "-" + revision + "-" + TIME.format(time) + ".changes";
  }
}
