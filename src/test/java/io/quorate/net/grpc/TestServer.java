package io.quorate.net.grpc;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorate.base.WaitLimit;
import io.quorate.net.http.ClientConnections;
import io.quorate.net.http.HttpServer;
import io.quorate.platform.heap.HeapAccount;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.testkit.javadsl.TestKit;

/** A server on a free port of the loopback interface, and its clients. */
public final class TestServer implements AutoCloseable {
  private final ActorSystem system;
  private final GrpcServer server;
  private final ClientConnections clients;
  private final List<ManagedChannel> channels = new ArrayList<>();

  public TestServer(MethodTable methods, HttpRoutes routes, GrpcLimits limits) {
    this(methods, routes, limits, HeapAccount.ofProcess());
  }

  public TestServer(MethodTable methods, HeapAccount account) {
    this(methods, HttpRoutes.NONE, GrpcLimits.defaults(), account);
  }

  public TestServer(
      MethodTable methods, HttpRoutes routes, GrpcLimits limits, HeapAccount account) {
    clients = new ClientConnections(account);
    system = ActorSystem.create("wire", config());
    try {
      server =
          GrpcServer.bind(
              system,
              HttpServer.Endpoint.plain(new InetSocketAddress("127.0.0.1", 0)),
              methods,
              routes,
              limits,
              clients);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The settings that a member uses for connections and threads. */
  public static Config config() {
    return ConfigFactory.parseResources("quorate-node.conf")
        .withFallback(ConfigFactory.load())
        .resolve();
  }

  public TestServer(MethodTable methods) {
    this(methods, HttpRoutes.NONE, GrpcLimits.defaults());
  }

  ActorSystem system() {
    return system;
  }

  public GrpcServer server() {
    return server;
  }

  public ClientConnections clients() {
    return clients;
  }

  public int port() {
    return ((InetSocketAddress) server.address()).getPort();
  }

  public ManagedChannel channel() {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", port())
            .usePlaintext()
            .maxInboundMessageSize(256 << 20)
            .build();
    channels.add(channel);
    return channel;
  }

  /** A channel with a fixed flow control window of {@code bytes} for each stream. */
  public ManagedChannel channelOfWindow(int bytes) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", port())
            .usePlaintext()
            .maxInboundMessageSize(256 << 20)
            .flowControlWindow(bytes)
            .build();
    channels.add(channel);
    return channel;
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    server
        .stop(Duration.ZERO)
        .toCompletableFuture()
        .orTimeout(WaitLimit.SECONDS, TimeUnit.SECONDS)
        .join();
    TestKit.shutdownActorSystem(system);
  }
}
