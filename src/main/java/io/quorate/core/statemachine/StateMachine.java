package io.quorate.core.statemachine;

import io.quorate.base.Ancestry;
import io.quorate.base.Bytes;
import io.quorate.base.Check;
import io.quorate.base.Digest;
import io.quorate.base.EtcdException;
import io.quorate.base.Incarnation;
import io.quorate.base.Membership;
import io.quorate.core.auth.AuthChange;
import io.quorate.core.auth.AuthInfo;
import io.quorate.core.auth.AuthState;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.Event;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.Memtable;
import io.quorate.core.mvcc.MemtableView;
import io.quorate.core.mvcc.PairMeter;
import io.quorate.core.mvcc.RevisionTimes;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.core.mvcc.WriteLimits;
import io.quorate.core.mvcc.WrittenRevision;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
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
 *
 * <p>An entry takes bounded memory, however many keys it writes: after {@link
 * WriteLimits#stepBytes} it pauses, and {@link #proceed} continues it, usually in the next batch.
 * Meanwhile memtables may be switched and written. The applied index, the revision and {@link
 * #meta} remain those before the entry, so its rows are invisible, and void after a crash.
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
   * @param written the changes of keys
   * @param changes the other changes, in order
   */
  public record Applied(
      long index,
      long digest,
      long proposalId,
      @Nullable CommandResponse response,
      @Nullable EtcdException error,
      WrittenRevision written,
      List<StateChange> changes) {
    /**
     * The changes of keys, in order; none if they are {@linkplain WrittenRevision#isLarge large}.
     */
    public List<Event> events() {
      return written.events();
    }

    /** The heap that its events and its response take, in bytes. */
    public long heapBytes() {
      return written.eventBytes()
          + (response instanceof CommandResponse.Written write ? write.heapBytes() : 0);
    }
  }

  /**
   * What an empty store counts against the quota, in bytes: LMDB's two meta pages, its catalogue,
   * and a page for members and versions.
   */
  public static final int EMPTY_STORE_BYTES = 4 * 4096;

  private static final EntryInProgress NO_ENTRY = new EntryInProgress(0, 0, 0, null, null);

  private final KvStore store;
  private final LeaseTable leases;
  private final AlarmTable alarms;
  private final MemberTable members;
  private final VersionTable versions;
  private final AuthTable auth;
  private final Applier backendApplier;
  private Applier applier;
  private Membership membership;
  private long appliedIndex;
  private long appliedTerm;
  private long appliedDigest;
  private AppliedTerms terms;
  // Includes what the entry at hand has written so far.
  private final Digest digest;
  private EntryInProgress entry = NO_ENTRY;
  private @Nullable Execution paused;

  /**
   * The state as a checkpoint left it.
   *
   * @param meta the metadata of the checkpoint
   * @param disk its rows, read within this call only
   * @param diskBytes what the rows on disk count against the quota, in bytes
   * @param leaseTtlMinSeconds the shortest TTL; a shorter one is raised to it
   * @param limits the memory that a write may take
   */
  public StateMachine(
      StoreMeta meta, DiskView disk, long diskBytes, long leaseTtlMinSeconds, WriteLimits limits) {
    this.store = new KvStore(meta.revision(), meta.compacted(), diskBytes);
    this.leases = new LeaseTable(disk, store, leaseTtlMinSeconds);
    this.membership = meta.membership();
    this.appliedIndex = meta.appliedIndex();
    this.appliedTerm = meta.appliedTerm();
    this.appliedDigest = meta.digest();
    this.terms =
        AppliedTerms.ofRow(disk.get(SystemTable.META, AppliedTerms.KEY).orElse(Bytes.EMPTY), meta);
    this.digest = new Digest(meta.digest());
    this.backendApplier = new BackendApplier(store, leases, limits, digest, () -> entry);
    this.alarms = new AlarmTable(disk, store);
    this.members = new MemberTable(disk, store);
    this.versions = new VersionTable(disk, store);
    this.auth = new AuthTable(disk, store);
    this.applier = chooseApplier();
  }

  /**
   * The content of a new store before its first entry: the members of the initial cluster. In a
   * store that was restored, it replaces what belonged to the former cluster.
   */
  public static Memtable bootstrapMemtable(Collection<ClusterMember> members) {
    return withMembers(emptyStore(), members, Incarnation.UNKNOWN);
  }

  /**
   * The same for a {@code store} with the rows {@code restored}, and an incarnation on which the
   * members may have agreed. Its leases lose their checkpoints.
   */
  public static Memtable bootstrapMemtable(
      Collection<ClusterMember> members, long incarnation, KvStore store, DiskView restored) {
    LeaseTable.restartAll(restored, store);
    return withMembers(store, members, incarnation);
  }

  private static Memtable withMembers(
      KvStore empty, Collection<ClusterMember> members, long incarnation) {
    for (ClusterMember member : members) {
      empty.putTable(SystemTable.MEMBER, Bytes.ofLong(member.id()), member.encode());
    }
    VersionTable.clear(empty);
    empty.putTable(SystemTable.META, AppliedTerms.KEY, null);
    MemberTable.setIncarnation(empty, incarnation);
    return empty.switchMemtable();
  }

  /** The users and roles on {@code disk}, for readers of a store that has no state machine yet. */
  public static AuthState authOn(DiskView disk) {
    return AuthTable.read(disk);
  }

  /** Passes each alarm on {@code disk} to {@code visitor}, and whether the quota raised it. */
  public static void alarmsOn(DiskView disk, BiConsumer<Alarm, Boolean> visitor) {
    AlarmTable table = new AlarmTable(disk, emptyStore());
    List<Alarm> byQuota = table.byQuota();
    table.all().forEach(alarm -> visitor.accept(alarm, byQuota.contains(alarm)));
  }

  /** The {@link Incarnation} on {@code disk}, for a member that has no state machine yet. */
  public static long incarnationOn(DiskView disk) {
    return new MemberTable(disk, emptyStore()).incarnation();
  }

  private static KvStore emptyStore() {
    return new KvStore(KvStore.FIRST_REVISION, KvStore.NEVER_COMPACTED, 0);
  }

  /**
   * Begins a batch, which reads from {@code disk}; the view must stay open until {@link #endBatch}.
   */
  public void beginBatch(DiskView disk) {
    store.beginBatch(disk);
  }

  /** See {@link KvStore#readPrevious}. It changes nothing that is replicated. */
  public void readPrevious(boolean isWanted) {
    store.readPrevious(isWanted);
  }

  /** Ends the batch; returns what readers may see from then on. */
  public MemtableView endBatch() {
    return store.endBatch();
  }

  /** Applies an entry without a command, such as the first one of a term. */
  public Applied applyNoOp(long index, long term) {
    begin(new EntryInProgress(index, term, 0, null, null));
    return applied(null, null);
  }

  /**
   * Applies the entry at {@code index} of {@code term}, or its first step.
   *
   * @param meter that of a client who waits for the response at this member; null if there is none
   * @return null if the entry has paused
   */
  public @Nullable Applied apply(
      long index, long term, CommandCodec.DecodedCommand decoded, @Nullable PairMeter meter) {
    begin(new EntryInProgress(index, term, decoded.proposalId(), decoded.client(), meter));
    digest.add(decoded.checksum());
    setTerms(terms.withCommand(index, decoded.checksum()));
    try {
      decoded.requester().checkRoot(auth.state());
      paused = accept(decoded.command());
    } catch (EtcdException error) {
      return refused(error);
    }
    return proceed();
  }

  /** Whether an entry has paused; then {@link #proceed} must complete it before the next one. */
  public boolean isPaused() {
    return paused != null;
  }

  /** Applies the next step of the entry that has paused; null if it pauses again. */
  public @Nullable Applied proceed() {
    CommandResponse response;
    try {
      response = Objects.requireNonNull(paused, "no entry has paused").proceed();
    } catch (EtcdException error) {
      paused = null;
      return refused(error);
    }
    if (response == null) {
      return null;
    }
    paused = null;
    return applied(response, null);
  }

  private void begin(EntryInProgress next) {
    Check.that(
        paused == null && next.index == appliedIndex + 1,
        "entry %d follows %d",
        next.index,
        appliedIndex);
    entry = next;
    digest.add(next.index);
    digest.add(next.term);
    if (next.term != appliedTerm) {
      setTerms(terms.withTerm(next.index, next.term));
    }
  }

  @SuppressWarnings("ReferenceEquality") // Most entries leave the instance as it is.
  private void setTerms(AppliedTerms next) {
    if (next != terms) {
      terms = next;
      store.putTable(SystemTable.META, AppliedTerms.KEY, next.encode());
    }
  }

  private Applied refused(EtcdException error) {
    Check.that(entry.changes.isEmpty(), "entry %d was refused after it had written", entry.index);
    digest.add(Bytes.utf8(error.text()));
    return applied(null, error);
  }

  private Applied applied(@Nullable CommandResponse response, @Nullable EtcdException error) {
    EntryInProgress ended = entry;
    // Its meter would keep the call of a client, and so its connection, in the heap.
    entry = NO_ENTRY;
    appliedIndex = ended.index;
    appliedTerm = ended.term;
    appliedDigest = digest.value();
    return new Applied(
        appliedIndex,
        appliedDigest,
        ended.proposalId,
        response,
        error,
        ended.written,
        ended.changes);
  }

  /**
   * Applies a change of the membership.
   *
   * @param change the change of the members
   * @param next the membership after it, if it is not refused
   */
  public Applied changeMembers(long index, long term, MemberChange change, Membership next) {
    begin(new EntryInProgress(index, term, change.proposalId(), null, null));
    try {
      change.requester().checkRoot(auth.state());
      members.change(change);
    } catch (EtcdException error) {
      return refused(error);
    }
    membership = next;
    digest.add(change.encode());
    change.fork().ifPresent(this::fork);
    return applied(new CommandResponse.Members(store.revision(), members.all()), null);
  }

  private void fork(ForkRequest request) {
    long compacted = store.compacted();
    Ancestry.Fork fork = request.at(store.revision(), AncestryTable.read(store.view()));
    AncestryTable.fork(store, fork);
    StateChange forked = new StateChange.Forked(fork);
    entry.changes =
        fork.skips()
            ? List.of(forked, new StateChange.Compacted(compacted, store.compacted()))
            : List.of(forked);
  }

  private Execution accept(StateMachineCommand command) {
    return switch (command) {
      case StateMachineCommand.Write write -> applier.write(write.op());
      case StateMachineCommand.LeaseRevoke revoke -> applier.revoke(revoke.id());
      case StateMachineCommand.Compact compact ->
          Execution.done(applier.compact(compact.revision()));
      case StateMachineCommand.LeaseGrant grant ->
          Execution.done(applier.grant(grant.id(), grant.ttl()));
      case StateMachineCommand.LeaseCheckpoints leases -> Execution.done(checkpoint(leases));
      case StateMachineCommand.ChangeAlarm alarm -> Execution.done(changeAlarm(alarm));
      case StateMachineCommand.Publish publish -> Execution.done(publish(publish.member()));
      case StateMachineCommand.FirstPublish first -> {
        members.beginIncarnation(first.incarnation());
        yield Execution.done(publish(first.member()));
      }
      case StateMachineCommand.SetClusterVersion set ->
          Execution.done(change(versions.get().withCurrent(set.version())));
      case StateMachineCommand.SetDowngrade set ->
          Execution.done(change(versions.get().withDowngrade(set.target())));
      case StateMachineCommand.SetTime set -> Execution.done(setTime(set.unixSeconds()));
      case StateMachineCommand.ChangeAuth change -> Execution.done(changeAuth(change.change()));
      case StateMachineCommand.Login login -> Execution.done(login(login));
    };
  }

  private CommandResponse setTime(long unixSeconds) {
    RevisionTimes.stamp(store, unixSeconds);
    return new CommandResponse.Done(store.revision());
  }

  private CommandResponse changeAuth(AuthChange change) {
    auth.state().checkRoot(entry.client);
    if (auth.change(change)) {
      digest.add(auth.state().revision());
      entry.changes = List.of(new StateChange.AuthChanged(change, auth::state));
      applier = chooseApplier();
    }
    return new CommandResponse.Done(store.revision());
  }

  private CommandResponse login(StateMachineCommand.Login login) {
    String name = auth.state().checkLogin(login.user()).name();
    AuthInfo user = new AuthInfo(name, auth.state().revision());
    entry.changes = List.of(new StateChange.LoggedIn(login.tokenPrefix(), entry.index, user));
    return new CommandResponse.LoggedIn(store.revision(), entry.index, user);
  }

  private CommandResponse checkpoint(StateMachineCommand.LeaseCheckpoints command) {
    List<StateChange> checkpointed = new ArrayList<>();
    for (StateMachineCommand.LeaseCheckpoints.RemainingTtl lease : command.checkpoints()) {
      if (leases.checkpoint(lease.id(), lease.seconds())) {
        checkpointed.add(new StateChange.LeaseCheckpointed(lease.id(), lease.seconds()));
      }
    }
    entry.changes = Collections.unmodifiableList(checkpointed);
    return new CommandResponse.Done(store.revision());
  }

  private CommandResponse changeAlarm(StateMachineCommand.ChangeAlarm command) {
    List<Alarm> reported = alarms.change(command);
    applier = chooseApplier();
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

  private Applier chooseApplier() {
    boolean corrupt = alarms.isRaised(Alarm.Type.CORRUPT);
    boolean full = alarms.isRaised(Alarm.Type.NOSPACE);
    Applier allowed =
        auth.state().isEnabled()
            ? new AuthApplier(
                backendApplier, () -> new AccessCheck(auth.state(), entry.client), leases)
            : backendApplier;
    return corrupt ? new CorruptApplier() : full ? new NoSpaceApplier(allowed) : allowed;
  }

  /** The members, by id. */
  public List<ClusterMember> members() {
    return members.all();
  }

  /** The ids of the members that were removed. */
  public List<Long> removedMembers() {
    return members.removed();
  }

  /** How the latest terms began. */
  public AppliedTerms terms() {
    return terms;
  }

  /** The {@link Incarnation} of the cluster. */
  public long incarnation() {
    return members.incarnation();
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
        appliedIndex, appliedTerm, store.revision(), store.compacted(), appliedDigest, membership);
  }

  /** The digest of everything applied up to {@link #appliedIndex}. */
  public long digest() {
    return appliedDigest;
  }

  /** The current state of the memtables, for readers. */
  public MemtableView memtables() {
    return store.memtables();
  }

  /** The memtable that takes writes. */
  public Memtable activeMemtable() {
    return store.activeMemtable();
  }

  /** An estimate of the heap that both memtables take, in bytes. */
  public long memtablesHeapBytes() {
    return store.memtablesHeapBytes();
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
