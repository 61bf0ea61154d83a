package io.quorate.tools.utl.backup;

import io.quorate.base.Ancestry.Fork;
import io.quorate.node.datadir.StoreSource;
import io.quorate.node.etcdformat.AnySnapshot;
import io.quorate.platform.files.Compression;
import io.quorate.platform.log.ProgressBar;
import io.quorate.storage.lmdb.SnapshotFile;
import io.quorate.tools.backup.BackupFiles;
import io.quorate.tools.backup.BackupTarget;
import io.quorate.tools.backup.RestoredKeys;
import io.quorate.tools.backup.ScratchFolder;
import io.quorate.tools.backup.plan.Manifest;
import io.quorate.tools.backup.plan.Refusal;
import io.quorate.tools.backup.plan.Request;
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
import java.util.function.Function;
import java.util.function.ToLongFunction;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Reads backups for {@code quorate ctl revert}, which passes on the flags of {@code backup}. */
public final class BackupReader {
  @Mixin private TargetFlags target = new TargetFlags();
  @Mixin private ChainFlags cluster = new ChainFlags();

  @Option(names = "--connected-cluster")
  private long connected;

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
   * @param command the command line of a revert that has other flags for its point
   */
  public static KeyState open(
      List<String> flags,
      Optional<Instant> time,
      long revision,
      Scope scope,
      Function<List<String>, String> command,
      Consumer<String> notes)
      throws IOException {
    BackupReader reader =
        CommandLine.populateCommand(new BackupReader(), flags.toArray(String[]::new));
    Point point =
        new Point(
            time, revision, copy -> DeletionStart.revisionInCopy(scope, copy, copy.last(), notes));
    Optional<Path> file = reader.target.file();
    try (ProgressBar bar = ProgressBar.inLines(notes, "reading the snapshot")) {
      if (file.isPresent()) {
        return reader.inScratch(scratch -> ofSnapshot(file.get(), point, scratch, notes));
      }
      try (BackupTarget open = reader.target.open()) {
        return bar.progress()
            .call(() -> reader.ofBackups(reader.target.files(open), point, command, notes));
      }
    }
  }

  private interface Reading {
    KeyState in(ScratchFolder scratch) throws IOException;
  }

  /** The result of {@code reading} closes the folder. */
  private KeyState inScratch(Reading reading) throws IOException {
    ScratchFolder scratch = new ScratchFolder(target.workDir());
    try {
      return reading.in(scratch);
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
      BackupFiles files,
      Point point,
      Function<List<String>, String> command,
      Consumer<String> notes)
      throws IOException {
    Request.Point wanted =
        point
            .time()
            .<Request.Point>map(second -> new Request.Time(second.plusSeconds(1)))
            .orElse(
                point.revision() > 0
                    ? new Request.Revision(point.revision())
                    : new Request.Latest());
    // The connected cluster may have been restored, and have no backup yet.
    List<Fork> known = Manifest.of(connected, files).map(Manifest::fork).stream().toList();
    try {
      return target
          .planner(files, known)
          .execute(
              cluster.request(wanted, Optional.of(Request.ANY), Optional.of(connected)),
              plan -> {
                boolean isLast = wanted instanceof Request.Latest;
                notes.accept(
                    isLast
                        ? "Reading the last backup, made at %s. It lacks later changes."
                            .formatted(TimeText.of(plan.point().later().time().getEpochSecond()))
                        : "Reading revision %d from the backups..."
                            .formatted(plan.point().revision()));
                return inScratch(scratch ->
                    choose(
                        new RestoredKeys(files, plan.point(), scratch),
                        isLast ? point::in : RestoredKeys::last));
              });
    } catch (Refusal e) {
      e.commands(command).forEach(notes);
      throw e;
    }
  }
}
