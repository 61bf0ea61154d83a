package io.quorate.tools.utl.backup;

import io.quorate.node.datadir.StoreSource;
import io.quorate.node.etcdformat.AnySnapshot;
import io.quorate.platform.files.Compression;
import io.quorate.platform.log.ProgressBar;
import io.quorate.storage.lmdb.SnapshotFile;
import io.quorate.tools.backup.BackupFiles;
import io.quorate.tools.backup.BackupTarget;
import io.quorate.tools.backup.PointSearch;
import io.quorate.tools.backup.RestorePoint;
import io.quorate.tools.backup.RestoredKeys;
import io.quorate.tools.backup.ScratchFolder;
import io.quorate.tools.inspect.BadPointException;
import io.quorate.tools.inspect.TimeText;
import io.quorate.tools.revert.DeletionStart;
import io.quorate.tools.revert.KeyState;
import io.quorate.tools.revert.Scope;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;

/** Reads backups for {@code quorate ctl revert}, which passes on the flags of {@code backup}. */
public final class BackupReader {
  @Mixin private TargetFlags target = new TargetFlags();
  @Mixin private ChainFlags cluster = new ChainFlags();

  private BackupReader() {}

  /**
   * Which state to read: that at the end of the second {@code time}, or else at a positive {@code
   * revision}, or else the one that {@code byDefault} finds in the newest backup.
   */
  private record Point(
      Optional<Instant> time, long revision, ToLongFunction<RestoredKeys> byDefault) {
    /** 0 if the time is unknown. */
    private long in(RestoredKeys keys) {
      return time.map(keys::revisionAt)
          .orElseGet(() -> revision > 0 ? revision : byDefault.applyAsLong(keys));
    }
  }

  /**
   * Restores a state from backups, or from a snapshot file of Quorate or etcd. Blocks.
   *
   * @param time if empty, a positive {@code revision} counts, or else the last state of {@code
   *     scope}
   * @param flags each as {@code --name=value}
   */
  public static KeyState open(
      List<String> flags,
      Optional<Instant> time,
      long revision,
      Scope scope,
      Consumer<String> notes)
      throws IOException {
    BackupReader reader =
        CommandLine.populateCommand(new BackupReader(), flags.toArray(String[]::new));
    Point point =
        new Point(
            time, revision, copy -> DeletionStart.revisionInCopy(scope, copy, copy.last(), notes));
    Optional<Path> file = reader.target.file();
    ScratchFolder scratch = new ScratchFolder(reader.target.workDir());
    try (ProgressBar bar = ProgressBar.inLines(notes, "reading the snapshot")) {
      if (file.isPresent()) {
        return ofSnapshot(file.get(), point, scratch, notes);
      }
      try (BackupTarget open = reader.target.open()) {
        return bar.progress()
            .call(() -> reader.ofBackups(reader.target.files(open), point, scratch, notes));
      }
    } catch (IOException | RuntimeException e) {
      scratch.close();
      throw e;
    }
  }

  private static KeyState ofSnapshot(
      Path file, Point point, ScratchFolder scratch, Consumer<String> notes) throws IOException {
    notes.accept("Reading the snapshot...");
    return choose(
        new RestoredKeys(sourceOf(file), scratch),
        keys -> {
          long revision = point.in(keys);
          // The snapshot may have been saved long before that time.
          if (revision == 0 || (point.time().isPresent() && revision == keys.last())) {
            throw new BadPointException(
                "the snapshot does not know that time; give none, or a revision from %d to %d"
                    .formatted(keys.first(), keys.last()));
          }
          return revision;
        });
  }

  private static StoreSource sourceOf(Path path) throws IOException {
    if (Compression.of(path).isPresent()) {
      return new AnySnapshot(path, false);
    }
    try (SnapshotFile file = SnapshotFile.open(path)) {
      return new AnySnapshot(path, !file.hasDigest());
    }
  }

  private static KeyState choose(RestoredKeys keys, ToLongFunction<RestoredKeys> revision) {
    try {
      return keys.at(revision.applyAsLong(keys));
    } catch (RuntimeException e) {
      keys.close();
      throw e;
    }
  }

  private KeyState ofBackups(
      BackupFiles files, Point point, ScratchFolder scratch, Consumer<String> notes)
      throws IOException {
    PointSearch search = cluster.search(files, files.listing(), scratch);
    if (point.time().isEmpty() && point.revision() <= 0) {
      RestorePoint latest = search.latest();
      notes.accept(
          "Reading the last backup, made at %s. It lacks later changes."
              .formatted(TimeText.of(latest.later().time().getEpochSecond())));
      return choose(new RestoredKeys(files, latest, scratch), point::in);
    }
    RestorePoint found =
        point.time().isPresent()
            ? search.atEndOf(point.time().get().getEpochSecond())
            : search.atRevision(point.revision());
    notes.accept("Reading revision %d from the backups...".formatted(found.revision()));
    return choose(new RestoredKeys(files, found, scratch), RestoredKeys::last);
  }
}
