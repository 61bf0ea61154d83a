package io.quorate.tools.backup;

import io.quorate.node.datadir.StoreSource;
import io.quorate.platform.files.FileErrors;
import io.quorate.platform.log.ProgressBar;
import io.quorate.storage.lmdb.BadSnapshotException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** Finds out whether a chain can be restored, by doing it. */
public final class BackupTrial {
  private BackupTrial() {}

  /**
   * Restores {@code point}, the end of a chain, in {@code workDir}, and deletes the result. Reads
   * every row of the base and every part after it. Blocks.
   *
   * @param notes hears of the progress
   * @return whether the chain has fingerprints, with which the keys were compared
   * @throws BackupException if it cannot be restored
   */
  public static boolean restore(
      BackupFiles files, RestorePoint point, Path workDir, Consumer<String> notes)
      throws IOException {
    Chain chain = point.chain();
    try (ScratchFolder scratch = new ScratchFolder(workDir);
        ProgressBar bar = ProgressBar.inLines(notes, "restoring " + chain.base().name())) {
      SpaceCheck.checkRestore(files, point, workDir, 1);
      // Then every row is read, and the parts have checksums of their own.
      try (StoreSource.Opened source =
          new BackupSource(files, point, chain.last(), chain.changes(), true, false)
              .withUnknownTtl(OptionalLong.of(1))
              .open(bar::show)) {
        source.writeTo(scratch.store(), bar::show);
      }
      return files.head(chain.base()).isPresent();
    } catch (IllegalArgumentException laterFormat) {
      throw new BackupException(
          chain.base().name() + " has " + laterFormat.getMessage(), laterFormat);
    } catch (BackupException | BadSnapshotException e) {
      throw new BackupException(String.valueOf(e.getMessage()), e);
    } catch (IOException e) {
      throw new BackupException("cannot write to " + workDir + ": " + FileErrors.reason(e), e);
    }
  }
}
