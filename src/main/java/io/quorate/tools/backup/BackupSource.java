package io.quorate.tools.backup;

import io.quorate.base.Bytes;
import io.quorate.core.auth.AuthState;
import io.quorate.node.datadir.SnapshotSource;
import io.quorate.node.datadir.StoreSource;
import io.quorate.node.store.RestoredHistory;
import io.quorate.platform.files.FileErrors;
import io.quorate.platform.files.MappedFiles;
import io.quorate.platform.files.SteadyOutput;
import io.quorate.storage.lmdb.BadSnapshotException;
import io.quorate.storage.lmdb.LmdbStore;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The store at one revision of a chain: the base with the changes up to that revision, or without
 * its own later ones.
 */
public final class BackupSource implements StoreSource {
  private final BackupFiles files;
  private final RestorePoint point;
  private final BackupPart users;
  private final List<BackupPart> changes;
  private final SnapshotSource base;
  private final Consumer<String> notes;
  private boolean compacts = true;
  private OptionalLong unknownTtl = OptionalLong.empty();

  /**
   * The store at {@code point}.
   *
   * @param users the backup whose users and roles it gets
   * @param base how the base is checked. Its file is used if {@link #copy} has put the base there;
   *     otherwise the base goes straight into the store
   * @param notes gets a line that says which users the store has
   */
  public BackupSource(
      BackupFiles files,
      RestorePoint point,
      BackupPart users,
      SnapshotSource base,
      Consumer<String> notes) {
    this(files, point, users, point.changes(), base, notes);
  }

  /** The same by way of {@code changes}, which may include all those without writes. */
  BackupSource(
      BackupFiles files,
      RestorePoint point,
      BackupPart users,
      List<BackupPart> changes,
      SnapshotSource base,
      Consumer<String> notes) {
    this.files = files;
    this.point = point;
    this.users = users;
    this.changes = changes;
    this.base = base;
    this.notes = notes;
  }

  /** Keeps the revisions that the cluster has compacted since the base, for a reader of keys. */
  BackupSource uncompacted() {
    compacts = false;
    return withUnknownTtl(OptionalLong.of(1));
  }

  /** Gives leases whose TTL the backups lack these {@code seconds}, instead of failing. */
  public BackupSource withUnknownTtl(OptionalLong seconds) {
    unknownTtl = seconds;
    return this;
  }

  @Override
  public Path path() {
    return base.path();
  }

  @Override
  public Opened open(Progress progress) {
    return new OpenBackup();
  }

  /** Copies the snapshot of {@code base} to the new file {@code to}. Blocks. */
  static void copy(BackupFiles files, BackupPart base, Path to, LongConsumer progress)
      throws BackupException {
    try (PartReader reader = files.read(base);
        FileChannel file = MappedFiles.create(to)) {
      reader.copyTo(new SteadyOutput(file), progress);
    } catch (BackupException e) {
      throw e;
    } catch (IOException e) {
      throw new BackupException("cannot write to " + to + ": " + FileErrors.reason(e), e);
    }
  }

  private final class OpenBackup implements Opened {
    /**
     * The digest also depends on the revision, the keys and the users: members that differ in them
     * form no cluster.
     */
    @Override
    public Bytes writeTo(Path dir, Progress progress) throws IOException {
      Bytes digest = writeBase(dir, progress).concat(Bytes.ofLong(point.revision()));
      try (RestoredHistory history = new RestoredHistory(dir)) {
        Optional<PartHead> head = files.head(point.chain().base());
        Optional<AuthState> auth = files.head(users).map(PartHead::auth);
        ChainReplay replay = new ChainReplay(files, point, history, head, auth);
        replay.run(changes, compacts, unknownTtl, bytes -> progress.copied(bytes, 0));
        notes.accept(
            "users and roles are those of %s; authentication is %s"
                .formatted(users.time(), history.auth().isEnabled() ? "enabled" : "disabled"));
        return digest.concat(replay.state());
      } catch (BackupException e) {
        throw new BadSnapshotException(String.valueOf(e.getMessage()));
      }
    }

    private Bytes writeBase(Path dir, Progress progress) throws IOException {
      BackupPart part = point.chain().base();
      boolean isCopied = path().toFile().length() > 0;
      Path file = isCopied ? path() : LmdbStore.createFirst(dir);
      try {
        if (isCopied) {
          try (Opened snapshot = base.open(progress)) {
            return snapshot.writeTo(dir, progress);
          }
        }
        copy(files, part, file, bytes -> progress.copied(bytes, 0));
        return base.checkInPlace(dir, progress);
      } catch (BackupException e) {
        throw new BadSnapshotException(String.valueOf(e.getMessage()));
      } catch (BadSnapshotException e) {
        throw new BadSnapshotException(
            String.valueOf(e.getMessage()).replace(file.toString(), part.name()));
      }
    }

    @Override
    public Pages pages() {
      return base.skipRowCheck() ? Pages.UNCHECKED : Pages.COPIED;
    }

    @Override
    public void close() {
      // Nothing is open between calls.
    }
  }
}
