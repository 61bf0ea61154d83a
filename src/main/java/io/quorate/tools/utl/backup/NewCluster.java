package io.quorate.tools.utl.backup;

import io.quorate.base.Ancestry;
import io.quorate.base.Ancestry.Fork;
import io.quorate.base.BadValueException;
import io.quorate.base.GoText;
import io.quorate.net.urls.EtcdUrl;
import io.quorate.node.datadir.DataDirLayout;
import io.quorate.node.datadir.SnapshotRestore;
import io.quorate.node.datadir.SnapshotRestore.ClusterFlags;
import io.quorate.node.datadir.SnapshotRestore.NewTimeline;
import io.quorate.node.datadir.StoreSource;
import io.quorate.platform.files.FileTrees;
import io.quorate.tools.backup.BackupException;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.utl.flags.NewMember;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Writes the data directories of one member of a restored cluster, or of all.
 *
 * @param flags the cluster and the member; without URLs, the member has those of the cluster
 * @param isWhole whether each member gets a directory with its name in {@code dataDir}
 */
record NewCluster(ClusterFlags flags, Path dataDir, boolean isWhole, PrintWriter err) {
  /** Runs once the directories are complete, and may still reject them. */
  interface Acceptance {
    void accept(Fork fork) throws IOException;
  }

  /**
   * How many revisions a restore at {@code time} skips after {@code revision}.
   *
   * @param given the user's number, which replaces that of the clock
   * @param used the highest revision that is known to have been used
   */
  static long bump(long revision, Optional<Long> given, long used, Instant time) {
    long first = given.map(skipped -> revision + skipped).orElse(Ancestry.firstRevisionAt(time));
    // A client that has seen a revision resumes at the next one, which must be compacted.
    long least = used > revision ? used + 2 : revision + 1;
    if (first < least && given.orElse(1L) > 0) {
      throw new CommandException(
          Exit.ERROR,
          "the cluster would start at revision %d, but revisions up to %d were already used; %s"
              .formatted(
                  first,
                  Math.max(revision, used),
                  given.isEmpty()
                      ? "correct the clock, or give a --bump-revision"
                      : "for a late member, add --manifest with the ID of its cluster; otherwise"
                          + " raise --bump-revision, or omit it"));
    }
    return first - revision;
  }

  boolean hasOneMember() throws BackupException {
    return urls().size() == 1;
  }

  private Map<String, List<EtcdUrl>> urls() throws BackupException {
    try {
      return EtcdUrl.parseCluster(flags.initialCluster());
    } catch (BadValueException e) {
      throw new BackupException(String.valueOf(e.getMessage()), e);
    }
  }

  /** The members to write, by their directories. */
  Map<Path, ClusterFlags> members() throws BackupException {
    Map<String, List<EtcdUrl>> urls = urls();
    if (urls.isEmpty()) {
      throw new BackupException("--initial-cluster names no member");
    }
    Map<Path, ClusterFlags> members = new LinkedHashMap<>();
    for (String name : isWhole ? urls.keySet() : Set.of(flags.name())) {
      if (isWhole && (name.contains("/") || name.matches("\\.{0,2}"))) {
        throw new BackupException(
            "the member name " + GoText.quote(name) + " cannot name a directory");
      }
      String advertised =
          flags.advertised().isEmpty()
              ? EtcdUrl.join(urls.getOrDefault(name, urls.values().iterator().next()))
              : flags.advertised();
      members.put(
          isWhole ? dataDir.resolve(name) : dataDir,
          new ClusterFlags(name, flags.initialCluster(), flags.token(), advertised));
    }
    return members;
  }

  /** Writes the directories, and returns their fork. After a failure, none of them has a member. */
  Fork create(StoreSource source, NewTimeline timeline, Acceptance acceptance) throws IOException {
    List<Path> written = new ArrayList<>();
    try {
      List<Fork> forks = new ArrayList<>();
      for (var member : members().entrySet()) {
        var request =
            new SnapshotRestore.Request(source, member.getKey(), member.getValue(), timeline);
        forks.add(NewMember.restore(request, "restoring", err));
        written.add(member.getKey().resolve(DataDirLayout.MEMBER));
      }
      acceptance.accept(forks.getFirst());
      written.clear();
      return forks.getFirst();
    } finally {
      for (Path member : written) {
        FileTrees.delete(member);
        err.println("removed " + member + " again");
      }
    }
  }
}
