package io.quorate.core.mvcc;

import io.quorate.base.Check;

/**
 * The history between two revisions, as fingerprints. A reader who has the keys of {@code start},
 * and has received writes with the fingerprint {@code changes}, has the keys of {@code end}.
 *
 * @param start the keys before the first write
 * @param revision the last revision
 * @param end the keys at that revision
 * @param changes the writes, joined by {@link Fingerprint#then}
 * @param largestRevisionBytes an estimate of the heap that the writes of the largest revision take
 */
public record HistoryProof(
    Fingerprint start,
    long revision,
    Fingerprint end,
    Fingerprint changes,
    long largestRevisionBytes) {

  /**
   * Reads the writes after revision {@code after}, up to and including {@code to}, and the pairs
   * that they have superseded.
   *
   * @param start the fingerprint of {@code view} at {@code after}, which is not compacted
   */
  public static HistoryProof of(StoreView view, long after, Fingerprint start, long to) {
    Check.that(view.compacted() <= after && after <= to, "no history from %d to %d", after, to);
    Walk walk = new Walk(view, start);
    view.forEachRow(Revision.firstOf(after + 1), true, row -> row.main() <= to && walk.add(row));
    return new HistoryProof(start, to, walk.keys, walk.changes, walk.largestBytes);
  }

  private static final class Walk {
    private final StoreView view;
    private Fingerprint keys;
    private Fingerprint changes = Fingerprint.EMPTY;
    private long revision;
    private long revisionBytes;
    private long largestBytes;

    Walk(StoreView view, Fingerprint start) {
      this.view = view;
      this.keys = start;
    }

    boolean add(RevisionRow row) {
      Fingerprint written = Fingerprint.of(row.kv());
      changes = changes.then(written);
      if (!row.isTombstone()) {
        keys = keys.plus(written);
      }
      Revision previous = row.previous();
      RevisionRow superseded = previous == null ? null : view.at(previous);
      if (superseded != null && !superseded.isTombstone()) {
        keys = keys.minus(Fingerprint.of(superseded.kv()));
      }
      revisionBytes = row.kv().heapBytes() + (row.main() == revision ? revisionBytes : 0);
      revision = row.main();
      largestBytes = Math.max(largestBytes, revisionBytes);
      return true;
    }
  }
}
