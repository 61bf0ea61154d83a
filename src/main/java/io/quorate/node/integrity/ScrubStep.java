package io.quorate.node.integrity;

import io.quorate.base.Bytes;
import io.quorate.base.Digest;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.storage.lmdb.CorruptStoreException;
import org.jspecify.annotations.Nullable;

/**
 * What one step of the scrub has read. A step is a function of the view alone, and may end within a
 * main revision. Where a step over revisions ends depends only on their rows, so members with equal
 * rows compute equal steps.
 *
 * @param end where the next step begins; with a finding, just before the damaged row
 * @param more whether the table has rows from {@code end} on
 * @param digest the digest of the revisions that were read; 0 for keys, which members cannot
 *     compare, since their checkpoints differ
 * @param finding what is damaged; null if nothing is
 */
public record ScrubStep(Position end, boolean more, long digest, @Nullable Finding finding) {
  /** The rows that one step reads, in a few milliseconds. */
  static final int ROWS_MAX = 1_000;

  /** The bytes of rows after which a step ends. */
  static final long BYTES_MAX = 1L << 20;

  /** Where a step begins. */
  public sealed interface Position {}

  /** At the first key that is not below {@code from}. */
  public record Keys(Bytes from) implements Position {}

  /** At the first row after the revision {@code after}. */
  public record Revisions(Revision after) implements Position {}

  /**
   * Damage in a store.
   *
   * @param what the damage, in one line
   * @param derived whether it is in a table that follows from the revisions
   */
  public record Finding(String what, boolean derived) {}

  /** Reads one step at {@code from}, and no revision after {@code last}. */
  static ScrubStep read(DiskView view, Position from, Revision last) {
    return from instanceof Keys keys
        ? readKeys(view, keys)
        : readRevisions(view, (Revisions) from, last);
  }

  private static ScrubStep readKeys(DiskView view, Keys from) {
    Keys end = from;
    boolean derived = true;
    try (DiskView.KeyCursor cursor = view.keys(from.from(), null)) {
      long bytes = 0;
      for (int rows = 0; cursor.next(); rows++) {
        if (rows >= ROWS_MAX || bytes >= BYTES_MAX) {
          return new ScrubStep(end, true, 0, null);
        }
        Bytes key = cursor.row(false).key();
        // A large value is only in the table of revisions.
        derived = false;
        bytes += cursor.row(true).countedBytes();
        derived = true;
        end = new Keys(KeyRange.successor(key));
      }
      return new ScrubStep(end, false, 0, null);
    } catch (RuntimeException e) {
      return new ScrubStep(end, true, 0, findingOf(e, derived));
    }
  }

  private static ScrubStep readRevisions(DiskView view, Revisions from, Revision last) {
    Revision end = from.after();
    Digest digest = new Digest(0);
    try (DiskView.RevisionCursor cursor = view.revisions(end.next())) {
      long bytes = 0;
      for (int rows = 0; cursor.next() && cursor.main() <= last.main(); rows++) {
        RevisionRow row = cursor.row();
        if (last.isBefore(row.revision())) {
          break;
        }
        if (rows >= ROWS_MAX || bytes >= BYTES_MAX) {
          return new ScrubStep(new Revisions(end), true, digest.value(), null);
        }
        Finding finding = checkKey(view, row);
        if (finding != null) {
          return new ScrubStep(new Revisions(end), true, 0, finding);
        }
        row.addTo(digest);
        bytes += row.countedBytes();
        end = row.revision();
      }
      return new ScrubStep(new Revisions(end), false, digest.value(), null);
    } catch (RuntimeException e) {
      return new ScrubStep(new Revisions(end), true, 0, findingOf(e, false));
    }
  }

  /** Compares the row of a revision with that of its key: both were written together. */
  private static @Nullable Finding checkKey(DiskView view, RevisionRow row) {
    RevisionRow newest;
    try {
      newest = view.newest(row.key(), false);
    } catch (CorruptStoreException e) {
      return findingOf(e, true);
    }
    if (newest == null || newest.revision().isBefore(row.revision())) {
      return new Finding("key " + row.key() + " lacks its row at revision " + row.revision(), true);
    }
    if (newest.revision().equals(row.revision()) && !row.equals(view.newest(row.key()))) {
      // Both checksums are right, so only other members can tell which of the two rows is.
      return new Finding(
          "key " + row.key() + " differs from its row at revision " + row.revision(), false);
    }
    return null;
  }

  private static Finding findingOf(RuntimeException failure, boolean derived) {
    String corruption = CorruptStoreException.reason(failure);
    if (corruption == null) {
      throw failure;
    }
    return new Finding(corruption, derived);
  }
}
