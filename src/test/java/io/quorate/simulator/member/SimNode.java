package io.quorate.simulator.member;

import io.quorate.base.Membership;
import io.quorate.base.SeededRandom;
import io.quorate.core.auth.AuthInfo;
import io.quorate.core.auth.AuthState;
import io.quorate.core.auth.User;
import io.quorate.core.raft.ConfChange;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.raft.LogSource;
import io.quorate.core.raft.Message;
import io.quorate.core.raft.RaftConfig;
import io.quorate.core.raft.RaftCore;
import io.quorate.core.raft.Ready;
import io.quorate.core.raft.RoleKind;
import io.quorate.core.raft.SnapshotMeta;
import io.quorate.core.raft.SoleMember;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.simulator.SimFault;
import io.quorate.simulator.SimNetwork;
import io.quorate.simulator.SimRequest;
import io.quorate.simulator.SimStats;
import io.quorate.simulator.SwarmConfig;
import io.quorate.simulator.VirtualTime;
import io.quorate.simulator.check.InvariantChecker;
import io.quorate.storage.journal.AsyncLogSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A member in virtual time: it drives the core as the actors of a real member do. Writes and
 * checkpoints on its {@link SimDisk}, applying entries and sending snapshots all take virtual time.
 */
public final class SimNode {
  private static final long LOG_TAIL_BYTES_MAX = 4_000;
  private static final long ID_SHIFT = 1L << 40;

  /** The objects that all members of a run share. */
  public record World(
      VirtualTime time,
      SeededRandom random,
      SimStats stats,
      InvariantChecker invariants,
      SimNetwork network,
      SwarmConfig swarm,
      Listener listener) {}

  /** Receives the events of members. */
  public interface Listener {
    /** The member applied its own removal. */
    void removed(SimNode node);

    /** The member leads a new term. */
    void elected(SimNode node);

    /** Whether the member {@code id} is a read replica. */
    boolean isReplica(long id);

    /** The member {@code id}, or null if there never was one. */
    @Nullable SimNode find(long id);
  }

  /** Waits for a proposal; gets null if it was refused. */
  public interface Waiter {
    void done(long proposal, @Nullable CommandResponse answer);
  }

  public final long id;
  private final World world;
  private SimDurableState disk;
  private final SimDisk device;
  final SimSender sender;
  private final SimRepair repair;
  private final SimCheckpoints checkpoints;
  private final SimProcess process;
  private final Map<Long, SimDurableState.Checkpoint> incoming = new TreeMap<>();
  private final Deque<List<LogEntry>> applying = new ArrayDeque<>();
  private final SimProposals proposals;
  private final SimReads reads = new SimReads();
  public final SimStreams streams;
  private RaftCore core;
  private SimStore store;
  private SimLeases leases;
  private SimScrub scrub;
  private SimSite site;
  private SoleMember soleMember = new SoleMember();
  private boolean skipsReadIndex;
  private long termBegin;
  private long ledTerm;
  private boolean applyDue;
  private long removedAt = Long.MAX_VALUE;
  private boolean wiped;
  private @Nullable Runnable crashOnWrite;
  private long checkedCommit;
  private long nextId;

  public SimNode(long id, SimDurableState disk, World world) {
    this.id = id;
    this.disk = disk;
    this.world = world;
    this.proposals = new SimProposals(world.stats(), world.invariants().model());
    this.sender = new SimSender(this, world);
    this.repair = new SimRepair(this, world);
    this.checkpoints = new SimCheckpoints(this, world);
    this.device = new SimDisk(world.time(), world.random(), world.stats(), world.swarm());
    this.process = new SimProcess(world.time(), this::pump);
    this.streams = new SimStreams(this, world);
    this.nextId = id * ID_SHIFT;
    start();
  }

  public SimProcess process() {
    return process;
  }

  public RaftCore core() {
    return core;
  }

  public SimDisk device() {
    return device;
  }

  public SimLeases leases() {
    return leases;
  }

  public SimSite site() {
    return site;
  }

  SimScrub scrub() {
    return scrub;
  }

  public SimDurableState disk() {
    return disk;
  }

  public SimStore store() {
    return store;
  }

  /** Slows the member's clock down by {@code factor}. */
  public void setDrift(double factor) {
    process.setDrift(factor);
    world.invariants().leases().clocks.set(id, 1 / factor);
  }

  public StateMachine machine() {
    return store.machine();
  }

  /** The login of root, as a certificate or the member itself has it; null without logins. */
  public @Nullable AuthInfo root() {
    AuthState auth = machine().auth();
    return auth.isEnabled() ? new AuthInfo(User.ROOT, auth.revision()) : null;
  }

  /** Whether the log has a membership change that is not applied yet. */
  public boolean mayChange() {
    return disk.mayChange(machine().appliedIndex());
  }

  /** Whether the member knows {@code membership} even after a crash. */
  public boolean hasCheckpointOf(Membership membership) {
    return disk.meta.membership().equals(membership);
  }

  /** Starts the process from its disk. */
  public void start() {
    process.start();
    if (disk.rows.isUnfinished()) {
      world.stats().count(SimFault.ROLLBACK);
    }
    disk.rows.reopen();
    disk.open(id, world.invariants());
    LogSource source =
        new AsyncLogSource(
            disk.journal::reader,
            fetch -> process.later(device.readLatency(), fetch),
            () -> process.later(0, () -> {}),
            failure -> world.invariants().check(false, "%d cannot read its log: %s", id, failure));
    RaftConfig config = world.swarm().config(id);
    core = disk.core(config, LOG_TAIL_BYTES_MAX, source, world.random());
    leases = new SimLeases(this, world);
    store =
        new SimStore(
            id,
            disk,
            world.invariants(),
            leases::changed,
            world.swarm().leaseLimits().minTtlSeconds(),
            world.swarm().writeLimits(world.random()));
    leases.replaced(machine().leases());
    soleMember = new SoleMember();
    skipsReadIndex = false;
    checkedCommit = core.log().commit();
    if (wiped) {
      core.suspend();
    }
    site = new SimSite(this, world);
    process.tick(
        world.swarm().tick(),
        () -> {
          core.tick();
          site.tick();
        });
    checkpoints.start();
    SimMaintenance.start(this, world);
    repair.start();
    scrub = new SimScrub(this, world);
    scrub.start();
  }

  /** Ends the process at once. */
  public void crash() {
    if (!process.isUp()) {
      return;
    }
    process.end();
    device.crash();
    disk.close(world.random().chance(500));
    if (store.isCheckpointing()) {
      world.stats().count(SimFault.LOST_CHECKPOINT);
    }
    if (disk.isCompacting()) {
      world.stats().count(SimFault.UNFINISHED_COMPACTION);
    }
    applying.clear();
    proposals.clear();
    reads.clear();
    incoming.clear();
    applyDue = false;
    crashOnWrite = null;
    streams.clear();
  }

  /**
   * Restarts the member with an empty disk under the same id: it may have lost votes and
   * acknowledged entries.
   */
  public void wipe() {
    crash();
    disk.rows.close();
    disk = SimDurableState.empty(world.swarm().workload, world.random());
    wiped = true;
    start();
  }

  /** Restarts the member without its damaged store, but with its log. */
  public void quarantine() {
    crash();
    disk.quarantine();
    start();
  }

  /** Whether the member has applied its removal; after a restart it may have to apply it again. */
  public boolean isRemoved() {
    return machine().appliedIndex() >= removedAt;
  }

  boolean isQuarantined() {
    return disk.quarantined;
  }

  /** Whether its store is in quarantine, or will be. */
  public boolean needsRepair() {
    return disk.quarantined || disk.damaged;
  }

  /** Replaces the store by {@code content}, which the log continues. */
  void repaired(SnapshotMeta meta, SimDurableState.Checkpoint content) {
    disk.repair(content);
    replaced();
    core.rewind(meta);
  }

  private void replaced() {
    applying.clear();
    proposals.markUnknown();
    store.replaced();
    leases.replaced(machine().leases());
  }

  /** Runs {@code crash} during the next write. */
  public void crashDuringNextWrite(Runnable crash) {
    crashOnWrite = crash;
  }

  public void receive(Message m) {
    process.run(() -> core.step(m));
  }

  /** A snapshot arrives with its content. */
  public void receive(Message.InstallSnapshot m, SimDurableState.Checkpoint content) {
    process.run(
        () -> {
          switch (core.receiveSnapshot(m)) {
            case REPAIR -> repair.install(m.meta(), content);
            case KEEP -> incoming.put(m.meta().index(), content);
            case DISCARD -> incoming.remove(m.meta().index());
          }
        });
  }

  public void act(Consumer<RaftCore> what) {
    process.run(() -> what.accept(core));
  }

  /** A new id for a proposal, a read or a stream. */
  public long newId() {
    return ++nextId;
  }

  // --- client requests ------------------------------------------------------------------------

  /** Proposes {@code command} for root. */
  public void propose(StateMachineCommand command, Waiter waiter) {
    propose(SimRequest.Proposal.of(command, root()), waiter);
  }

  public void propose(SimRequest.Proposal command, Waiter waiter) {
    process.run(
        () -> {
          long proposal = newId();
          if (disk.quarantined || !proposals.propose(core, proposal, command, waiter)) {
            waiter.done(proposal, null);
          }
        });
  }

  /** Serves {@code read}; {@code waiter} gets the revision of the store. */
  public void read(SimRequest.Read read, LongConsumer waiter) {
    Runnable serve = () -> waiter.accept(store.read(read.call()));
    process.run(
        () -> {
          if (disk.quarantined) {
            return;
          }
          if (read.linearizable()) {
            linearize(site.counting(serve));
          } else {
            serve.run();
          }
        });
  }

  /**
   * Runs {@code then} once this member has applied every write acknowledged so far, if it ever has.
   */
  void linearize(Runnable then) {
    if (skipsReadIndex) {
      world.stats().count(SimFault.SOLE_READ);
      then.run();
    } else {
      reads.ask(core, newId(), then);
    }
  }

  /** Sends a request to a member on a separate connection. */
  void askMember(long member, Consumer<SimNode> what) {
    SimNode other = world.listener().find(member);
    if (other != null && other != this) {
      world.network().carry(id, member, () -> what.accept(other));
    }
  }

  // --- output of the core ---------------------------------------------------------------------

  private void pump() {
    skipsReadIndex = soleMember.canSkipReadIndex(core, machine().appliedIndex());
    Ready ready = core.ready();
    while (process.isUp() && !ready.isEmpty()) {
      perform(ready);
      ready = core.ready();
    }
    if (process.isUp()) {
      checkedCommit = world.invariants().log(core, checkedCommit);
      store.settle();
      leases.follow(termBegin, machine().appliedIndex());
    }
  }

  private void perform(Ready ready) {
    Ready.Persist persist = ready.persist();
    if (persist != null) {
      write(persist, ready.messagesAfterPersist());
      if (!process.isUp()) {
        return;
      }
    }
    ready.messages().forEach(m -> sender.send(m, disk));
    if (!ready.committed().isEmpty()) {
      applying.add(ready.committed());
      applyLater();
    }
    ready.reads().forEach(read -> reads.confirm(read, machine().appliedIndex()));
    if (ready.softState() != null) {
      if (core.roleKind() == RoleKind.LEADER) {
        world.listener().elected(this);
        termBegin = core.term() == ledTerm ? termBegin : core.log().last();
        ledTerm = core.term();
      }
      reads.askAgain(core);
      proposals.proposeLost(core);
    }
  }

  private void write(Ready.Persist persist, List<Message> messages) {
    persist.entries().forEach(entry -> world.invariants().written(core, entry));
    SnapshotMeta snapshot = persist.snapshot();
    SimDurableState.Checkpoint content = snapshot == null ? null : incoming.get(snapshot.index());
    world.invariants().check(snapshot == null || content != null, "%d lacks a snapshot", id);
    boolean begun =
        device.write(
            new SimDurableState.Write(disk, persist, content, world.random().chance(700)),
            () -> process.run(() -> written(persist, messages)));
    if (!begun) {
      // A member with a full disk can neither vote nor acknowledge entries.
      crash();
    } else if (crashOnWrite != null) {
      // The critical moment: the write has started, and may not be durable yet.
      process.later(device.latency() / 2, crashOnWrite);
      crashOnWrite = null;
    }
  }

  private void written(Ready.Persist persist, List<Message> messages) {
    messages.forEach(m -> sender.send(m, disk));
    SnapshotMeta snapshot = persist.snapshot();
    if (snapshot != null) {
      world.stats().count(SimFault.SNAPSHOT);
      // A later snapshot may have arrived during the write.
      incoming.keySet().removeIf(index -> index <= snapshot.index());
      replaced();
    }
    core.persisted(persist.ticket());
  }

  private void applyLater() {
    if (!applyDue) {
      applyDue = true;
      process.later(
          world.random().nextInt(world.swarm().applyMicros()) * VirtualTime.MICROS,
          () -> {
            applyDue = false;
            List<LogEntry> entries = applying.poll();
            if (entries != null && !store.isBeingReplaced()) {
              apply(entries);
            }
            if (process.isUp() && !applying.isEmpty()) {
              applyLater();
            }
          });
    }
  }

  private void apply(List<LogEntry> entries) {
    SimStore.Batch batch = store.apply(entries, this::change, proposals::isPending);
    if (machine().isPaused()) {
      applying.addFirst(entries.subList(batch.entries(), entries.size()));
      checkpoints.paused();
    }
    core.applied(machine().appliedIndex());
    proposals.applied(core, batch.outcomes(), machine().meta().appliedTerm());
    reads.serve(machine().appliedIndex());
    if (isRemoved()) {
      world.listener().removed(this);
    }
  }

  private Membership change(LogEntry entry) {
    ConfChange change = ConfChange.decode(entry.data());
    world.stats().count(SimFault.MEMBER_CHANGE);
    // A late member replays memberships without itself: only an explicit removal counts.
    if (change.steps().contains(new ConfChange.Step(ConfChange.Op.REMOVE, id))) {
      removedAt = entry.index();
    }
    Membership next = core.applyConfChange(entry.index(), change);
    disk.noteMembers(entry.index(), next);
    return next;
  }

  @Override
  public String toString() {
    return String.format(
        "%n%d %s %s of term %d, leader %x, last %d, commit %d, applied %d, %s",
        id,
        process.isUp() ? process.isPaused() ? "paused" : "up" : "down",
        core.roleKind(),
        core.term(),
        core.leader(),
        core.log().last(),
        core.log().commit(),
        machine().appliedIndex(),
        core.membership());
  }
}
