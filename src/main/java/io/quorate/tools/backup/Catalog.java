package io.quorate.tools.backup;

import io.quorate.base.Ancestry;
import io.quorate.base.Ancestry.Fork;
import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a target holds: its chains, their timelines, and how these are related. A cluster of which
 * no fork is known, such as one that 0.7.0 has restored, is a timeline without a parent. Immutable.
 */
public final class Catalog {
  /** What the files of a target contain. Each method throws {@link BackupException.Damaged}. */
  public interface Contents {
    /** The heads of {@code parts}, in their order; empty in format 1. */
    List<Optional<PartHead>> heads(List<BackupPart> parts) throws IOException;

    /** The revisions that early releases have noted in {@code changes}, by their times. */
    NavigableMap<Instant, Long> moments(BackupPart changes) throws IOException;

    /** The marks in the history of {@code base} that decide the revision of {@code second}. */
    List<TimeMark> marksAround(BackupPart base, long second) throws IOException;
  }

  /**
   * The backups of one timeline.
   *
   * @param fork its beginning; empty if that is unknown, or if it began with an empty store
   * @param parts at least one, in the order in which they were made; also those in no chain
   * @param chains the oldest first
   * @param lasts the last of the parts of each base, in order, even if it cannot be restored
   * @param ends those of them without which the cluster went on and left no fork, and the last one
   */
  public record Timeline(
      long id,
      Optional<Fork> fork,
      List<BackupPart> parts,
      List<Chain> chains,
      List<BackupPart> lasts,
      List<BackupPart> ends) {
    /** The last part of the newest chain, even if it cannot be restored. */
    public BackupPart last() {
      return parts.getLast();
    }

    /** The chains that are known to have the history of {@code part}: those since the last loss. */
    public List<Chain> chainsUpTo(BackupPart part) {
      Instant loss =
          ends.stream()
              .map(BackupPart::baseTime)
              .filter(part.baseTime()::isAfter)
              .reduce(Instant.MIN, (_, newer) -> newer);
      return chains.stream()
          .filter(
              one -> one.base().time().isAfter(loss) && !one.base().time().isAfter(part.baseTime()))
          .toList();
    }
  }

  /** A timeline has ended if it has had no backup for this long, while its child has. */
  private static final Duration PAUSE_MAX = Duration.ofDays(1);

  private final Listing listing;
  private final Map<Long, Fork> forks;
  private final Map<BackupPart, String> damage;
  private final SequencedMap<Long, Timeline> timelines = new LinkedHashMap<>();

  /** The catalog of {@code listing}. Of two {@code forks} of one timeline, the first counts. */
  public Catalog(Listing listing, List<Fork> forks) {
    this(
        listing,
        forks.stream().collect(Collectors.toMap(Fork::timeline, fork -> fork, (one, _) -> one)),
        Map.of());
    listing.parts().stream()
        .sorted(BackupPart.IN_ORDER)
        .collect(Collectors.groupingBy(listing::timeline, LinkedHashMap::new, Collectors.toList()))
        .forEach((id, parts) -> timelines.put(id, timeline(id, parts)));
  }

  private Catalog(Listing listing, Map<Long, Fork> forks, Map<BackupPart, String> damage) {
    this.listing = listing;
    this.forks = forks;
    this.damage = damage;
  }

  /** The timeline {@code id} as if it had only {@code parts}, which are in order. */
  public Timeline timeline(long id, List<BackupPart> parts) {
    Map<Instant, BackupPart> lasts = new LinkedHashMap<>();
    parts.forEach(part -> lasts.put(part.baseTime(), part));
    BackupPart last = parts.getLast();
    return new Timeline(
        id,
        fork(id),
        parts,
        Chain.of(parts, part -> damage(part).isEmpty()),
        List.copyOf(lasts.values()),
        lasts.values().stream()
            .filter(one ->
                one.equals(last) || listing.isMarked(one) || one.revision() > last.revision())
            .toList());
  }

  /** The timeline of {@code part}, which is in the target. */
  public Timeline timeline(BackupPart part) {
    return Objects.requireNonNull(timelines.get(listing.timeline(part)));
  }

  /** The same catalog with one more damaged file; throws {@code found} if it is known. */
  public Catalog with(BackupException.Damaged found) throws BackupException {
    Map<BackupPart, String> more = new HashMap<>(damage);
    BackupPart part = BackupPart.parse(found.file()).orElseThrow(() -> found);
    if (more.put(part, String.valueOf(found.getMessage())) != null) {
      throw found;
    }
    Catalog next = new Catalog(listing, forks, more);
    Timeline damaged = timeline(part);
    next.timelines.putAll(timelines);
    next.timelines.put(damaged.id(), next.timeline(damaged.id(), damaged.parts()));
    return next;
  }

  public Listing listing() {
    return listing;
  }

  /** The timelines that have backups, by the time of their first ones. */
  public List<Timeline> timelines() {
    return List.copyOf(timelines.values());
  }

  /** The timeline of the last backup. */
  public Optional<Timeline> newest() {
    return timelines.values().stream().max(Comparator.comparing(one -> one.last().time()));
  }

  /** The beginning of a timeline, which need not have backups. */
  public Optional<Fork> fork(long timeline) {
    return Optional.ofNullable(forks.get(timeline));
  }

  /** Says so if a timeline has begun after the last backup, and its first base is not there. */
  public Optional<String> missingTimeline() {
    String last = newest().map(one -> one.last().chainName()).orElse("");
    return listing.timelines().entrySet().stream()
        .filter(chain -> !timelines.containsKey(chain.getValue()))
        .map(Map.Entry::getKey)
        // A name is the ID of the cluster, a dash and a time.
        .filter(chain ->
            chain
                    .substring(chain.indexOf('-'))
                    .compareTo(last.substring(Math.max(0, last.indexOf('-'))))
                > 0)
        .findAny()
        .map(chain -> "the base of " + chain + ", the first backup of a new timeline, is missing");
  }

  /** What is wrong with the records of the timelines, one line each. */
  public List<String> faults() {
    Stream<String> damaged =
        timelines.values().stream()
            .filter(one -> one.fork().isEmpty())
            .flatMap(one -> listing.historyName(one.last()).stream())
            .map(name -> name + " is damaged; the next base brings a new copy");
    return Stream.concat(missingTimeline().stream(), damaged).toList();
  }

  /** How {@code timeline} began, in words that follow its ID. */
  public String origin(Timeline timeline) {
    return timeline
        .fork()
        .map(fork ->
            "began at %s with a %s from revision %d of %s"
                .formatted(
                    fork.time(),
                    fork.cause().name().toLowerCase(Locale.ROOT).replace('_', ' '),
                    fork.revision(),
                    fork.parent() == Ancestry.UNKNOWN
                        ? "a snapshot"
                        : "timeline " + Long.toHexString(fork.parent())))
        .orElse("has no recorded parent");
  }

  private Optional<String> damage(BackupPart part) {
    return Optional.ofNullable(damage.get(part));
  }

  /** Why the state of {@code part} cannot be restored, in one line, as far as that is known. */
  public Optional<String> obstacle(Timeline timeline, BackupPart part) {
    Stream<BackupPart> own =
        timeline.parts().stream().filter(one -> one.baseTime().equals(part.baseTime()));
    boolean isReached =
        timeline.chains().stream()
            .anyMatch(one ->
                one.base().time().equals(part.baseTime()) && one.revision() >= part.revision());
    return isReached
        ? damage(part)
        : own.flatMap(one -> damage(one).stream())
            .findFirst()
            .or(() -> Optional.of("a part before " + part.name() + " is missing"));
  }

  /**
   * Where the state at {@code revision} of {@code timeline} has come from: that timeline and its
   * ancestors, the nearest first, each with the last revision that the state has inherited.
   */
  public SequencedMap<Long, Long> lineage(long timeline, long revision) {
    SequencedMap<Long, Long> lineage = new LinkedHashMap<>(Map.of(timeline, revision));
    for (Fork fork = forks.get(timeline); fork != null; fork = forks.get(fork.parent())) {
      long inherited = Math.min(lineage.lastEntry().getValue(), fork.inherited());
      if (fork.parent() == Ancestry.UNKNOWN
          || lineage.putIfAbsent(fork.parent(), inherited) != null) {
        break;
      }
    }
    return lineage;
  }

  /**
   * Whether an operator has begun the timeline {@code next}, and {@code former} has not gone on
   * beside it. A parent may still run while its child is prepared, but then its backups stop.
   */
  public boolean replaces(long next, Timeline former) {
    Instant end = former.last().time();
    Timeline own = timelines.get(next);
    boolean hasStopped =
        own != null
            && lineage(next, 0).containsKey(former.id())
            && end.plus(PAUSE_MAX).isBefore(own.last().time());
    return next != former.id()
        && fork(next).filter(fork -> hasStopped || !end.isAfter(fork.time())).isPresent();
  }

  /** Whether two timelines are known to descend from the same one. */
  public boolean areRelated(long one, long other) {
    return !Collections.disjoint(lineage(one, 0).keySet(), lineage(other, 0).keySet());
  }

  /**
   * The parts of {@code timeline}, and of those chains of its ancestors of which it has every
   * write. All other chains may have the only copy of lost writes. An ancestor with a mark has had
   * two histories, and a fork does not tell which it has left.
   */
  public List<BackupPart> inherited(long timeline) {
    Map<Long, Long> lineage = lineage(timeline, Long.MAX_VALUE);
    List<BackupPart> inherited = new ArrayList<>();
    for (Timeline one : timelines.values()) {
      Long last = lineage.get(one.id());
      boolean hasOneHistory = one.parts().stream().noneMatch(listing::isMarked);
      if (last != null && (one.id() == timeline || (hasOneHistory && replaces(timeline, one)))) {
        Set<Instant> lost =
            one.parts().stream()
                .filter(part -> part.revision() > last)
                .map(BackupPart::baseTime)
                .collect(Collectors.toSet());
        one.parts().stream()
            .filter(part -> !lost.contains(part.baseTime()))
            .forEach(inherited::add);
      }
    }
    return inherited;
  }
}
