package io.quorate.node.integrity;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.CodedEnum;
import io.quorate.base.Membership;
import io.quorate.core.raft.DivergedLogException;
import io.quorate.core.raft.LogPosition;
import io.quorate.core.raft.RaftCore;
import io.quorate.core.raft.quorum.Quorum;
import io.quorate.core.statemachine.Alarm;
import io.quorate.core.statemachine.AppliedTerms;
import io.quorate.node.apply.StateSummary;
import io.quorate.node.members.NodeCluster;
import io.quorate.node.members.PeerRequest;
import io.quorate.node.raft.MemberState;
import io.quorate.node.raft.RaftRequests;
import io.quorate.node.threads.MemberThreads;
import io.quorate.platform.log.FieldLogger;
import io.quorate.storage.journal.RaftRecovery;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;

/**
 * Finds out whether the log of this member is a prefix of the cluster's. It need not be if a
 * majority of the disks has returned to earlier states. Any thread.
 *
 * <p>The member sends the position of its log and the digest of its applied entries to the voters.
 * Each performs a linearizable read, and then has all that the cluster has committed. So one voter
 * that lacks entries of this member ends it. A different digest may also be the fault of the voter,
 * so the {@link CorruptionChecker} asks for a majority. If the voter has neither those entries nor
 * their digest any more, the {@link AppliedTerms} decide.
 *
 * <p>A member that starts with a log serves only after the leader or a quorum has confirmed a
 * digest that covers this log. A member also asks while it has no leader, since that is how it
 * appears if it ignores a leader of another history.
 */
public final class HistoryCheck {
  private static final Logger LOG = FieldLogger.of(HistoryCheck.class);

  /** How often a member without a leader asks, and one whose digest differs. */
  private static final Duration ASK_EVERY = Duration.ofSeconds(1);

  /** How often a member asks while clients wait for it. */
  private static final Duration RETRY = Duration.ofMillis(50);

  private enum Answer implements CodedEnum {
    /** The voter cannot tell now. */
    UNKNOWN(0),
    /** It has the same digest, or it has no store that could differ. */
    AGREES(1),
    /** It has another history, but cannot tell which of the two is the cluster's. */
    DIFFERS(2),
    /** The cluster lacks entries of the member that asks. */
    LACKS(3);

    private final int code;

    Answer(int code) {
      this.code = code;
    }

    @Override
    public int code() {
      return code;
    }
  }

  /**
   * The history of a member; {@code digest} and {@code terms} are those of its entries up to {@code
   * applied}.
   */
  private record Question(
      long incarnation, LogPosition log, long applied, long digest, AppliedTerms terms) {
    Bytes encode() {
      ByteWriter out = new ByteWriter(7 * Long.BYTES).putLong(incarnation);
      out.putLong(log.lastIndex()).putLong(log.lastTerm());
      out.putLong(log.commit()).putLong(log.commitTerm());
      return out.putLong(applied).putLong(digest).toBytes().concat(terms.encode());
    }

    static Question decode(Bytes bytes) {
      ByteReader in = new ByteReader(bytes);
      return new Question(
          in.getLong(),
          new LogPosition(in.getLong(), in.getLong(), in.getLong(), in.getLong()),
          in.getLong(),
          in.getLong(),
          AppliedTerms.decode(in));
    }
  }

  /** What the Raft core knows; see {@link io.quorate.core.raft.RaftLog#recovered}. */
  private record Standing(LogPosition log, long recovered, long leader, Membership members) {
    /** Empty while the membership is outdated: a forced member must not ask its former peers. */
    static Optional<Standing> of(RaftCore core) {
      return core.log().hasUnappliedConfChange(core.log().commit())
          ? Optional.empty()
          : Optional.of(
              new Standing(
                  core.log().position(), core.log().recovered(), core.leader(), core.membership()));
    }
  }

  private final MemberState state;
  private final MemberThreads threads;
  private final RaftRequests requests;
  private final NodeCluster cluster;
  private final CorruptionChecker corruption;
  private final Duration timeout;
  private final Set<Long> beingAsked = ConcurrentHashMap.newKeySet();
  private final Set<Long> agreeing = ConcurrentHashMap.newKeySet();
  // Guarded by this.
  private CompletableFuture<Boolean> attempt = CompletableFuture.completedFuture(false);

  /** A check whose requests, and whose attempts to confirm the log, end after {@code timeout}. */
  public HistoryCheck(
      MemberState state,
      MemberThreads threads,
      RaftRequests requests,
      NodeCluster cluster,
      CorruptionChecker corruption,
      Duration timeout) {
    this.state = state;
    this.threads = threads;
    this.requests = requests;
    this.cluster = cluster;
    this.corruption = corruption;
    this.timeout = timeout;
  }

  /** Begins to ask whenever this member has no leader. */
  public void start() {
    threads.scheduleRepeatedly(
        ASK_EVERY,
        () -> {
          if (!state.hasLeader()) {
            check();
          }
        });
  }

  /** Completes with true once the log is confirmed, or with false within the time-out. */
  public synchronized CompletionStage<Boolean> confirm() {
    if (attempt.isDone() && !attempt.join()) {
      attempt = new CompletableFuture<>();
      retry(attempt, threads.clock().nanoTime() + timeout.toNanos());
    }
    return attempt;
  }

  private synchronized CompletableFuture<Boolean> attempt() {
    return attempt;
  }

  private void retry(CompletableFuture<Boolean> current, long deadlineNanos) {
    if (threads.clock().nanoTime() - deadlineNanos >= 0) {
      current.complete(false);
    } else if (!current.isDone()) {
      check();
      threads.schedule(RETRY, () -> retry(current, deadlineNanos));
    }
  }

  private void check() {
    requests
        .ask(Standing::of, Optional.<Standing>empty())
        .thenAcceptAsync(standing -> standing.ifPresent(this::check), threads);
  }

  private void check(Standing own) {
    if (isConfirmed(own) && attempt().complete(true)) {
      return;
    }
    StateSummary summary = state.summary();
    long applied = summary.appliedIndex();
    Long digest = corruption.digests().at(applied);
    if (digest != null) {
      Question question =
          new Question(summary.incarnation(), own.log(), applied, digest, summary.terms().last());
      Set<Long> voters = new TreeSet<>(own.members().voters());
      voters.addAll(own.members().outgoing());
      voters.remove(state.memberId());
      voters.stream().filter(beingAsked::add).forEach(voter -> ask(voter, question, own));
    }
  }

  /** Under the CORRUPT alarm, stores are known to differ, and operators need to read them. */
  private boolean isConfirmed(Standing own) {
    return own.recovered() <= RaftRecovery.BOOTSTRAP_INDEX
        || agreeing.contains(own.leader())
        || new Quorum(own.members().voters(), own.members().outgoing())
            .reachedBy(voter -> voter == state.memberId() || agreeing.contains(voter))
        || state.summary().alarms().stream().anyMatch(alarm -> alarm.type() == Alarm.Type.CORRUPT);
  }

  private void ask(long voter, Question question, Standing own) {
    cluster
        .askIfReachable(voter, PeerRequest.HISTORY, question.encode(), timeout)
        .thenApply(answer -> CodedEnum.ofCode(Answer.values(), answer.at(0)))
        .exceptionally(failure -> Answer.UNKNOWN)
        .thenAccept(answer -> {
          switch (answer) {
            case UNKNOWN -> beingAsked.remove(voter);
            case AGREES -> agreed(voter, question, own);
            case DIFFERS -> differed(voter, question.applied());
            case LACKS -> state.fail(DivergedLogException.ahead(question.log()));
          }
        });
  }

  private void agreed(long voter, Question question, Standing own) {
    beingAsked.remove(voter);
    // Entries that are not applied yet may still be of another history.
    if (question.applied() >= own.recovered() && agreeing.add(voter) && isConfirmed(own)) {
      attempt().complete(true);
    }
  }

  private void differed(long voter, long applied) {
    LOG.atWarn()
        .addKeyValue("member-id", Long.toHexString(voter))
        .addKeyValue("index", applied)
        .log("the state of this member differs from that of another");
    corruption.compareAt(applied);
    threads.schedule(ASK_EVERY, () -> beingAsked.remove(voter));
  }

  /** Compares the history of another member with that of the cluster. */
  public CompletionStage<Bytes> answer(Bytes request) {
    return answer(Question.decode(request))
        .thenApply(answer -> new ByteWriter(1).put(answer.code).toBytes());
  }

  private CompletionStage<Answer> answer(Question question) {
    if (corruption.isQuarantined()) {
      return CompletableFuture.completedFuture(Answer.AGREES);
    }
    if (!state.hasLeader()) {
      LogPosition log = question.log();
      return requests
          .ask(core -> core.log().contradicts(log.commit(), log.commitTerm()), false)
          .thenApply(differs -> differs ? Answer.DIFFERS : Answer.UNKNOWN);
    }
    return requests
        .probe()
        .thenCompose(current -> requests.ask(core -> core.lacks(question.log()), false))
        .thenApply(lacks -> compare(question, lacks));
  }

  private Answer compare(Question question, boolean lacks) {
    // A cluster that was bootstrapped again must not end the member that has the data.
    StateSummary own = state.summary();
    if (question.incarnation() != own.incarnation()) {
      return Answer.UNKNOWN;
    }
    if (lacks) {
      return Answer.LACKS;
    }
    Long digest = corruption.digests().at(question.applied());
    if (digest == null) {
      return own.terms().contradicts(own.appliedIndex(), question.terms(), question.applied())
          ? Answer.LACKS
          : Answer.UNKNOWN;
    }
    return digest == question.digest() ? Answer.AGREES : Answer.DIFFERS;
  }
}
