package io.quorate.server.bootstrap.kubernetes;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdException;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.net.discovery.DiscoveryException;
import io.quorate.net.discovery.PodOrdinals;
import io.quorate.net.discovery.StatefulSetApi;
import io.quorate.net.urls.EtcdUrl;
import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDir;
import io.quorate.node.datadir.MemberIdentity;
import io.quorate.node.members.ClusterMembers;
import io.quorate.node.members.MembersClient;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.time.Clock;
import io.quorate.server.bootstrap.BootstrapResult;
import io.quorate.server.bootstrap.ClusterJoin;
import io.quorate.server.bootstrap.StartMode;
import io.quorate.server.config.StatefulSetPods;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * The bootstrap of a pod with an empty volume. It asks the other pods until one of these cases
 * applies:
 *
 * <ul>
 *   <li>A cluster exists and does not know this pod: the pod asks to be added as a learner.
 *   <li>A cluster exists and has a member with the URLs of this pod. If that member has been
 *       started before, its data is lost, and the pod asks for a replacement, see {@link
 *       ClusterJoin}. Otherwise the pod becomes that member.
 *   <li>Other pods are forming a new cluster that includes this pod: it takes part.
 *   <li>No pod knows of a cluster, and this is the first pod: it forms a new cluster with as many
 *       pods as the StatefulSet has replicas. Only the first pod does so. Otherwise pods that read
 *       different numbers of replicas, or cannot reach each other, could form two clusters.
 * </ul>
 *
 * No pod forms a cluster or takes part while another one accepts connections but does not respond.
 * Blocks. Not thread-safe.
 */
public final class PodBootstrap {
  /** The pause between two rounds of requests. */
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  /** Then the process exits, and Kubernetes restarts it. */
  private static final Duration BOOTSTRAP_TIMEOUT = Duration.ofMinutes(5);

  /** How many pods on each side of the wanted ones the first pod asks before it forms a cluster. */
  private static final int FORMER_PODS_MAX = 6;

  private static final Logger LOG = FieldLogger.of(PodBootstrap.class);

  private final StatefulSetPods pods;
  private final String token;
  private final Supplier<CompletionStage<PodOrdinals>> api;
  private final Predicate<String> isListening;
  private final Clock clock;
  private final MembersClient peers;
  private final CompletionStage<?> stop;
  private String lastReason = "";

  /**
   * The bootstrap of one pod.
   *
   * @param api the API that returns the number of replicas
   * @param peers asks the other pods
   * @param stop completes when the pod has to stop
   */
  public PodBootstrap(
      StartMode.StatefulSetPod begin,
      StatefulSetApi api,
      MembersClient peers,
      CompletionStage<?> stop) {
    this(begin, api::ordinals, ClusterJoin::isListening, Clock.SYSTEM, peers, stop);
  }

  PodBootstrap(
      StartMode.StatefulSetPod begin,
      Supplier<CompletionStage<PodOrdinals>> api,
      Predicate<String> isListening,
      Clock clock,
      MembersClient peers,
      CompletionStage<?> stop) {
    this.pods = begin.pods();
    this.token = begin.token();
    this.api = api;
    this.isListening = isListening;
    this.clock = clock;
    this.peers = peers;
    this.stop = stop;
  }

  /**
   * Waits until this pod is a member of a cluster.
   *
   * @throws StartException after a time-out, with the last reason for waiting, and if this thread
   *     is interrupted
   * @throws CancellationException when {@code stop} completes
   */
  public BootstrapResult bootstrap() throws StartException {
    long deadline = clock.nanoTime() + BOOTSTRAP_TIMEOUT.toNanos();
    while (clock.nanoTime() - deadline < 0) {
      Optional<BootstrapResult> result = tryToBootstrap();
      if (result.isPresent()) {
        return result.get();
      }
      pause();
    }
    throw new StartException(
        "pod "
            + pods.podName(pods.ordinal())
            + " has not become a member after "
            + BOOTSTRAP_TIMEOUT
            + ": "
            + lastReason);
  }

  private Optional<BootstrapResult> tryToBootstrap() {
    try {
      PodOrdinals ordinals = ordinals();
      if (!ordinals.contains(pods.ordinal())) {
        return waiting(
            "StatefulSet "
                + pods.name()
                + " is to have "
                + ordinals.replicas()
                + " pods from ordinal "
                + ordinals.first());
      }
      List<String> others =
          pods.others(pods.ordinal() == ordinals.first() ? around(ordinals) : ordinals).stream()
              .filter(isListening)
              .toList();
      MembersClient.Answers answers = peers.ask(others, Bytes.EMPTY).toCompletableFuture().join();
      Optional<ClusterMembers> existing =
          answers.clusters().stream().filter(ClusterMembers::hasStartedMember).findFirst();
      if (existing.isPresent()) {
        return Optional.of(join(existing.get(), others));
      }
      if (!answers.silent().isEmpty()) {
        return waiting("no response from " + String.join(", ", answers.silent()));
      }
      return newCluster(ordinals, answers.clusters());
    } catch (DiscoveryException | EtcdException e) {
      return waiting(String.valueOf(e.getMessage()));
    }
  }

  /**
   * The ordinals of the wanted pods, and of those that a change of the replicas has yet to stop.
   */
  private static PodOrdinals around(PodOrdinals wanted) {
    int first = Math.max(0, wanted.first() - FORMER_PODS_MAX);
    return new PodOrdinals(first, wanted.end() + FORMER_PODS_MAX - first);
  }

  private PodOrdinals ordinals() throws DiscoveryException {
    try {
      return api.get().toCompletableFuture().join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof DiscoveryException refused) {
        throw refused;
      }
      throw e;
    }
  }

  private ClusterJoin.JoinedMember join(ClusterMembers cluster, List<String> others) {
    Optional<ClusterMember> known = cluster.byPeerUrls(ownUrls());
    ClusterMembers updated = cluster;
    if (known.isEmpty()) {
      LOG.atInfo()
          .addKeyValue("cluster-id", MemberIdentity.hex(cluster.id()))
          .log("asking the cluster to add this member");
      updated = peers.join(others, ownUrls());
    } else if (!known.get().clientUrls().isEmpty()) {
      LOG.atInfo()
          .addKeyValue("member-id", MemberIdentity.hex(known.get().id()))
          .log("data is lost; asking the cluster for a replacement");
      updated = peers.replace(others, known.get());
    }
    ClusterMember self =
        updated
            .byPeerUrls(ownUrls())
            .orElseThrow(() -> new IllegalStateException("the cluster has not added this pod"));
    String name = pods.podName(pods.ordinal());
    return new ClusterJoin.JoinedMember(
        new MemberIdentity(updated.id(), self.id(), name), updated.members());
  }

  private Optional<BootstrapResult> newCluster(
      PodOrdinals ordinals, List<ClusterMembers> clusters) {
    for (ClusterMembers cluster : clusters) {
      if (cluster.byPeerUrls(ownUrls()).isPresent()) {
        Optional<DataDir.Owner> owner = ownerFor(cluster, ordinals.first());
        if (owner.isPresent()) {
          return owner.map(BootstrapResult.NewClusterMember::new);
        }
      }
    }
    if (!clusters.isEmpty()) {
      return waiting("other pods are forming a cluster without this one");
    }
    if (pods.ordinal() != ordinals.first()) {
      return waiting(
          pods.podName(ordinals.first())
              + " does not respond; only that pod can bootstrap a new cluster");
    }
    return ownerFor(pods, ordinals, token).map(BootstrapResult.NewClusterMember::new);
  }

  /**
   * The identity of this pod in the new cluster that {@code cluster} describes; empty if the ids
   * differ.
   */
  private Optional<DataDir.Owner> ownerFor(ClusterMembers cluster, int first) {
    Optional<DataDir.Owner> owner =
        ownerFor(pods, new PodOrdinals(first, cluster.members().size()), token);
    boolean same = owner.isPresent() && owner.get().identity().clusterId() == cluster.id();
    return same ? owner : Optional.empty();
  }

  /**
   * The identity of this pod as a member of a new cluster of the pods with {@code ordinals}; empty
   * if the pod is none of them.
   *
   * @param token tells clusters with equal URLs apart
   */
  static Optional<DataDir.Owner> ownerFor(
      StatefulSetPods pods, PodOrdinals ordinals, String token) {
    if (!ordinals.contains(pods.ordinal())) {
      return Optional.empty();
    }
    SortedMap<String, List<EtcdUrl>> cluster = new TreeMap<>();
    for (int i = ordinals.first(); i < ordinals.end(); i++) {
      cluster.put(pods.podName(i), pods.urls(i));
    }
    MemberIdentity self = MemberIdentity.of(pods.podName(pods.ordinal()), cluster, token);
    return Optional.of(new DataDir.Owner(self, MemberIdentity.initialMembers(cluster, token)));
  }

  private List<String> ownUrls() {
    return EtcdUrl.texts(pods.urls(pods.ordinal()));
  }

  /** Logs a reason for waiting when it changes. */
  private Optional<BootstrapResult> waiting(String reason) {
    if (!reason.equals(lastReason)) {
      lastReason = reason;
      LOG.atInfo().addKeyValue("reason", reason).log("waiting to become a member");
    }
    return Optional.empty();
  }

  private void pause() throws StartException {
    try {
      stop.toCompletableFuture().get(RETRY_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
      throw new CancellationException("stopped during the bootstrap");
    } catch (TimeoutException notStopped) {
      // The pod has not been stopped.
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      // Not a cancellation: nobody has stopped the pod.
      throw new StartException("interrupted while waiting to become a member");
    }
  }
}
