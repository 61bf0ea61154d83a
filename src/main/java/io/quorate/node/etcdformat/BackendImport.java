package io.quorate.node.etcdformat;

import io.quorate.base.Ancestry;
import io.quorate.base.Bytes;
import io.quorate.base.Membership;
import io.quorate.core.auth.AuthState;
import io.quorate.core.auth.Role;
import io.quorate.core.auth.User;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.statemachine.ClusterVersion;
import io.quorate.core.statemachine.ImportedState;
import io.quorate.core.statemachine.ReplicatedLease;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.node.etcdformat.bbolt.BoltCursor;
import io.quorate.node.etcdformat.bbolt.BoltException;
import io.quorate.node.etcdformat.bbolt.BoltFile;
import io.quorate.node.integrity.Rebuild;
import io.quorate.node.store.InitialStore;
import io.quorate.platform.files.Volume;
import io.quorate.storage.lmdb.NativeLibraries;
import io.quorate.storage.lmdb.SortedImport;
import io.quorate.storage.lmdb.StoreBuilder;
import io.quorate.storage.lmdb.StoreEstimate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies the store of etcd ("backend") with every revision that it still has, the leases with the
 * time they had left at their last checkpoint, the alarms, the users and roles, and the compact
 * revision. The members of the former cluster stay behind.
 */
final class BackendImport {
  /** The most rows of times that are written at once. */
  private static final int BATCH_ROWS_MAX = 20_000;

  /** No store is more than so many times as large as the file that it is imported from. */
  private static final int GROWTH_MAX = 8;

  /**
   * How much of etcd's log a store contains.
   *
   * @param index the last applied entry, 0 if it is unknown
   * @param term the term of that entry
   */
  record Position(long index, long term) {}

  /** The value of {@code authEnabled} if authentication is enabled. */
  private static final Bytes ENABLED = Bytes.wrap(new byte[] {1});

  private final BoltFile file;
  private final StoreBuilder store;
  private final LongConsumer progress;
  private long copiedBytes;

  private BackendImport(BoltFile file, StoreBuilder store, LongConsumer progress) {
    this.file = file;
    this.store = store;
    this.progress = progress;
  }

  /**
   * Copies everything to a new store in {@code dir}.
   *
   * @param progress gets a number that grows to about the size of the data in {@code file}
   * @throws BoltException if the file is damaged, of a newer version, or written meanwhile
   */
  static void write(BoltFile file, Path dir, boolean compresses, LongConsumer progress)
      throws IOException {
    write(file, dir, compresses, /* isRestored= */ false, progress);
  }

  /** The same for a snapshot that is being restored, which also passes its ancestry on. */
  static void writeSnapshot(BoltFile file, Path dir, LongConsumer progress) throws IOException {
    write(file, dir, /* compresses= */ true, /* isRestored= */ true, progress);
  }

  private static void write(
      BoltFile file, Path dir, boolean compresses, boolean isRestored, LongConsumer progress)
      throws IOException {
    try (StoreBuilder builder = new StoreBuilder(dir, InitialStore.MAP_BYTES)) {
      new BackendImport(file, builder, progress).run(compresses, isRestored);
    }
    Rebuild.markSearched(dir);
  }

  /**
   * Refuses a volume without room for the store. Reads all of {@code file} if that is in doubt.
   *
   * @param logBytes what entries of the log will add to the store
   * @param progress gets the number of bytes read so far
   */
  static void checkSpace(
      BoltFile file, long logBytes, Path dir, Volume volume, LongConsumer progress)
      throws IOException {
    if (volume.freeBytes() / GROWTH_MAX < file.pagesBytes() + logBytes) {
      NativeLibraries.load(dir);
      StoreEstimate estimate = estimate(file, progress);
      estimate.addOther(logBytes);
      volume.checkRoom(estimate.fileBytes());
    }
  }

  private void run(boolean compresses, boolean isRestored) throws IOException {
    Map<String, Bytes> meta = checkedMeta(file);
    long finished = compactRevision(meta.get("finishedCompactRev"));
    long compacted = compactedIn(meta);
    store.addAll(sink -> readRevisions(file, sink, read -> {}), compresses, this::reached);
    long revision = revisionIn(file, compacted);
    if (isRestored) {
      copyAncestry(revision);
    }
    copyTimes();
    copyLeases();
    copyAlarmsAndUsers();
    file.checkUnchanged();
    Position applied = positionOf(meta);
    store.finish(
        new StoreMeta(
            applied.index(),
            applied.term(),
            revision,
            compacted,
            0,
            Membership.of(new TreeSet<>())),
        finished);
  }

  /** The revision of the last compaction, finished or not. */
  static long compactedIn(Map<String, Bytes> meta) {
    return Math.max(
        compactRevision(meta.get("finishedCompactRev")),
        compactRevision(meta.get("scheduledCompactRev")));
  }

  static long revisionIn(BoltFile file, long compacted) throws IOException {
    BoltCursor rows = file.bucket("key");
    long newest = rows.last() ? RevisionKey.decode(rows.key()).main() : 0;
    return Math.max(newest, Math.max(KvStore.FIRST_REVISION, compacted));
  }

  private void reached(long bytes) {
    copiedBytes = bytes;
    progress.accept(bytes);
  }

  /** Bucket {@code meta}, if {@code file} is a store of a supported version of etcd. */
  static Map<String, Bytes> checkedMeta(BoltFile file) throws IOException {
    if (!file.hasBucket("key") || !file.hasBucket("meta")) {
      throw new BoltException("it is a bbolt file, but lacks the buckets of etcd");
    }
    Map<String, Bytes> meta = readAll(file, "meta");
    checkVersion(meta.get("storageVersion"));
    return meta;
  }

  /** How much of the log {@code file} contains. */
  static Position positionIn(BoltFile file) throws IOException {
    return positionOf(readAll(file, "meta"));
  }

  /** The version of the oldest member, such as {@code 3.5.0}; empty until it is decided. */
  static String clusterVersionIn(BoltFile file) throws IOException {
    return readAll(file, "cluster").getOrDefault("clusterVersion", Bytes.EMPTY).utf8();
  }

  private static Position positionOf(Map<String, Bytes> meta) {
    Bytes index = meta.get("consistent_index");
    Bytes term = meta.get("term");
    return new Position(index == null ? 0 : index.longAt(0), term == null ? 0 : term.longAt(0));
  }

  private static void checkVersion(@Nullable Bytes version) throws BoltException {
    ClusterVersion found = version == null ? null : ClusterVersion.parse(version.utf8());
    if (found != null && found.compareTo(ClusterVersion.SUPPORTED) > 0) {
      throw new BoltException(
          "it has storage version %s, but this version supports only versions up to %s"
              .formatted(found, ClusterVersion.SUPPORTED));
    }
  }

  static long compactRevision(@Nullable Bytes revision) {
    return revision == null ? KvStore.NEVER_COMPACTED : RevisionKey.decode(revision).main();
  }

  /** Reads what {@link #run} would copy, and predicts its size. */
  static StoreEstimate estimate(BoltFile file, LongConsumer progress) throws IOException {
    StoreEstimate estimate = new StoreEstimate();
    readRevisions(file, estimate::add, progress);
    for (String bucket : List.of("lease", "authUsers", "authRoles", BackendExport.TIMES)) {
      for (BoltCursor rows = file.bucket(bucket); rows.next(); ) {
        estimate.addOther((long) rows.key().size() + rows.value().size());
      }
    }
    return estimate;
  }

  /** Reads bucket {@code key}. */
  static void readRevisions(BoltFile file, SortedImport.Sink sink, LongConsumer progress)
      throws IOException {
    long bytes = 0;
    BoltCursor revisions = file.bucket("key");
    while (revisions.next()) {
      RevisionKey revision = RevisionKey.decode(revisions.key());
      Bytes value = revisions.value();

      // Restoring a snapshot with --bump-revision leaves a revision without a key.
      if (!value.isEmpty()) {
        sink.add(
            BackendCodec.keyValue(value, revision.main(), revision.tombstone()), revision.sub());
      }
      bytes += value.size();
      progress.accept(bytes);
    }
  }

  /** etcd keeps the bucket, but its own writes belong to no timeline of Quorate. */
  private void copyAncestry(long revision) throws IOException {
    Map<String, Bytes> rows = readAll(file, BackendExport.ANCESTRY);
    Bytes timeline = rows.getOrDefault("timeline", Bytes.EMPTY);
    if (timeline.size() == Long.BYTES && Bytes.ofLong(revision).equals(rows.get("revision"))) {
      ImportedState state = new ImportedState();
      state.set(Ancestry.decode(rows.getOrDefault("ancestry", Bytes.EMPTY)), timeline.longAt(0));
      store.add(state.toMemtable());
    }
  }

  private void copyTimes() throws IOException {
    BoltCursor times = file.bucket(BackendExport.TIMES);
    for (boolean more = times.next(); more; ) {
      ImportedState state = new ImportedState();
      for (int rows = 0; more && rows < BATCH_ROWS_MAX; rows++, more = times.next()) {
        state.addTime(times.key(), times.value());
      }
      store.add(state.toMemtable());
    }
  }

  private void copyLeases() throws IOException {
    Set<Long> ids = new HashSet<>();
    ImportedState state = new ImportedState();
    BoltCursor leases = file.bucket("lease");
    while (leases.next()) {
      ReplicatedLease lease = BackendCodec.lease(leases.value());
      ids.add(lease.id());
      state.add(lease);
    }
    store.add(state.toMemtable());
    if (!ids.isEmpty()) {
      attachKeys(ids);
    }
  }

  /** Attaches each key to the lease of its newest revision, if that lease exists. */
  private void attachKeys(Set<Long> leases) throws IOException {
    store.forEachKey(keys -> {
      ImportedState state = new ImportedState();
      keys.stream()
          .filter(kv -> leases.contains(kv.lease()))
          .forEach(kv -> state.attach(kv.lease(), kv.key()));
      reached(copiedBytes + keys.size());
      store.add(state.toMemtable());
    });
  }

  private void copyAlarmsAndUsers() throws IOException {
    ImportedState state = new ImportedState();
    BoltCursor alarms = file.bucket("alarm");
    while (alarms.next()) {
      state.add(BackendCodec.alarm(alarms.key()), alarms.value().equals(BackendExport.BY_QUOTA));
    }
    AuthState auth = authIn(file);
    // A store without users has no row of them, so that all versions of Quorate can read it.
    if (auth.revision() > AuthState.INITIAL.revision()
        || auth.isEnabled()
        || !auth.users().isEmpty()
        || !auth.roles().isEmpty()) {
      state.set(auth);
    }
    store.add(state.toMemtable());
  }

  /** The users and roles in {@code file}. */
  static AuthState authIn(BoltFile file) throws IOException {
    List<User> users = new ArrayList<>();
    BoltCursor userRows = file.bucket("authUsers");
    while (userRows.next()) {
      users.add(BackendCodec.user(userRows.value()));
    }
    List<Role> roles = new ArrayList<>();
    BoltCursor roleRows = file.bucket("authRoles");
    while (roleRows.next()) {
      roles.add(BackendCodec.role(roleRows.value()));
    }
    Map<String, Bytes> auth = readAll(file, "auth");
    Bytes revision = auth.get("authRevision");
    long first = AuthState.INITIAL.revision();
    long authRevision = Math.max(first, revision == null ? 0 : revision.longAt(0));
    boolean enabled = ENABLED.equals(auth.get("authEnabled"));
    return AuthState.restore(enabled, authRevision, users, roles);
  }

  /** The content of a small bucket whose keys are text. */
  static Map<String, Bytes> readAll(BoltFile file, String bucket) throws IOException {
    Map<String, Bytes> values = new TreeMap<>();
    BoltCursor rows = file.bucket(bucket);
    while (rows.next()) {
      values.put(rows.key().utf8(), rows.value());
    }
    return values;
  }
}
