package io.quorate.apply;

import io.quorate.auth.AuthChange;
import io.quorate.auth.AuthInfo;
import io.quorate.auth.AuthState;
import io.quorate.base.Bytes;
import io.quorate.base.Check;
import io.quorate.base.Digest;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.base.Membership;
import io.quorate.mvcc.DiskView;
import io.quorate.mvcc.Event;
import io.quorate.mvcc.KeyRange;
import io.quorate.mvcc.KvOp;
import io.quorate.mvcc.KvStore;
import io.quorate.mvcc.Memtable;
import io.quorate.mvcc.MemtableView;
import io.quorate.mvcc.MvccKeyValue;
import io.quorate.mvcc.SystemTable;
import io.quorate.mvcc.TxnExecutor;
import io.quorate.mvcc.WriteTxn;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state: keys, leases, alarms, members, and users with their roles. Entries come in
 * log order without gaps; what an entry does depends on the state and the entry alone. There is one
 * exception, as in etcd: a grant raises its TTL to the minimum of this member, so all members need
 * the same heartbeat interval and election time-out. Used by one thread.
 *
 * <p>Entries are applied in batches: {@link #beginBatch}, {@link #apply} for each, {@link
 * #endBatch}. Readers see a batch once the {@link MemtableView} that {@link #endBatch} returns is
 * published; the caller publishes it before it answers a proposer.
 */
public final class StateMachine {
  /**
   * What an entry did. The changes are for components that follow the state, such as watches and
   * the lessor. Changes of members and alarms are in the response.
   *
   * @param index the index of the entry
   * @param digest the digest of everything applied up to the entry
   * @param proposalId the id that the proposer waits for; 0 when nobody waits
   * @param response the response; null for an error, and for an entry without a command
   * @param error why the command was refused, or null
   * @param events the changes of keys, in order
   * @param changes the other changes, in order
   */
  public record Applied(
      long index,
      long digest,
      long proposalId,
      @Nullable CommandResponse response,
      @Nullable EtcdException error,
      List<Event> events,
      List<StateChange> changes) {}

  /**
   * What an empty store counts against the quota, in bytes: LMDB's two meta pages, its catalogue,
   * and a page for members and versions.
   */
  static final int EMPTY_STORE_BYTES = 4 * 4096;

  private final KvStore store;
  private final LeaseTable leases;
  private final AlarmTable alarms;
  private final MemberTable members;
  private final VersionTable versions;
  private final AuthTable auth;
  private final Applier backendApplier = new BackendApplier();
  private Applier applier = backendApplier;
  private Membership membership;
  private long appliedIndex;
  private long appliedTerm;
  private final Digest digest;
  private @Nullable AuthInfo client;
  // What the entry at hand has changed so far.
  private List<Event> events = List.of();
  private List<StateChange> changes = List.of();

  /**
   * The state as a checkpoint left it.
   *
   * @param meta the metadata of the checkpoint
   * @param disk its rows, read within this call only
   * @param diskBytes what the rows on disk count against the quota, in bytes
   * @param leaseTtlMinSeconds the shortest TTL; a shorter one is raised to it
   */
  public StateMachine(StoreMeta meta, DiskView disk, long diskBytes, long leaseTtlMinSeconds) {
    this.store = new KvStore(meta.revision(), meta.compacted(), diskBytes);
    this.leases = new LeaseTable(store, leaseTtlMinSeconds);
    this.membership = meta.membership();
    this.appliedIndex = meta.appliedIndex();
    this.appliedTerm = meta.appliedTerm();
    this.digest = new Digest(meta.digest());
    disk.scan(
        SystemTable.LEASE,
        Bytes.EMPTY,
        (key, value) -> {
          leases.restore(ReplicatedLease.decode(key.longAt(0), value));
          return true;
        });
    this.alarms = new AlarmTable(disk, store);
    this.members = new MemberTable(disk, store);
    this.versions = new VersionTable(disk, store);
    this.auth = new AuthTable(disk, store);
    chooseApplier();
  }

  /**
   * The content of a new store before its first entry: the members of the initial cluster. In a
   * store that was restored, it replaces what belonged to the former cluster.
   */
  public static Memtable bootstrapMemtable(Collection<ClusterMember> members) {
    KvStore empty = new KvStore(KvStore.FIRST_REVISION, KvStore.NEVER_COMPACTED, 0);
    for (ClusterMember member : members) {
      empty.putTable(SystemTable.MEMBER, Bytes.ofLong(member.id()), member.encode());
    }
    VersionTable.clear(empty);
    return empty.switchMemtable();
  }

  /** The users and roles on {@code disk}, for readers of a store that has no state machine yet. */
  public static AuthState authOn(DiskView disk) {
    return AuthTable.read(disk);
  }

  /**
   * Begins a batch, which reads from {@code disk}; the view must stay open until {@link #endBatch}.
   */
  public void beginBatch(DiskView disk) {
    store.beginBatch(disk);
  }

  /** Ends the batch; returns what readers may see from then on. */
  public MemtableView endBatch() {
    return store.endBatch();
  }

  /** Applies an entry without a command, such as the first one of a term. */
  public Applied applyNoOp(long index, long term) {
    advance(index, term);
    return applied(0, null, null);
  }

  /** Applies the entry at {@code index} of {@code term}. */
  public Applied apply(long index, long term, CommandCodec.DecodedCommand decoded) {
    advance(index, term);
    digest.add(decoded.checksum());
    client = decoded.client();
    try {
      decoded.requester().checkRoot(auth.state());
      CommandResponse response = perform(decoded.command());
      events.forEach(this::digest);
      return applied(decoded.proposalId(), response, null);
    } catch (EtcdException error) {
      return refused(decoded.proposalId(), error);
    }
  }

  private void advance(long index, long term) {
    Check.that(index == appliedIndex + 1, "entry %d follows %d", index, appliedIndex);
    appliedIndex = index;
    appliedTerm = term;
    digest.add(index);
    digest.add(term);
    events = List.of();
    changes = List.of();
  }

  private Applied refused(long proposalId, EtcdException error) {
    Check.that(
        events.isEmpty() && changes.isEmpty(),
        "entry %d was refused after it had written",
        appliedIndex);
    digest.add(Bytes.utf8(error.text()));
    return applied(proposalId, null, error);
  }

  private Applied applied(
      long proposalId, @Nullable CommandResponse response, @Nullable EtcdException error) {
    return new Applied(appliedIndex, digest.value(), proposalId, response, error, events, changes);
  }

  private void digest(Event event) {
    MvccKeyValue kv = event.kv();
    digest.add(kv.modRevision());
    digest.add(kv.createRevision());
    digest.add(kv.version());
    digest.add(kv.lease());
    digest.add(kv.key());
    digest.add(kv.value());
  }

  /**
   * Applies a change of the membership.
   *
   * @param change the change of the members
   * @param next the membership after it, if it is not refused
   */
  public Applied changeMembers(long index, long term, MemberChange change, Membership next) {
    advance(index, term);
    try {
      change.requester().checkRoot(auth.state());
      members.change(change);
    } catch (EtcdException error) {
      return refused(change.proposalId(), error);
    }
    membership = next;
    digest.add(change.encode());
    return applied(
        change.proposalId(), new CommandResponse.Members(store.revision(), members.all()), null);
  }

  private CommandResponse perform(StateMachineCommand command) {
    return switch (command.kind()) {
      case WRITE -> applier.write(((StateMachineCommand.Write) command).op());
      case COMPACT -> applier.compact(((StateMachineCommand.Compact) command).revision());
      case LEASE_GRANT -> {
        StateMachineCommand.LeaseGrant grant = (StateMachineCommand.LeaseGrant) command;
        yield applier.grant(grant.id(), grant.ttl());
      }
      case LEASE_REVOKE -> applier.revoke(((StateMachineCommand.LeaseRevoke) command).id());
      case LEASE_CHECKPOINT -> checkpoint((StateMachineCommand.LeaseCheckpoints) command);
      case ALARM -> changeAlarm((StateMachineCommand.ChangeAlarm) command);
      case PUBLISH -> publish(((StateMachineCommand.Publish) command).member());
      case CLUSTER_VERSION ->
          change(
              versions
                  .get()
                  .withCurrent(((StateMachineCommand.SetClusterVersion) command).version()));
      case DOWNGRADE ->
          change(
              versions.get().withDowngrade(((StateMachineCommand.SetDowngrade) command).target()));
      case AUTH -> changeAuth(((StateMachineCommand.ChangeAuth) command).change());
      case LOGIN -> login((StateMachineCommand.Login) command);
    };
  }

  private CommandResponse changeAuth(AuthChange change) {
    auth.state().checkRoot(client);
    if (auth.change(change)) {
      digest.add(auth.state().revision());
      changes = List.of(new StateChange.AuthChanged(change, auth::state));
      chooseApplier();
    }
    return new CommandResponse.Done(store.revision());
  }

  private CommandResponse login(StateMachineCommand.Login login) {
    String name = auth.state().checkLogin(login.user()).name();
    AuthInfo user = new AuthInfo(name, auth.state().revision());
    changes = List.of(new StateChange.LoggedIn(login.tokenPrefix(), appliedIndex, user));
    return new CommandResponse.LoggedIn(store.revision(), appliedIndex, user);
  }

  private CommandResponse checkpoint(StateMachineCommand.LeaseCheckpoints command) {
    List<StateChange> checkpointed = new ArrayList<>();
    for (StateMachineCommand.LeaseCheckpoints.RemainingTtl lease : command.checkpoints()) {
      if (leases.checkpoint(lease.id(), lease.seconds())) {
        checkpointed.add(new StateChange.LeaseCheckpointed(lease.id(), lease.seconds()));
      }
    }
    changes = Collections.unmodifiableList(checkpointed);
    return new CommandResponse.Done(store.revision());
  }

  private CommandResponse changeAlarm(StateMachineCommand.ChangeAlarm command) {
    List<Alarm> reported = alarms.change(command);
    chooseApplier();
    return new CommandResponse.Alarms(store.revision(), reported);
  }

  private CommandResponse publish(ClusterMember member) {
    members.publish(member);
    return new CommandResponse.Done(store.revision());
  }

  private CommandResponse change(ClusterVersions next) {
    versions.change(next);
    return new CommandResponse.Done(store.revision());
  }

  private void chooseApplier() {
    boolean corrupt = alarms.isRaised(Alarm.Type.CORRUPT);
    boolean full = alarms.isRaised(Alarm.Type.NOSPACE);
    Applier allowed =
        auth.state().isEnabled()
            ? new AuthApplier(backendApplier, () -> new AccessCheck(auth.state(), client), leases)
            : backendApplier;
    applier = corrupt ? new CorruptApplier() : full ? new NoSpaceApplier(allowed) : allowed;
  }

  /** Executes commands without any policy. */
  private final class BackendApplier implements Applier {
    @Override
    public CommandResponse write(KvOp op) {
      WriteTxn txn = store.beginTxn(leases);
      CommandResponse response =
          new CommandResponse.Written(
              switch (op.kind()) {
                case PUT -> {
                  txn.check((KvOp.Put) op);
                  yield txn.put((KvOp.Put) op);
                }
                case DELETE_RANGE -> txn.deleteRange((KvOp.DeleteRange) op);
                case TXN -> TxnExecutor.execute(store.view(), txn, (KvOp.Txn) op);
                case RANGE -> txn.range((KvOp.Range) op);
              });
      events = txn.end();
      return response;
    }

    @Override
    public CommandResponse compact(long revision) {
      long previous = store.compacted();
      store.compact(revision);
      changes = List.of(new StateChange.Compacted(previous, revision));
      return new CommandResponse.Done(store.revision());
    }

    @Override
    public CommandResponse grant(long id, long ttl) {
      ReplicatedLease lease = leases.grant(id, ttl);
      changes = List.of(new StateChange.LeaseGranted(id, lease.ttl()));
      return new CommandResponse.Granted(store.revision(), id, lease.ttl());
    }

    @Override
    public CommandResponse revoke(long id) {
      if (!leases.exists(id)) {
        throw EtcdError.LEASE_NOT_FOUND.exception();
      }
      WriteTxn txn = store.beginTxn(leases);
      for (Bytes key : leases.keysOf(id)) {
        txn.deleteRange(new KvOp.DeleteRange(KeyRange.single(key), false));
      }
      events = txn.end();
      leases.remove(id);
      changes = List.of(new StateChange.LeaseRevoked(id));
      return new CommandResponse.Done(store.revision());
    }
  }

  /** The members, by id. */
  public List<ClusterMember> members() {
    return members.all();
  }

  /** The ids of the members that were removed. */
  public List<Long> removedMembers() {
    return members.removed();
  }

  /** The version that the cluster uses, and that of a downgrade. */
  public ClusterVersions versions() {
    return versions.get();
  }

  /** The membership as of the last applied entry. */
  public Membership membership() {
    return membership;
  }

  /** The active alarms, in order. */
  public List<Alarm> alarms() {
    return alarms.all();
  }

  /** Those of {@link #alarms} that the quota raised. */
  public List<Alarm> alarmsByQuota() {
    return alarms.byQuota();
  }

  /** The users and roles. */
  public AuthState auth() {
    return auth.state();
  }

  /** All leases, by id. */
  public List<ReplicatedLease> leases() {
    return List.copyOf(leases.all());
  }

  /** The lease {@code id}, or null. */
  public @Nullable ReplicatedLease lease(long id) {
    return leases.find(id);
  }

  /** The keys that are attached to lease {@code id}, in order; within a batch only. */
  public List<Bytes> keysOfLease(long id) {
    return Collections.unmodifiableList(leases.keysOf(id));
  }

  /** The index of the last applied entry. */
  public long appliedIndex() {
    return appliedIndex;
  }

  /** What keys, leases, users and roles count against the quota, in bytes; never 0. */
  public long countedBytes() {
    return EMPTY_STORE_BYTES
        + store.countedBytes()
        + (long) leases.size() * LeaseTable.COUNTED_BYTES
        + auth.countedBytes();
  }

  /** The metadata for a checkpoint of the present state. */
  public StoreMeta meta() {
    return new StoreMeta(
        appliedIndex, appliedTerm, store.revision(), store.compacted(), digest.value(), membership);
  }

  /** The digest of everything applied up to {@link #appliedIndex}. */
  public long digest() {
    return digest.value();
  }

  /** The current state of the memtables, for readers. */
  public MemtableView memtables() {
    return store.memtables();
  }

  /** The memtable that takes writes. */
  public Memtable activeMemtable() {
    return store.activeMemtable();
  }

  /** Whether an immutable memtable waits for its checkpoint. */
  public boolean hasImmutableMemtable() {
    return store.hasImmutableMemtable();
  }

  /** Makes the active memtable immutable, for a checkpoint with {@link #meta()}. */
  public Memtable switchMemtable() {
    return store.switchMemtable();
  }

  /**
   * Drops the immutable memtable, which is durable; the rows on disk count {@code diskBytes}
   * against the quota.
   */
  public void dropImmutableMemtable(long diskBytes) {
    store.dropImmutableMemtable(diskBytes);
  }

  /** Compaction has removed rows; those left on disk count {@code diskBytes} against the quota. */
  public void setDiskBytes(long diskBytes) {
    store.setDiskBytes(diskBytes);
  }
}
