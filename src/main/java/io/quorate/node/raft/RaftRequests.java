package io.quorate.node.raft;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.core.auth.AuthInfo;
import io.quorate.core.auth.AuthState;
import io.quorate.core.auth.User;
import io.quorate.core.mvcc.PairMeter;
import io.quorate.core.raft.ConfChange;
import io.quorate.core.raft.LeaderPriority;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.raft.RaftCore;
import io.quorate.core.raft.RoleKind;
import io.quorate.core.raft.progress.Progress;
import io.quorate.core.statemachine.CommandCodec;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.core.statemachine.MemberChange;
import io.quorate.core.statemachine.Requester;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.net.peer.LinkLimits;
import io.quorate.node.request.Completion;
import io.quorate.node.request.PendingProposals;
import io.quorate.node.request.PendingReads;
import io.quorate.node.request.ProposalObserver;
import io.quorate.node.request.RaftInbox;
import io.quorate.node.request.ReadConfirmed;
import io.quorate.platform.heap.HeapHolder;
import io.quorate.platform.time.Clock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The requests of the member to its {@link RaftActor}: proposals, ReadIndex and leadership
 * transfer. Any thread; nothing blocks. Each proposal and each read ends within the request
 * time-out.
 */
public final class RaftRequests {
  /**
   * The requests in flight.
   *
   * @param inbox hands requests to the actor
   * @param proposals the proposals that wait for their entry
   * @param reads the reads that wait for their ReadIndex
   * @param observer follows the proposals
   * @param holder holds the heap of proposals that are not counted for a client
   */
  public record InFlight(
      RaftInbox inbox,
      PendingProposals proposals,
      PendingReads reads,
      ProposalObserver observer,
      HeapHolder holder) {}

  private final InFlight inFlight;
  private final MemberState state;
  private final BooleanSupplier storeIsCurrent;
  private final Supplier<CompletionStage<Boolean>> confirmHistory;
  private final Consumer<RaftCommand> raft;
  private final Clock clock;

  /**
   * @param storeIsCurrent whether readers see everything that was applied
   * @param confirmHistory finds out whether the log is a prefix of the cluster's, within the
   *     request time-out
   * @param raft sends to the actor
   */
  public RaftRequests(
      InFlight inFlight,
      MemberState state,
      BooleanSupplier storeIsCurrent,
      Supplier<CompletionStage<Boolean>> confirmHistory,
      Consumer<RaftCommand> raft,
      Clock clock) {
    this.inFlight = inFlight;
    this.state = state;
    this.storeIsCurrent = storeIsCurrent;
    this.confirmHistory = confirmHistory;
    this.raft = raft;
    this.clock = clock;
  }

  /**
   * Proposes {@code command}; done when it is applied here and visible to reads.
   *
   * @param client whom it acts for, whose rights are checked when it is applied; null if nobody has
   *     logged in
   * @param meter accounts for the pairs of the response; if it refuses one, the response lacks it
   * @param holder the client, as a holder of the heap
   */
  public void propose(
      @Nullable AuthInfo client,
      StateMachineCommand command,
      PairMeter meter,
      HeapHolder holder,
      Completion<CommandResponse> completion) {
    long id = inFlight.proposals().newId();
    StateMachineCommand logged =
        command instanceof StateMachineCommand.Write write && state.compressesValues()
            ? new StateMachineCommand.Write(write.op().compressed())
            : command;
    propose(
        RaftInbox.Proposal.command(id, CommandCodec.encode(id, client, logged)),
        meter,
        holder,
        completion);
  }

  /**
   * {@link #propose(AuthInfo, StateMachineCommand, PairMeter, HeapHolder, Completion)} as a stage.
   */
  public CompletionStage<CommandResponse> propose(
      @Nullable AuthInfo client, StateMachineCommand command) {
    CompletableFuture<CommandResponse> future = new CompletableFuture<>();
    propose(client, command, PairMeter.UNLIMITED, inFlight.holder(), Completion.of(future));
    return future;
  }

  /** Proposes a command of the member itself, for which nobody needs rights. */
  public CompletionStage<CommandResponse> propose(StateMachineCommand command) {
    return propose(null, command);
  }

  private void propose(RaftInbox.Proposal proposal, Completion<CommandResponse> completion) {
    propose(proposal, PairMeter.UNLIMITED, inFlight.holder(), completion);
  }

  private void propose(
      RaftInbox.Proposal proposal,
      PairMeter meter,
      HeapHolder holder,
      Completion<CommandResponse> completion) {
    Completion<CommandResponse> outcome = inFlight.observer().proposed(proposal.id(), completion);
    // An entry can be twice as large as its request.
    if (proposal.data().size() > LinkLimits.ENTRY_BYTES_MAX) {
      outcome.failed(EtcdError.REQUEST_TOO_LARGE.exception());
    } else if (inFlight.proposals().add(proposal, outcome, meter, holder, clock.nanoTime())) {
      inFlight.inbox().put(proposal);
    } else {
      outcome.failed(EtcdError.REQUEST_TOO_MANY_REQUESTS.exception());
    }
  }

  /** Like {@link #propose(StateMachineCommand)}, but does not wait until the entry is applied. */
  public CompletionStage<?> commit(StateMachineCommand command) {
    CompletableFuture<Boolean> committed = new CompletableFuture<>();
    Completion<CommandResponse> completion =
        new Completion<>() {
          @Override
          public void committed() {
            committed.complete(true);
          }

          @Override
          public void done(CommandResponse response) {
            committed();
          }

          @Override
          public void failed(EtcdException error) {
            committed.completeExceptionally(error);
          }
        };
    propose(null, command, PairMeter.UNLIMITED, inFlight.holder(), completion);
    return committed;
  }

  /** Proposes a command that is refused when it is applied, unless {@code requester} is root. */
  public CompletionStage<CommandResponse> proposeRequested(
      Requester requester, StateMachineCommand command) {
    CompletableFuture<CommandResponse> future = new CompletableFuture<>();
    long id = inFlight.proposals().newId();
    Bytes data = CommandCodec.encodeRequested(id, requester, command);
    propose(RaftInbox.Proposal.command(id, data), Completion.of(future));
    return future;
  }

  /**
   * Proposes what only the leader of {@code term} can know, for instance that a lease has expired.
   * Fails with "not leader" unless this member leads that term: a decision of a deposed leader must
   * not enter the log of its successor, even if that is the same member in a later term. It acts
   * for root, since the keys of an expired lease may belong to anybody.
   */
  public CompletionStage<CommandResponse> proposeAsLeader(StateMachineCommand command, long term) {
    RaftStatus known = state.status();
    if (known.role() != RoleKind.LEADER || known.term() != term) {
      return CompletableFuture.failedFuture(EtcdError.NOT_LEADER.exception());
    }
    CompletableFuture<CommandResponse> future = new CompletableFuture<>();
    long id = inFlight.proposals().newId();
    AuthState auth = state.auth();
    AuthInfo root = auth.isEnabled() ? new AuthInfo(User.ROOT, auth.revision()) : null;
    Bytes data = CommandCodec.encode(id, root, command);
    propose(new RaftInbox.Proposal(id, LogEntry.Kind.NORMAL, data, term), Completion.of(future));
    return future;
  }

  /**
   * Proposes a membership change; done when it is applied here.
   *
   * @param voting what changes for Raft
   * @param steps what changes in the list of members
   * @param learnersMax the most learners that the cluster may have afterwards
   * @param requester who must be root when the change is applied
   */
  public CompletionStage<CommandResponse> proposeChange(
      List<ConfChange.Step> voting,
      List<MemberChange.Step> steps,
      int learnersMax,
      Requester requester) {
    CompletableFuture<CommandResponse> future = new CompletableFuture<>();
    long id = inFlight.proposals().newId();
    Bytes context = new MemberChange(id, steps, learnersMax, requester).encode();
    ConfChange change = new ConfChange(ConfChange.Mode.AUTO, voting, context);
    propose(RaftInbox.Proposal.change(id, change), Completion.of(future));
    return future;
  }

  /** Done when a read on this member is linearizable (ReadIndex); possibly at once. */
  public void readIndex(Completion<ReadConfirmed> completion) {
    confirm(state.hasCaughtUp() ? completion : catchingUp(completion));
  }

  /** {@link #readIndex(Completion)} as a stage. */
  public CompletionStage<ReadConfirmed> readIndex() {
    CompletableFuture<ReadConfirmed> future = new CompletableFuture<>();
    readIndex(Completion.of(future));
    return future;
  }

  /** Like {@link #readIndex()}, but independent of {@link MemberState#hasCaughtUp}. */
  public CompletionStage<ReadConfirmed> probe() {
    CompletableFuture<ReadConfirmed> future = new CompletableFuture<>();
    confirm(Completion.of(future));
    return future;
  }

  /** Whether this member is in the middle of applying a large entry. */
  public boolean isInLargeEntry() {
    return inFlight.reads().isInLargeEntry();
  }

  /** Whether a proposal or a read is waiting. */
  public boolean hasPending() {
    return inFlight.proposals().size() > 0 || inFlight.reads().size() > 0;
  }

  /**
   * A read index says nothing about the entries below it, so the first reads also wait until the
   * history is confirmed. Records the outcome in the state before {@code completion} hears of it.
   */
  private Completion<ReadConfirmed> catchingUp(Completion<ReadConfirmed> completion) {
    return new Completion<>() {
      @Override
      public void done(ReadConfirmed confirmed) {
        confirmHistory
            .get()
            .thenAccept(isPrefix -> {
              if (isPrefix) {
                state.markCaughtUp();
                completion.done(confirmed);
              } else {
                failed(EtcdError.TIMEOUT.exception());
              }
            });
      }

      @Override
      public void failed(EtcdException error) {
        if (error.text().equals(EtcdError.TIMEOUT.text())) {
          state.markCatchUpOverdue();
        }
        completion.failed(error);
      }
    };
  }

  private void confirm(Completion<ReadConfirmed> completion) {
    if (inFlight.reads().isImmediate() && storeIsCurrent.getAsBoolean()) {
      completion.done(ReadConfirmed.CONFIRMED);
    } else if (inFlight.reads().add(completion, clock.nanoTime())) {
      inFlight.inbox().wake();
    } else {
      completion.failed(EtcdError.REQUEST_TOO_MANY_REQUESTS.exception());
    }
  }

  /** Like {@link #readIndex()}, but does not wait for a large entry to be applied. */
  public CompletionStage<ReadConfirmed> confirmLeader() {
    if (inFlight.reads().isImmediate()) {
      return CompletableFuture.completedFuture(ReadConfirmed.CONFIRMED);
    }
    CompletableFuture<ReadConfirmed> future = new CompletableFuture<>();
    if (inFlight.reads().addConfirmation(Completion.of(future), clock.nanoTime())) {
      inFlight.inbox().wake();
    } else {
      future.completeExceptionally(EtcdError.REQUEST_TOO_MANY_REQUESTS.exception());
    }
    return future;
  }

  /**
   * The match index of {@code member}, in percent of the leader's log; -1 unless this one leads.
   */
  public CompletionStage<Integer> progressOf(long member) {
    return ask(core -> matchPercent(member, core), -1);
  }

  private static int matchPercent(long member, RaftCore raft) {
    for (Progress each : raft.progress()) {
      if (each.id() == member) {
        return (int) (100 * each.match() / Math.max(1, raft.log().last()));
      }
    }
    return -1;
  }

  /** Those of {@code members} that have all committed entries; none unless this one leads. */
  public CompletionStage<List<Long>> upToDate(List<Long> members) {
    return ask(
        core ->
            core.progress().stream()
                .filter(each -> each.match() >= core.log().commit())
                .map(Progress::id)
                .filter(members::contains)
                .toList(),
        List.of());
  }

  /** What only somebody who debugs wants to know. */
  public CompletionStage<RaftDetails> details() {
    return ask(RaftDetails::of, RaftDetails.NONE);
  }

  /** Asks the core on its thread; the answer is {@code unknown} until the log is recovered. */
  public <T> CompletionStage<T> ask(Function<RaftCore, T> question, T unknown) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    raft.accept(new RaftCommand.Ask<>(question, unknown, answer));
    return answer;
  }

  /** Begins a leadership transfer to {@code target}, if this member leads. */
  public void transferLeadership(long target) {
    raft.accept(new RaftCommand.Transfer(target));
  }

  /** Considers the offer of {@code member} to lead, if this member leads. */
  public void offered(long member, LeaderPriority.Offer offer) {
    raft.accept(new RaftCommand.Offered(member, offer));
  }

  /**
   * Lets this member take part in consensus again.
   *
   * @param knownTerm the highest term that other members know
   */
  public void resume(long knownTerm) {
    raft.accept(new RaftCommand.Resume(knownTerm));
  }
}
