package io.quorate.node.raft;

import io.quorate.base.Check;
import io.quorate.core.raft.Ready;
import io.quorate.core.raft.SnapshotMeta;
import io.quorate.node.apply.ApplyActor;
import io.quorate.storage.lmdb.StoreImport;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * The received snapshots, and the one that is being installed. The core may accept a snapshot some
 * time after it was received. So it is kept until the core rejects it, or the state machine has
 * reached its index. Used by the RaftActor's thread.
 */
final class SnapshotInstall {
  private final ActorRef<ApplyActor.Command> apply;
  private final Executor closer;
  private final TreeMap<Long, StoreImport> contents = new TreeMap<>();
  private Ready.@Nullable Persist installing;
  private @Nullable SnapshotMeta repairing;

  /**
   * @param apply replaces the store
   * @param closer deletes the files of dropped snapshots, which may be large
   */
  SnapshotInstall(ActorRef<ApplyActor.Command> apply, Executor closer) {
    this.apply = apply;
    this.closer = closer;
  }

  /** A snapshot was received; it replaces an earlier one of the same index. */
  void arrived(long index, StoreImport content) {
    StoreImport earlier = contents.put(index, content);
    if (earlier != null) {
      close(earlier);
    }
  }

  /**
   * Installs the snapshot of {@code persist}, first in the store and then in the log. After a crash
   * in between, the store is marked as just installed, so that recovery resets the log instead of
   * reporting that it was lost.
   */
  void install(Ready.Persist persist, SnapshotMeta meta) {
    StoreImport content = contents.remove(meta.index());
    Check.that(content != null, "snapshot %d has no content", meta.index());
    installing = persist;
    apply.tell(new ApplyActor.Install(Objects.requireNonNull(content)));
  }

  /**
   * Installs the snapshot {@code meta} in the store alone: the log contains the entries after it.
   * Does nothing if another snapshot is being installed.
   */
  void repair(SnapshotMeta meta) {
    StoreImport content = isInstalling() ? null : contents.remove(meta.index());
    if (content == null) {
      dropUpTo(meta.index());
    } else {
      repairing = meta;
      apply.tell(new ApplyActor.Install(content));
    }
  }

  /** The snapshot that was installed in the store alone; null if it was installed in both. */
  @Nullable SnapshotMeta repaired() {
    SnapshotMeta meta = repairing;
    repairing = null;
    if (meta != null) {
      dropUpTo(meta.index());
    }
    return meta;
  }

  boolean isInstalling() {
    return installing != null || repairing != null;
  }

  /** The store contains the snapshot at {@code index}; returns what is to be written to the log. */
  Ready.Persist installed(long index) {
    Ready.Persist persist = Objects.requireNonNull(installing);
    SnapshotMeta meta = Objects.requireNonNull(persist.snapshot());
    Check.that(meta.index() == index, "installed %d instead of %d", index, meta.index());
    installing = null;
    dropUpTo(index);
    return persist;
  }

  /** The core has rejected the snapshot at {@code index}. */
  void drop(long index) {
    StoreImport content = contents.remove(index);
    if (content != null) {
      close(content);
    }
  }

  private void close(StoreImport content) {
    closer.execute(content::close);
  }

  /** Drops the snapshots up to {@code index}. */
  void dropUpTo(long index) {
    if (contents.isEmpty()) {
      return;
    }
    Map<Long, StoreImport> old = contents.headMap(index, true);
    old.values().forEach(this::close);
    old.clear();
  }
}
