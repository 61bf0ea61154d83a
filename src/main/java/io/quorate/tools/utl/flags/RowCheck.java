package io.quorate.tools.utl.flags;

import io.quorate.storage.lmdb.SnapshotFile;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The verification of the rows of a snapshot, and the flag that skips it for a salvage. */
public final class RowCheck {
  @Option(
      names = "--skip-row-check",
      arity = "0..1",
      fallbackValue = "true",
      defaultValue = "false",
      paramLabel = "BOOL",
      description = "accept a store with damaged rows, to salvage the others")
  private boolean skip;

  /** Whether damaged rows are accepted. */
  public boolean isSkipped() {
    return skip;
  }

  /** Refuses a salvage that bumps: the member would stop when its compaction reads the damage. */
  public void check(boolean bumps) {
    if (skip && bumps) {
      throw new CommandException(
          Exit.BAD_ARGUMENTS,
          "--skip-row-check needs --bump-revision 0, because damaged rows cannot be compacted");
    }
  }

  /** Verifies a snapshot that was just received. In etcd's format, the member did that. */
  public void verify(Path path) {
    if (skip) {
      return;
    }
    try (SnapshotFile file = SnapshotFile.open(path)) {
      if (!file.isOfEtcd()) {
        file.checkFormat();
        file.verifyRows();
      }
    } catch (IOException e) {
      throw new CommandException(
          Exit.ERROR,
          e.getMessage() + "; save from another member, or to a new file with --skip-row-check",
          e);
    }
  }
}
