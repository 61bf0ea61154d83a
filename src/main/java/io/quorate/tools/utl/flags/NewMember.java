package io.quorate.tools.utl.flags;

import io.quorate.base.Ancestry.Fork;
import io.quorate.node.datadir.DataDirException;
import io.quorate.node.datadir.DataDirLayout;
import io.quorate.node.datadir.DefaultDataDir;
import io.quorate.node.datadir.MemberIdentity;
import io.quorate.node.datadir.SnapshotRestore;
import io.quorate.node.datadir.SnapshotRestore.ClusterFlags;
import io.quorate.node.datadir.StoreSource;
import io.quorate.platform.log.ProgressBar;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.offline.MemberFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/**
 * The flags of the commands that create a member of a new cluster, and what they have in common.
 */
public final class NewMember {
  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = {
        "must not exist, or be empty; required, except by snapshot restore,",
        "which defaults to NAME.quorate, or as etcdutl to NAME.etcd"
      })
  private String dataDir = "";

  @Option(
      names = "--name",
      paramLabel = "NAME",
      defaultValue = "default",
      description = "name of this member; default ${DEFAULT-VALUE}")
  private String name = "";

  @Option(
      names = "--initial-cluster",
      paramLabel = "NAME=URL,...",
      defaultValue = "default=http://localhost:2380",
      description = "all members; default ${DEFAULT-VALUE}")
  private String initialCluster = "";

  @Option(
      names = "--initial-cluster-token",
      paramLabel = "TOKEN",
      defaultValue = "etcd-cluster",
      description = "distinguishes clusters; default ${DEFAULT-VALUE}")
  private String token = "";

  @Option(
      names = "--initial-advertise-peer-urls",
      paramLabel = "URLS",
      defaultValue = "http://localhost:2380",
      description = {
        "URLs of this member; default ${DEFAULT-VALUE}, but backup restore",
        "takes them from --initial-cluster"
      })
  private String advertised = "";

  @Option(
      names = "--skip-hash-check",
      arity = "0..1",
      fallbackValue = "true",
      defaultValue = "false",
      paramLabel = "BOOL",
      description = {
        "accept a file with a missing or wrong hash, such as a copy of",
        "the store of a stopped member; damage in an etcd store may",
        "then go unnoticed, since its rows have no checksums"
      })
  private boolean skipHashCheck;

  @Option(
      names = "--bump-revision",
      paramLabel = "N",
      description = {
        "skip N revisions, so that the cluster does not repeat revisions",
        "that clients have seen after the snapshot; default 0, but backup",
        "restore skips to a revision that grows with the time"
      })
  private Optional<String> bump = Optional.empty();

  @Option(
      names = "--mark-compacted",
      arity = "0..1",
      fallbackValue = "true",
      paramLabel = "BOOL",
      description = {
        "compact up to the last skipped revision, so that old watches",
        "are cancelled and caches reload; required with --bump-revision,",
        "except by backup restore"
      })
  private Optional<Boolean> markCompacted = Optional.empty();

  @Option(
      names = "--wal-dir",
      paramLabel = "DIR",
      description = "etcd's WAL directory if a data directory is imported; else without effect")
  private String walDir = "";

  @Option(
      names = "--initial-memory-map-size",
      paramLabel = "BYTES",
      description = "accepted without effect")
  private String mapSize = "";

  /** The data directory, or by default the directory in which it is created. */
  public Path dataDir() {
    return Path.of(dataDir);
  }

  /** Refuses the default, beside which a member with another directory would start empty. */
  public void requireDataDir() {
    if (dataDir.isEmpty()) {
      throw new CommandException(
          Exit.BAD_ARGUMENTS, "--data-dir is required; give the one that the member starts with");
    }
  }

  /** The value of {@code --wal-dir}. */
  public Optional<Path> walDir() {
    return walDir.isEmpty() ? Optional.empty() : Optional.of(Path.of(walDir));
  }

  /** The value of {@code --skip-hash-check}. */
  public boolean skipsHashCheck() {
    return skipHashCheck;
  }

  /** The value of {@code --bump-revision}. */
  public Optional<Long> bump() {
    return bump.map(text -> Arguments.unsigned("bump-revision", text));
  }

  /**
   * Creates the data directory. The member creates its log at its first start.
   *
   * @param what the operation, for the progress bar
   */
  public void create(StoreSource source, String what, PrintWriter err) {
    long revisions = bump().orElse(0L);
    checkFlags(revisions != 0, markCompacted.orElse(false));
    Path dir =
        dataDir.isEmpty() ? DefaultDataDir.of(Path.of(""), name).toRestore() : Path.of(dataDir);
    restore(new SnapshotRestore.Request(source, dir, cluster(), revisions), what, err);
  }

  /** The new cluster, and this member in it. */
  public ClusterFlags cluster() {
    return new ClusterFlags(name, initialCluster, token, advertised);
  }

  /** Checks the flags of a command that bumps and marks by default. */
  public void checkDefaultBump() {
    boolean bumps = !bump().equals(Optional.of(0L));
    checkFlags(bumps, markCompacted.orElse(bumps));
  }

  private void checkFlags(boolean bumps, boolean marks) {
    if (!mapSize.isEmpty()) {
      Arguments.unsigned("initial-memory-map-size", mapSize);
    }
    if (bumps != marks) {
      throw new CommandException(
          Exit.BAD_ARGUMENTS, "--mark-compacted required if --revision-bump > 0");
    }
  }

  /** Executes {@code request}, and returns the beginning of the new cluster. */
  public static Fork restore(SnapshotRestore.Request request, String what, PrintWriter err) {
    refuseIfBehindItsLog(request.source().path().toAbsolutePath().normalize());
    ProgressBar bar = ProgressBar.of(err, what);
    try {
      SnapshotRestore.Restored restored = SnapshotRestore.restore(request, bar::show);
      MemberIdentity identity = restored.identity();
      bar.end();
      err.printf(
          "restored member %s of cluster %s in %s%n",
          MemberIdentity.hex(identity.memberId()),
          MemberIdentity.hex(identity.clusterId()),
          request.dataDir());
      return restored.fork();
    } catch (DataDirException e) {
      throw new CommandException(Exit.ERROR, String.valueOf(e.getMessage()), e);
    } finally {
      bar.end();
    }
  }

  /** The store of a member that was killed under load lacks the writes of its last seconds. */
  private static void refuseIfBehindItsLog(Path file) {
    Path root = file.resolve("../../..").normalize();
    if (!file.endsWith("member/snap/db") || !DataDirLayout.isInitialized(root)) {
      return;
    }
    Optional<String> missing;
    try (MemberFiles stopped = MemberFiles.open(root)) {
      missing = stopped.missingInStoreFile();
    } catch (DataDirException | IOException e) {
      missing = Optional.of(String.valueOf(e.getMessage()));
    }
    if (missing.isPresent()) {
      throw new CommandException(
          Exit.ERROR,
          missing.get()
              + "; restore the result of \"quorate utl export\" of the data directory, or a copy of"
              + " this file to do without the latest writes");
    }
  }
}
