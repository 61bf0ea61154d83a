package io.quorate.tools.backup.plan;

import io.quorate.core.mvcc.KvStore;
import io.quorate.core.undo.TimeSearch;
import io.quorate.tools.backup.BackupPart;
import io.quorate.tools.backup.Catalog;
import io.quorate.tools.backup.Catalog.Timeline;
import io.quorate.tools.backup.Chain;
import io.quorate.tools.backup.RestorePoint;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * Finds the state that a request names: first its timeline, and then its chain. A point between two
 * chains may be in the later base, which has all revisions since a compaction. Each method throws a
 * {@link Refusal} unless there is exactly one such state. Used once.
 */
final class PointSearch {
  private final Catalog catalog;
  private final Heads heads;
  private final Request request;
  private final Instant now;

  /** The timelines that the request admits; a named backup is the last part of the only one. */
  final List<Timeline> scope;

  PointSearch(Catalog catalog, Heads heads, Request request, Instant now) throws Refusal {
    this.catalog = catalog;
    this.heads = heads;
    this.request = request;
    this.now = now;
    this.scope = scope();
  }

  private List<Timeline> scope() throws Refusal {
    List<Timeline> all = catalog.timelines();
    List<Timeline> chosen =
        all.stream()
            .filter(
                one -> request.cluster().map(id -> isOf(one, id) || one.id() == id).orElse(true))
            .toList();
    if (all.isEmpty()) {
      throw new Refusal("there is no backup", List.of());
    }
    if (chosen.isEmpty()) {
      String id = Long.toHexString(request.cluster().orElseThrow());
      throw new Refusal("there is no backup of cluster " + id, lastBackups(all));
    }
    if (request.backup().isEmpty()) {
      return chosen;
    }
    String name = request.backup().get();
    BackupPart last =
        BackupPart.parse(name)
            .filter(part -> chosen.stream().anyMatch(one -> one.parts().contains(part)))
            .orElseThrow(() ->
                new Refusal(
                    (request.cluster().isEmpty() ? "there is" : "that cluster has")
                        + " no backup with the name "
                        + name,
                    lastBackups(chosen)));
    Timeline whole = catalog.timeline(last);
    List<BackupPart> before = whole.parts().subList(0, whole.parts().indexOf(last) + 1);
    return List.of(
        catalog.timeline(
            whole.id(),
            before.stream()
                .filter(part ->
                    !isOfChain(part, last) || part.equals(last) || part.revision() <= last.after())
                .toList()));
  }

  private static boolean isOf(Timeline timeline, long cluster) {
    return timeline.last().cluster() == cluster;
  }

  private static boolean isOfChain(BackupPart part, BackupPart other) {
    return part.baseTime().equals(other.baseTime());
  }

  RestorePoint find() throws IOException {
    return switch (request.point()) {
      case Request.Latest _ -> latest();
      case Request.Revision(long revision) -> atRevision(revision);
      case Request.Time(Instant moment) ->
          moment.equals(moment.truncatedTo(ChronoUnit.SECONDS)) ? before(moment) : madeAt(moment);
    };
  }

  /**
   * The timelines among {@code candidates} that a connected cluster may mean: its own, and their
   * relatives. Any other needs a request that names it.
   */
  private List<Timeline> narrow(List<Timeline> candidates, Function<Timeline, Request> naming)
      throws Refusal {
    if (request.connected().isEmpty()
        || request.cluster().isPresent()
        || request.backup().isPresent()) {
      return candidates;
    }
    long cluster = request.connected().get();
    List<Timeline> related =
        candidates.stream()
            .filter(one -> isOf(one, cluster) || catalog.areRelated(one.id(), cluster))
            .toList();
    if (related.isEmpty() && !candidates.isEmpty()) {
      throw new Refusal(
          "only the backups of another cluster than %s have that state"
              .formatted(Long.toHexString(cluster)),
          candidates.stream().map(naming).toList());
    }
    return related;
  }

  /** The last backup, unless the target has another history that nobody is known to have left. */
  private RestorePoint latest() throws Refusal {
    List<Timeline> own =
        scope.stream()
            .filter(one -> request.connected().equals(Optional.of(one.last().cluster())))
            .toList();
    List<Timeline> all = own.isEmpty() ? narrow(scope, one -> request.at(one.last())) : own;
    Optional<String> missing = catalog.missingTimeline();
    if (missing.isPresent() && request.backup().isEmpty()) {
      throw new Refusal(missing.get(), lastBackups(all));
    }
    List<Timeline> open =
        all.stream()
            .filter(one -> all.stream().noneMatch(next -> catalog.replaces(next.id(), one)))
            .toList();
    if (open.size() != 1) {
      throw new Refusal(
          "the target has several timelines, and none is known to replace the others",
          lastBackups(open.isEmpty() ? all : open));
    }
    Timeline timeline = open.getFirst();
    if (request.backup().isEmpty() && timeline.ends().size() > 1) {
      throw new Refusal(
          "the last backup lacks writes that the cluster has lost", lastBackups(open));
    }
    Optional<String> obstacle = catalog.obstacle(timeline, timeline.last());
    if (obstacle.isEmpty()) {
      Chain chain = timeline.chains().getLast();
      return RestorePoint.of(chain, chain.last());
    }
    throw new Refusal(
        obstacle.get(),
        timeline.chains().isEmpty()
            ? lastBackups(
                catalog.timelines().stream().filter(one -> one.id() != timeline.id()).toList())
            : List.of(request.at(timeline.chains().getLast().last())));
  }

  private List<Request> lastBackups(List<Timeline> timelines) {
    return timelines.reversed().stream()
        .flatMap(one -> one.ends().reversed().stream())
        .map(request::at)
        .toList();
  }

  /** The state at {@code revision}, if only one history has reached it. */
  private RestorePoint atRevision(long revision) throws IOException {
    List<Timeline> reached =
        scope.stream()
            .filter(one -> one.parts().stream().anyMatch(part -> part.revision() >= revision))
            .filter(one -> !hasSkipped(one, revision))
            .toList();
    reached = narrow(reached, one -> request.at(request.point(), one.last()));
    // A history is the timeline that has written the revision, or the end of a lost chain.
    Map<Object, BackupPart> histories = new LinkedHashMap<>();
    List<Chain> chains = new ArrayList<>();
    for (Timeline timeline : reached) {
      boolean isNamed = request.backup().isPresent();
      for (BackupPart end : isNamed ? List.of(timeline.last()) : timeline.ends()) {
        if (end.revision() >= revision) {
          histories.put(
              end.equals(timeline.last()) ? heirs(timeline, revision).getLast() : end, end);
          chains.addAll(timeline.chainsUpTo(end));
        }
      }
    }
    if (histories.size() > 1) {
      throw new Refusal(
          "revision %d may have been used twice".formatted(revision),
          histories.values().stream().map(end -> request.at(request.point(), end)).toList());
    }
    for (Chain chain : chains.reversed()) {
      if (chain.base().revision() <= revision && revision <= chain.revision()) {
        return atRevision(chain, revision);
      }
    }
    for (Chain chain : chains) {
      if (revision < chain.base().revision() && revision >= oldestIn(chain.base())) {
        return atRevision(chain, revision);
      }
    }
    throw nearest(
        "no backup contains revision " + revision, part -> Long.compare(part.revision(), revision));
  }

  /** The timelines through which {@code timeline} has got {@code revision}; its writer is last. */
  private List<Long> heirs(Timeline timeline, long revision) {
    return catalog.lineage(timeline.id(), revision).entrySet().stream()
        .filter(ancestor -> ancestor.getValue() == revision)
        .map(Map.Entry::getKey)
        .toList();
  }

  private boolean hasSkipped(Timeline timeline, long revision) {
    return heirs(timeline, revision).stream()
        .flatMap(id -> catalog.fork(id).stream())
        .anyMatch(fork -> fork.firstRevision() > Math.max(fork.revision(), revision));
  }

  private RestorePoint atRevision(Chain chain, long revision) {
    // Users change without a new revision, so its first and last backup may differ.
    List<BackupPart> same =
        chain.parts().stream().filter(part -> part.revision() == revision).toList();
    return same.isEmpty()
        ? between(chain, revision, _ -> true, _ -> true)
        : new RestorePoint(chain, revision, Optional.of(same.getFirst()), same.getLast());
  }

  private long oldestIn(BackupPart base) throws IOException {
    return heads
        .of(base)
        .map(head -> Math.max(KvStore.FIRST_REVISION, head.compacted()))
        .orElse(base.revision());
  }

  private RestorePoint madeAt(Instant moment) throws Refusal {
    for (Chain chain : chains().toList().reversed()) {
      for (BackupPart part : chain.parts()) {
        if (part.time().equals(moment)) {
          return RestorePoint.of(chain, part);
        }
      }
    }
    throw nearest(
        "%s is neither a whole second nor the time of a backup".formatted(moment),
        part -> part.time().compareTo(moment));
  }

  /** The state before a whole second. */
  private RestorePoint before(Instant moment) throws IOException {
    Instant given = request.asTyped(moment);
    // Backups around that time show that the connected cluster was running.
    List<Chain> own =
        chains()
            .filter(one ->
                request.connected().equals(Optional.of(one.base().cluster()))
                    && covers(one, moment))
            .toList();
    if (own.size() == 1) {
      return inChanges(own.getFirst(), moment);
    }
    List<Timeline> live =
        narrow(
            scope.stream()
                .filter(one -> !end(one).isBefore(moment) && beginning(one).isBefore(moment))
                .toList(),
            one -> request.at(request.point(), one.last()));
    if (live.size() > 1) {
      throw new Refusal(
          "several timelines were live at " + given,
          live.stream().map(one -> request.at(request.point(), one.last())).toList());
    }
    Optional<RestorePoint> point =
        live.isEmpty() ? Optional.empty() : before(live.getFirst(), moment);
    return point.orElseThrow(
        () -> nearest("no backup covers " + given, part -> part.time().compareTo(moment)));
  }

  private static Instant end(Timeline timeline) {
    return Collections.max(timeline.parts(), Comparator.comparing(BackupPart::time)).time();
  }

  /** Without a fork, a timeline may have begun as soon as the one before it had its last backup. */
  private Instant beginning(Timeline timeline) {
    Instant first = timeline.parts().getFirst().baseTime();
    return timeline
        .fork()
        .map(fork -> Collections.min(List.of(fork.time(), first.minusMillis(1))))
        .orElseGet(() ->
            catalog.timelines().stream()
                .map(PointSearch::end)
                .filter(first::isAfter)
                .max(Comparator.naturalOrder())
                .orElse(Instant.MIN));
  }

  private Optional<RestorePoint> before(Timeline timeline, Instant moment) throws IOException {
    for (Chain chain : timeline.chains().reversed()) {
      if (covers(chain, moment)) {
        return Optional.of(inChanges(chain, moment));
      }
    }
    Optional<Chain> next =
        timeline.chains().stream().filter(one -> one.base().time().isAfter(moment)).findFirst();
    // After a loss, the history of the base may not be the one that the cluster had then.
    return next.isEmpty() || isAfterLoss(timeline, next.get(), moment)
        ? Optional.empty()
        : inBase(timeline, next.get(), moment);
  }

  private static boolean covers(Chain chain, Instant moment) {
    return !chain.base().time().isAfter(moment) && !chain.last().time().isBefore(moment);
  }

  private RestorePoint inChanges(Chain chain, Instant moment) throws IOException {
    return at(chain, new MomentSearch(heads, request, chain, moment, now).revision(), moment);
  }

  private Optional<RestorePoint> inBase(Timeline timeline, Chain next, Instant moment)
      throws IOException {
    BackupPart base = next.base();
    TimeSearch search = new TimeSearch(moment.getEpochSecond() - 1, now.getEpochSecond());
    heads.contents.marksAround(base, moment.getEpochSecond() - 1).forEach(search::add);
    long revision = search.revision(base.revision());
    // The first revision after a restore by 0.7.0 has the time of a write of the former cluster.
    boolean mayPrecede = timeline.fork().isEmpty() && beginning(timeline).isAfter(Instant.MIN);
    long least =
        timeline.parts().stream()
            .filter(part -> part.time().isBefore(moment))
            .map(BackupPart::revision)
            .reduce((_, newer) -> newer)
            .orElse(mayPrecede ? oldestIn(base) + 1 : KvStore.FIRST_REVISION);
    if (revision < least) {
      return Optional.empty();
    }
    return Optional.of(
        revision < base.revision() ? at(next, revision, moment) : inChanges(next, moment));
  }

  /** Whether a chain that was lost is the last before {@code moment}, or lies between both. */
  private boolean isAfterLoss(Timeline timeline, Chain next, Instant moment) {
    Instant since =
        timeline.parts().stream()
            .map(BackupPart::baseTime)
            .filter(moment::isAfter)
            .reduce(Instant.MIN, (_, newer) -> newer);
    return timeline.ends().stream()
        .map(BackupPart::baseTime)
        .anyMatch(time -> !time.isBefore(since) && time.isBefore(next.base().time()));
  }

  private RestorePoint at(Chain chain, long revision, Instant moment) {
    return between(
        chain,
        revision,
        part -> !part.time().isAfter(moment),
        part -> !part.time().isBefore(moment));
  }

  /** The job has another clock than the cluster, so both time and revision must fit. */
  private RestorePoint between(
      Chain chain, long revision, Predicate<BackupPart> isEarlier, Predicate<BackupPart> isLater) {
    Stream<BackupPart> previous =
        catalog.timeline(chain.base()).chainsUpTo(chain.base()).stream()
            .filter(one -> !one.base().equals(chain.base()))
            .map(Chain::last);
    return new RestorePoint(
        chain,
        revision,
        Stream.concat(previous, chain.parts().stream())
            .filter(isEarlier.and(part -> part.revision() <= revision))
            .reduce((_, newer) -> newer),
        chain.parts().stream()
            .filter(isLater.and(part -> part.revision() >= revision))
            .findFirst()
            .orElse(chain.last()));
  }

  private Stream<Chain> chains() {
    return scope.stream().flatMap(timeline -> timeline.chains().stream());
  }

  /** Offers the last backup before a point and the first one after it, by their {@code side}. */
  private Refusal nearest(String reason, ToIntFunction<BackupPart> side) {
    List<BackupPart> parts =
        chains()
            .flatMap(chain -> chain.parts().stream())
            .sorted(Comparator.comparing(BackupPart::time))
            .toList();
    Optional<BackupPart> before =
        parts.reversed().stream().filter(part -> side.applyAsInt(part) <= 0).findFirst();
    Optional<BackupPart> after =
        parts.stream().filter(part -> side.applyAsInt(part) > 0).findFirst();
    String why =
        scope.stream()
            .flatMap(timeline -> timeline.parts().stream())
            .filter(part -> side.applyAsInt(part) >= 0)
            .findFirst()
            .flatMap(part -> catalog.obstacle(catalog.timeline(part), part))
            .map(obstacle -> ": " + obstacle)
            .orElse("");
    return new Refusal(
        reason + why, Stream.concat(before.stream(), after.stream()).map(request::at).toList());
  }
}
