package io.quorate.core.statemachine;

import io.quorate.base.Ancestry;
import io.quorate.base.Ancestry.Fork;
import io.quorate.base.Bytes;
import io.quorate.base.Check;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.RevisionTimes;
import io.quorate.core.mvcc.StoreView;
import io.quorate.core.mvcc.SystemTable;

/** The {@link Ancestry} in the store. Every timeline begins with {@link #fork}. */
public final class AncestryTable {
  private static final Bytes KEY = Bytes.utf8("ancestry");

  /** The timeline of a snapshot, from its import until {@link #withImportedParent}. */
  private static final Bytes IMPORTED = Bytes.utf8("imported-timeline");

  private AncestryTable() {}

  /** The ancestry in {@code view}. */
  public static Ancestry read(StoreView view) {
    return view.firstTableRow(SystemTable.META, KEY, KEY)
        .map(Ancestry::decode)
        .orElse(Ancestry.NONE);
  }

  /** The ancestry of a checkpoint. */
  public static Ancestry read(DiskView disk) {
    return disk.get(SystemTable.META, KEY).map(Ancestry::decode).orElse(Ancestry.NONE);
  }

  /** Writes the ancestry of a snapshot of {@code timeline}, which is being restored. */
  static void importInto(KvStore store, Ancestry ancestry, long timeline) {
    store.putTable(SystemTable.META, KEY, ancestry.encode());
    store.putTable(SystemTable.META, IMPORTED, Bytes.ofLong(timeline));
  }

  /**
   * Gives {@code fork} the timeline of the imported snapshot on {@code disk}, if it lacks a parent.
   * Removes that note from {@code store}.
   */
  public static Fork withImportedParent(Fork fork, DiskView disk, KvStore store) {
    store.putTable(SystemTable.META, IMPORTED, null);
    long imported =
        disk.get(SystemTable.META, IMPORTED).map(row -> row.longAt(0)).orElse(Ancestry.UNKNOWN);
    return new Fork(
        fork.timeline(),
        fork.cluster(),
        fork.parent() == Ancestry.UNKNOWN ? imported : fork.parent(),
        fork.revision(),
        fork.firstRevision(),
        fork.time(),
        fork.cause());
  }

  /**
   * Records {@code fork}, within a batch of {@code store}, which is at its revision. If it skips
   * revisions, all before its first one are compacted, so that clients list their keys again, and
   * no earlier time finds that revision.
   */
  public static void fork(KvStore store, Fork fork) {
    Check.that(
        fork.revision() == store.revision(),
        "a fork at %d of a store at %d",
        fork.revision(),
        store.revision());
    store.putTable(SystemTable.META, KEY, read(store.view()).with(fork).encode());
    if (fork.skips()) {
      RevisionTimes.stamp(store, RevisionTimes.UNKNOWN);
      RevisionTimes.stamp(store, fork.time().getEpochSecond());
      store.skipTo(fork.firstRevision());
    }
  }
}
