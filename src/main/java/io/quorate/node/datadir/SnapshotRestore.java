package io.quorate.node.datadir;

import io.quorate.base.Ancestry;
import io.quorate.base.Ancestry.Fork;
import io.quorate.base.BadValueException;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.ClusterFormat;
import io.quorate.base.GoText;
import io.quorate.core.statemachine.MemberIds;
import io.quorate.net.urls.EtcdUrl;
import io.quorate.node.store.RestoredStore;
import io.quorate.platform.files.DurableFile;
import io.quorate.platform.files.FileErrors;
import io.quorate.platform.files.FileTrees;
import io.quorate.platform.files.Volume;
import io.quorate.storage.lmdb.BadSnapshotException;
import io.quorate.storage.lmdb.LmdbStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.function.LongUnaryOperator;

/**
 * Restores a snapshot, or the store of etcd, into the data directory of one member of a new
 * cluster. The cluster id depends on the members and on the snapshot, so members form a cluster
 * only with others that were restored from the same file. Checks, messages and defaults are those
 * of {@code etcdutl snapshot restore}.
 *
 * <p>The files are written to {@code member.part} in the data directory, which is renamed at the
 * end. A failure removes them, and nothing else.
 */
public final class SnapshotRestore {
  /** The directory that is renamed to {@code member}. */
  private static final String PARTIAL = DataDirLayout.MEMBER + DurableFile.PART;

  /**
   * The input of a restore.
   *
   * @param source what the store is made from
   * @param dataDir the data directory; it must not exist, or be empty
   * @param cluster the new cluster
   * @param timeline how the new timeline begins
   */
  public record Request(
      StoreSource source, Path dataDir, ClusterFlags cluster, NewTimeline timeline) {
    /** A request that skips a fixed number of revisions now. */
    public Request(StoreSource source, Path dataDir, ClusterFlags cluster, long bump) {
      this(
          source,
          dataDir,
          cluster,
          new NewTimeline(OptionalLong.empty(), Instant.now(), _ -> bump));
    }
  }

  /**
   * The timeline of the new cluster.
   *
   * @param parent the timeline of the source; if empty, the one that its store names
   * @param time when it begins
   * @param bump given the revision of the source, how many revisions to skip; if above 0, the
   *     revisions up to the last skipped one are compacted
   */
  public record NewTimeline(OptionalLong parent, Instant time, LongUnaryOperator bump) {}

  /**
   * The new cluster, as flags describe it.
   *
   * @param name the name of this member
   * @param initialCluster all members, as {@code name=url,name=url}
   * @param token the token that distinguishes clusters with equal URLs
   * @param advertised the peer URLs of this member, comma-separated
   */
  public record ClusterFlags(String name, String initialCluster, String token, String advertised) {}

  /** A restored member, and the beginning of its timeline. */
  public record Restored(MemberIdentity identity, Fork fork) {}

  private final Request request;
  private final StoreSource.Progress progress;
  private final List<MemberIdentity.InitialMember> initialMembers;
  private final MemberIdentity.InitialMember self;

  private SnapshotRestore(Request request, StoreSource.Progress progress) throws DataDirException {
    this.request = request;
    this.progress = progress;
    ClusterFlags flags = request.cluster();
    try {
      List<EtcdUrl> advertised = EtcdUrl.parseList(flags.advertised());
      SortedMap<String, List<EtcdUrl>> cluster = EtcdUrl.parseCluster(flags.initialCluster());
      InitialClusterCheck.checkNew(flags.name(), cluster, advertised);
      this.initialMembers = MemberIdentity.initialMembers(cluster, flags.token());
    } catch (BadValueException e) {
      throw new DataDirException(e.getMessage());
    }
    Optional<MemberIdentity.InitialMember> own =
        initialMembers.stream().filter(initial -> initial.name().equals(flags.name())).findFirst();
    this.self = own.orElseThrow();
  }

  /**
   * Restores the source. Blocks.
   *
   * @throws DataDirException with the reason in one line; nothing has changed then
   */
  public static Restored restore(Request request, StoreSource.Progress progress)
      throws DataDirException {
    return new SnapshotRestore(request, progress).restore();
  }

  private Restored restore() throws DataDirException {
    checkEmpty(request.dataDir());
    try (StoreSource.Opened source = open()) {
      return install(source);
    } catch (BadSnapshotException e) {
      throw (DataDirException) new DataDirException(e.getMessage()).initCause(e);
    } catch (IllegalArgumentException e) {
      // The format is that of a later version.
      throw new DataDirException("snapshot " + request.source().path() + " has " + e.getMessage());
    } catch (IOException e) {
      throw new DataDirException(
          "cannot write to data directory " + request.dataDir() + ": " + FileErrors.reason(e));
    }
  }

  /** Opening may verify the whole source, so the space is checked before. */
  private StoreSource.Opened open() throws IOException {
    Path existing = request.dataDir().toAbsolutePath();
    while (!Files.exists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    Volume.of(existing).checkRoom(request.source().knownBytes());
    return request.source().open(progress);
  }

  private Restored install(StoreSource.Opened source) throws IOException, DataDirException {
    Path dataDir = request.dataDir();
    Path part = dataDir.resolve(PARTIAL);
    Path member = dataDir.resolve(DataDirLayout.MEMBER);
    boolean isNew = !Files.exists(dataDir);
    Path written = part;
    boolean done = false;
    try {
      DataDir.create(dataDir);
      Restored restored = build(source, part);
      written = DurableFile.rename(part, member);
      DurableFile.syncName(member);
      DurableFile.syncName(dataDir);
      done = true;
      return restored;
    } finally {
      if (!done) {
        FileTrees.delete(written);
        // A member or another restore may have used the directory meanwhile.
        if (isNew && Files.isDirectory(dataDir) && DataDir.list(dataDir).isEmpty()) {
          Files.delete(dataDir);
        }
      }
    }
  }

  private static void checkEmpty(Path dataDir) throws DataDirException {
    try {
      if (Files.exists(dataDir)
          ? DataDir.VOLUME_ROOT.containsAll(DataDir.list(dataDir))
          : !leavesMissingDirectory(dataDir)) {
        return;
      }
    } catch (IOException unreadable) {
      // It gets the same message as a directory that is not empty.
    }
    throw new DataDirException(
        "data-dir " + GoText.quote(dataDir.toString()) + " not empty or could not be read");
  }

  /** Such as {@code new/../old}, which is missing only until {@code new} is created. */
  private static boolean leavesMissingDirectory(Path path) {
    for (Path part = path; part != null && !Files.exists(part); part = part.getParent()) {
      if (part.endsWith("..")) {
        return true;
      }
    }
    return false;
  }

  private Restored build(StoreSource.Opened source, Path member) throws IOException {
    DataDir.create(member);
    Path store = member.resolve(DataDir.STORE);
    DataDir.create(store);
    Bytes digest = source.writeTo(store, progress);
    Fork fork =
        RestoredStore.bootstrap(
            store,
            initialMembers.stream().map(MemberIdentity.InitialMember::toMember).toList(),
            (revision, ancestry) -> fork(digest, revision, ancestry));
    // A compaction would stop at the damage, or crash the process.
    if (source.pages() != StoreSource.Pages.UNCHECKED) {
      RestoredStore.eraseCompacted(
          store,
          source.pages() == StoreSource.Pages.COPIED,
          source.pages() == StoreSource.Pages.REWOUND,
          bytes -> progress.copied(bytes, 0));
    }
    MemberIdentity identity =
        new MemberIdentity(fork.cluster(), self.id(), request.cluster().name());
    IdentityFile.write(member, new DataDir.Owner(identity, initialMembers), ClusterFormat.MINIMUM);
    Files.createFile(member.resolve(DataDir.RESTORED));
    new EtcdPaths(member).update(Optional.of(LmdbStore.file(store)));
    return new Restored(identity, fork);
  }

  private Fork fork(Bytes digest, long revision, Ancestry before) throws BadSnapshotException {
    NewTimeline timeline = request.timeline();
    long bump = timeline.bump().applyAsLong(revision);
    if (bump < 0 || bump > Long.MAX_VALUE / 2 - revision) {
      throw new BadSnapshotException(
          "--bump-revision is " + Long.toUnsignedString(bump) + ", beyond the last revision");
    }
    long id = clusterId(digest, bump);
    long own = before.forks().isEmpty() ? Ancestry.UNKNOWN : before.forks().getLast().timeline();
    long parent = timeline.parent().orElse(own);
    return new Fork(
        id, id, parent, revision, revision + bump, timeline.time(), Ancestry.Cause.RESTORE);
  }

  /**
   * Depends on the snapshot and on the skipped revisions: members that differ in them must not form
   * a cluster.
   */
  private long clusterId(Bytes digest, long bump) {
    return MemberIds.restoredCluster(
        initialMembers.stream().map(MemberIdentity.InitialMember::id).toList(),
        new ByteWriter(64).putBytes(digest).putLong(bump).toBytes());
  }
}
