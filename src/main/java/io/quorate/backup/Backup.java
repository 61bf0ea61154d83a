package io.quorate.backup;

import io.quorate.lmdb.SnapshotFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Makes backups of one cluster. Each {@link #run} adds one part: the changes since the last one, or
 * a new base if there is none, if it is old, or if some of the changes are compacted. The part is
 * read back before the run counts as a success. For one thread.
 */
public final class Backup {
  /** Saves snapshots. */
  public interface SnapshotSaver {
    /** Saves a snapshot of a member to {@code file}, which does not exist. Blocks. */
    void save(Path file) throws IOException;
  }

  private final BackupFiles files;
  private final ClusterHistory cluster;
  private final SnapshotSaver snapshots;
  private final Path workDir;
  private final Duration baseEvery;
  private final Clock clock;
  private final Moments moments = new Moments();

  /**
   * Makes backups of {@code cluster} in {@code files}.
   *
   * @param workDir an existing folder with room for a snapshot
   * @param baseEvery the age of a base after which a new one is made
   */
  public Backup(
      BackupFiles files,
      ClusterHistory cluster,
      SnapshotSaver snapshots,
      Path workDir,
      Duration baseEvery,
      Clock clock) {
    this.files = files;
    this.cluster = cluster;
    this.snapshots = snapshots;
    this.workDir = workDir;
    this.baseEvery = baseEvery;
    this.clock = clock;
  }

  /** Notes the present revision, so that this moment can be restored. Blocks; any thread. */
  public void noteMoment() throws BackupException {
    long revision = cluster.revision();
    moments.add(new HistoryRecord.Moment(clock.millis(), revision));
  }

  /** Deletes the backups of the cluster that {@code kept} does not keep. Blocks. */
  public void deleteObsolete(Retention kept) throws IOException {
    Instant now = clock.instant();
    files.delete(kept.obsolete(files.list(), cluster.clusterId(), now), now);
  }

  /** Makes a backup; returns the part that it has added. Blocks. */
  public BackupPart run() throws IOException {
    long id = cluster.clusterId();
    long revision = cluster.revision();
    Instant reached = clock.instant();
    Optional<BackupPart> last = lastOfHistory(id, revision);
    if (last.isPresent() && last.get().baseTime().isAfter(reached.minus(baseEvery))) {
      BackupPart changes = last.get().next(revision, reached);
      if (addChanges(changes)) {
        moments.drop(revision);
        return changes;
      }
    }
    BackupPart base = addBase(id);
    if (last.isPresent() && last.get().revision() <= base.revision()) {
      // So that the revisions between the last backup and the new base can be restored, too.
      addChanges(last.get().next(base.revision(), base.time()));
    }
    moments.drop(base.revision());
    return base;
  }

  /**
   * The last part, if changes can follow it. A cluster that lost its majority, and was forced to go
   * on, may have written other revisions under the same numbers. Changes of these must not follow
   * the lost ones.
   */
  private Optional<BackupPart> lastOfHistory(long id, long revision) throws IOException {
    Optional<BackupPart> last =
        Chain.toContinue(Chain.of(files.list()), id, revision).map(Chain::last);
    try {
      return last.isPresent() && cluster.hasWritten(files.lastRevision(last.get()))
          ? last
          : Optional.empty();
    } catch (BackupException.Damaged e) {
      // Nothing that follows it could be restored.
      return Optional.empty();
    }
  }

  /** Whether the changes were still there. */
  private boolean addChanges(BackupPart part) throws IOException {
    try {
      files.write(
          part,
          out -> {
            cluster.writeChanges(part.after(), part.revision(), out);
            for (HistoryRecord.Moment moment : moments.upTo(part.revision())) {
              HistoryReader.write(moment, out);
            }
          });
    } catch (BackupException.Compacted e) {
      return false;
    }
    verify(part);
    return true;
  }

  private BackupPart addBase(long id) throws IOException {
    try (ScratchFolder scratch = new ScratchFolder(workDir)) {
      snapshots.save(scratch.snapshot());
      Instant reached = clock.instant();
      BackupPart part;
      try (SnapshotFile file = SnapshotFile.open(scratch.snapshot())) {
        file.checkFormat();
        part = BackupPart.base(id, file.verifyRows(), reached);
      }
      files.write(part, out -> Files.copy(scratch.snapshot(), out));
      verify(part);
      return part;
    }
  }

  private void verify(BackupPart part) throws IOException {
    try {
      files.verify(part);
    } catch (BackupException.Damaged e) {
      files.delete(List.of(part), clock.instant());
      throw e;
    }
  }
}
