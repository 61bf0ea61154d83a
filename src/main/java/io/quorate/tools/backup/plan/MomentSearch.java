package io.quorate.tools.backup.plan;

import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import io.quorate.core.undo.TimeSearch;
import io.quorate.tools.backup.Backup;
import io.quorate.tools.backup.BackupPart;
import io.quorate.tools.backup.Chain;
import io.quorate.tools.backup.PartHead;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.stream.Stream;

/** Finds the last revision before a whole second in the changes of a chain. Used once. */
final class MomentSearch {
  private final Heads heads;
  private final Request request;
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
  MomentSearch(Heads heads, Request request, Chain chain, Instant moment, Instant now) {
    this.heads = heads;
    this.request = request;
    this.chain = chain;
    this.moment = moment;
    Instant latest = Collections.max(List.of(now, chain.last().time()));
    this.times = new TimeSearch(moment.getEpochSecond(), latest.getEpochSecond());
  }

  /**
   * The revision.
   *
   * @throws Refusal if the times of the revisions do not decide
   */
  long revision() throws IOException {
    Reached last = new Reached(chain.base().revision(), false);
    // A later part may show that a clock was wrong, so all are read.
    List<BackupPart> changes = chain.changes().stream().filter(part -> !part.isIdle()).toList();
    heads.of(changes);
    for (BackupPart part : changes) {
      Reached reached = reached(part);
      last = reached.revision() > part.after() || last.revision() == part.after() ? reached : last;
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

  private Refusal unknown(String why, long first, long last) {
    return new Refusal(
        "%s has a revision from %d to %d, but it is unknown which, since %s"
            .formatted(moment, first, last, why),
        Stream.of(first, last)
            .map(at -> request.at(new Request.Revision(at), chain.last()))
            .toList());
  }

  /**
   * The last revision up to the end of {@code part} that is known to precede the moment. The times
   * of its revisions count for more than its own, which is by another clock.
   */
  private Reached reached(BackupPart part) throws IOException {
    List<TimeMark> marks = heads.of(part).map(PartHead::times).orElse(List.of());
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
            known < mark.revision() - 1 || second.isAfter(part.time().plus(Backup.CLOCK_SKEW_MAX)));
      }
      known = i + 1 < marks.size() ? marks.get(i + 1).revision() - 1 : part.revision();
    }
    if (!part.time().isAfter(moment)) {
      return new Reached(part.revision(), false);
    }
    return marks.isEmpty() ? polled(part) : new Reached(known, known < part.revision());
  }

  /** The same by the moments that earlier releases have noted. */
  private Reached polled(BackupPart part) throws IOException {
    NavigableMap<Instant, Long> noted = heads.contents.moments(part);
    long before = noted.headMap(moment, true).values().stream().reduce(part.after(), Math::max);
    long after = noted.tailMap(moment, false).values().stream().reduce(part.revision(), Math::min);
    return new Reached(before, before < after);
  }
}
