package io.quorate.server.bootstrap.kubernetes;

import io.quorate.base.Bytes;
import io.quorate.base.Incarnation;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.net.discovery.PodOrdinals;
import io.quorate.net.discovery.StatefulSetApi;
import io.quorate.net.tls.TlsContext;
import io.quorate.net.urls.EtcdUrl;
import io.quorate.node.datadir.MemberIdentity;
import io.quorate.node.members.ClusterMembers;
import io.quorate.node.members.MemberChanges;
import io.quorate.node.members.MemberGoneException;
import io.quorate.node.members.MembersClient;
import io.quorate.node.members.NodeCluster;
import io.quorate.node.raft.MemberState;
import io.quorate.node.request.EtcdExceptions;
import io.quorate.node.threads.MemberThreads;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.time.Clock;
import io.quorate.server.bootstrap.ClusterJoin;
import io.quorate.server.config.StatefulSetPods;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The duties of a member that is a pod of a StatefulSet. On a scale-down it leaves the cluster
 * before it stops. As leader it removes pods that were scaled down and could not leave. It exits if
 * too many other pods belong to another cluster. Thread-safe.
 */
public final class PodLifecycle {
  /** How often it checks the replicas and the other pods. */
  static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

  /** How long a pod beyond the replicas must be unreachable before the leader removes it. */
  private static final Duration UNREACHABLE_MIN = Duration.ofSeconds(30);

  /**
   * How long a member tries to leave; the termination grace period of the pod is a little longer.
   */
  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(45);

  /** The pause after a refused removal. */
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);

  /** With no replicas the cluster is stopped, and keeps its members. */
  private static final PodOrdinals NOBODY_LEAVES = new PodOrdinals(0, 0);

  private static final Logger LOG = FieldLogger.of(PodLifecycle.class);

  /**
   * The member that runs in the pod, with its clock and timers.
   *
   * @param isReachable whether it is connected to the member with an id
   * @param transferLeadership see {@link NodeCluster#transferLeadership}
   */
  record Member(
      MemberState state,
      MemberChanges changes,
      LongPredicate isReachable,
      Supplier<CompletionStage<?>> transferLeadership,
      Clock clock,
      BiConsumer<Duration, Runnable> scheduler) {}

  private final StatefulSetPods pods;
  private final Supplier<CompletionStage<PodOrdinals>> api;
  private final Member self;
  private final MemberState state;
  private final MembersClient peers;
  private final CompletableFuture<Throwable> otherCluster = new CompletableFuture<>();

  /** Since when members beyond the replicas have been unreachable, by id. */
  private final Map<Long, Long> unreachableSince = new HashMap<>();

  /**
   * The lifecycle of one member.
   *
   * @param tls for peers with {@code https} URLs
   */
  public PodLifecycle(
      StatefulSetPods pods,
      StatefulSetApi api,
      MemberState state,
      MemberThreads threads,
      NodeCluster cluster,
      TlsContext tls) {
    this(
        pods,
        api::ordinals,
        new Member(
            state,
            cluster.changes(),
            cluster::isReachable,
            cluster::transferLeadership,
            threads.clock(),
            PodLifecycle::schedule),
        new MembersClient(
            () -> Adapter.toClassic(threads.system()), tls, ClusterJoin.PEER_TIMEOUT));
  }

  PodLifecycle(
      StatefulSetPods pods,
      Supplier<CompletionStage<PodOrdinals>> api,
      Member self,
      MembersClient peers) {
    this.pods = pods;
    this.api = api;
    this.self = self;
    this.state = self.state();
    this.peers = peers;
  }

  /** Uses the timer of the JDK, so that {@link #leave} also ends if the member has stopped. */
  private static void schedule(Duration delay, Runnable task) {
    CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
        .execute(task);
  }

  /** Starts the periodic checks, which end with the {@code threads} of the member. */
  public void start(MemberThreads threads) {
    threads.scheduleRepeatedly(POLL_INTERVAL, this::poll);
  }

  /** Completes with the reason when this member and the other pods belong to different clusters. */
  public CompletionStage<Throwable> failed() {
    return otherCluster;
  }

  void poll() {
    if (!state.hasLeader()) {
      findOtherCluster();
      if (isForming()) {
        withOrdinals(this::findExistingCluster);
      }
    } else if (state.isLeader()) {
      withOrdinals(wanted -> {
        removeScaledDown(wanted);
        findLargerCluster(wanted);
      });
    }
  }

  private void withOrdinals(Consumer<PodOrdinals> action) {
    api.get()
        .thenAccept(action)
        .exceptionally(failure -> {
          LOG.debug("cannot read the replica count", failure);
          return null;
        });
  }

  /** Whether this member belongs to a new cluster in which no member has started yet. */
  private boolean isForming() {
    return state.isBlank() && state.members().stream().allMatch(m -> m.clientUrls().isEmpty());
  }

  /**
   * Gives up a new cluster if a scale-up has brought back the pods of an existing one. The other
   * initial members would try to join that, and never this one.
   */
  private void findExistingCluster(PodOrdinals wanted) {
    findForeign(otherPods(wanted), Incarnation.UNKNOWN)
        .thenAccept(foreign -> {
          if (!foreign.isEmpty() && isForming()) {
            otherCluster.complete(MemberGoneException.otherCluster(foreign.get(0).id()));
          }
        });
  }

  private Stream<List<String>> otherPods(PodOrdinals wanted) {
    return IntStream.range(wanted.first(), wanted.end())
        .filter(ordinal -> ordinal != pods.ordinal())
        .mapToObj(ordinal -> EtcdUrl.texts(pods.urls(ordinal)));
  }

  /** A member of another incarnation keeps running, so that its data can be saved. */
  private void findOtherCluster() {
    List<ClusterMember> voters = state.voters();
    Stream<List<String>> others =
        voters.stream()
            .filter(voter -> voter.id() != state.memberId())
            .map(ClusterMember::peerUrls);
    findForeign(others, Incarnation.UNKNOWN)
        .thenAccept(foreign -> checkQuorum(foreign, voters.size()));
  }

  /** The answers of the {@code others} that belong to another cluster, at most one for each pod. */
  private CompletionStage<List<ClusterMembers>> findForeign(
      Stream<List<String>> others, long incarnation) {
    Predicate<ClusterMembers> isForeign =
        each -> each.hasStartedMember() && !each.mayBe(state.clusterId(), incarnation);
    return peers
        .ask(others.map(urls -> urls.get(0)).toList(), Bytes.EMPTY)
        .thenApply(answers -> answers.clusters().stream().filter(isForeign).toList());
  }

  private void checkQuorum(List<ClusterMembers> foreign, int voters) {
    if (foreign.isEmpty()) {
      return;
    }
    if (state.isBlank()) {
      // Only a member without any data may start anew.
      otherCluster.complete(MemberGoneException.otherCluster(foreign.get(0).id()));
    } else if (2 * foreign.size() >= voters) {
      // With fewer foreign pods, the others can still elect a leader.
      otherCluster.complete(mismatch(foreign.get(0)));
    }
  }

  private IllegalStateException mismatch(ClusterMembers other) {
    return new IllegalStateException(
        "the data directory belongs to cluster "
            + MemberIdentity.hex(state.clusterId())
            + ", but the other members to "
            + (other.id() == state.clusterId()
                ? "another incarnation of it"
                : "cluster " + MemberIdentity.hex(other.id())));
  }

  /**
   * Ends this leader if most pods belong to another cluster. One of the two was bootstrapped or
   * restored while the other was down, and both clusters would serve behind one Service.
   */
  private void findLargerCluster(PodOrdinals wanted) {
    long own = 1 + state.members().stream().filter(m -> self.isReachable().test(m.id())).count();
    if (own > wanted.replicas() / 2) {
      return;
    }
    findForeign(otherPods(wanted), state.summary().incarnation())
        .thenAccept(foreign -> {
          if (foreign.size() > wanted.replicas() / 2) {
            otherCluster.complete(mismatch(foreign.get(0)));
          }
        });
  }

  /**
   * Removes members with higher ordinals than the StatefulSet is to have. Those with lower ones may
   * be pods of another StatefulSet, from which the cluster is moving.
   */
  private synchronized void removeScaledDown(PodOrdinals wanted) {
    long now = self.clock().nanoTime();
    for (ClusterMember member : state.members()) {
      OptionalInt ordinal = pods.ordinalOf(member.peerUrls());
      boolean scaledDown =
          wanted.replicas() > 0 && ordinal.isPresent() && ordinal.getAsInt() >= wanted.end();
      boolean unreachable =
          member.id() != state.memberId() && !self.isReachable().test(member.id());
      if (!scaledDown || !unreachable) {
        unreachableSince.remove(member.id());
      } else if (now - unreachableSince.computeIfAbsent(member.id(), id -> now)
          >= UNREACHABLE_MIN.toNanos()) {
        LOG.atInfo()
            .addKeyValue("member-id", MemberIdentity.hex(member.id()))
            .addKeyValue("replicas", wanted.replicas())
            .log("removing an unreachable member above the replica count");
        self.changes().remove(member.id());
      }
    }
  }

  /** Leaves the cluster after a scale-down; see {@link RunningMember#leave}. */
  public CompletionStage<Void> leave() {
    return api.get()
        .exceptionally(failure -> {
          LOG.atWarn()
              .addKeyValue("reason", failure.getMessage())
              .log("cannot read the replica count; remaining a member");
          return NOBODY_LEAVES;
        })
        .thenCompose(wanted -> isScaledDown(wanted) ? leave(wanted.replicas()) : done());
  }

  private boolean isScaledDown(PodOrdinals wanted) {
    return wanted.replicas() > 0 && !wanted.contains(pods.ordinal());
  }

  private static CompletionStage<Void> done() {
    return CompletableFuture.completedFuture(null);
  }

  private CompletionStage<Void> leave(int size) {
    LOG.atInfo().addKeyValue("replicas", size).log("scaled down; leaving the cluster");
    CompletableFuture<Boolean> left = new CompletableFuture<>();
    AtomicReference<@Nullable String> refusal = new AtomicReference<>("no answer");
    state.failed().thenAccept(cause -> left.complete(true));
    self.transferLeadership().get().thenAccept(transferee -> tryToLeave(left, refusal));
    self.scheduler().accept(LEAVE_TIMEOUT, () -> left.complete(false));
    return left.thenAccept(told -> {
      String reason = refusal.get();
      if (!told && reason != null) {
        LOG.atWarn()
            .addKeyValue("reason", reason)
            .log(
                "cannot leave the cluster; the remaining majority will remove this"
                    + " member later");
      }
    });
  }

  private void tryToLeave(
      CompletableFuture<Boolean> left, AtomicReference<@Nullable String> refusal) {
    self.changes()
        .remove(state.memberId())
        .whenComplete((answer, refused) -> {
          if (refused == null) {
            // This member runs until it applies its own removal. If one of two members remains,
            // it may need an acknowledgement of this one to commit that removal.
            LOG.info("left the cluster");
            refusal.set(null);
          } else if (!left.isDone()) {
            refusal.set(String.valueOf(EtcdExceptions.of(refused).getMessage()));
            self.scheduler().accept(RETRY_DELAY, () -> tryToLeave(left, refusal));
          }
        });
  }
}
