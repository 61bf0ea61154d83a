package io.quorate.tools.utl.backup;

import io.quorate.node.datadir.StoreSource;
import io.quorate.node.etcdformat.AnySnapshot;
import io.quorate.platform.files.Compression;
import io.quorate.storage.lmdb.SnapshotFile;
import io.quorate.tools.backup.BackupException;
import io.quorate.tools.backup.BackupFiles;
import io.quorate.tools.backup.BackupPart;
import io.quorate.tools.backup.BackupTarget;
import io.quorate.tools.backup.Chain;
import io.quorate.tools.backup.RestorePoint;
import io.quorate.tools.backup.RestoredKeys;
import io.quorate.tools.cli.ProgressBar;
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
    try (ProgressBar bar = ProgressBar.inLines(notes, "reading the snapshot")) {
      if (file.isPresent()) {
        return reader.ofSnapshot(file.get(), point, notes);
      }
      try (BackupTarget open = new ShownTarget(reader.target.open(), () -> bar, "restoring")) {
        return reader.ofBackups(reader.target.files(open), point, notes);
      }
    }
  }

  private KeyState ofSnapshot(Path file, Point point, Consumer<String> notes) throws IOException {
    notes.accept("Reading the snapshot...");
    StoreSource source = sourceOf(file);
    return choose(
        new RestoredKeys(scratch -> source, target.workDir()),
        keys -> {
          long revision = point.in(keys);
          if (revision == 0) {
            throw new BadPointException(
                "the snapshot does not know that time; give none, or a revision from %d to %d"
                    .formatted(keys.first(), keys.last()));
          }
          if (point.time().isPresent() && revision == keys.last()) {
            notes.accept(
                "Warning: the snapshot ends at revision "
                    + revision
                    + ", which may be long before that time");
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

  private KeyState ofBackups(BackupFiles files, Point point, Consumer<String> notes)
      throws IOException {
    List<Chain> chains = cluster.chains(files, notes);
    if (point.time().isEmpty() && point.revision() <= 0) {
      notes.accept("Reading the last backup...");
      return choose(
          new RestoredKeys(
              files, RestorePoint.endOf(chains.get(chains.size() - 1)), target.workDir()),
          point::in);
    }
    Chain next = nextChain(chains, point).orElse(null);
    if (next != null) {
      notes.accept("Reading the history in " + next.base().name() + "...");
      try {
        return choose(
            new RestoredKeys(
                files,
                new RestorePoint(next, next.base().revision(), next.base()),
                target.workDir()),
            point::in);
      } catch (BadPointException compacted) {
        // The lines below say what the backups cover.
      }
    }
    RestorePoint found =
        point.time().isPresent()
            ? cluster.at(files, chains, endOf(point.time().get(), chains), notes)
            : RestorePoint.ofRevision(chains, point.revision());
    notes.accept("Reading revision %d from the backups...".formatted(found.revision()));
    return choose(new RestoredKeys(files, found, target.workDir()), RestoredKeys::last);
  }

  /** The chain after a point that none covers. Its base has the revisions since a compaction. */
  private static Optional<Chain> nextChain(List<Chain> chains, Point point) {
    ToLongFunction<BackupPart> distance =
        part ->
            point
                .time()
                .map(time -> part.time().getEpochSecond() - time.getEpochSecond())
                .orElse(part.revision() - point.revision());
    List<Chain> later =
        chains.stream().filter(chain -> distance.applyAsLong(chain.last()) >= 0).toList();
    return later.stream().allMatch(chain -> distance.applyAsLong(chain.base()) > 0)
        ? later.stream().findFirst()
        : Optional.empty();
  }

  /** The end of a second, or the last backup if that was taken in it. */
  private static Instant endOf(Instant second, List<Chain> chains) throws IOException {
    Instant first = chains.get(0).base().time();
    Instant last = RestorePoint.end(chains);
    if (second.isAfter(last) || second.getEpochSecond() < first.getEpochSecond()) {
      throw new BackupException(
          "no backup covers %s; give a time from %s to %s"
              .formatted(
                  TimeText.of(second.getEpochSecond()),
                  TimeText.of(first.getEpochSecond()),
                  TimeText.of(last.getEpochSecond())));
    }
    return last.getEpochSecond() == second.getEpochSecond() ? last : second.plusSeconds(1);
  }
}
