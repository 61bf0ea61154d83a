package io.quorate.tools.backup;

import io.quorate.client.ClientException;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.Fingerprint;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.StoreView;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.platform.files.MappedFiles;
import io.quorate.platform.log.Progress;
import io.quorate.storage.lmdb.NativeLibraries;
import io.quorate.storage.lmdb.SnapshotFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Saves the snapshot for a base. Any member serves snapshots, even one that lags or has left the
 * cluster. So a snapshot counts only if it has all that was acknowledged before, and the keys that
 * the cluster had at its revision. For one thread.
 */
public final class BaseSaver implements Backup.Bases {
  /** How many snapshots are tried; the client takes the members in turn. */
  private static final int ATTEMPTS_MAX = 5;

  /** Saves snapshots. */
  public interface Snapshots {
    /**
     * Writes a snapshot of a member to {@code file}, which is empty. Blocks.
     *
     * @param onData is told of data that has arrived, which shows that the member has chosen its
     *     state. It throws {@link UncheckedIOException} if the rest will not fit
     */
    void save(FileChannel file, Runnable onData) throws IOException;
  }

  /** What a snapshot contains. */
  private record Saved(long revision, long appliedIndex, PartHead head) {}

  private final ClusterHistory cluster;
  private final Snapshots snapshots;
  private final Path workDir;

  /**
   * Saves the {@code snapshots} of {@code cluster}.
   *
   * @param workDir an existing folder with room for a snapshot
   */
  public BaseSaver(ClusterHistory cluster, Snapshots snapshots, Path workDir) {
    this.cluster = cluster;
    this.snapshots = snapshots;
    this.workDir = workDir;
  }

  @Override
  public Backup.Stored save(Backup.BaseWriter writer, Clock clock, Consumer<String> notes)
      throws IOException {
    try (ScratchFolder scratch = new ScratchFolder(workDir);
        FileChannel copy = MappedFiles.create(scratch.snapshot())) {
      NativeLibraries.load(workDir);
      AtomicReference<Instant> begun = new AtomicReference<>();
      Path file = scratch.snapshot();
      Saved saved = saveTo(file, copy, begun, clock);
      return writer.write(
          saved.revision(),
          Objects.requireNonNullElseGet(begun.get(), clock::instant),
          saved.head(),
          BackupTarget.Content.sized(Files.size(file), out -> Files.copy(file, out)));
    }
  }

  /** Saves a snapshot of the present to {@code file}, and verifies its rows. Blocks. */
  private Saved saveTo(Path path, FileChannel file, AtomicReference<Instant> begun, Clock clock)
      throws IOException {
    long revision = cluster.revision();
    long index = cluster.appliedIndex();
    for (int attempt = 1; ; attempt++) {
      begun.set(null);
      file.truncate(0);
      try {
        snapshots.save(file, onData(path, file, () -> begun.set(clock.instant())));
      } catch (BackupException e) {
        if (attempt == ATTEMPTS_MAX || !(e.getCause() instanceof ClientException.Unavailable)) {
          throw e;
        }
        // The member may be restarting, and this call waits for the cluster.
        revision = cluster.revision();
        continue;
      }
      Progress.current().report("verifying the snapshot", 0, 0);
      Saved saved = read(path);
      Optional<String> fault = fault(saved, revision, index);
      if (fault.isEmpty()) {
        return saved;
      }
      if (attempt == ATTEMPTS_MAX) {
        throw new BackupException(
            "no current snapshot after %d attempts: %s".formatted(attempt, fault.get()));
      }
    }
  }

  /** Only the snapshot tells its size: the status of a member counts values as uncompressed. */
  private Runnable onData(Path path, FileChannel file, Runnable onFirst) {
    Progress progress = Progress.current();
    progress.reportBytes("saving a snapshot", 0, 0);
    AtomicLong total = new AtomicLong(-1);
    return () -> {
      try {
        if (total.get() < 0) {
          onFirst.run();
          total.set(SnapshotFile.announcedBytes(path));
          SpaceCheck.check(workDir, total.get() - file.size(), "the snapshot for a base");
        }
        progress.reportBytes("saving a snapshot", file.size(), total.get());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    };
  }

  private static Saved read(Path path) throws IOException {
    try (SnapshotFile file = SnapshotFile.open(path)) {
      if (file.isOfEtcd()) {
        throw new BackupException("the cluster runs etcd; save a snapshot of it instead");
      }
      file.checkFormat();
      file.verifyRows();
      return file.read(BaseSaver::describe);
    }
  }

  private static Saved describe(StoreMeta meta, DiskView disk) {
    KvStore memory = new KvStore(meta.revision(), meta.compacted(), 0);
    Fingerprint keys = Fingerprint.of(new StoreView(memory.memtables(), disk), meta.revision());
    return new Saved(
        meta.revision(),
        meta.appliedIndex(),
        new PartHead(
            keys,
            keys,
            meta.compacted(),
            StateMachine.authOn(disk),
            List.of(),
            StateMachine.incarnationOn(disk)));
  }

  private Optional<String> fault(Saved saved, long revision, long index) throws BackupException {
    if (saved.revision() < revision || saved.appliedIndex() < index) {
      return Optional.of(
          "the member lags, at revision %d and index %d of %d and %d"
              .formatted(saved.revision(), saved.appliedIndex(), revision, index));
    }
    try {
      return cluster.continuation(saved.revision(), saved.head().end(), saved.revision()).isEmpty()
          ? Optional.of(
              "the keys of the member differ from those of the cluster at " + saved.revision())
          : Optional.empty();
    } catch (BackupException.Discontinued e) {
      // A large snapshot may always take longer than the time between two compactions. The
      // changes that follow it are proved instead.
      return Optional.empty();
    }
  }
}
