package io.quorate.simulator.member;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdException;
import io.quorate.base.Incarnation;
import io.quorate.chaos.grammar.Call;
import io.quorate.chaos.grammar.CallResult;
import io.quorate.core.auth.AuthInfo;
import io.quorate.core.auth.AuthState;
import io.quorate.core.auth.User;
import io.quorate.core.mvcc.PageLimits;
import io.quorate.core.mvcc.StoreView;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.raft.RaftCore;
import io.quorate.core.raft.RoleKind;
import io.quorate.core.statemachine.AutoCompaction;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.core.undo.PastRange;
import io.quorate.core.undo.UndoView;
import io.quorate.net.tls.TlsContext;
import io.quorate.node.LoginListener;
import io.quorate.node.Node;
import io.quorate.node.NodeProbe;
import io.quorate.node.config.Forcing;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.config.UndoSettings;
import io.quorate.node.raft.RaftStatus;
import io.quorate.node.request.Completion;
import io.quorate.node.request.ProposalObserver;
import io.quorate.node.request.ReadConfirmed;
import io.quorate.server.Publication;
import io.quorate.simulator.SimFault;
import io.quorate.simulator.SimRequest;
import io.quorate.simulator.SwarmConfig;
import io.quorate.simulator.VirtualTime;
import io.quorate.simulator.Workload;
import io.quorate.simulator.World;
import io.quorate.simulator.check.UndoModel;
import io.quorate.storage.journal.SimJournal;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A machine in a random run. It starts and crashes a {@link Node}, and shows it to the checks. */
public final class SimNode extends SimMachine {
  /** The highest leader priority that a process draws. */
  public static final int PRIORITY_MAX = 2;

  private static final long CLUSTER = 77;
  private static final long START_UNIX_MILLIS = 1_800_000_000_000L;

  /** Few rows in a step, so that crashes interrupt compactions. */
  private static final NodeSettings.CompactionPace PACE =
      new NodeSettings.CompactionPace(40, Duration.ofMillis(10));

  /** Receives the events of members. */
  public interface Listener {
    /** The member has run a task, and has a core. */
    void stepped(SimNode node);

    /** The process has ended by itself, or lost power if {@code cause} is null. */
    void exited(SimNode node, @Nullable Throwable cause);

    /** Whether the member {@code id} is a read replica. */
    boolean isReplica(long id);
  }

  /** Waits for a proposal; gets null if it was refused. */
  public interface Waiter {
    void done(long proposal, @Nullable CommandResponse answer);
  }

  private final Listener listener;
  private final List<ClusterMember> members;
  private final boolean joins;
  private final Set<Long> awaited = new HashSet<>();
  private Node node;
  private @Nullable RaftCore core;
  private CompletableFuture<Void> ready;
  private long checkedCommit;
  private long lastProposal;
  private long clockErrorMillis;
  // How many defragmentations are running, and the revision up to which the others have erased.
  private int defragmenting;
  private long erasedTo;

  /** Starts a member whose flags name {@code members}. */
  public SimNode(
      long id, List<ClusterMember> members, boolean joins, World world, Listener listener) {
    super(id, world);
    this.members = members;
    this.joins = joins;
    this.listener = listener;
    if (!joins && world.swarm().workload == Workload.API) {
      disk.bootstrapWithUsers(members);
    }
    start();
  }

  /** The member {@code id} as an operator names it. */
  public static ClusterMember member(long id, boolean learner) {
    return new ClusterMember(id, "", List.of(SimPeers.url(id)), List.of(), learner);
  }

  /** The member in the last process. */
  public Node node() {
    return node;
  }

  /** Null while the process is down, or recovers its log. */
  @Override
  public @Nullable RaftCore core() {
    return core;
  }

  public boolean leads() {
    return core != null && core.roleKind() == RoleKind.LEADER;
  }

  /** Whether the process runs, and has published itself. */
  public boolean isReady() {
    return process.isUp() && ready.isDone();
  }

  /** Whether clients get past the interceptors of a server. */
  public boolean takesClients() {
    return process.isUp() && !node.readiness().isQuarantined();
  }

  /** Whether its store is in quarantine, or may enter it. */
  public boolean needsRepair() {
    return disk.isDamaged || node.readiness().isQuarantined();
  }

  /** False for the second member of a cluster, whose wiped disk only the server detects. */
  public boolean checksItsDisk() {
    return members.stream().filter(other -> other.id() != id && !other.learner()).count() > 1;
  }

  /** The login of root, as a certificate has it; null without logins. */
  public @Nullable AuthInfo root() {
    AuthState auth = node.state().auth();
    return auth.isEnabled() ? new AuthInfo(User.ROOT, auth.revision()) : null;
  }

  /** Starts the process from its disk. */
  public void start() {
    start(Forcing.NONE);
  }

  public void start(Forcing forcing) {
    if (forcing != Forcing.NONE) {
      disk.exportLog();
    }
    // The IDs of proposals, which the model takes to be unique, begin with the time of the start.
    clockErrorMillis = 0;
    SimProcess started =
        new SimProcess(this, world.swarm().limits(world.random()), this::unixMillis);
    process = started;
    NodeSettings settings = settings(forcing);
    Node.Listeners listeners = new Node.Listeners(new Observer(), LoginListener.NONE);
    node = assertDoesNotThrow(() -> startNode(settings, listeners));
    disk.isDamaged &= !node.readiness().isQuarantined();
    node.failed().thenAccept(cause -> started.later(0, () -> exit(cause)));
    node.threads()
        .scheduleRepeatedly(
            Duration.ofSeconds(1),
            () -> {
              stepClock();
              world.time().guard(this::checkUndo);
            });
    ready =
        new Publication(
                node.requests(),
                node.state(),
                settings.self(),
                node.threads()::schedule,
                () -> false,
                () -> Incarnation.draw(world.random()::nextLong))
            .start()
            .toCompletableFuture();
    checkedCommit = -1;
  }

  /** Differs between any two starts, as it does for processes that take time to start. */
  private long unixMillis() {
    return START_UNIX_MILLIS
        + clockErrorMillis
        + world.time().now() / VirtualTime.MILLIS
        + world.time().steps();
  }

  /** Now and then sets the wall clock, forward or back by up to a year, or right again. */
  private void stepClock() {
    if (world.random().nextInt(8) == 0) {
      clockErrorMillis = (world.random().nextInt(3) - 1L) << (10 + world.random().nextInt(26));
      world.stats().count(SimFault.CLOCK_STEP);
    }
  }

  /** Compares a compacted revision with the model. */
  private void checkUndo() {
    if (needsRepair() || node.store().compacted() <= 1) {
      return;
    }
    tryRead(view -> {
      long first = node.undo().outline(view.compacted()).firstRevision();
      long revision = first + world.random().nextInt((int) Math.max(1, view.compacted() - first));
      PageLimits limits = new PageLimits(1 + world.random().nextInt(100), 1 << 20, 1 << 20);
      PastRange range = new PastRange(UndoModel.ALL, Bytes.EMPTY, revision, true, limits);
      PastRange.Page stored = range.begin(view);
      boolean isCompacted = revision < view.compacted();
      return node.undo()
          .read(
              view.compacted(),
              undo -> {
                if (isCompacted && revision >= undo.firstRevision()) {
                  world.time().guard(() -> checkUndo(range, range.complete(stored, undo), undo));
                }
                return true;
              });
    });
  }

  private void checkUndo(PastRange range, PastRange.Page page, UndoView undo) {
    long erased = defragmenting > 0 ? Long.MAX_VALUE : erasedTo;
    boolean isExact = world.invariants().model().undo().check(range, page, undo, erased);
    world.stats().count(isExact ? SimFault.EXACT_UNDO : SimFault.INEXACT_UNDO);
  }

  private NodeSettings settings(Forcing forcing) {
    SwarmConfig swarm = world.swarm();
    int priority = swarm.workload == Workload.SITES ? world.random().nextInt(PRIORITY_MAX + 1) : 0;
    return new NodeSettings(
        new NodeSettings.Cluster(CLUSTER, members, joins, forcing),
        new ClusterMember(id, "m" + id, List.of(SimPeers.url(id)), List.of("http://c" + id), false),
        disk.exportedLog,
        disk.store,
        swarm.timing(),
        new NodeSettings.Space(
            swarm.quotaBytes(),
            dir -> disk.volume(),
            AutoCompaction.Policy.OFF,
            PACE,
            new UndoSettings(Duration.ofDays(1), 1L << (12 + world.random().nextInt(8)), List.of()),
            true,
            true),
        new NodeSettings.Peers(List.of(), TlsContext.none()),
        new NodeSettings.Elections(swarm.preVote, true, priority),
        new NodeSettings.Membership(
            true,
            Integer.MAX_VALUE,
            false,
            false,
            listener.isReplica(id),
            NodeSettings.Membership.NOBODY));
  }

  private void exit(@Nullable Throwable cause) {
    crash();
    listener.exited(this, cause);
  }

  /** Ends the process at once. */
  public void crash() {
    if (!process.isUp()) {
      return;
    }
    world.stats().countIf(NodeProbe.isCompacting(node), SimFault.UNFINISHED_COMPACTION);
    world.stats().countIf(NodeProbe.isUnfinished(node), SimFault.ROLLBACK);
    kill();
  }

  @Override
  public void kill() {
    super.kill();
    core = null;
    awaited.clear();
    endDefragmentations(defragmenting);
  }

  /** Defragments the member, from a task of its process. */
  public CompletionStage<?> defragment() {
    defragmenting++;
    return node.maintenance().defragment().whenComplete((_, _) -> endDefragmentations(1));
  }

  private void endDefragmentations(int count) {
    defragmenting -= count;
    erasedTo = count == 0 ? erasedTo : world.invariants().model().compacted();
  }

  /** Crashes the member, and gives it an empty disk. */
  @Override
  public void wipe() {
    crash();
    super.wipe();
  }

  /** Crashes the member, and gives it an earlier {@linkplain SimDisk#copy copy} of its disk. */
  public void rollBack(SimDisk copy) {
    crash();
    replaceDisk(copy);
  }

  @Override
  void afterTask() {
    SimJournal.WriteOutcome write = disk.journal.powerLoss();
    if (write != null) {
      world.stats().countIf(write == SimJournal.WriteOutcome.TORN, SimFault.TORN_WRITE);
      world.stats().countIf(write == SimJournal.WriteOutcome.NOTHING, SimFault.LOST_WRITE);
      world.stats().countIf(core == null, SimFault.CUT_START);
      exit(null);
    } else if (core != null) {
      checkedCommit = world.invariants().log(core, checkedCommit);
      listener.stepped(this);
    } else if (checkedCommit < 0 && node.state().status() != RaftStatus.NONE) {
      checkedCommit = node.state().status().commit();
      node.requests().ask(recovered -> core = recovered, null);
    }
  }

  /** Calls the core directly, for what no request does as often, such as a campaign. */
  public void act(Consumer<RaftCore> what) {
    process.later(
        0,
        () -> {
          if (core != null) {
            what.accept(core);
            // Wakes the actor.
            node.requests().confirmLeader();
          }
        });
  }

  /** Sends {@code request}; {@code then} gets its result, or null, unless the process ends. */
  public <T> void call(Function<Node, CompletionStage<T>> request, Consumer<@Nullable T> then) {
    SimProcess called = process;
    called.later(
        0,
        () -> {
          if (takesClients()) {
            request
                .apply(node)
                .whenComplete((result, failure) -> called.later(0, () -> then.accept(result)));
          } else {
            then.accept(null);
          }
        });
  }

  /** Proposes {@code command} for root. */
  public void propose(StateMachineCommand command, Waiter waiter) {
    propose(SimRequest.Proposal.of(command, root()), waiter);
  }

  public void propose(SimRequest.Proposal proposal, Waiter waiter) {
    AtomicLong number = new AtomicLong();
    call(
        _ -> {
          CompletionStage<CommandResponse> response = submit(proposal);
          number.set(lastProposal);
          return response;
        },
        response -> waiter.done(number.get(), response));
  }

  /** Proposes from a task of the process, and tells the model. */
  public CompletionStage<CommandResponse> submit(SimRequest.Proposal proposal) {
    CompletionStage<CommandResponse> response = proposal.submitTo(node.requests());
    long number = lastProposal;
    if (!response.toCompletableFuture().isDone()) {
      world.invariants().model().proposed(number, proposal);
    }
    awaited.add(number);
    return response.whenComplete((done, failure) -> awaited.remove(number));
  }

  /** Serves {@code read}; {@code waiter} gets the revision of the store, unless the read fails. */
  public void read(SimRequest.Read read, LongConsumer waiter) {
    call(
        at ->
            read.linearizable()
                ? readIndex()
                : CompletableFuture.completedFuture(ReadConfirmed.CONFIRMED),
        confirmed -> {
          if (confirmed != null && takesClients()) {
            answer(read).ifPresent(waiter::accept);
          }
        });
  }

  private CompletableFuture<ReadConfirmed> readIndex() {
    CompletableFuture<ReadConfirmed> confirmed = node.requests().readIndex().toCompletableFuture();
    world.stats().countIf(confirmed.isDone(), SimFault.SOLE_READ);
    confirmed.thenRun(() -> world.stats().countIf(listener.isReplica(id), SimFault.REPLICA_READ));
    return confirmed;
  }

  /** Compares the answer to {@code read} with the model; returns the revision of the store. */
  private Optional<Long> answer(SimRequest.Read read) {
    return tryRead(view -> {
      answer(view, read.call());
      return view.revision();
    });
  }

  /** Answers a call that only reads, and compares the answer with the model. */
  public CallResult answer(StoreView view, Call call) {
    CallResult answer = SimReader.answer(view, call);
    world.invariants().model().checkRead(node.state().summary().appliedIndex(), call, answer);
    return answer;
  }

  /** Empty while the store is being replaced, or if the read meets damage that was injected. */
  public <T> Optional<T> tryRead(Function<StoreView, T> read) {
    try {
      return Optional.ofNullable(node.store().tryRead(read));
    } catch (EtcdException damage) {
      world.invariants().check(disk.isDamaged, "%d cannot read its store", id);
      return Optional.empty();
    }
  }

  /** Compares the whole store with the model; false if it cannot be read now. */
  public boolean verify() {
    return takesClients()
        && SimReader.EVERYTHING.stream()
            .allMatch(call -> answer(new SimRequest.Read(call, false)).isPresent());
  }

  private final class Observer implements ProposalObserver {
    @Override
    public Completion<CommandResponse> proposed(
        long proposal, Completion<CommandResponse> outcome) {
      lastProposal = proposal;
      return outcome;
    }

    @Override
    public void writing(long ticket, List<LogEntry> entries) {
      world.time().guard(() -> entries.forEach(entry -> world.invariants().written(core, entry)));
    }

    @Override
    public void applied(List<StateMachine.Applied> results) {
      process.applied(results.isEmpty());
      world
          .time()
          .guard(() ->
              results.forEach(result ->
                  world.invariants().applied(id, result, awaited.contains(result.proposalId()))));
    }
  }

  @Override
  public String toString() {
    return "%n%d %s%s %s, %s"
        .formatted(
            id,
            process.isUp() ? process.isPaused() ? "paused" : "up" : "down",
            needsRepair() ? " damaged" : "",
            node.state().status(),
            core == null
                ? NodeProbe.checkpoint(node).membership()
                : "last " + core.log().last() + ", " + core.membership());
  }
}
