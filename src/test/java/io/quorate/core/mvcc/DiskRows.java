package io.quorate.core.mvcc;

import java.util.ArrayList;
import java.util.List;

/** Reads all rows of a store, in the order of their revisions. */
public final class DiskRows {
  private DiskRows() {}

  public static List<RevisionRow> of(DiskView view) {
    List<RevisionRow> rows = new ArrayList<>();
    try (DiskView.RevisionCursor cursor = view.revisions(0)) {
      while (cursor.next()) {
        rows.add(cursor.row());
      }
    }
    return rows;
  }

  public static List<RevisionRow> of(TestDisk disk) {
    try (DiskView view = disk.openView()) {
      return of(view);
    }
  }
}
