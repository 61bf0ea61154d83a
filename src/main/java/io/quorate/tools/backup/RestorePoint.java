package io.quorate.tools.backup;

import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import java.io.IOException;
import java.time.Instant;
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
            .filter(
                one ->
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
            .orElseThrow(
                () ->
                    new BackupException("the first backup is from " + first + ", after " + moment));
    BackupPart before = chain.base();
    long revision = before.revision();
    for (BackupPart part : chain.changes()) {
      long reached = part.isIdle() ? revision : reached(files, part, moment);
      if (reached == 0) {
        warnings.accept(
            "Warning: the time of the revisions after %d is unknown; using the backup of %s"
                .formatted(revision, before.time()));
      }
      revision = Math.max(revision, reached);
      if (revision < part.revision()) {
        return new RestorePoint(chain, revision, before);
      }
      before = part.time().isAfter(moment) ? before : part;
    }
    if (moment.isAfter(chain.last().time())) {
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
   * The last revision in {@code part} at {@code moment}; 0 if the part does not know. The times of
   * its revisions count for more than its own, which is by another clock.
   */
  private static long reached(BackupFiles files, BackupPart part, Instant moment)
      throws IOException {
    boolean isEarlier = !part.time().isAfter(moment);
    try (PartReader changes = files.read(part)) {
      List<TimeMark> marks = changes.head().map(PartHead::times).orElse(List.of());
      for (TimeMark mark : marks) {
        // The second of the moment counts only if the part was taken before the moment.
        Instant second = Instant.ofEpochSecond(mark.unixSeconds());
        if (isEarlier ? !second.isBefore(moment) : second.plusSeconds(1).isAfter(moment)) {
          boolean followsUnknown = mark.equals(marks.get(0)) && mark.revision() > part.after() + 1;
          return followsUnknown ? 0 : mark.revision() - 1;
        }
      }
      return isEarlier || !marks.isEmpty() ? part.revision() : polled(changes, moment);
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
