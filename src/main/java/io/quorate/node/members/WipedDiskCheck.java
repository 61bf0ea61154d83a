package io.quorate.node.members;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.CodedEnum;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.base.Incarnation;
import io.quorate.core.raft.HardState;
import io.quorate.core.raft.RaftCore;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.net.peer.LinkException;
import io.quorate.node.apply.StateSummary;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.raft.MemberState;
import io.quorate.node.raft.RaftRequests;
import io.quorate.node.raft.RaftStatus;
import io.quorate.node.threads.MemberThreads;
import io.quorate.platform.threads.Failures;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a member with an empty log may take part in consensus. Its disk may have been
 * wiped. Then it could vote twice in a term, or lose entries that it has acknowledged. So it
 * neither votes nor acknowledges until a quorum, itself included, has an empty log, or the cluster
 * says that this member never started. If it did start, it never starts again under its id, except
 * by {@link #readmit}, or as a learner, whom no quorum has counted. Any thread.
 *
 * <p>The check asks all other members at once, in rounds. A quorum of empty logs is enough only if
 * each other member has an empty log in this round or is unreachable. The check waits for every
 * member that is running, since that one may know better.
 *
 * <p>A member that joins has its id from a single other member, which may not know yet that it had
 * started. So it needs the word of the cluster, too, unless that cannot have a quorum without it.
 *
 * <p>If a quorum has empty disks and the other members are down, that quorum cannot know that the
 * cluster had started. It bootstraps a new {@link Incarnation}, to which the others do not connect.
 */
public final class WipedDiskCheck {
  /** The pause between two rounds. */
  private static final Duration ASK_EVERY = Duration.ofMillis(50);

  /** The time-out of a request of an initial member, whose peers may have yet to start. */
  private static final Duration ANSWER_WITHIN = Duration.ofSeconds(2);

  private static final Logger LOG = LoggerFactory.getLogger(WipedDiskCheck.class);

  /**
   * After how long a waiting member logs that it waits. Members that start together wait for a
   * moment.
   */
  private static final Duration LOG_WAITING_AFTER = Duration.ofSeconds(3);

  /** What is known of another member. */
  enum Verdict implements CodedEnum {
    /** It is running, or may be, and has not answered. */
    UNKNOWN(0),
    /** Its log holds only the bootstrap entry, and it knows no leader. */
    EMPTY(1),
    /** The cluster has started, but the asking member never has, or only as a learner. */
    NEVER_STARTED(2),
    /** The asking member has started before, or was removed. */
    ALREADY_BOOTSTRAPPED(3),
    /** Its address refuses connections. */
    UNREACHABLE(4);

    /** The verdicts that are sent in responses. */
    private static final Verdict[] SENT = {EMPTY, NEVER_STARTED, ALREADY_BOOTSTRAPPED};

    private final int code;

    Verdict(int code) {
      this.code = code;
    }

    @Override
    public int code() {
      return code;
    }

    /** Whether this verdict decides, whatever the others answer. */
    boolean isFinal() {
      return this == NEVER_STARTED || this == ALREADY_BOOTSTRAPPED;
    }
  }

  /**
   * The answer of another member, or the result of a round.
   *
   * @param term the term of that member, 0 if it is unknown
   */
  record PeerAnswer(Verdict verdict, long term) {
    Bytes encode() {
      return new ByteWriter(12).put(verdict.code()).putVarLong(term).toBytes();
    }

    static PeerAnswer decode(Bytes answer) {
      ByteReader in = new ByteReader(answer);
      return new PeerAnswer(CodedEnum.ofCode(Verdict.SENT, in.get()), in.getVarLong());
    }
  }

  private static final PeerAnswer UNDECIDED = new PeerAnswer(Verdict.UNKNOWN, 0);

  private final NodeSettings settings;
  private final MemberState state;
  private final MemberThreads threads;
  private final RaftRequests requests;
  private final NodeCluster cluster;
  private final long beginNanos;
  private final AtomicBoolean loggedWaiting = new AtomicBoolean();

  WipedDiskCheck(
      NodeSettings settings,
      MemberState state,
      MemberThreads threads,
      RaftRequests requests,
      NodeCluster cluster) {
    this.settings = settings;
    this.state = state;
    this.threads = threads;
    this.requests = requests;
    this.cluster = cluster;
    this.beginNanos = threads.clock().nanoTime();
  }

  /**
   * The result of a round without a final verdict: EMPTY admits this member, UNKNOWN asks for
   * another round.
   */
  static PeerAnswer decide(List<PeerAnswer> others) {
    long empty = 1 + others.stream().filter(other -> other.verdict() == Verdict.EMPTY).count();
    boolean known = others.stream().noneMatch(other -> other.verdict() == Verdict.UNKNOWN);
    boolean quorum = empty > (1 + others.size()) / 2;
    long term = others.stream().mapToLong(PeerAnswer::term).max().orElse(0);
    return new PeerAnswer(known && quorum ? Verdict.EMPTY : Verdict.UNKNOWN, term);
  }

  /** Asks the other members, in rounds, until there is a decision. */
  void start() {
    if (settings.cluster().joins() && isNeededForConfirmation()) {
      requests.resume(0);
      return;
    }
    CompletableFuture<PeerAnswer> decision = new CompletableFuture<>();
    CompletionStage<List<PeerAnswer>> round = CompletableFuture.completedStage(List.of());
    for (ClusterMember member : state.members()) {
      if (member.id() != state.memberId()) {
        CompletionStage<PeerAnswer> one =
            askPeer(member.id())
                .whenComplete((answer, failure) -> completeIfLast(decision, answer));
        round = round.thenCombine(one, WipedDiskCheck::append);
      }
    }
    round.thenAccept(
        others -> decision.complete(settings.cluster().joins() ? UNDECIDED : decide(others)));
    CompletionStage<PeerAnswer> outcome = decision;
    outcome.thenAccept(this::applyDecision);
  }

  /**
   * Whether the others may be unable to confirm anything without this member. A single other voter
   * has all entries anyway. Without the strict check an operator may add voters beyond a quorum.
   */
  private boolean isNeededForConfirmation() {
    long others = state.voters().stream().filter(voter -> voter.id() != state.memberId()).count();
    return !isLearner() && (others <= 1 || !settings.membership().strictReconfigCheck());
  }

  /** According to the member list that this member was started with. */
  private boolean isLearner() {
    return isLearner(state.memberId());
  }

  private boolean isLearner(long id) {
    return state.members().stream().anyMatch(m -> m.id() == id && m.learner());
  }

  private static void completeIfLast(CompletableFuture<PeerAnswer> decision, PeerAnswer answer) {
    if (answer.verdict().isFinal()) {
      decision.complete(answer);
    }
  }

  private static List<PeerAnswer> append(List<PeerAnswer> others, PeerAnswer another) {
    return Stream.concat(others.stream(), Stream.of(another)).toList();
  }

  private CompletionStage<PeerAnswer> askPeer(long id) {
    // A running cluster answers after a ReadIndex, which takes as long as any request under load.
    Duration timeout = settings.cluster().joins() ? settings.requestTimeout() : ANSWER_WITHIN;
    return cluster
        .ask(id, PeerRequest.WIPED_DISK_CHECK, Bytes.ofLong(state.memberId()), timeout)
        .thenApply(PeerAnswer::decode)
        .exceptionally(WipedDiskCheck::ofFailure);
  }

  private static PeerAnswer ofFailure(Throwable failure) {
    Throwable cause = Failures.unwrap(failure);
    boolean unreachable = cause instanceof LinkException exception && !exception.mayBeRunning();
    return new PeerAnswer(unreachable ? Verdict.UNREACHABLE : Verdict.UNKNOWN, 0);
  }

  private void applyDecision(PeerAnswer outcome) {
    switch (outcome.verdict()) {
      case ALREADY_BOOTSTRAPPED ->
          state.fail(
              isLearner()
                  ? MemberGoneException.bootstrappedLearner(state.memberId())
                  : MemberGoneException.bootstrapped(state.memberId()));
      case NEVER_STARTED, EMPTY -> requests.resume(outcome.term());
      default -> {
        logWaiting();
        if (!state.failed().toCompletableFuture().isDone()) {
          threads.schedule(ASK_EVERY, this::start);
        }
      }
    }
  }

  private void logWaiting() {
    if (threads.clock().nanoTime() - beginNanos >= LOG_WAITING_AFTER.toNanos()
        && loggedWaiting.compareAndSet(false, true)) {
      LOG.info(
          "member {} has an empty log, waiting for the other members to confirm that it"
              + " never started",
          Long.toHexString(state.memberId()));
    }
  }

  /** Answers the check of member {@code id}. */
  public CompletionStage<Bytes> answer(long id) {
    if (state.status().condition() == RaftStatus.Condition.EMPTY && !state.hasLeader()) {
      return CompletableFuture.completedFuture(encoded(Verdict.EMPTY));
    }
    if (verdict(id) == Verdict.ALREADY_BOOTSTRAPPED && !isLearner(id)) {
      // This never changes. So it needs no ReadIndex, which might lack a quorum without that
      // member.
      return CompletableFuture.completedFuture(encoded(Verdict.ALREADY_BOOTSTRAPPED));
    }
    if (state.status().equals(RaftStatus.NONE)) {
      // The log may turn out to be empty, and then no ReadIndex would ever be confirmed.
      return CompletableFuture.failedFuture(EtcdError.NO_LEADER.exception());
    }
    // After the ReadIndex the state contains every committed entry.
    return requests.readIndex().thenCompose(confirmed -> confirmedAnswer(id));
  }

  /**
   * Completes if the voter {@code id}, which has lost its disk, may join again under its id. That
   * is safe if this member is the only other voter: every quorum has included it, so it has every
   * committed entry, and no lost vote can elect a second leader. A change of the membership in its
   * log may have ended that unnoticed. It must not lead either, since a leader relies on what was
   * acknowledged in its term. Without the lost member, the answer stays true.
   */
  public CompletionStage<Void> readmit(long id) {
    return requests
        .ask(core -> isSoleWitness(core, id), false)
        .thenAccept(isSafe -> {
          if (!isSafe || !cluster.connectedFor(id).isZero()) {
            throw new EtcdException(
                EtcdError.Code.FAILED_PRECONDITION,
                "member %s cannot confirm that it has all entries of the lost member"
                    .formatted(Long.toHexString(state.memberId())));
          }
        });
  }

  private static boolean isSoleWitness(RaftCore core, long lost) {
    return lost != core.id()
        && core.membership().voters().equals(Set.of(core.id(), lost))
        && core.membership().outgoing().isEmpty()
        && !core.log().hasUnappliedConfChange(core.log().last())
        && core.leader() == HardState.NOBODY;
  }

  /** A member acknowledges entries before it publishes itself, which only the leader knows. */
  private CompletionStage<Bytes> confirmedAnswer(long id) {
    Verdict published = verdict(id);
    boolean isLearner = isLearner(id);
    if ((isLearner || published == Verdict.NEVER_STARTED) && !state.isLeader()) {
      return cluster.askLeader(PeerRequest.WIPED_DISK_CHECK, Bytes.ofLong(id));
    }
    if (isLearner) {
      return requests
          .ask(core -> core.readmitLearner(id), false)
          .thenApply(isReadmitted -> {
            if (!isReadmitted) {
              throw EtcdError.LEADER_CHANGED.exception();
            }
            return encoded(Verdict.NEVER_STARTED);
          });
    }
    return requests
        .ask(core -> core.progress().stream().anyMatch(p -> p.id() == id && p.match() > 0), false)
        .thenApply(
            acknowledged -> encoded(acknowledged ? Verdict.ALREADY_BOOTSTRAPPED : published));
  }

  private Verdict verdict(long id) {
    StateSummary summary = state.summary();
    boolean started =
        summary.removed().contains(id)
            || summary.members().stream().anyMatch(m -> m.id() == id && !m.clientUrls().isEmpty());
    return started ? Verdict.ALREADY_BOOTSTRAPPED : Verdict.NEVER_STARTED;
  }

  private Bytes encoded(Verdict verdict) {
    return new PeerAnswer(verdict, state.status().term()).encode();
  }
}
