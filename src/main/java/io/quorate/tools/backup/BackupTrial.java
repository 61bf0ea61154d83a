package io.quorate.tools.backup;

import io.quorate.node.datadir.DataDirException;
import io.quorate.node.datadir.SnapshotRestore;
import io.quorate.node.datadir.SnapshotSource;
import io.quorate.platform.log.ProgressBar;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Finds out whether a chain can be restored, by doing it. */
public final class BackupTrial {
  private static final String PEER_URL = "http://localhost:2380";

  private BackupTrial() {}

  /**
   * Restores the last revision of {@code chain} in {@code workDir}, and deletes the result. Reads
   * every row of the base and every part after it. Blocks.
   *
   * @param notes hears of the progress, and of the abandoned copies that are deleted there
   * @return whether the chain has fingerprints, with which the keys were compared
   * @throws BackupException if it cannot be restored
   */
  public static boolean restore(
      BackupFiles files, Chain chain, Path workDir, Consumer<String> notes) throws IOException {
    try (ScratchFolder scratch = new ScratchFolder(workDir, notes);
        ProgressBar bar = ProgressBar.inLines(notes, "restoring " + chain.base().name())) {
      RestorePoint point = RestorePoint.endOf(chain);
      SpaceCheck.checkRestore(files, point, scratch, workDir);
      SnapshotRestore.restore(
          new SnapshotRestore.Request(
              // Then the restore reads every row, and the parts have checksums of their own.
              new BackupSource(
                  files,
                  point,
                  chain.last(),
                  chain.changes(),
                  new SnapshotSource(scratch.snapshot(), true),
                  note -> {}),
              scratch.dataDir(),
              new SnapshotRestore.ClusterFlags("trial", "trial=" + PEER_URL, "trial", PEER_URL),
              0),
          bar::show);
      return files.head(chain.base()).isPresent();
    } catch (DataDirException e) {
      throw new BackupException(String.valueOf(e.getMessage()), e);
    }
  }
}
