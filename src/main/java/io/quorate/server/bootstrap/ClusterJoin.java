package io.quorate.server.bootstrap;

import io.quorate.base.BadValueException;
import io.quorate.base.DialPolicy;
import io.quorate.base.EtcdException;
import io.quorate.base.GoText;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.net.urls.EtcdUrl;
import io.quorate.net.urls.UrlComparison;
import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDir;
import io.quorate.node.datadir.MemberIdentity;
import io.quorate.node.members.ClusterMembers;
import io.quorate.node.members.JoinInquiry;
import io.quorate.node.members.MemberGoneException;
import io.quorate.node.members.MembersClient;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins a running cluster, also for a member whose data is lost. The messages begin as etcd's do.
 */
public final class ClusterJoin {
  /** The longest time for one answer of a peer. */
  public static final Duration PEER_TIMEOUT = Duration.ofSeconds(2);

  /**
   * The longest time for one answer to a member that joins, and cannot start without one. On a busy
   * machine its own new process may need seconds to send the request.
   */
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(10);

  /** How long a member that joins keeps asking its peers. */
  private static final Duration JOIN_WITHIN = Duration.ofMinutes(1);

  /** How long a member retries to be replaced. */
  private static final Duration REPLACE_TIMEOUT = Duration.ofSeconds(15);

  /** The pause between two attempts to be replaced. */
  private static final Duration REPLACE_INTERVAL = Duration.ofMillis(250);

  /** The longest time for a connection attempt that only tests whether a peer listens. */
  private static final Duration DIAL_TIMEOUT = Duration.ofMillis(300);

  /** The remedy if the flags do not match the cluster. */
  private static final String LIST_ALL =
      "; run \"member add\" unless this member is listed, and set --initial-cluster to the peer"
          + " URLs of all members";

  /**
   * A member that joins an existing cluster.
   *
   * @param identity the ids that the cluster has assigned
   * @param members all members of the cluster
   */
  public record JoinedMember(MemberIdentity identity, List<ClusterMember> members)
      implements BootstrapResult {
    /** Copies the list. */
    public JoinedMember {
      members = List.copyOf(members);
    }

    /** The other members. */
    public List<MemberIdentity.InitialMember> others() {
      return members.stream()
          .filter(member -> member.id() != identity.memberId())
          .map(m -> new MemberIdentity.InitialMember(m.id(), m.name(), m.peerUrls()))
          .toList();
    }
  }

  private static final Logger LOG = LoggerFactory.getLogger(ClusterJoin.class);

  private ClusterJoin() {}

  /**
   * Gets the id of this member from the running cluster, which must have added it already. Blocks.
   *
   * @param replaceLost whether to ask for a replacement of a voter that has been started before
   * @throws CancellationException when {@code stop} completes before a peer has answered, or while
   *     a name is not resolved
   */
  public static JoinedMember join(
      StartMode.ExistingCluster mode,
      boolean replaceLost,
      MembersClient peers,
      CompletionStage<?> stop)
      throws StartException {
    List<String> others = new ArrayList<>();
    mode.cluster()
        .forEach((name, urls) -> {
          if (!name.equals(mode.name())) {
            others.addAll(EtcdUrl.texts(urls));
          }
        });
    ClusterMembers cluster = inquire(others, peers, JOIN_WITHIN, stop);
    ClusterMember self = findSelf(mode, cluster.members(), new UrlComparison(stop));
    boolean mayKeepId = self.clientUrls().isEmpty() || self.learner();
    if (mayKeepId && !mode.lostId().equals(OptionalLong.of(self.id()))) {
      return new JoinedMember(
          new MemberIdentity(cluster.id(), self.id(), mode.name()), cluster.members());
    }
    if (!replaceLost && !rejoinsUnaided(self, cluster)) {
      throw new StartException(MemberGoneException.bootstrapped(self.id()).withRemedy());
    }
    return rejoin(cluster, self, mode.name(), others, peers);
  }

  /** Whether {@code lost} can return without changing the voters. */
  private static boolean rejoinsUnaided(ClusterMember lost, ClusterMembers cluster) {
    return lost.learner() || isOneOfTwoVoters(lost, cluster);
  }

  private static boolean isOneOfTwoVoters(ClusterMember lost, ClusterMembers cluster) {
    return !lost.learner() && cluster.members().stream().filter(m -> !m.learner()).count() == 2;
  }

  /** The first answer of a peer. */
  static ClusterMembers inquire(
      List<String> peerUrls, MembersClient peers, Duration within, CompletionStage<?> stop)
      throws StartException {
    try (JoinInquiry inquiry = new JoinInquiry(peerUrls, peers.withTimeout(JOIN_TIMEOUT))) {
      CompletableFuture<ClusterMembers> answer = inquiry.start(within);
      stop.thenRun(() -> answer.cancel(false));
      try {
        return answer.get();
      } catch (ExecutionException timeout) {
        throw new StartException(
            "cannot fetch cluster info from peer urls: could not retrieve cluster information from"
                + " the given URLs ("
                + inquiry.reasons()
                + ")");
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new StartException("interrupted while asking the peers for their cluster");
      }
    }
  }

  /**
   * Pairs each member of the flags with one of {@code members}, and returns that of this process.
   * Names are resolved only for those that are left over, and must then fit exactly one member: a
   * name may have the addresses of several.
   */
  static ClusterMember findSelf(
      StartMode.ExistingCluster mode, List<ClusterMember> members, UrlComparison comparison)
      throws StartException {
    String invalid = "error validating peerURLs " + shown(members) + ": ";
    if (members.size() != mode.cluster().size()) {
      throw new StartException(invalid + "member count is unequal" + LIST_ALL);
    }
    Map<String, ClusterMember> paired = new HashMap<>();
    pair(mode, members, UrlComparison::areEqual, paired);
    pair(mode, members, (left, right) -> comparison.difference(left, right).isEmpty(), paired);
    for (Map.Entry<String, List<EtcdUrl>> listed : mode.cluster().entrySet()) {
      if (!paired.containsKey(listed.getKey())) {
        String urls = GoText.quote(EtcdUrl.join(listed.getValue()));
        throw new StartException(
            invalid + "unmatched member while checking PeerURLs (" + urls + ")" + LIST_ALL);
      }
    }
    return Objects.requireNonNull(paired.get(mode.name()));
  }

  private static void pair(
      StartMode.ExistingCluster mode,
      List<ClusterMember> members,
      BiPredicate<List<String>, List<String>> same,
      Map<String, ClusterMember> paired) {
    for (Map.Entry<String, List<EtcdUrl>> listed : mode.cluster().entrySet()) {
      if (!paired.containsKey(listed.getKey())) {
        List<ClusterMember> fitting =
            members.stream()
                .filter(member -> !paired.containsValue(member))
                .filter(member -> same.test(EtcdUrl.texts(listed.getValue()), member.peerUrls()))
                .toList();
        if (fitting.size() == 1) {
          paired.put(listed.getKey(), fitting.get(0));
        }
      }
    }
  }

  private static String shown(List<ClusterMember> members) {
    return members.stream()
        .map(member -> MemberIdentity.hex(member.id()) + "=" + member.peerUrls())
        .collect(Collectors.joining(" "));
  }

  /**
   * Checks whether a member that is about to form a new cluster was part of that cluster before.
   * Its votes are lost with its data, so it must not start again with the same id: it is replaced
   * if {@code replaceLost}, and refused otherwise. Empty if the member may form the cluster. Asks
   * the other initial members, as far as they can be reached. Blocks.
   */
  public static Optional<JoinedMember> replaceIfBootstrapped(
      DataDir.Owner owner, boolean replaceLost, MembersClient peers) throws StartException {
    List<String> others = new ArrayList<>();
    List<String> own = List.of();
    long self = owner.identity().memberId();
    for (MemberIdentity.InitialMember initial : owner.initialMembers()) {
      if (initial.id() == self) {
        own = initial.peerUrls();
      } else {
        others.addAll(initial.peerUrls());
      }
    }
    if (others.stream().noneMatch(ClusterJoin::isListening)) {
      // Usually no other member of a new cluster listens yet; this check is faster than a request.
      return Optional.empty();
    }
    ClusterMembers cluster = peers.fetch(others).orElse(null);
    if (cluster == null) {
      return Optional.empty();
    }
    boolean restored = cluster.id() != owner.identity().clusterId();
    if (restored && !knowsMember(cluster, self)) {
      return Optional.empty();
    }
    for (ClusterMember member : cluster.members()) {
      boolean started = member.id() != self || !member.clientUrls().isEmpty();
      if (started && replaceLost && member.peerUrls().equals(own)) {
        return Optional.of(rejoin(cluster, member, owner.identity().name(), others, peers));
      }
      boolean isSuccessor = cluster.removed().contains(self) && member.peerUrls().equals(own);
      if (started && (member.id() == self || isSuccessor)) {
        throw new StartException(refusalAsNew(member, cluster));
      }
    }
    if (cluster.removed().contains(self)) {
      throw new StartException(MemberGoneException.removed().withRemedy());
    }
    if (restored) {
      // It would form a second cluster, without the restored data.
      throw new StartException(
          "the other members were restored from a snapshot, in cluster "
              + MemberIdentity.hex(cluster.id())
              + ": restore this member from it, too");
    }
    return Optional.empty();
  }

  /** Why the process that is to be {@code member} cannot form a new cluster. */
  private static String refusalAsNew(ClusterMember member, ClusterMembers cluster) {
    String join = "start it with --initial-cluster-state=existing";
    if (member.clientUrls().isEmpty()) {
      return "this member has been added to a running cluster; " + join;
    }
    MemberGoneException gone = MemberGoneException.bootstrapped(member.id());
    return rejoinsUnaided(member, cluster)
        ? gone.getMessage() + ", but its data is missing; check --data-dir, or " + join
        : gone.withRemedy();
  }

  /**
   * Whether {@code self} is, or was, in {@code cluster}. Then the cluster of {@code self} was
   * restored from a snapshot.
   */
  private static boolean knowsMember(ClusterMembers cluster, long self) {
    return cluster.removed().contains(self)
        || cluster.members().stream().anyMatch(member -> member.id() == self);
  }

  /**
   * Asks the cluster to replace {@code lost} by a new member with the same URLs, and returns that
   * member. One of two voters keeps its id instead, since the other has no quorum to replace it.
   */
  private static JoinedMember rejoin(
      ClusterMembers cluster,
      ClusterMember lost,
      String name,
      List<String> others,
      MembersClient peers)
      throws StartException {
    boolean keepsId = isOneOfTwoVoters(lost, cluster);
    LOG.info(
        "data of member {} is lost; asking the cluster {}",
        MemberIdentity.hex(lost.id()),
        keepsId ? "to readmit it" : "for a replacement");
    long deadline = System.nanoTime() + REPLACE_TIMEOUT.toNanos();
    while (true) {
      try {
        ClusterMembers updated =
            keepsId ? peers.readmit(others, lost) : peers.replace(others, lost);
        ClusterMember replacement =
            updated
                .byPeerUrls(lost.peerUrls())
                .orElseThrow(() ->
                    new StartException("the cluster has not added a replacement for this member"));
        return new JoinedMember(
            new MemberIdentity(cluster.id(), replacement.id(), name), updated.members());
      } catch (EtcdException refused) {
        // The cluster refuses until it has noticed the loss, and then elected a leader if it can.
        if (System.nanoTime() - deadline >= 0) {
          throw new StartException(
              "cannot replace lost member %s: %s; %s"
                  .formatted(
                      MemberIdentity.hex(lost.id()),
                      refused.getMessage(),
                      MemberGoneException.bootstrapped(lost.id()).withRemedy()));
        }
        LockSupport.parkNanos(REPLACE_INTERVAL.toNanos());
      }
    }
  }

  /** Whether a process listens at {@code url}. Blocks for at most 300 ms an address. */
  public static boolean isListening(String url) {
    try {
      EtcdUrl parsed = EtcdUrl.parseList(url).get(0);
      if (parsed.isUnix()) {
        SocketChannel.open(parsed.address()).close();
        return true;
      }
      List<InetAddress> all = List.of(InetAddress.getAllByName(parsed.host()));
      return DialPolicy.order(all, Inet6Address.class::isInstance).stream()
          .anyMatch(address -> accepts(new InetSocketAddress(address, parsed.port())));
    } catch (IOException | BadValueException e) {
      return false;
    }
  }

  private static boolean accepts(SocketAddress address) {
    try (Socket socket = new Socket()) {
      socket.connect(address, (int) DIAL_TIMEOUT.toMillis());
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
