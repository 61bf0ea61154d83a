package io.quorate.node;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.typesafe.config.ConfigFactory;
import io.quorate.base.WaitLimit;
import io.quorate.net.peer.PeerTransport;
import io.quorate.net.tls.TlsContext;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.members.MembersClient;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.platform.pekko.TemporarySystem;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** A cluster in real time, only for tests of its sockets. Others use {@link SimulatedCluster}. */
abstract class SocketCluster extends TestCluster {
  /** So many that a member that stalls causes no election. */
  private static final int ELECTION_TICKS = 120;

  private final TemporarySystem clientSystem = MembersClient.temporarySystem(ConfigFactory.empty());

  @TempDir Path dir;

  SocketCluster() {
    electionTicks = ELECTION_TICKS;
  }

  @AfterEach
  void close() {
    clientSystem.close();
    stopAll();
  }

  /** The scheme of the peer URLs. */
  String scheme() {
    return "http";
  }

  TlsContext tls(long id) throws IOException {
    return TlsContext.none();
  }

  /** A client of a process that is no member. */
  MembersClient peers(TlsContext tls) {
    return new MembersClient(clientSystem, tls, WaitLimit.MAX);
  }

  int portOf(long id) {
    return URI.create(members.get(id).peerUrls().get(0)).getPort();
  }

  @Override
  String newPeerUrl() {
    return scheme() + "://127.0.0.1:" + assertDoesNotThrow(() -> FreePorts.find(1)).get(0);
  }

  @Override
  Node launch(NodeSettings.Cluster cluster, long id) throws IOException {
    PeerTransport.Endpoint endpoint =
        new PeerTransport.Endpoint(
            new InetSocketAddress("127.0.0.1", portOf(id)), scheme().equals("https"));
    Path journal = Files.createDirectories(dir.resolve("m" + id + "/journal"));
    Path store = Files.createDirectories(dir.resolve("m" + id + "/store"));
    return Node.start(
        settings(cluster, id, journal, store, new NodeSettings.Peers(List.of(endpoint), tls(id))),
        ConfigFactory.defaultOverrides());
  }

  @Override
  void await(BooleanSupplier condition) {
    Awaitility.await().pollInSameThread().until(condition::getAsBoolean);
  }

  @Override
  <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(WaitLimit.SECONDS, TimeUnit.SECONDS).join();
  }
}
