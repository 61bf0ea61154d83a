package io.quorate.core.undo;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The versions that a span of writes has retired. Immutable. */
public interface UndoSegment {
  /**
   * The writes from {@code from} up to, but without, {@code to}.
   *
   * @param times their {@linkplain TimeMark#encode encoded} marks; the first is that of {@code
   *     from}
   * @param excluded the prefixes that were left out
   * @param evicted the result of {@link Evictions}
   * @param hasLeases false up to 0.6.0, which omitted the versions with a lease
   */
  record Span(
      Revision from,
      Revision to,
      Bytes times,
      List<Bytes> excluded,
      Map<Bytes, Evictions.Last> evicted,
      Shrinkage shrinkage,
      boolean hasLeases) {
    /** This span and the one that follows it. */
    public Span plus(Span next) {
      List<TimeMark> marks = new ArrayList<>(TimeMark.decode(times));
      marks.addAll(TimeMark.decode(next.times));
      return new Span(
              from,
              next.to,
              TimeMark.encode(marks),
              excluded,
              evicted,
              shrinkage.plus(next.shrinkage),
              hasLeases && next.hasLeases)
          .withEvicted(next.evicted);
    }

    /** This span with further evictions. */
    public Span withEvicted(Map<Bytes, Evictions.Last> more) {
      Evictions all = new Evictions();
      evicted.forEach(all::add);
      more.forEach(all::add);
      return new Span(from, to, times, excluded, all.byPrefix(), shrinkage, hasLeases);
    }
  }

  /** The writes that it covers. */
  Span span();

  /**
   * Passes the entries from the key {@code from} on to {@code visitor}, in {@link Retired#ORDER},
   * until it returns false.
   */
  void scan(Bytes from, Predicate<Retired> visitor);
}
