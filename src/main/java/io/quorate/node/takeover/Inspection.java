package io.quorate.node.takeover;

import io.quorate.core.statemachine.Alarm;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.net.peer.PeerUrl;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDirLayout;
import io.quorate.node.datadir.TakeoverDir;
import io.quorate.node.etcdformat.EtcdMember;
import io.quorate.node.etcdformat.EtcdState;
import io.quorate.platform.files.FileErrors;
import io.quorate.platform.files.Volume;
import io.quorate.platform.log.Progress;
import io.quorate.storage.lmdb.NativeLibraries;
import io.quorate.storage.lmdb.StoreEstimate;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/**
 * The checks that precede a {@link Takeover}, and that its {@link DryRun} reports. They change
 * nothing, and continue after an obstacle. Blocks.
 */
final class Inspection implements AutoCloseable {
  /** The first segments of the log need the disk reserve divided by this. */
  private static final int LOG_DIVISOR = 8;

  private static final int MIB = 1 << 20;

  /** What etcd 3.7 refuses, and etcd 3.5.16 allows. */
  private static final List<String> STRICTER_RULES =
      List.of(
          "authentication is enabled, and Quorate has the permission rules of etcd 3.7, which are"
              + " stricter than those before 3.5.28 and 3.6.9: test your clients first; Patroni"
              + " 4.1.0, for example, fails and leaves PostgreSQL read-only",
          "these calls will need a login: member list, endpoint status, alarm list, and all"
              + " lease calls",
          "these calls will need the root role: compaction, raising and disarming alarms,"
              + " move-leader, and downgrade",
          "these calls will need permissions on keys: lease keep-alive (write on the lease's keys),"
              + " lease list (read on the keys of all leases), watch --from-key (read on all"
              + " later keys), nested transactions, and a put in a transaction (read for prev_kv,"
              + " and write on its lease's keys)");

  /**
   * The space that a takeover needs on the volume of {@code dir}.
   *
   * @param neededBytes includes the disk reserve, below which the member would reject writes
   */
  record Space(Path dir, long neededBytes, long freeBytes) {
    static Space of(Path dir, long storeBytes, long reusedBytes) {
      Volume volume = Volume.of(dir);
      long reserve = volume.reserveBytes();
      return new Space(
          dir, storeBytes + reserve + reserve / LOG_DIVISOR - reusedBytes, volume.freeBytes());
    }

    Optional<String> obstacle() {
      return neededBytes <= freeBytes
          ? Optional.empty()
          : Optional.of(
              "the disk is too small ("
                  + this
                  + "): provide "
                  + (mebibytes(neededBytes) - freeBytes / MIB)
                  + " MiB more");
    }

    @Override
    public String toString() {
      return mebibytes(neededBytes) + " MiB needed and " + freeBytes / MIB + " MiB free in " + dir;
    }
  }

  private final Takeover.Settings settings;
  private final TakeoverDir dir;
  private final List<String> obstacles = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final List<Space> spaces = new ArrayList<>();
  private @Nullable EtcdMember etcd;
  private long storeBytes;
  private long rows;
  private boolean hasNoSpaceAlarm;

  /**
   * Runs all checks but those of {@link #checkSize}.
   *
   * @param isLive whether etcd may be running
   */
  Inspection(
      Takeover.Settings settings, TakeoverDir dir, List<Takeover.Check> ofFlags, boolean isLive) {
    this.settings = settings;
    this.dir = dir;
    // These try the ports, at which a long inspection answers probes.
    ofFlags.forEach(this::attempt);
    attempt(() -> {
      EtcdMember opened =
          EtcdMember.open(settings.dataDir(), settings.walDir(), settings.isAlone(), isLive);
      etcd = opened;
      checkIntent(opened.state());
      hasNoSpaceAlarm = opened.hasAlarm(Alarm.Type.NOSPACE);
      if (hasNoSpaceAlarm) {
        warnings.add("the NOSPACE alarm stays: free space, and run \"etcdctl alarm disarm\"");
      }
      if (opened.mayHaveEarlierPermissionRules()) {
        warnings.addAll(STRICTER_RULES);
      }
      opened.check(obstacles::add);
      checkOwner();
    });
    attempt(() -> dir.checkMovable(obstacles::add));
    attempt(() -> {
      NodeSettings.Peers peers = settings.peers().open();
      etcd().ifPresent(member -> checkPeerUrls(member.state(), peers));
    });
  }

  private void attempt(Takeover.Check check) {
    try {
      check.run();
    } catch (CancellationException e) {
      throw e;
    } catch (IOException | StartException | RuntimeException e) {
      obstacles.add(reason(e));
    }
  }

  static String reason(Exception e) {
    return e instanceof FileSystemException file
        ? file.getFile() + ": " + FileErrors.reason(file)
        : String.valueOf(e.getMessage());
  }

  private void checkOwner() throws IOException {
    String owner = Files.getOwner(settings.dataDir().resolve(DataDirLayout.MEMBER)).getName();
    if (System.getProperty("user.name").equals("root") && !owner.equals("root")) {
      warnings.add(
          "this process runs as root, but the data belongs to "
              + owner
              + ": run as that user, or run chown -R after the takeover");
    }
  }

  /** Only warns, since a proxy may forward the port, and etcd ignores outdated initial URLs. */
  private void checkPeerUrls(EtcdState state, NodeSettings.Peers peers) {
    List<Integer> ports =
        peers.listen().stream()
            .map(each -> each.address() instanceof InetSocketAddress tcp ? tcp.getPort() : 0)
            .toList();
    for (ClusterMember member : state.members()) {
      if (member.id() != state.memberId()) {
        if (!Collections.disjoint(member.peerUrls(), settings.peerUrls())) {
          warnings.add(
              "the flags describe "
                  + NextStep.name(member)
                  + ", but the data belongs to another member: check --data-dir");
        }
      } else if (state.members().size() > 1
          && member.peerUrls().stream().noneMatch(url -> ports.contains(PeerUrl.of(url).port()))) {
        warnings.add(
            "--listen-peer-urls lacks the port of "
                + NextStep.name(member)
                + ": unless that port is forwarded, the others will wait for this member");
      }
    }
  }

  /** Refuses a directory that the flags show to be here by mistake. */
  private void checkIntent(EtcdState state) {
    if (settings.isAlone()) {
      warnings.add("--force-new-cluster drops all other members: remove it unless they are lost");
      return;
    }
    // Members that were each restored without flags would each serve a cluster of their own.
    if (state.isUnused() && state.members().size() == 1 && settings.expectsOthers()) {
      obstacles.add(
          "the data was restored as a single-member cluster, but the flags expect other members:"
              + " restore it with the flags of this member, or pass --force-new-cluster");
    }
    state.members().stream()
        .map(ClusterMember::peerUrls)
        .filter(settings.isOwnPod().negate())
        .findFirst()
        .ifPresent(urls ->
            obstacles.add(
                "the volume belongs to another StatefulSet, with a member at "
                    + String.join(",", urls)
                    + ": keep it, save a snapshot of that etcd, and restore the snapshot"
                    + " into a StatefulSet with another name"));
  }

  /**
   * Reads all data, and compares its converted size with the disks and the quota.
   *
   * @param eachRow may end the check with a {@link CancellationException}
   */
  void checkSize(Runnable eachRow) {
    etcd().ifPresent(member -> attempt(() -> checkSize(member, eachRow)));
  }

  private void checkSize(EtcdMember member, Runnable eachRow) throws IOException {
    // Other members may have committed a prepared store, so it must not be refused now.
    if (PreparedStore.statusIn(dir, member.state()).prepared().isPresent()) {
      return;
    }
    NativeLibraries.load(settings.dataDir());
    StoreEstimate estimate =
        member.estimate(bytes -> {
          rows++;
          eachRow.run();
          Progress.current().report("inspecting etcd's data", bytes, member.storeBytes());
        });
    storeBytes = estimate.fileBytes();
    spaces.add(
        Space.of(settings.dataDir().resolve(DataDirLayout.MEMBER), storeBytes, dir.storeBytes()));
    settings.walDir().ifPresent(wal -> spaces.add(Space.of(wal, 0, 0)));
    spaces.forEach(space -> space.obstacle().ifPresent(obstacles::add));
    long quota = settings.quotaBytes();
    if (quota >= 0 && estimate.countedBytes() >= quota && !hasNoSpaceAlarm) {
      obstacles.add(
          "Quorate counts "
              + mebibytes(estimate.countedBytes())
              + " MiB against the quota of "
              + quota / MIB
              + " MiB, and would reject writes: raise --quota-backend-bytes on all members");
    }
  }

  private static long mebibytes(long bytes) {
    return (bytes + MIB - 1) / MIB;
  }

  /** Each in one line, with its remedy. */
  List<String> obstacles() {
    return List.copyOf(obstacles);
  }

  /** Empty if the directory cannot be read, which is an obstacle. */
  Optional<EtcdMember> etcd() {
    return Optional.ofNullable(etcd);
  }

  List<Space> spaces() {
    return List.copyOf(spaces);
  }

  /** The predicted size of the converted store. */
  long storeBytes() {
    return storeBytes;
  }

  /** The number of revisions. */
  long rows() {
    return rows;
  }

  List<String> warnings() {
    return List.copyOf(warnings);
  }

  @Override
  public void close() throws IOException {
    if (etcd != null) {
      etcd.close();
    }
  }
}
