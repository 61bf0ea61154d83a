package io.quorate.node.members;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.core.raft.ConfChange;
import io.quorate.core.raft.HardState;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.core.statemachine.MemberChange;
import io.quorate.core.statemachine.MemberIds;
import io.quorate.core.statemachine.Requester;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.raft.MemberState;
import io.quorate.platform.threads.Failures;
import io.quorate.platform.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Membership changes requested by clients, with the strict checks of etcd
 * (server/etcdserver/server.go): a change that may cost the quorum is rejected before it is
 * proposed. {@link io.quorate.core.statemachine.StateMachine#changeMembers} rejects invalid changes
 * when they are applied. Any thread.
 */
public final class MemberChanges {
  private static final Logger LOG = LoggerFactory.getLogger(MemberChanges.class);

  /** How long a member must have been connected to count as healthy. */
  private static final Duration HEALTHY_AFTER = Duration.ofSeconds(5);

  /** How much of the leader's log a learner must have to be promoted, in percent. */
  private static final int READY_PERCENT = 90;

  private final NodeSettings.Membership settings;
  private final MemberState state;
  private final Clock clock;
  private final Cluster cluster;
  private final PromotionListener promotions;
  private final Requester requester;

  /** Hears of the promotions that this member, as leader, was asked for. */
  public interface PromotionListener {
    /** A learner was promoted. */
    void promoted();

    /** A promotion failed for {@code reason}. */
    void promotionFailed(String reason);
  }

  /** What the changes need of the other members; {@link NodeCluster} documents the methods. */
  public interface Cluster {
    Duration connectedFor(long member);

    CompletionStage<Integer> progressOf(long member);

    CompletionStage<?> readIndex();

    CompletionStage<Bytes> askLeader(PeerRequest type, Bytes request);

    CompletionStage<CommandResponse> proposeChange(
        List<ConfChange.Step> voting, List<MemberChange.Step> steps, Requester requester);

    <T> CompletionStage<T> retrying(
        Supplier<CompletionStage<T>> attempt, Predicate<EtcdException> again);
  }

  /** The changes that the member with {@code state} makes for {@code requester}. */
  public MemberChanges(
      NodeSettings.Membership settings,
      MemberState state,
      Clock clock,
      Cluster cluster,
      PromotionListener promotions,
      Requester requester) {
    this.settings = settings;
    this.state = state;
    this.clock = clock;
    this.cluster = cluster;
    this.promotions = promotions;
    this.requester = requester;
  }

  /** The same changes, but they are refused unless {@code other} is root. */
  public MemberChanges requestedBy(Requester other) {
    return new MemberChanges(settings, state, clock, cluster, promotions, other);
  }

  /** Adds {@code member}, whose id must be new. The response contains all members. */
  public CompletionStage<CommandResponse> add(ClusterMember member) {
    if (settings.strictReconfigCheck()) {
      List<ClusterMember> voters = state.voters();
      if (!member.learner() && !isReadyToAdd(voters)) {
        return refused(EtcdError.MEMBER_NOT_ENOUGH_STARTED);
      }
      // The new member counts as one that is not connected.
      if (voters.size() > 1 && connected(voters) < (voters.size() + 1) / 2 + 1) {
        return refused(EtcdError.UNHEALTHY);
      }
    }
    ConfChange.Op op = member.learner() ? ConfChange.Op.ADD_LEARNER : ConfChange.Op.ADD_VOTER;
    return change(op, new MemberChange.Step(MemberChange.Kind.ADD, member));
  }

  private static boolean isReadyToAdd(List<ClusterMember> voters) {
    long started = voters.stream().filter(MemberChanges::isStarted).count();
    boolean second = voters.size() == 1 && started == 1;
    return second || started >= (voters.size() + 1) / 2 + 1;
  }

  /** Removes member {@code id}. The response contains the remaining members. */
  public CompletionStage<CommandResponse> remove(long id) {
    if (id == HardState.NOBODY) {
      return refused(EtcdError.MEMBER_NOT_FOUND);
    }
    boolean learner = state.members().stream().anyMatch(m -> m.id() == id && m.learner());
    if (settings.strictReconfigCheck() && !learner) {
      EtcdError error = refusalToRemove(id);
      if (error != null) {
        return refused(error);
      }
    }
    return change(ConfChange.Op.REMOVE, MemberChange.step(MemberChange.Kind.REMOVE, id));
  }

  private @Nullable EtcdError refusalToRemove(long id) {
    List<ClusterMember> voters = state.voters();
    List<ClusterMember> others = voters.stream().filter(member -> member.id() != id).toList();
    long started = others.stream().filter(MemberChanges::isStarted).count();
    if (started < others.size() / 2 + 1) {
      return EtcdError.MEMBER_NOT_ENOUGH_STARTED;
    }
    boolean down = id != state.memberId() && cluster.connectedFor(id).isZero();
    // A member that is down does not count as active.
    if (!down && connected(voters) - 1 < 1 + (voters.size() - 1) / 2) {
      return EtcdError.UNHEALTHY;
    }
    return null;
  }

  /** Changes the peer URLs of member {@code id}. The response contains all members. */
  public CompletionStage<CommandResponse> update(long id, List<String> peerUrls) {
    if (id == HardState.NOBODY) {
      return refused(EtcdError.MEMBER_NOT_FOUND);
    }
    return change(
        ConfChange.Op.UPDATE,
        new MemberChange.Step(
            MemberChange.Kind.UPDATE, new ClusterMember(id, "", peerUrls, List.of(), false)));
  }

  /**
   * Promotes the learner {@code id} to a voter, through the leader. The response contains all
   * members.
   */
  public CompletionStage<CommandResponse> promote(long id) {
    return cluster.retrying(() -> tryToPromote(id), MemberChanges::isMissingLeader);
  }

  private CompletionStage<CommandResponse> tryToPromote(long id) {
    return state.isLeader()
        ? promoteAtLeader(id)
        : cluster
            .askLeader(PeerRequest.PROMOTE, promoteRequest(id, requester))
            .thenApply(
                done -> new CommandResponse.Members(0, ClusterMembers.decode(done).members()));
  }

  private static Bytes promoteRequest(long id, Requester requester) {
    ByteWriter out = new ByteWriter(64).putLong(id);
    if (requester instanceof Requester.Client client) {
      client.writeTo(out);
    }
    return out.toBytes();
  }

  /** Whether the request may succeed once there is a leader. */
  private static boolean isMissingLeader(EtcdException error) {
    return error.text().equals(EtcdError.NO_LEADER.text())
        || error.text().equals(EtcdError.NOT_LEADER.text());
  }

  /**
   * {@link #promote} for a request of another member; fails with "not leader" unless this one
   * leads.
   */
  public CompletionStage<Bytes> promoteAsLeader(Bytes request) {
    if (!state.isLeader()) {
      return refused(EtcdError.NOT_LEADER);
    }
    ByteReader in = new ByteReader(request);
    long id = in.getLong();
    Requester named = in.isAtEnd() ? Requester.MEMBER : Requester.Client.read(in);
    return requestedBy(named).promoteAtLeader(id).thenApply(this::encodeMembers);
  }

  /** A new member id. */
  public long newId(List<String> peerUrls) {
    List<Long> taken = new ArrayList<>(state.summary().removed());
    state.members().forEach(member -> taken.add(member.id()));
    return MemberIds.added(peerUrls, Instant.ofEpochMilli(clock.unixMillis()), taken);
  }

  /** Encodes the request to replace {@code member}, whose disk is lost. */
  static Bytes replaceRequest(ClusterMember member) {
    return new ByteWriter(128).putLong(member.id()).putBytes(member.encode()).toBytes();
  }

  /**
   * Replaces a member whose disk is lost by a new one with the same URLs, in one membership change.
   * The new member is a learner.
   *
   * @param forwarded whether a member has forwarded the request; then this one must lead
   * @return the members afterwards
   */
  public CompletionStage<Bytes> replace(Bytes request, boolean forwarded) {
    ByteReader in = new ByteReader(request);
    ClusterMember lost = ClusterMember.decode(in.getLong(), in.getBytes());
    if (isProtected(lost)) {
      return notReplaced();
    }
    if (!state.isLeader()) {
      return forwardToLeader(PeerRequest.REPLACE, request, forwarded);
    }
    return cluster
        .readIndex()
        .thenCompose(confirmed -> isProtected(lost) ? notReplaced() : replaceAtLeader(lost))
        .thenApply(this::encodeMembers);
  }

  /** Replacing a voter changes the quorum, so it needs the operator's consent. */
  private boolean isProtected(ClusterMember lost) {
    return !settings.replaceLost() && state.voters().stream().anyMatch(m -> m.id() == lost.id());
  }

  private static <T> CompletionStage<T> notReplaced() {
    return CompletableFuture.failedFuture(
        failedPrecondition("voters are replaced only with --replace-lost-member"));
  }

  /** Forwards a request of a process that is no member to the leader, at most once. */
  private CompletionStage<Bytes> forwardToLeader(
      PeerRequest type, Bytes request, boolean forwarded) {
    return forwarded ? refused(EtcdError.NOT_LEADER) : cluster.askLeader(type, request);
  }

  /** Encodes the request to add a learner with these {@code peerUrls}. */
  static Bytes joinRequest(List<String> peerUrls) {
    ClusterMember wanted = new ClusterMember(HardState.NOBODY, "", peerUrls, List.of(), true);
    return new ByteWriter(128).putBytes(wanted.encode()).toBytes();
  }

  /**
   * Adds the process that asks as a learner, if {@link NodeSettings.Membership} allows it. The
   * process may repeat the request if it got no response: until the learner has started, this
   * changes nothing.
   *
   * @param forwarded whether a member has forwarded the request; then this one must lead
   * @return the members afterwards
   */
  public CompletionStage<Bytes> join(Bytes request, boolean forwarded) {
    ClusterMember wanted =
        ClusterMember.decode(HardState.NOBODY, new ByteReader(request).getBytes());
    List<String> peerUrls = wanted.peerUrls();
    if (!settings.mayJoin().test(peerUrls)) {
      return CompletableFuture.failedFuture(
          failedPrecondition("no process at " + peerUrls + " may join automatically"));
    }
    if (!state.isLeader()) {
      return forwardToLeader(PeerRequest.JOIN, request, forwarded);
    }
    return cluster
        .readIndex()
        .thenCompose(confirmed -> {
          List<ClusterMember> members = state.members();
          if (members.stream().anyMatch(member -> isUnstartedAt(member, peerUrls))) {
            return CompletableFuture.completedFuture(new CommandResponse.Members(0, members));
          }
          LOG.info("adding a learner at {}, which asked to join", peerUrls);
          return add(new ClusterMember(newId(peerUrls), "", peerUrls, List.of(), true));
        })
        .thenApply(this::encodeMembers);
  }

  private static boolean isUnstartedAt(ClusterMember member, List<String> peerUrls) {
    return member.peerUrls().equals(peerUrls) && member.clientUrls().isEmpty();
  }

  private CompletionStage<CommandResponse> replaceAtLeader(ClusterMember lost) {
    boolean known =
        state.members().stream()
            .anyMatch(m -> m.id() == lost.id() && m.peerUrls().equals(lost.peerUrls()));
    if (!known) {
      // The process repeats its request if it got no response.
      List<ClusterMember> members = state.members();
      boolean isReplaced =
          state.summary().removed().contains(lost.id())
              && members.stream().anyMatch(m -> m.learner() && isUnstartedAt(m, lost.peerUrls()));
      return isReplaced
          ? CompletableFuture.completedFuture(new CommandResponse.Members(0, members))
          : refused(EtcdError.MEMBER_NOT_FOUND);
    }
    if (lost.id() == state.memberId() || !cluster.connectedFor(lost.id()).isZero()) {
      return CompletableFuture.failedFuture(
          failedPrecondition("member " + Long.toHexString(lost.id()) + " is connected"));
    }
    long id = newId(lost.peerUrls());
    LOG.info("replacing lost member {} by {}", Long.toHexString(lost.id()), Long.toHexString(id));
    return change(
        replacement(lost.id(), id),
        List.of(
            MemberChange.step(MemberChange.Kind.REMOVE, lost.id()),
            new MemberChange.Step(
                MemberChange.Kind.ADD,
                new ClusterMember(id, "", lost.peerUrls(), List.of(), true))));
  }

  /** The steps that replace the member {@code lost} by a new {@code learner}, in one change. */
  public static List<ConfChange.Step> replacement(long lost, long learner) {
    return List.of(
        new ConfChange.Step(ConfChange.Op.REMOVE, lost),
        new ConfChange.Step(ConfChange.Op.ADD_LEARNER, learner));
  }

  /** Proposes a change of one {@code step}; completes when it is applied here. */
  private CompletionStage<CommandResponse> change(ConfChange.Op op, MemberChange.Step step) {
    return change(List.of(new ConfChange.Step(op, step.member().id())), List.of(step));
  }

  private CompletionStage<CommandResponse> change(
      List<ConfChange.Step> voting, List<MemberChange.Step> steps) {
    return cluster.proposeChange(voting, steps, requester);
  }

  private static EtcdException failedPrecondition(String text) {
    return new EtcdException(EtcdError.Code.FAILED_PRECONDITION, text);
  }

  private Bytes encodeMembers(CommandResponse answer) {
    return new ClusterMembers(
            state.clusterId(),
            state.summary().incarnation(),
            ((CommandResponse.Members) answer).members(),
            List.of())
        .encode();
  }

  private CompletionStage<CommandResponse> promoteAtLeader(long id) {
    return cluster
        .readIndex()
        .thenCompose(confirmed -> cluster.progressOf(id))
        .thenCompose(percent -> {
          boolean learner = state.members().stream().anyMatch(m -> m.id() == id && m.learner());
          if (percent < 0) {
            return refused(EtcdError.MEMBER_NOT_FOUND);
          }
          if (learner && percent < READY_PERCENT) {
            return refused(EtcdError.LEARNER_NOT_READY);
          }
          List<ClusterMember> voters = state.voters();
          long started = 1 + voters.stream().filter(MemberChanges::isStarted).count();
          if (settings.strictReconfigCheck() && started < (voters.size() + 1) / 2 + 1) {
            return refused(EtcdError.MEMBER_NOT_ENOUGH_STARTED);
          }
          return change(ConfChange.Op.ADD_VOTER, MemberChange.step(MemberChange.Kind.PROMOTE, id));
        })
        .whenComplete((answer, failure) -> {
          if (failure == null) {
            promotions.promoted();
          } else {
            promotions.promotionFailed(reason(failure));
          }
        });
  }

  /** A text of which there are few. */
  private static String reason(Throwable failure) {
    Throwable known = Failures.unwrap(failure);
    return known instanceof EtcdException status ? status.text() : known.getClass().getSimpleName();
  }

  private static boolean isStarted(ClusterMember member) {
    return !member.name().isEmpty();
  }

  /** How many of {@code members}, this one included, count as healthy. */
  private int connected(List<ClusterMember> members) {
    int connected = 0;
    for (ClusterMember member : members) {
      boolean here = member.id() == state.memberId();
      if (here || cluster.connectedFor(member.id()).compareTo(HEALTHY_AFTER) >= 0) {
        connected++;
      }
    }
    return connected;
  }

  private static <T> CompletionStage<T> refused(EtcdError error) {
    return CompletableFuture.failedFuture(error.exception());
  }
}
