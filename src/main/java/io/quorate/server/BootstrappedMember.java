package io.quorate.server;

import io.quorate.core.statemachine.ClusterMember;
import io.quorate.net.discovery.StatefulSetApi;
import io.quorate.net.tls.TlsContext;
import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDir;
import io.quorate.node.datadir.MemberIdentity;
import io.quorate.node.members.MembersClient;
import io.quorate.platform.pekko.TemporarySystem;
import io.quorate.server.bootstrap.BootstrapResult;
import io.quorate.server.bootstrap.ClusterJoin;
import io.quorate.server.bootstrap.ForcedStart;
import io.quorate.server.bootstrap.MemberStarter;
import io.quorate.server.bootstrap.StartMode;
import io.quorate.server.bootstrap.kubernetes.PodBootstrap;
import io.quorate.server.bootstrap.registry.RegistryBootstrap;
import java.util.List;
import java.util.Optional;

/**
 * A member that knows its identity and its initial cluster.
 *
 * @param identity the member
 * @param members the members of the cluster that it forms or joins
 * @param joins whether it joins an existing cluster
 * @param forcesNew whether it continues its cluster alone
 */
record BootstrappedMember(
    MemberIdentity identity, List<ClusterMember> members, boolean joins, boolean forcesNew) {
  /**
   * Finds out the identity of the member, and writes it to the data directory if that is new.
   * Blocks.
   */
  static BootstrappedMember of(
      MemberStarter.Request request, Optional<StatefulSetApi> api, TlsContext tls)
      throws StartException {
    try (TemporarySystem system = MembersClient.temporarySystem(request.overrides())) {
      return bootstrap(request, api, new MembersClient(system, tls, ClusterJoin.PEER_TIMEOUT));
    }
  }

  static BootstrappedMember bootstrap(
      MemberStarter.Request request, Optional<StatefulSetApi> api, MembersClient peers)
      throws StartException {
    boolean replaceLost = request.config().membership().replaceLost();
    return switch (request.startMode()) {
      case StartMode.Restart restart -> {
        if (forcesNew(request)) {
          ForcedStart.prepare(request, restart.owner());
        }
        yield of(request, restart.owner());
      }
      case StartMode.NewCluster cluster -> initializeOrReplace(request, cluster.owner(), peers);
      case StartMode.Founder founder -> {
        DataDir.Owner owner =
            new RegistryBootstrap(
                    founder.registry(), founder.self(), founder.peerUrls(), request.stop())
                .join();
        yield initializeOrReplace(request, owner, peers);
      }
      case StartMode.ExistingCluster join ->
          initializeJoined(request, ClusterJoin.join(join, replaceLost, peers, request.stop()));
      case StartMode.StatefulSetPod pod ->
          switch (new PodBootstrap(pod, api.orElseThrow(), peers, request.stop()).bootstrap()) {
            case ClusterJoin.JoinedMember joined -> initializeJoined(request, joined);
            case BootstrapResult.NewClusterMember member -> initialize(request, member.owner());
          };
    };
  }

  /** Becomes {@code owner} in a new cluster, unless the cluster has bootstrapped it already. */
  private static BootstrappedMember initializeOrReplace(
      MemberStarter.Request request, DataDir.Owner owner, MembersClient peers)
      throws StartException {
    boolean replaceLost = request.config().membership().replaceLost();
    Optional<ClusterJoin.JoinedMember> replaced =
        ClusterJoin.replaceIfBootstrapped(owner, replaceLost, peers);
    return replaced.isPresent()
        ? initializeJoined(request, replaced.get())
        : initialize(request, owner);
  }

  private static BootstrappedMember initialize(MemberStarter.Request request, DataDir.Owner owner)
      throws StartException {
    request.dataDir().initialize(owner);
    return of(request, owner);
  }

  private static BootstrappedMember of(MemberStarter.Request request, DataDir.Owner owner) {
    List<ClusterMember> initial =
        owner.initialMembers().stream().map(MemberIdentity.InitialMember::toMember).toList();
    boolean isInitial = initial.stream().anyMatch(m -> m.id() == owner.identity().memberId());
    return new BootstrappedMember(owner.identity(), initial, !isInitial, forcesNew(request));
  }

  private static boolean forcesNew(MemberStarter.Request request) {
    return request.startMode() instanceof StartMode.Restart restart && restart.forceNew();
  }

  private static BootstrappedMember initializeJoined(
      MemberStarter.Request request, ClusterJoin.JoinedMember joined) throws StartException {
    // If it restarts before the leader has sent it any state, it finds its peers here.
    request.dataDir().initialize(new DataDir.Owner(joined.identity(), joined.others()));
    return new BootstrappedMember(joined.identity(), joined.members(), true, false);
  }
}
