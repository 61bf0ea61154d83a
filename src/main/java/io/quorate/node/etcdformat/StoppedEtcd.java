package io.quorate.node.etcdformat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.base.Bytes;
import io.quorate.base.Heap;
import io.quorate.core.auth.AuthHeap;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.statemachine.Alarm;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.node.config.MemoryLimits;
import io.quorate.node.etcdformat.bbolt.BoltCursor;
import io.quorate.node.etcdformat.bbolt.BoltFile;
import io.quorate.storage.lmdb.SnapshotFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A member of etcd that Quorate can take over. While it is open, etcd cannot start. Blocks. */
public final class StoppedEtcd implements AutoCloseable {
  /** A v2 snapshot that has only the membership is far smaller. */
  private static final long V2_BYTES_MAX = 16 << 20;

  private static final Pattern V2_SNAPSHOT = Pattern.compile("[0-9a-f]{16}-[0-9a-f]{16}\\.snap");

  private static final ObjectMapper JSON = new ObjectMapper();

  private final EtcdDataDir.OpenDir files;
  private final EtcdState state;

  private StoppedEtcd(EtcdDataDir.OpenDir files, EtcdState state) {
    this.files = files;
    this.state = state;
  }

  /**
   * Opens a data directory without changing it.
   *
   * @param isAlone whether the member continues its cluster without the others
   * @throws IOException with the reason in one line, if it cannot be taken over
   */
  public static StoppedEtcd open(Path dataDir, Optional<Path> walDir, boolean isAlone)
      throws IOException {
    EtcdDataDir.OpenDir files = new EtcdDataDir(dataDir, walDir, warning -> {}).openFiles();
    try {
      Map<String, Bytes> meta = BackendImport.checkedMeta(files.store());
      checkVersion(files, meta.get("storageVersion"));
      checkHeap(files.store());
      if (files.log().changesMembers() && !isAlone) {
        throw new IOException(
            "a change of membership is pending: start etcd and stop it gracefully");
      }
      Map<Long, Boolean> votes = votes(meta.getOrDefault("confState", Bytes.EMPTY));
      EtcdState state = state(files, meta, members(files.store(), votes), isAlone);
      if (!isAlone && !meta.containsKey("storageVersion")) {
        checkMemberRows(state, votes.keySet());
      }
      if (state.members().size() > 1) {
        checkAlarms(files.store());
      }
      return new StoppedEtcd(files, state);
    } catch (IOException | RuntimeException e) {
      files.close();
      throw e;
    }
  }

  private static void checkVersion(EtcdDataDir.OpenDir files, @Nullable Bytes storage)
      throws IOException {
    if (files.applied().term() == 0) {
      throw new IOException(
          "it was not written by etcd 3.5 or later: upgrade etcd, or restore a snapshot");
    }
    // Only etcd 3.5 has no storage version, and later ones do not start with v2 data.
    if (storage == null && hasV2Keys(files)) {
      throw new IOException(
          "it has keys of the v2 API, which Quorate does not serve: to keep only the v3 data,"
              + " restore a snapshot");
    }
  }

  private static boolean hasV2Keys(EtcdDataDir.OpenDir files) throws IOException {
    String name;
    try (Stream<Path> all = Files.list(files.db().resolveSibling(""))) {
      name =
          all.map(file -> String.valueOf(file.getFileName()))
              .filter(V2_SNAPSHOT.asMatchPredicate())
              .max(String::compareTo)
              .orElse(null);
    }
    if (name == null) {
      return files.log().writesV2KeyAfter(0);
    }
    Path latest = files.db().resolveSibling(name);
    return Files.size(latest) > V2_BYTES_MAX
        || Files.readString(latest, StandardCharsets.ISO_8859_1).contains("\"Path\":\"/1/")
        || files.log().writesV2KeyAfter(Long.parseUnsignedLong(name.split("[-.]", -1)[1], 16));
  }

  private static void checkHeap(BoltFile store) throws IOException {
    long leases = 0;
    for (BoltCursor rows = store.bucket("lease"); rows.next(); ) {
      leases++;
    }
    if (leases * MemoryLimits.LEASE_BYTES > MemoryLimits.leasesBytes(Heap.MAX_BYTES)) {
      throw new IOException(
          "its " + leases + " leases do not fit into the heap: raise QUORATE_HEAP");
    }
    if (AuthHeap.of(BackendImport.authIn(store)) > MemoryLimits.usersBytes(Heap.MAX_BYTES)) {
      throw new IOException("its users and roles do not fit into the heap: raise QUORATE_HEAP");
    }
  }

  private static EtcdState state(
      EtcdDataDir.OpenDir files,
      Map<String, Bytes> meta,
      List<ClusterMember> members,
      boolean isAlone)
      throws IOException {
    EtcdLog log = files.log();
    ClusterMember self =
        members.stream()
            .filter(member -> member.id() == log.member())
            .findAny()
            .orElseThrow(
                () ->
                    new IOException(
                        "its member was removed from the cluster, or has not joined it yet"));
    // Entries of an earlier term may remain behind a snapshot that a leader has sent.
    EtcdState.LogEnd last =
        Collections.max(
            List.of(
                new EtcdState.LogEnd(files.applied().term(), files.applied().index()),
                new EtcdState.LogEnd(log.lastTerm(), log.lastIndex())));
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

  /** The members in Raft's configuration, and whether each votes. A restore leaves it outdated. */
  private static Map<Long, Boolean> votes(Bytes confState) throws IOException {
    JsonNode state = JSON.readTree(confState.utf8());
    Map<Long, Boolean> votes = new HashMap<>();
    state.path("learners").forEach(id -> votes.put(id.longValue(), false));
    state.path("voters").forEach(id -> votes.put(id.longValue(), true));
    return votes;
  }

  /** etcd 3.5 does not read these rows, so they may be wrong. */
  private static void checkMemberRows(EtcdState state, Set<Long> ofRaft) throws IOException {
    Set<Long> rows = state.members().stream().map(ClusterMember::id).collect(Collectors.toSet());
    if (!state.isUnused() && ofRaft.contains(state.memberId()) && !ofRaft.equals(rows)) {
      throw new IOException(
          "its two member lists differ: upgrade to etcd 3.6, or restore a snapshot");
    }
  }

  /** The data of a corrupt member must not replace that of the others. */
  private static void checkAlarms(BoltFile store) throws IOException {
    for (BoltCursor rows = store.bucket("alarm"); rows.next(); ) {
      if (BackendCodec.alarm(rows.key()).type() == Alarm.Type.CORRUPT) {
        throw new IOException(
            "the cluster has a CORRUPT alarm: run etcd, replace the corrupt member, and disarm it");
      }
    }
  }

  /** Before 3.5.20, etcd left a promoted learner marked as a learner in its row. */
  private static List<ClusterMember> members(BoltFile store, Map<Long, Boolean> votes)
      throws IOException {
    List<ClusterMember> members = new ArrayList<>();
    for (Map.Entry<String, Bytes> row : BackendImport.readAll(store, "members").entrySet()) {
      long id = Long.parseUnsignedLong(row.getKey(), 16);
      JsonNode member = JSON.readTree(row.getValue().utf8());
      List<String> urls =
          member.path("peerURLs").valueStream().map(JsonNode::asText).sorted().toList();
      members.add(
          new ClusterMember(
              id,
              "",
              urls,
              List.of(),
              member.path("isLearner").asBoolean() && !votes.getOrDefault(id, false)));
    }
    return members;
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
  public void writeTo(Path dir, LongConsumer progress) throws IOException {
    files.build(dir, state.last().index(), progress);
  }

  /**
   * Refuses the store in {@code file} if it lacks this member's latest write. A restore keeps the
   * IDs and restarts the terms, so a directory from before it can seem to be up to date.
   */
  public void checkContinuedBy(Path file) throws IOException {
    BoltCursor rows = files.store().bucket("key");
    if (!rows.last() || rows.value().isEmpty()) {
      return;
    }
    RevisionKey key = RevisionKey.decode(rows.key());
    MvccKeyValue latest = BackendCodec.keyValue(rows.value(), key.main(), key.tombstone());
    try (SnapshotFile copy = SnapshotFile.open(file)) {
      boolean isContinued =
          copy.read(
              (meta, view) -> {
                RevisionRow row = view.at(new Revision(key.main(), key.sub()));
                return row == null ? key.main() <= meta.compacted() : row.kv().equals(latest);
              });
      if (!isContinued) {
        throw new IOException(
            "the member with the latest log has another history: " + EtcdState.REMEDY);
      }
    }
  }

  @Override
  public void close() throws IOException {
    files.close();
  }
}
