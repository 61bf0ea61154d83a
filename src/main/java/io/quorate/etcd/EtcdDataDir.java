package io.quorate.etcd;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.apply.CommandCodec.DecodedCommand;
import io.quorate.apply.StateMachine;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.bbolt.BoltCursor;
import io.quorate.bbolt.BoltException;
import io.quorate.bbolt.BoltFile;
import io.quorate.lmdb.BadSnapshotException;
import io.quorate.lmdb.SnapshotFile;
import io.quorate.lmdb.StoreBuilder;
import io.quorate.node.store.InitialStore;
import io.quorate.node.store.StoppedStore;
import io.quorate.server.datadir.StoreSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The data directory of a stopped member of etcd 3.5, 3.6 or 3.7, as the source of a member's
 * store: its store, and the committed entries of its log that the store does not contain.
 *
 * @param path the data directory
 */
public record EtcdDataDir(Path path) implements StoreSource {

  @Override
  public Opened open(Progress progress) throws IOException {
    Path member = path.resolve("member");
    Path db = member.resolve("snap").resolve("db");
    if (!Files.isRegularFile(db)) {
      throw new BadSnapshotException(path + " is not a data directory of etcd: it has no " + db);
    }
    BoltFile store = openStore(db);
    try {
      BackendImport.Position position = BackendImport.positionIn(store);
      EtcdLog log = EtcdLog.open(member.resolve("wal"), position.index());
      return new OpenDir(path, db, store, log, log.committed(countVoters(store) == 1));
    } catch (IOException e) {
      store.close();
      throw e;
    }
  }

  private static BoltFile openStore(Path db) throws IOException {
    try {
      return BoltFile.open(db, Files.size(db));
    } catch (BoltException e) {
      throw new BadSnapshotException(String.valueOf(e.getMessage()));
    }
  }

  private static int countVoters(BoltFile store) throws IOException {
    int voters = 0;
    BoltCursor members = store.bucket("members");
    while (members.next()) {
      voters += members.value().utf8().contains("\"isLearner\":true") ? 0 : 1;
    }
    return voters;
  }

  private record OpenDir(Path path, Path db, BoltFile store, EtcdLog log, long committed)
      implements Opened {
    @Override
    public Bytes writeTo(Path dir, Progress progress) throws IOException {
      long bytes = store.pagesBytes();
      Bytes digest;
      try (SnapshotFile whole = SnapshotFile.open(db)) {
        digest = whole.digest(false, read -> progress.copied(read, 2 * bytes));
      }
      try {
        try (StoreBuilder builder = new StoreBuilder(dir, InitialStore.MAP_BYTES)) {
          new BackendImport(store, builder, read -> progress.copied(bytes + read, 2 * bytes)).run();
        }
        applyLog(dir);
      } catch (BoltException | InvalidProtocolBufferException | IllegalArgumentException e) {
        throw new BadSnapshotException("cannot import " + path + ": " + e.getMessage());
      }
      return new ByteWriter(64).putRaw(digest).putLong(committed).toBytes();
    }

    private void applyLog(Path dir) throws IOException {
      try (StoppedStore target = StoppedStore.open(dir)) {
        log.replay(committed, entry -> target.apply(machine -> apply(machine, entry)));
        target.checkpoint();
      }
    }

    private static void apply(StateMachine machine, EtcdLog.Entry entry) {
      DecodedCommand command = entry.normal() ? RaftRequestCodec.decode(entry.data()) : null;
      if (command == null) {
        machine.applyNoOp(entry.index(), entry.term());
      } else {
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
