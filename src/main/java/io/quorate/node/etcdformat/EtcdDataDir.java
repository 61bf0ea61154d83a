package io.quorate.node.etcdformat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.core.statemachine.CommandCodec.DecodedCommand;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.node.datadir.MemberIdentity;
import io.quorate.node.datadir.StoreSource;
import io.quorate.node.etcdformat.bbolt.BoltException;
import io.quorate.node.etcdformat.bbolt.BoltFile;
import io.quorate.node.store.InitialStore;
import io.quorate.node.store.StoppedStore;
import io.quorate.platform.files.FileErrors;
import io.quorate.storage.lmdb.BadSnapshotException;
import io.quorate.storage.lmdb.SnapshotFile;
import io.quorate.storage.lmdb.StoreBuilder;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The data directory of a stopped member of etcd 3.5, 3.6 or 3.7, as the source of a member's
 * store: its store, and the committed entries of its log that the store does not contain.
 *
 * @param path the data directory
 * @param walDir the directory of the log, if etcd ran with {@code --wal-dir}
 * @param warnings receives lines for the user
 */
public record EtcdDataDir(Path path, Optional<Path> walDir, Consumer<String> warnings)
    implements StoreSource {

  @Override
  public Opened open(Progress progress) throws IOException {
    OpenDir dir = openFiles();
    long imported = Math.max(dir.applied().index(), dir.committed());
    if (dir.log().lastIndex() > imported) {
      warnings.accept(
          StoppedStore.leftOut(
              imported + 1, dir.log().lastIndex(), MemberIdentity.hex(dir.log().member())));
    }
    return dir;
  }

  /** Opens the store and the log, and checks that they belong together. */
  OpenDir openFiles() throws IOException {
    Path db = path.resolve("member").resolve("snap").resolve("db");
    if (Files.notExists(db)) {
      throw new BadSnapshotException(path + " is not an etcd data directory: it has no " + db);
    }
    try {
      BoltFile store = BoltFile.open(db, Files.size(db));
      try {
        return openLog(db, store);
      } catch (IOException e) {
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
      throw new BadSnapshotException("cannot read " + e.getFile() + ": " + FileErrors.reason(e));
    }
  }

  private OpenDir openLog(Path db, BoltFile store) throws IOException {
    BackendImport.Position position = BackendImport.positionIn(store);
    long applied = position.index();
    Map<String, Bytes> members = BackendImport.readAll(store, "members");
    Set<String> removed = BackendImport.readAll(store, "members_removed").keySet();
    Path dir = walDir.orElse(path.resolve("member").resolve("wal"));
    EtcdLog log = EtcdLog.open(dir, applied);
    String self = MemberIdentity.hex(log.member());
    if (!members.isEmpty() && !members.containsKey(self) && !removed.contains(self)) {
      log.close();
      throw new BadSnapshotException(
          "the log in %s is that of member %s, but the store in %s has the members %s"
              .formatted(dir, self, path, String.join(", ", members.keySet())));
    }
    // The store of etcd 3.4 has no term.
    if (position.term() != 0 && log.appliedTerm() != 0 && position.term() != log.appliedTerm()) {
      log.close();
      throw new BadSnapshotException(
          "the log in %s has entry %d of term %d, but the store in %s has term %d"
              .formatted(dir, applied, log.appliedTerm(), path, position.term()));
    }
    members.values().removeIf(member -> member.utf8().contains("\"isLearner\":true"));
    long committed = log.committed(members.keySet().equals(Set.of(self)));
    return new OpenDir(path, db, store, position, log, committed);
  }

  record OpenDir(
      Path path,
      Path db,
      BoltFile store,
      BackendImport.Position applied,
      EtcdLog log,
      long committed)
      implements Opened {
    @Override
    public Bytes writeTo(Path dir, Progress progress) throws IOException {
      long bytes = store.pagesBytes();
      Bytes digest;
      try (SnapshotFile whole = SnapshotFile.open(db)) {
        digest = whole.digest(false, read -> progress.copied(read, 2 * bytes));
      }
      build(dir, committed, read -> progress.copied(bytes + read, 2 * bytes));
      return new ByteWriter(64).putRaw(digest).putLong(committed).toBytes();
    }

    /** Writes the store with the entries up to {@code index} to {@code dir}. */
    void build(Path dir, long index, LongConsumer progress) throws IOException {
      try {
        try (StoreBuilder builder = new StoreBuilder(dir, InitialStore.MAP_BYTES)) {
          new BackendImport(store, builder, progress).run();
        }
        try (StoppedStore target = StoppedStore.open(dir)) {
          log.replay(index, entry -> target.apply(machine -> apply(machine, entry)));
          target.checkpoint();
        }
      } catch (BoltException | InvalidProtocolBufferException | IllegalArgumentException e) {
        throw new BadSnapshotException("cannot import " + path + ": " + e.getMessage());
      }
    }

    private static void apply(StateMachine machine, EtcdLog.Entry entry) {
      DecodedCommand command = entry.normal() ? RaftRequestCodec.decode(entry.data()) : null;
      if (command == null) {
        machine.applyNoOp(entry.index(), entry.term());
      } else {
        RaftRequestCodec.checkSameEffect(command.command(), machine.auth());
        machine.apply(entry.index(), entry.term(), command, null);
      }
    }

    @Override
    public void close() throws IOException {
      log.close();
      store.close();
    }
  }
}
