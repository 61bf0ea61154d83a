package io.quorate.core.undo;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionTimes;
import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The segments that precede a view of the store, and what they cover. For one thread.
 *
 * <p>A read takes what it needs from the store first, and is completed with this view later, so
 * that a slow file keeps no transaction of the store open.
 */
public final class UndoView {
  /** The revisions from {@code first} to {@code last}, whose retired versions are missing. */
  public record Gap(long first, long last) {}

  private final List<UndoSegment> segments;
  private final long compacted;
  private final List<Bytes> excluded;
  private final Map<Revision, List<TimeMark>> marks = new TreeMap<>();

  /**
   * @param segments oldest first
   * @param compacted the compact revision of the store's view
   * @param excluded prefixes that are not read, even if a segment has them
   */
  public UndoView(List<? extends UndoSegment> segments, long compacted, List<Bytes> excluded) {
    this.segments =
        segments.stream()
            .filter(segment -> segment.span().from().main() <= compacted)
            .filter(segment -> segment.span().from().isBefore(segment.span().to()))
            .map(UndoSegment.class::cast)
            .toList();
    this.compacted = Math.max(compacted, KvStore.FIRST_REVISION);
    this.excluded = excluded;
  }

  /** The oldest revision that can be read. */
  public long firstRevision() {
    return segments.isEmpty() ? compacted : lastBefore(segments.get(0).span().from());
  }

  private static long lastBefore(Revision write) {
    return write.sub() == 0 ? write.main() - 1 : write.main();
  }

  /** The gaps above {@code revision}, oldest first. */
  public List<Gap> gapsAfter(long revision) {
    List<Gap> gaps = new ArrayList<>();
    Revision reached = Revision.firstOf(firstRevision() + 1);
    for (UndoSegment segment : segments) {
      Revision from = segment.span().from();
      if (reached.isBefore(from)) {
        gaps.add(new Gap(reached.main(), lastBefore(from)));
      }
      reached = segment.span().to();
    }
    if (reached.main() <= compacted) {
      gaps.add(new Gap(reached.main(), compacted));
    }
    return gaps.stream().filter(gap -> gap.last() > revision).toList();
  }

  /** The prefixes with some of {@code keys} whose changes above {@code revision} are missing. */
  public List<Bytes> excludedAfter(long revision, KeyRange keys) {
    return Stream.concat(
            excluded.stream(),
            after(revision).stream().flatMap(each -> each.span().excluded().stream()))
        .filter(prefix -> revision < compacted)
        .filter(prefix -> overlaps(prefix, keys))
        .distinct()
        .toList();
  }

  /** The prefixes with some of {@code keys} that are complete only from a later revision on. */
  public Map<Bytes, Evictions.Last> evictedAfter(long revision, KeyRange keys) {
    Evictions found = new Evictions();
    for (UndoSegment segment : after(revision)) {
      segment
          .span()
          .evicted()
          .forEach((prefix, last) -> {
            long until = Math.min(last.revision(), compacted);
            long deletion = last.deletion() > revision ? Math.min(last.deletion(), until) : 0;
            if (revision < until && overlaps(prefix, keys)) {
              found.add(prefix, new Evictions.Last(until, deletion));
            }
          });
    }
    return found.byPrefix();
  }

  /** Whether the keys that had a lease at {@code revision} are known. */
  public boolean hasLeasesAt(long revision) {
    return after(revision).stream().allMatch(segment -> segment.span().hasLeases());
  }

  /** Such a prefix reveals no name outside {@code keys}. */
  private static boolean overlaps(Bytes prefix, KeyRange keys) {
    return keys.contains(prefix) || keys.from().startsWith(prefix);
  }

  /** The segments with writes above {@code revision}, newest first. */
  List<UndoSegment> after(long revision) {
    List<UndoSegment> found = new ArrayList<>(segments);
    found.removeIf(segment -> !Revision.firstOf(revision + 1).isBefore(segment.span().to()));
    Collections.reverse(found);
    return found;
  }

  /** Passes the entries of {@code keys} to {@code visitor}, until it returns false. */
  void scan(UndoSegment segment, KeyRange keys, Predicate<Retired> visitor) {
    segment.scan(
        keys.from(),
        entry -> keys.contains(entry.key()) && (isHidden(entry) || visitor.test(entry)));
  }

  private boolean isHidden(Retired entry) {
    return entry.until() > compacted
        || (!excluded.isEmpty() && excluded.stream().anyMatch(entry.key()::startsWith));
  }

  /** The time of a compacted revision, or {@link RevisionTimes#UNKNOWN}. */
  public long secondsOf(long revision) {
    for (UndoSegment segment : segments) {
      UndoSegment.Span span = segment.span();
      if (span.from().main() <= revision && Revision.firstOf(revision).isBefore(span.to())) {
        List<TimeMark> known =
            marks.computeIfAbsent(span.from(), any -> TimeMark.decode(span.times()));
        int at =
            Collections.binarySearch(
                known, new TimeMark(revision, 0), Comparator.comparingLong(TimeMark::revision));
        return known.get(at >= 0 ? at : -at - 2).unixSeconds();
      }
    }
    return RevisionTimes.UNKNOWN;
  }

  /** Passes the marks below the compact revision to {@code visitor}, in order. */
  public void forEachMark(Consumer<TimeMark> visitor) {
    for (int i = 0; i < segments.size(); i++) {
      UndoSegment.Span span = segments.get(i).span();
      TimeMark.decode(span.times()).stream()
          .filter(mark -> mark.revision() < compacted)
          .forEach(visitor);
      long next = i + 1 < segments.size() ? segments.get(i + 1).span().from().main() : compacted;
      if (span.to().main() < next) {
        visitor.accept(new TimeMark(span.to().main(), RevisionTimes.UNKNOWN));
      }
    }
  }

  /** The first known time of a compacted revision, or {@link RevisionTimes#UNKNOWN}. */
  public long firstSeconds() {
    return segments.stream()
        .flatMap(segment -> TimeMark.decode(segment.span().times()).stream())
        .map(TimeMark::unixSeconds)
        .filter(time -> time != RevisionTimes.UNKNOWN)
        .findFirst()
        .orElse(RevisionTimes.UNKNOWN);
  }
}
