package io.quorate.node.etcdformat;

import io.quorate.base.Bytes;
import io.quorate.base.Heap;
import io.quorate.core.auth.AuthHeap;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.statemachine.Alarm;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.node.config.MemoryLimits;
import io.quorate.node.etcdformat.bbolt.BoltCursor;
import io.quorate.storage.lmdb.SnapshotFile;
import io.quorate.storage.lmdb.StoreEstimate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;

/** The files of a member of etcd, as the source of a takeover. Changes none of them. Blocks. */
public final class EtcdMember implements AutoCloseable {
  /** How often a read is tried while etcd writes, cuts and purges its WAL. */
  private static final int LIVE_ATTEMPTS_MAX = 3;

  private final EtcdDataDir.OpenDir files;
  private final EtcdState state;
  private final boolean isAlone;
  private final boolean isLive;

  private EtcdMember(EtcdDataDir dir, boolean isAlone, boolean isLive) throws IOException {
    this.files = dir.openFiles(isLive);
    this.isAlone = isAlone;
    this.isLive = isLive;
    try {
      this.state = state(files, isAlone);
    } catch (IOException | RuntimeException e) {
      files.close();
      throw e;
    }
  }

  /**
   * Opens a data directory.
   *
   * @param isAlone whether the member continues its cluster without the others
   * @param isLive whether etcd may be running; otherwise it cannot start until this is closed
   * @throws IOException with the reason in one line, if the directory cannot be read
   */
  public static EtcdMember open(
      Path dataDir, Optional<Path> walDir, boolean isAlone, boolean isLive) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return new EtcdMember(new EtcdDataDir(dataDir, walDir), isAlone, isLive);
      } catch (IOException e) {
        if (!isLive || attempt == LIVE_ATTEMPTS_MAX) {
          throw e;
        }
      }
    }
  }

  /** Reports what in the data prevents a takeover, each in one line with its remedy. */
  public void check(Consumer<String> obstacles) throws IOException {
    if (files.applied().term() == 0) {
      obstacles.accept(
          "the data was not written by etcd 3.5 or later: upgrade to the latest etcd 3.5, or "
              + EtcdState.RESTORE);
    }
    if (files.hasV2Keys()) {
      obstacles.accept(
          "etcd has keys of the v2 API, which Quorate does not serve: to keep only the v3 data, "
              + EtcdState.RESTORE);
    } else if (!files.membership().isConsistent() && !isAlone) {
      obstacles.accept(
          "etcd's member list does not match its Raft configuration: " + EtcdState.RESTORE);
    }
    if (files.log().changesMembers() && !isAlone && !isLive) {
      obstacles.accept("a change of membership is pending: start etcd and stop it gracefully");
    }
    // The data of a corrupt member must not replace that of the others.
    if (state.members().size() > 1 && hasAlarm(Alarm.Type.CORRUPT)) {
      obstacles.accept(
          "the cluster has a CORRUPT alarm: run etcd, replace the corrupt member, and disarm it");
    }
    long leases = 0;
    for (BoltCursor rows = files.store().bucket("lease"); rows.next(); ) {
      leases++;
    }
    checkHeap(
        leases + " leases",
        leases * MemoryLimits.LEASE_BYTES,
        MemoryLimits::leasesBytes,
        obstacles);
    checkHeap(
        "users and roles",
        AuthHeap.of(BackendImport.authIn(files.store())),
        MemoryLimits::usersBytes,
        obstacles);
  }

  private static void checkHeap(
      String what, long bytes, LongUnaryOperator limitOfHeap, Consumer<String> obstacles) {
    if (bytes > limitOfHeap.applyAsLong(Heap.MAX_BYTES)) {
      obstacles.accept(
          "the "
              + what
              + " do not fit into the heap of "
              + (Heap.MAX_BYTES >> 20)
              + " MiB: raise QUORATE_HEAP");
    }
  }

  /** Whether authentication is enabled, and the cluster's version is earlier than 3.7. */
  public boolean mayHaveEarlierPermissionRules() throws IOException {
    return BackendImport.authIn(files.store()).isEnabled()
        && BackendImport.clusterVersionIn(files.store()).matches("(3\\.[0-6]\\..*)?");
  }

  /** Whether any member has raised an alarm of {@code type}. */
  public boolean hasAlarm(Alarm.Type type) throws IOException {
    for (BoltCursor rows = files.store().bucket("alarm"); rows.next(); ) {
      if (BackendCodec.alarm(rows.key()).type() == type) {
        return true;
      }
    }
    return false;
  }

  /**
   * Reads all data, and predicts the size of the converted store.
   *
   * @param progress gets the number of bytes read so far
   */
  public StoreEstimate estimate(LongConsumer progress) throws IOException {
    StoreEstimate estimate = BackendImport.estimate(files.store(), progress);
    estimate.addOther(files.logBytes());
    return estimate;
  }

  private static EtcdState state(EtcdDataDir.OpenDir files, boolean isAlone) throws IOException {
    Map<String, Bytes> meta = BackendImport.checkedMeta(files.store());
    List<ClusterMember> members = files.membership().members();
    EtcdLog log = files.log();
    ClusterMember self =
        members.stream()
            .filter(member -> member.id() == log.member())
            .findAny()
            .orElseThrow(() ->
                new IOException(
                    "this member was removed from the cluster, or has not joined it yet: move"
                        + " its data directory away, and add it after the takeover"));
    EtcdState.LogEnd last = files.last();
    BoltCursor rows = files.store().bucket("key");
    long revision =
        Math.max(
            rows.last() ? RevisionKey.decode(rows.key()).main() : 1,
            BackendImport.compactRevision(meta.get("scheduledCompactRev")));
    return new EtcdState(
        log.cluster(),
        log.member(),
        isAlone
            ? List.of(new ClusterMember(self.id(), "", self.peerUrls(), List.of(), false))
            : members,
        Math.max(log.term(), last.term()),
        last,
        files.applied().index(),
        revision);
  }

  public EtcdState state() {
    return state;
  }

  /** The size of etcd's store, with its free pages. */
  public long storeBytes() {
    return files.store().pagesBytes();
  }

  /**
   * Writes the store to the empty directory {@code dir}, with all entries of the log, committed or
   * not.
   *
   * @param progress gets the number of bytes copied so far
   */
  public void writeTo(Path dir, boolean compresses, LongConsumer progress) throws IOException {
    files.build(dir, compresses, progress);
  }

  /**
   * Refuses the store in {@code file} if it differs from this member's in any revision. Either may
   * be damaged. And a restore keeps the IDs and restarts the terms, so a directory from before it
   * can seem to be up to date.
   *
   * @param progress gets the number of bytes read so far
   */
  public void checkContinuedBy(Path file, LongConsumer progress) throws IOException {
    try (SnapshotFile copy = SnapshotFile.open(file)) {
      StoreMeta meta = copy.read((found, view) -> found);
      try (DiskView disk = copy.openView()) {
        BackendComparison.check(files.store(), state.revision(), meta, disk, progress);
      }
    }
  }

  @Override
  public void close() throws IOException {
    files.close();
  }
}
