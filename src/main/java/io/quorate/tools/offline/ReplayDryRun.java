package io.quorate.tools.offline;

import io.quorate.node.datadir.DataDirException;
import io.quorate.node.store.StoppedStore;
import io.quorate.platform.files.FileTrees;
import io.quorate.storage.lmdb.LmdbStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Applies the committed entries that a store lacks, as the next start will, but to a copy of store
 * and log. Intact files do not prove that a member can start: an entry may fail each time.
 *
 * @param line the result, in one line
 * @param failed whether an entry could not be applied
 */
record ReplayDryRun(String line, boolean failed) {
  /** The folder of the copies, in that of the store. */
  private static final String FOLDER = "trial";

  /** The space for the rows that the entries add, in bytes. */
  private static final long SPARE_BYTES = 256L << 20;

  /** Runs the trial for {@code files}, whose log and store are intact. Blocks. */
  static ReplayDryRun of(MemberFiles files) throws IOException, DataDirException {
    Path trial = files.store().resolve(FOLDER);
    FileTrees.delete(trial);
    List<Path> segments;
    try (Stream<Path> all = Files.list(files.log())) {
      segments = all.toList();
    }
    long bytes = SPARE_BYTES + Files.size(files.storeFile());
    bytes += segments.stream().mapToLong(segment -> segment.toFile().length()).sum();
    if (files.store().toFile().getUsableSpace() < bytes) {
      return new ReplayDryRun(
          "replay: skipped, since a copy needs " + bytes + " free bytes", false);
    }
    try {
      Path log = Files.createDirectories(trial.resolve("journal"));
      for (Path segment : segments) {
        Files.copy(segment, log.resolve(segment.getFileName()));
      }
      Files.copy(files.storeFile(), LmdbStore.createFirst(trial));
      return replay(trial, log);
    } finally {
      FileTrees.delete(trial);
    }
  }

  private static ReplayDryRun replay(Path dir, Path log) throws IOException {
    try (StoppedStore store = StoppedStore.open(dir)) {
      try {
        store.catchUp(log);
        return new ReplayDryRun("replay: entries up to " + store.appliedIndex() + " apply", false);
      } catch (RuntimeException | OutOfMemoryError e) {
        return new ReplayDryRun("applying entry " + store.applyingIndex() + " fails: " + e, true);
      }
    }
  }
}
