package io.quorate.node.integrity;

import io.quorate.base.Bytes;
import io.quorate.base.VerificationCursor;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.statemachine.StoreMeta;
import java.util.Optional;

/**
 * Finds out whether a copy of a store's file mixes several commits. A running member reuses pages
 * while the file is copied, and their rows have valid checksums. Blocks.
 */
final class StoreCopyCheck {
  private StoreCopyCheck() {}

  /** The first contradiction among the rows; empty if there is none. */
  static Optional<String> contradiction(
      StoreMeta meta, DiskView view, VerificationCursor bookmark) {
    // The check of a copy is never resumed, so it only shows that it advances.
    bookmark.beginScan();
    Revision last = Revision.START;
    try (DiskView.RevisionCursor cursor = view.revisions(0)) {
      while (cursor.next()) {
        Revision next = cursor.row().revision();
        if (!last.isBefore(next)) {
          return Optional.of("revision " + next + " follows " + last);
        }
        last = next;
        bookmark.reached(last.main(), meta.revision(), Bytes.EMPTY);
      }
    }
    long end = Math.max(last.main(), Math.max(meta.compacted(), KvStore.FIRST_REVISION));
    // The rows of an unfinished entry have the next revision.
    if (end < meta.revision() || end > meta.revision() + 1) {
      return Optional.of("it is at revision " + meta.revision() + ", but its rows end at " + end);
    }
    bookmark.beginScan();
    Bytes before = Bytes.EMPTY;
    try (DiskView.KeyCursor cursor = view.keys(Bytes.EMPTY, null)) {
      while (cursor.next()) {
        RevisionRow row = cursor.row(false);
        if (row.key().compareTo(before) <= 0 || row.main() > end) {
          return Optional.of("key " + row.key() + " at revision " + row.main() + " is misplaced");
        }
        before = row.key();
        bookmark.reached(0, 0, before);
      }
    }
    return Optional.empty();
  }
}
