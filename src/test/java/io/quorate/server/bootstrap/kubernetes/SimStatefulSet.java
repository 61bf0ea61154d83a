package io.quorate.server.bootstrap.kubernetes;

import static io.quorate.simulator.VirtualTime.MILLIS;
import static io.quorate.simulator.VirtualTime.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.quorate.base.Bytes;
import io.quorate.base.SeededRandom;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.net.discovery.DiscoveryException;
import io.quorate.net.discovery.PodOrdinals;
import io.quorate.net.peer.LinkException;
import io.quorate.net.peer.LinkException.Reason;
import io.quorate.net.urls.EtcdUrl;
import io.quorate.node.members.ClusterMembers;
import io.quorate.node.members.PeerRequest;
import io.quorate.server.config.StatefulSetPods;
import io.quorate.simulator.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A StatefulSet in virtual time, with its controller, volumes, network, faults and operator. */
final class SimStatefulSet implements AutoCloseable {
  static final int PODS_MAX = 5;

  /** The termination grace period of the manifests. */
  static final long GRACE = 60 * SECONDS;

  /** The longest stall, election or restart: longer than two checks of a pod. */
  private static final int FAULT_SECONDS_MAX = 15;

  /** The data of a member. Its {@code group} is null while its log is empty. */
  static final class Volume {
    final long member;
    ClusterMembers known;
    SimGroup group;

    Volume(long member, ClusterMembers known, SimGroup group) {
      this.member = member;
      this.known = known;
      this.group = group;
    }
  }

  final VirtualTime time = new VirtualTime();
  final SeededRandom random;
  final StringBuilder trace = new StringBuilder();

  /** The first one is the rightful cluster. */
  final List<SimGroup> groups = new ArrayList<>();

  // By ordinal; null for a pod without a process, and for an empty volume.
  final SimPod[] pods = new SimPod[PODS_MAX];
  final Volume[] volumes = new Volume[PODS_MAX];

  /** Until when each pod may leave or be removed, since it was scaled down. */
  final long[] removableUntil = new long[PODS_MAX];

  int replicas;
  boolean hasFaults = true;
  boolean hasLostVolume;

  private final List<EtcdUrl> firstUrls;
  private final int flakyPerMille;
  private final int faultsPerMille;

  SimStatefulSet(long seed) {
    random = new SeededRandom(seed);
    String urls = random.chance(300) ? "http://q-0:2380,http://q-0:2381" : "http://q-0:2380";
    firstUrls = assertDoesNotThrow(() -> EtcdUrl.parseList(urls));
    flakyPerMille = random.nextInt(500);
    faultsPerMille = 50 + random.nextInt(200);
    scale(1 + random.nextInt(PODS_MAX));
    tick();
  }

  StatefulSetPods names(int ordinal) {
    return new StatefulSetPods("q", ordinal, new StatefulSetPods("q", 0, firstUrls).urls(ordinal));
  }

  static int ordinalOf(String url) {
    return Integer.parseInt(url, "http://q-".length(), url.lastIndexOf(':'), 10);
  }

  static int ordinalOf(ClusterMember member) {
    return ordinalOf(member.peerUrls().get(0));
  }

  /** The pods whose member runs, and listens. */
  Stream<SimPod> running() {
    return Arrays.stream(pods).filter(pod -> pod != null && pod.isRunning());
  }

  boolean isListening(int ordinal) {
    return ordinal < PODS_MAX && pods[ordinal] != null && pods[ordinal].isRunning();
  }

  void log(String event) {
    trace.append(time.now() / MILLIS).append(" ms: ").append(event).append('\n');
  }

  /** Ends the run unless {@code holds}, whatever the shipped code would catch. */
  void check(boolean holds, String violation, Object... values) {
    if (!holds) {
      String text = String.format(Locale.ROOT, violation, values);
      log(text);
      time.guard(() -> assertThat(holds).withFailMessage(text).isTrue());
    }
  }

  void scale(int size) {
    log("scale to " + size);
    replicas = size;
    for (int i = size; size > 0 && i < PODS_MAX; i++) {
      removableUntil[i] = time.now() + GRACE;
    }
  }

  private void tick() {
    if (hasFaults && random.chance(faultsPerMille)) {
      injectFault(random.chance(300) ? 0 : random.nextInt(PODS_MAX));
    }
    for (int i = 0; i < PODS_MAX; i++) {
      if (i < replicas && pods[i] == null) {
        pods[i] = new SimPod(this, i);
        time.after(hasFaults ? faultNanos() : SECONDS, pods[i]::start);
      } else if (i >= replicas) {
        removableUntil[i] = replicas > 0 ? time.now() + GRACE : removableUntil[i];
        if (pods[i] != null && (!hasFaults || random.chance(300))) {
          pods[i].terminate();
        }
      }
    }
    groups.forEach(SimGroup::tick);
    running().toList().forEach(SimPod::tick);
    time.after(SECONDS, this::tick);
  }

  long faultNanos() {
    return random.nextInt(1 + random.nextInt(FAULT_SECONDS_MAX * 1_000)) * MILLIS;
  }

  private void injectFault(int ordinal) {
    boolean all = random.chance(300);
    Stream<SimPod> victims =
        Arrays.stream(pods).filter(pod -> pod != null && (all || pod.ordinal == ordinal));
    switch (random.nextInt(8)) {
      case 0 -> victims.forEach(pod -> pod.exit("is killed"));
      case 1 -> victims.forEach(SimPod::terminate);
      case 2 -> victims.forEach(pod -> pod.stall(faultNanos()));
      case 3 -> groups.forEach(group -> group.depose(faultNanos()));
      case 4 -> scale(random.nextInt(PODS_MAX + 1));
      case 5 -> replaceVolume(ordinal, true);
      case 6 -> replaceVolume(ordinal, false);
      default -> {
        // The first pod may return before all pods that know the cluster.
        running().forEach(pod -> pod.exit("is killed"));
        replaceVolume(0, false);
        scale(1 + random.nextInt(PODS_MAX));
      }
    }
  }

  /** Loses a volume that the rightful cluster can spare, or swaps it for a foreign one. */
  private void replaceVolume(int ordinal, boolean foreign) {
    if (groups.isEmpty() || !groups.get(0).hasQuorumOfVolumes(other -> other != ordinal)) {
      return;
    }
    wipe(ordinal);
    if (foreign) {
      boolean alone = random.chance(500);
      List<ClusterMember> members =
          IntStream.range(0, PODS_MAX)
              .filter(i -> i == ordinal || !alone && i < 3)
              .mapToObj(i -> SimGroup.started(i + 1, EtcdUrl.texts(names(i).urls(i)), false))
              .toList();
      SimGroup group = new SimGroup(this, random.nextLong(), members);
      volumes[ordinal] = new Volume(ordinal + 1, group.committed, group);
      log("pod " + ordinal + " gets a volume of " + group);
    }
  }

  private void wipe(int ordinal) {
    log("pod " + ordinal + " loses its volume");
    hasLostVolume = true;
    volumes[ordinal] = null;
    if (pods[ordinal] != null) {
      pods[ordinal].exit("is killed");
    }
  }

  void endFaults() {
    log("the faults end");
    hasFaults = false;
  }

  /** What the manual asks of the operator: delete foreign volumes, and scale up to a majority. */
  void repair() {
    for (int i = 0; i < PODS_MAX; i++) {
      if (volumes[i] != null && isForeign(volumes[i])) {
        wipe(i);
      }
    }
    boolean hasQuorum = !groups.isEmpty() && groups.get(0).hasQuorumOfVolumes(i -> i < replicas);
    if (!hasQuorum && running().noneMatch(SimPod::isTerminating)) {
      scale(PODS_MAX);
    }
  }

  /** A pod that has yet to form a cluster must find the rightful one by itself. */
  private boolean isForeign(Volume volume) {
    if (volume.group != null || !volume.known.hasStartedMember()) {
      return volume.group != null && volume.group != groups.get(0);
    }
    ClusterMembers rightful = groups.get(0).committed;
    return volume.known.id() != rightful.id()
        || groups.get(0).member(volume.member).isEmpty()
            && !rightful.removed().contains(volume.member);
  }

  /** Whether exactly the wanted pods exist, and are the started voters of the rightful cluster. */
  boolean hasConverged() {
    return !groups.isEmpty()
        && Arrays.stream(pods).filter(Objects::nonNull).count() == replicas
        && groups.get(0).committed.members().size() == replicas
        && running().filter(pod -> pod.ordinal < replicas && pod.serves(groups.get(0))).count()
            == replicas;
  }

  boolean isFlaky() {
    return hasFaults && random.chance(flakyPerMille);
  }

  /** Runs {@code arrival} after the delay of the network, which can exceed any time-out. */
  private void carry(Runnable arrival) {
    time.after((1 + random.nextInt(isFlaky() ? 5_000 : 20)) * MILLIS, arrival);
  }

  /** The Kubernetes API. */
  CompletionStage<PodOrdinals> ordinals() {
    CompletableFuture<PodOrdinals> response = new CompletableFuture<>();
    PodOrdinals now = new PodOrdinals(0, replicas);
    Exception failure = new DiscoveryException("no response");
    carry(isFlaky() ? () -> response.completeExceptionally(failure) : () -> response.complete(now));
    return response;
  }

  /** A request to a peer URL. It may take effect after it has timed out. */
  CompletionStage<Bytes> request(String url, int kind, Bytes request, Duration timeout) {
    CompletableFuture<Bytes> response = new CompletableFuture<>();
    time.after(timeout.toNanos(), () -> fail(response, Reason.TIMED_OUT));
    carry(() -> deliver(ordinalOf(url), kind, request, response));
    return response;
  }

  private void deliver(int to, int kind, Bytes request, CompletableFuture<Bytes> response) {
    if (!isListening(to)) {
      fail(response, Reason.UNREACHABLE);
    } else if (pods[to].isStalled()) {
      time.after(SECONDS, () -> deliver(to, kind, request, response));
    } else {
      pods[to]
          .answer(kind, request, false)
          .handle(PeerRequest::wrap)
          .thenAccept(bytes ->
              carry(
                  isFlaky()
                      ? () -> fail(response, Reason.BROKEN)
                      : () -> response.complete(bytes)));
    }
  }

  private static void fail(CompletableFuture<Bytes> response, Reason reason) {
    response.completeExceptionally(new LinkException(reason, reason.name()));
  }

  @Override
  public void close() {
    Arrays.stream(pods).filter(Objects::nonNull).forEach(pod -> pod.ended.cancel(false));
    time.close();
  }
}
