package io.quorate.server;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.quorate.base.IpAddresses;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.flags.FeatureGates;
import io.quorate.net.peer.PeerTransport;
import io.quorate.net.sockets.Sockets;
import io.quorate.net.tls.TlsContext;
import io.quorate.net.urls.EtcdUrl;
import io.quorate.node.Node;
import io.quorate.node.config.Forcing;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.config.StartException;
import io.quorate.node.datadir.MemberIdentity;
import io.quorate.server.bootstrap.MemberStarter;
import io.quorate.server.config.ServerConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;

/** Combines the configuration and the bootstrap into the settings of a {@link Node}. Stateless. */
final class NodeFlags {
  private static final String FLEET_LOCAL_ADDRESS =
      "pekko.remote.artery.advanced.tcp.outbound-client-hostname";

  private NodeFlags() {}

  static NodeSettings settings(
      MemberStarter.Request request, BootstrappedMember member, TlsContext tls)
      throws IOException, StartException {
    ServerConfig config = request.config();
    Forcing requested = request.dataDir().forcing();
    Forcing forcing = requested == Forcing.NONE ? Forcing.FLAG : requested;
    return new NodeSettings(
        new NodeSettings.Cluster(
            member.identity().clusterId(),
            member.members(),
            member.joins(),
            member.forcesNew() ? forcing : Forcing.NONE),
        self(config, member.identity()),
        request.dataDir().claimJournal(config.storage().walDir()),
        request.dataDir().store(),
        config.timing(),
        config.space(),
        new NodeSettings.Peers(endpoints(config), tls),
        config.elections(),
        config.membership());
  }

  /** Adds what the flags say about the Raft log. */
  static Config raftLogSettings(ServerConfig config, Config overrides) {
    return config.storage().syncsLog()
        ? overrides
        : ConfigFactory.parseMap(Map.of("quorate.journal.sync", false)).withFallback(overrides);
  }

  static List<PeerTransport.Endpoint> endpoints(ServerConfig config) {
    boolean reusePort = config.connections().reusePort();
    return config.urls().listenPeer().stream()
        .map(url -> new PeerTransport.Endpoint(url.address(), url.isTls(), reusePort))
        .toList();
  }

  static ClusterMember self(ServerConfig config, MemberIdentity identity) {
    return new ClusterMember(
        identity.memberId(),
        config.name(),
        EtcdUrl.texts(config.urls().advertisePeer()),
        EtcdUrl.texts(config.urls().advertiseClient()),
        false);
  }

  /**
   * With the gate {@code SetMemberLocalAddr}, peers are dialled from the first advertised address
   * that is neither loopback nor unspecified, as in etcd.
   */
  static Config withLocalAddress(ServerConfig config, Config overrides) {
    if (!FeatureGates.setsLocalAddress(config.metrics().features())) {
      return overrides;
    }
    return config.urls().advertisePeer().stream()
        .filter(url -> !url.isUnix())
        .flatMap(url -> IpAddresses.canonical(url.host()).stream())
        .map(InetAddress::ofLiteral)
        .filter(address -> !address.isLoopbackAddress() && !address.isAnyLocalAddress())
        .findFirst()
        .map(InetAddress::getHostAddress)
        .map(host -> Map.of(Sockets.LOCAL_ADDRESS, host, FLEET_LOCAL_ADDRESS, host))
        .map(settings -> ConfigFactory.parseMap(settings).withFallback(overrides))
        .orElse(overrides);
  }
}
