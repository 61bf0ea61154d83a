package io.quorate.tools.backup;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The retention policy of a target. It keeps the newest chains, those that contain a moment that is
 * young enough, and one for each of the last days with a backup. There are no more such days than
 * {@code chains}, so they take no further space if there is one base a day.
 *
 * @param chains how many of the newest chains to keep, at least 1
 * @param age the age of the oldest moment to keep; zero for none
 */
public record Retention(int chains, Duration age) {
  /** The most days that keep a restore point, however many chains have followed. */
  private static final int DAYS_MAX = 7;

  static final Retention DEFAULT = new Retention(DAYS_MAX, Duration.ZERO);

  /** What the flags of a run say. A setting without a flag stays as it is. */
  public record Flags(Optional<Integer> chains, Optional<Duration> age) {
    boolean setsAny() {
      return chains.isPresent() || age.isPresent();
    }

    boolean setsAll() {
      return chains.isPresent() && age.isPresent();
    }

    Retention applyTo(Retention policy) {
      return new Retention(chains.orElse(policy.chains()), age.orElse(policy.age()));
    }
  }

  /** Checks the number. */
  public Retention {
    if (chains < 1) {
      throw new IllegalArgumentException("keeps " + chains + " chains, but must keep at least 1");
    }
  }

  /**
   * Those of the {@code own} parts that have expired, in this order: each base before its changes,
   * so that an interrupted deletion leaves no chain that looks shorter than it was. Changes without
   * a base expire like a chain.
   */
  List<BackupPart> expired(List<BackupPart> own, Instant now) {
    List<Chain> all = Chain.of(own);
    if (all.size() < chains) {
      return List.of();
    }
    Instant moment = oldestMoment(own, now);
    // A chain ends where the next one begins.
    Instant first =
        all.subList(0, all.size() - chains + 1).stream()
            .map(chain -> chain.base().time())
            .filter(begin -> !begin.isAfter(moment))
            .reduce(Instant.MIN, (older, newer) -> newer);
    Set<Instant> daily = daily(all, first);
    return own.stream()
        .filter(part -> part.baseTime().isBefore(first) && !daily.contains(part.baseTime()))
        .sorted(BackupPart.IN_ORDER)
        .toList();
  }

  /**
   * The oldest moment to keep. The longest pause between two backups does not count: it cannot be
   * told from a clock that has jumped ahead, by which all backups would expire at once.
   */
  private Instant oldestMoment(List<BackupPart> parts, Instant now) {
    if (age.isZero()) {
      return Instant.MAX;
    }
    NavigableSet<Instant> times =
        parts.stream().map(BackupPart::time).collect(Collectors.toCollection(TreeSet::new));
    Instant moment = Collections.min(List.of(now, times.last())).minus(age);
    return moment.minus(longestPause(times, moment));
  }

  /** The longest pause between two of {@code times} that ends after {@code moment}. */
  private static Duration longestPause(NavigableSet<Instant> times, Instant moment) {
    Duration pause = Duration.ZERO;
    for (Instant time : times.tailSet(moment, false)) {
      Instant before = times.lower(time);
      if (before != null && Duration.between(before, time).compareTo(pause) > 0) {
        pause = Duration.between(before, time);
      }
    }
    return pause;
  }

  /**
   * The times of the bases that are kept for the last days with a backup, in UTC. A day keeps its
   * first chain, which precedes whatever has caused the others. For the oldest day, any chain that
   * is kept anyway will do, such as those from {@code first} on.
   */
  private Set<Instant> daily(List<Chain> all, Instant first) {
    SortedMap<Instant, NavigableSet<Instant>> byDay = new TreeMap<>(Comparator.reverseOrder());
    for (Chain chain : all) {
      for (BackupPart part : chain.parts()) {
        byDay
            .computeIfAbsent(part.time().truncatedTo(ChronoUnit.DAYS), day -> new TreeSet<>())
            .add(part.baseTime());
      }
    }
    int days = Math.min(chains, DAYS_MAX);
    List<Instant> kept = new ArrayList<>();
    for (NavigableSet<Instant> bases : byDay.values().stream().limit(days).toList()) {
      boolean isCovered = !bases.last().isBefore(first) || !Collections.disjoint(bases, kept);
      if (kept.size() < days - 1 || !isCovered) {
        kept.add(bases.first());
      }
    }
    return Set.copyOf(kept);
  }

  /** The flags that set this policy. */
  @Override
  public String toString() {
    String period =
        age.equals(Duration.ofDays(age.toDays()))
            ? age.toDays() + "d"
            : age.toString().substring("PT".length()).toLowerCase(Locale.ROOT);
    return "--keep " + chains + " --keep-for " + (age.isZero() ? "0" : period);
  }
}
