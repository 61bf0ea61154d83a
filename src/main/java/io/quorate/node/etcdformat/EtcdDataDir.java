package io.quorate.node.etcdformat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.core.statemachine.ClusterVersion;
import io.quorate.node.datadir.MemberIdentity;
import io.quorate.node.datadir.StoreSource;
import io.quorate.node.etcdformat.bbolt.BoltException;
import io.quorate.node.etcdformat.bbolt.BoltFile;
import io.quorate.node.store.StoppedStore;
import io.quorate.platform.files.FileErrors;
import io.quorate.platform.files.Volume;
import io.quorate.storage.lmdb.BadSnapshotException;
import io.quorate.storage.lmdb.SnapshotFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * The data directory of a stopped member of etcd 3.5, 3.6 or 3.7, as the source of a member's
 * store: its store, and all entries of its log that the store does not contain. An entry that the
 * member does not know to be committed may still have been acknowledged.
 *
 * @param path the data directory
 * @param walDir the directory of the log, if etcd ran with {@code --wal-dir}
 */
public record EtcdDataDir(Path path, Optional<Path> walDir) implements StoreSource {

  @Override
  public Opened open(Progress progress) throws IOException {
    return openFiles(false);
  }

  /**
   * Opens the store and the log, and checks that they belong together.
   *
   * @param isLive whether etcd may be running; then they can be inspected, but not converted
   */
  OpenDir openFiles(boolean isLive) throws IOException {
    Path db = path.resolve("member").resolve("snap").resolve("db");
    if (Files.notExists(db)) {
      throw new BadSnapshotException(path + " is not an etcd data directory: it has no " + db);
    }
    try {
      BoltFile store = isLive ? BoltFile.openLive(db) : BoltFile.open(db, Files.size(db));
      try {
        return openLog(db, store, isLive);
      } catch (IOException | RuntimeException e) {
        store.close();
        throw e;
      }
    } catch (BoltException e) {
      throw new BadSnapshotException(
          e.getMessage()
              + (Files.notExists(db.resolveSibling("../wal"))
                  ? "; for a snapshot, remove the directory and run"
                      + " \"quorate utl snapshot restore\""
                  : ""));
    } catch (FileSystemException e) {
      throw new BadSnapshotException(
          "cannot read "
              + e.getFile()
              + ": "
              + FileErrors.reason(e)
              + (e instanceof AccessDeniedException ? "; run as the user that runs etcd" : ""));
    }
  }

  private OpenDir openLog(Path db, BoltFile store, boolean isLive) throws IOException {
    BackendImport.Position applied = BackendImport.positionIn(store);
    Path dir = walDir.orElse(path.resolve("member").resolve("wal"));
    EtcdLog log = EtcdLog.open(dir, applied.index(), isLive);
    try {
      // etcd 3.4 stores no term, and its restore leaves that of the former cluster.
      if (log.isRestored()) {
        applied = new BackendImport.Position(applied.index(), log.appliedTerm());
      }
      // An idle etcd may not commit its backend until it stops.
      long last = Math.max(applied.index(), isLive ? log.lastIndex() : 0);
      Optional<RaftSnapshot> snapshot = RaftSnapshot.newest(db.resolveSibling(""), log, last);
      // A restore by an earlier version keeps the storage version of its snapshot.
      boolean usesV2 =
          log.isRestored()
              || !BackendImport.readAll(store, "meta").containsKey("storageVersion")
              || BackendImport.clusterVersionIn(store).matches("3\\.[45]\\..*");
      EtcdMembership membership = EtcdMembership.read(store, snapshot, usesV2);
      List<String> ids =
          membership.members().stream().map(member -> MemberIdentity.hex(member.id())).toList();
      if (!ids.isEmpty() && !membership.knows(log.member())) {
        throw new BadSnapshotException(
            "the log in %s is that of member %s, but the store in %s has the members %s"
                .formatted(dir, MemberIdentity.hex(log.member()), path, String.join(", ", ids)));
      }
      if (applied.term() != 0 && log.appliedTerm() != 0 && applied.term() != log.appliedTerm()) {
        throw new BadSnapshotException(
            "the log in %s has entry %d of term %d, but the store in %s has term %d"
                .formatted(dir, applied.index(), log.appliedTerm(), path, applied.term()));
      }
      boolean hasV2Keys = usesV2 && snapshot.filter(RaftSnapshot::hasV2Keys).isPresent();
      return new OpenDir(path, db, store, applied, log, membership, hasV2Keys);
    } catch (IOException | RuntimeException e) {
      log.close();
      throw e;
    }
  }

  record OpenDir(
      Path path,
      Path db,
      BoltFile store,
      BackendImport.Position applied,
      EtcdLog log,
      EtcdMembership membership,
      boolean hasV2Keys)
      implements Opened {
    /** What an entry of the WAL is assumed to add to the store, as a multiple of its size. */
    private static final int ENTRY_GROWTH = 4;

    /** What the entries that the store does not contain will add to it. */
    long logBytes() {
      return ENTRY_GROWTH * log.unappliedBytes();
    }

    /** Entries of an earlier term may remain behind a snapshot that a leader has sent. */
    EtcdState.LogEnd last() {
      return Collections.max(
          List.of(
              new EtcdState.LogEnd(applied.term(), applied.index()),
              new EtcdState.LogEnd(log.lastTerm(), log.lastIndex())));
    }

    @Override
    public Bytes writeTo(Path dir, Progress progress) throws IOException {
      long bytes = store.pagesBytes();
      try {
        BackendImport.checkSpace(
            store, logBytes(), dir, Volume.of(dir), read -> progress.copied(read, bytes));
      } catch (BoltException | InvalidProtocolBufferException | IllegalArgumentException e) {
        throw damaged(e);
      }
      Bytes digest;
      try (SnapshotFile whole = SnapshotFile.open(db)) {
        digest = whole.digest(false, read -> progress.copied(read, 2 * bytes));
      }
      build(dir, /* compresses= */ true, read -> progress.copied(bytes + read, 2 * bytes));
      return new ByteWriter(64).putRaw(digest).putLong(last().index()).toBytes();
    }

    /** Writes the store with all entries of the log to {@code dir}. */
    void build(Path dir, boolean compresses, LongConsumer progress) throws IOException {
      try {
        BackendImport.write(store, dir, compresses, progress);
        try (StoppedStore target = StoppedStore.open(dir)) {
          boolean hasSameRules =
              BackendImport.clusterVersionIn(store).equals(ClusterVersion.SUPPORTED.withPatch());
          log.replay(last().index(), new LogReplay(target, hasSameRules)::apply);
          target.checkpoint();
        }
      } catch (BoltException | InvalidProtocolBufferException | IllegalArgumentException e) {
        throw damaged(e);
      }
    }

    private BadSnapshotException damaged(Exception e) {
      return new BadSnapshotException("cannot import " + path + ": " + e.getMessage());
    }

    @Override
    public void close() throws IOException {
      log.close();
      store.close();
    }
  }
}
