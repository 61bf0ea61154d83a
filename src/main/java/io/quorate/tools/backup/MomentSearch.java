package io.quorate.tools.backup;

import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import io.quorate.core.undo.TimeSearch;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.List;

/** Finds the last revision before a whole second in the changes of a chain. Used once. */
final class MomentSearch {
  private final BackupFiles files;
  private final Chain chain;
  private final Instant moment;
  private final TimeSearch times;

  /**
   * @param precedesUnknown whether the next revision has no time, and so may be earlier, too
   */
  private record Reached(long revision, boolean precedesUnknown) {}

  /**
   * The cluster had reached the base of {@code chain} at {@code moment}, and not passed its end.
   */
  MomentSearch(BackupFiles files, Chain chain, Instant moment) {
    this.files = files;
    this.chain = chain;
    this.moment = moment;
    Instant now = Collections.max(List.of(Instant.now(), chain.last().time()));
    this.times = new TimeSearch(moment.getEpochSecond(), now.getEpochSecond());
  }

  /**
   * The revision. Blocks.
   *
   * @throws BackupException if the times of the revisions do not decide
   */
  long revision() throws IOException {
    Reached last = new Reached(chain.base().revision(), false);
    // A later part may show that a clock was wrong, so all are read.
    for (BackupPart part : chain.changes()) {
      if (!part.isIdle()) {
        Reached reached = reached(part);
        last =
            reached.revision() > part.after() || last.revision() == part.after() ? reached : last;
      }
    }
    if (times.isContradicted()) {
      throw unknown("a clock was set back", chain.base().revision(), chain.revision());
    }
    long next =
        chain.parts().stream()
            .filter(part -> !part.time().isBefore(moment))
            .findFirst()
            .orElse(chain.last())
            .revision();
    if (last.precedesUnknown() && last.revision() != next) {
      throw unknown(
          "some revisions have no time", last.revision(), Math.max(next, last.revision()));
    }
    return last.revision();
  }

  private BackupException unknown(String why, long first, long last) {
    return new BackupException(
        "the revision of %s is unknown, since %s; give a revision from %d to %d instead"
            .formatted(moment, why, first, last));
  }

  /**
   * The last revision up to the end of {@code part} that is known to precede the moment. The times
   * of its revisions count for more than its own, which is by another clock.
   */
  private Reached reached(BackupPart part) throws IOException {
    try (PartReader changes = files.read(part)) {
      List<TimeMark> marks = changes.head().map(PartHead::times).orElse(List.of());
      marks.forEach(times::add);
      long known = part.after();
      for (int i = 0; i < marks.size(); i++) {
        TimeMark mark = marks.get(i);
        if (!times.isKnown(mark)) {
          continue;
        }
        Instant second = Instant.ofEpochSecond(mark.unixSeconds());
        if (!second.isBefore(moment)) {
          return new Reached(
              known,
              known < mark.revision() - 1
                  || second.isAfter(part.time().plus(Backup.CLOCK_SKEW_MAX)));
        }
        known = i + 1 < marks.size() ? marks.get(i + 1).revision() - 1 : part.revision();
      }
      if (!part.time().isAfter(moment)) {
        return new Reached(part.revision(), false);
      }
      return marks.isEmpty() ? polled(part, changes) : new Reached(known, known < part.revision());
    }
  }

  /** The same by the moments that earlier releases have noted. */
  private Reached polled(BackupPart part, PartReader changes) throws IOException {
    long before = part.after();
    for (var next = changes.next(); next.isPresent(); next = changes.next()) {
      if (next.get() instanceof HistoryRecord.Moment noted) {
        if (noted.millis() > moment.toEpochMilli()) {
          return new Reached(before, before < noted.revision());
        }
        before = noted.revision();
      }
    }
    return new Reached(before, before < part.revision());
  }
}
