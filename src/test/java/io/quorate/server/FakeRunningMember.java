package io.quorate.server;

import io.quorate.net.urls.EtcdUrl;
import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDir;
import io.quorate.node.datadir.MemberIdentity;
import io.quorate.server.bootstrap.MemberStarter;
import io.quorate.server.bootstrap.RunningMember;
import io.quorate.server.bootstrap.StartMode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A fake member that initializes its data directory and binds its first client URL, but serves
 * nothing. The test decides when it is ready. If it joins a cluster, it gets the id {@link
 * #JOINED}.
 */
final class FakeRunningMember implements RunningMember {
  static final long JOINED = 77;
  static final long JOINED_CLUSTER = 7;

  final CompletableFuture<Void> ready = new CompletableFuture<>();
  final CompletableFuture<Throwable> failed = new CompletableFuture<>();
  final CompletableFuture<Void> stopped = new CompletableFuture<>();
  final MemberStarter.Request request;
  private final ServerSocket socket;

  FakeRunningMember(MemberStarter.Request request) throws StartException {
    this.request = request;
    mark(request);
    EtcdUrl url = request.config().urls().listenClient().get(0);
    try {
      socket = new ServerSocket(url.port(), 1, InetAddress.getByName(url.host()));
    } catch (IOException e) {
      throw new StartException("cannot listen on " + url + ": " + e.getMessage());
    }
  }

  private static void mark(MemberStarter.Request request) throws StartException {
    if (request.startMode() instanceof StartMode.NewCluster found) {
      request.dataDir().initialize(found.owner());
    } else if (request.startMode() instanceof StartMode.ExistingCluster join) {
      MemberIdentity identity = new MemberIdentity(JOINED_CLUSTER, JOINED, join.name());
      request.dataDir().initialize(new DataDir.Owner(identity, List.of()));
    }
  }

  /** A {@link MemberStarter} whose members are ready at once. */
  static RunningMember readyAtOnce(MemberStarter.Request request) throws StartException {
    FakeRunningMember member = new FakeRunningMember(request);
    member.ready.complete(null);
    return member;
  }

  @Override
  public CompletionStage<Void> ready() {
    return ready;
  }

  @Override
  public CompletionStage<Throwable> failed() {
    return failed;
  }

  @Override
  public List<PlainPort> plainPorts() {
    return clientAddresses().stream().map(address -> new PlainPort(address, "grpc+http")).toList();
  }

  @Override
  public List<SocketAddress> clientAddresses() {
    return List.of(socket.getLocalSocketAddress());
  }

  @Override
  public CompletionStage<Void> stop() {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    stopped.complete(null);
    return stopped;
  }
}
