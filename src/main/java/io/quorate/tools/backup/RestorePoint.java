package io.quorate.tools.backup;

import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import io.quorate.core.undo.TimeSearch;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/**
 * A state that can be restored.
 *
 * @param chain a chain that contains it
 * @param revision the revision
 * @param before the last part of the chain that was made at this point or before it
 */
public record RestorePoint(Chain chain, long revision, BackupPart before) {
  /**
   * The end of {@code chain}.
   *
   * @throws BackupException if later backups were made, but cannot be restored
   */
  public static RestorePoint endOf(Chain chain) throws BackupException {
    checkComplete(chain);
    return new RestorePoint(chain, chain.revision(), chain.last());
  }

  private static void checkComplete(Chain chain) throws BackupException {
    if (chain.gap().isPresent()) {
      throw new BackupException(
          "%s; --backup %s restores the last backup before it"
              .formatted(chain.gap().get(), chain.last().name()));
    }
  }

  /**
   * A revision, in the newest chain that contains it.
   *
   * @throws BackupException if none does
   */
  public static RestorePoint ofRevision(List<Chain> chains, long revision) throws BackupException {
    // An older chain may have another history under the revisions that a newer one has lost.
    Chain chain =
        chains.stream()
            .filter(one ->
                one.contains(revision) || (one.gap().isPresent() && revision > one.revision()))
            .reduce((older, newer) -> newer)
            .orElseThrow(() -> new BackupException("no backup contains revision " + revision));
    if (!chain.contains(revision)) {
      checkComplete(chain);
    }
    return new RestorePoint(
        chain,
        revision,
        chain.changes().stream()
            .filter(part -> part.revision() <= revision)
            .reduce(chain.base(), (older, newer) -> newer));
  }

  /**
   * The last revision that the cluster is known to have reached at {@code moment}.
   *
   * @param chains at least one
   * @param warnings hears if that may be much earlier, because revisions have no time
   * @throws BackupException if the moment is before the first backup, or its part is missing
   */
  public static RestorePoint ofMoment(
      BackupFiles files, List<Chain> chains, Instant moment, Consumer<String> warnings)
      throws IOException {
    Instant first = chains.get(0).base().time();
    Chain chain =
        chains.stream()
            .filter(one -> !one.base().time().isAfter(moment))
            .reduce((older, newer) -> newer)
            .orElseThrow(() ->
                new BackupException("the first backup is from " + first + ", after " + moment));
    Instant now = Collections.max(List.of(Instant.now(), end(chains)));
    TimeSearch times = new TimeSearch(moment.getEpochSecond(), now.getEpochSecond());
    BackupPart before = chain.base();
    long revision = before.revision();
    Reached last = new Reached(revision, false);
    // A later part may show that a clock was wrong, so all are read.
    for (BackupPart part : chain.changes()) {
      if (!part.isIdle()) {
        Reached reached = reached(files, part, moment, times);
        last = reached.revision() > part.after() || revision == part.after() ? reached : last;
        revision = last.revision();
      }
      before = revision < part.revision() || part.time().isAfter(moment) ? before : part;
    }
    if (times.isContradicted()) {
      throw new BackupException(
          "the revision of %s is unknown, since a clock was set back; give a revision instead"
              .formatted(moment));
    }
    if (last.precedesUnknown()) {
      warnings.accept(
          "Warning: the time of the revisions after %d is unknown; using the backup of %s"
              .formatted(revision, before.time()));
    }
    if (revision == chain.revision() && moment.isAfter(chain.last().time())) {
      checkComplete(chain);
    }
    return new RestorePoint(chain, revision, before);
  }

  /**
   * The time of the last backup.
   *
   * @throws BackupException if there is none
   */
  public static Instant end(List<Chain> chains) throws BackupException {
    return chains.stream()
        .map(chain -> chain.last().time())
        .max(Comparator.naturalOrder())
        .orElseThrow(() -> new BackupException("there is no backup"));
  }

  /**
   * @param precedesUnknown whether the next revision has no time, and so may be earlier, too
   */
  private record Reached(long revision, boolean precedesUnknown) {}

  /**
   * The last revision up to the end of {@code part} that is known to precede {@code moment}. The
   * times of its revisions count for more than its own, which is by another clock.
   */
  private static Reached reached(
      BackupFiles files, BackupPart part, Instant moment, TimeSearch times) throws IOException {
    boolean isEarlier = !part.time().isAfter(moment);
    try (PartReader changes = files.read(part)) {
      List<TimeMark> marks = changes.head().map(PartHead::times).orElse(List.of());
      marks.forEach(times::add);
      long known = part.after();
      for (int i = 0; i < marks.size(); i++) {
        TimeMark mark = marks.get(i);
        // The second of the moment counts only if the part was taken before the moment.
        Instant second = Instant.ofEpochSecond(mark.unixSeconds());
        if (!times.isKnown(mark)) {
          continue;
        }
        if (isEarlier ? !second.isBefore(moment) : second.plusSeconds(1).isAfter(moment)) {
          return new Reached(
              known,
              known < mark.revision() - 1
                  || second.isAfter(part.time().plus(Backup.CLOCK_SKEW_MAX)));
        }
        known = i + 1 < marks.size() ? marks.get(i + 1).revision() - 1 : part.revision();
      }
      long polled = isEarlier || !marks.isEmpty() ? 0 : polled(changes, moment);
      known = isEarlier ? part.revision() : Math.max(known, polled);
      return new Reached(known, known < part.revision() && polled == 0);
    }
  }

  /** The same by the moments that earlier releases have noted. */
  private static long polled(PartReader changes, Instant moment) throws IOException {
    long revision = 0;
    for (var next = changes.next(); next.isPresent(); next = changes.next()) {
      if (next.get() instanceof HistoryRecord.Moment noted
          && noted.millis() <= moment.toEpochMilli()) {
        revision = noted.revision();
      }
    }
    return revision;
  }

  /** The changes that a restore reads, in order: those with writes, and that with the users. */
  List<BackupPart> changes() {
    return chain.changes().stream()
        .filter(part -> part.equals(before) || (!part.isIdle() && part.after() < revision))
        .toList();
  }
}
