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
  private boolean compacts = true;
  private OptionalLong unknownTtl = OptionalLong.empty();

  /**
   * The store at {@code point}.
   *
   * @param users the backup whose users and roles it gets
   */
  public BackupSource(
      BackupFiles files,
      RestorePoint point,
      BackupPart users,
      boolean skipsHash,
      boolean skipsRows) {
    this(files, point, users, point.changes(), skipsHash, skipsRows);
  }

  /** The same by way of {@code changes}, which may include all those without writes. */
  BackupSource(
      BackupFiles files,
      RestorePoint point,
      BackupPart users,
      List<BackupPart> changes,
      boolean skipsHash,
      boolean skipsRows) {
    this.files = files;
    this.point = point;
    this.users = users;
    this.changes = changes;
    this.base = new SnapshotSource(Path.of(point.chain().base().name()), skipsHash, skipsRows);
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
        return digest.concat(replay.state());
      } catch (BackupException e) {
        throw new BadSnapshotException(e);
      }
    }

    private Bytes writeBase(Path dir, Progress progress) throws IOException {
      BackupPart part = point.chain().base();
      Path file = LmdbStore.createFirst(dir);
      try {
        copy(files, part, file, bytes -> progress.copied(bytes, 0));
        return base.checkInPlace(dir, progress);
      } catch (BackupException e) {
        throw new BadSnapshotException(e);
      } catch (BadSnapshotException e) {
        throw new BadSnapshotException(
            String.valueOf(e.getMessage()).replace(file.toString(), part.name()));
      }
    }

    @Override
    public Pages pages() {
      Pages copied =
          point.revision() < point.chain().base().revision() ? Pages.REWOUND : Pages.COPIED;
      return base.skipRowCheck() ? Pages.UNCHECKED : copied;
    }

    @Override
    public void close() {
      // Nothing is open between calls.
    }
  }
}
