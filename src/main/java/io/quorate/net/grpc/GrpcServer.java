package io.quorate.net.grpc;

import io.quorate.base.EtcdException;
import io.quorate.net.http.ClientConnections;
import io.quorate.net.http.HttpServer;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.jspecify.annotations.Nullable;

/** A server for gRPC and plain HTTP on one port, over HTTP/2 and HTTP/1.1. */
public final class GrpcServer {
  private final HttpServer server;
  private final RequestDispatcher.ServerState shared;
  private final ActorSystem system;
  private @Nullable CompletionStage<Void> stopped;

  private GrpcServer(HttpServer server, RequestDispatcher.ServerState shared, ActorSystem system) {
    this.server = server;
    this.shared = shared;
    this.system = system;
  }

  /**
   * Listens at {@code at}, without TLS for HTTP/2 by prior knowledge.
   *
   * @throws IOException if the address cannot be bound
   */
  public static GrpcServer bind(
      ActorSystem system,
      HttpServer.Endpoint at,
      MethodTable methods,
      HttpRoutes routes,
      GrpcLimits limits,
      ClientConnections clients)
      throws IOException {
    return bind(system, at, methods, routes, newState(system, limits), clients);
  }

  /** Like {@link #bind}, but the connections of gRPC clients wait for {@link #endStart}. */
  public static GrpcServer bindStarting(
      ActorSystem system,
      HttpServer.Endpoint at,
      MethodTable methods,
      HttpRoutes routes,
      GrpcLimits limits,
      ClientConnections clients)
      throws IOException {
    RequestDispatcher.ServerState shared = newState(system, limits);
    shared.isStarting = true;
    return bind(system, at, methods, routes, shared, clients);
  }

  /** Listens for {@code routes} alone. It is withdrawn, and refuses the calls of tools, too. */
  public static GrpcServer bindWithdrawn(
      ActorSystem system,
      HttpServer.Endpoint at,
      HttpRoutes routes,
      GrpcLimits limits,
      ClientConnections clients)
      throws IOException {
    RequestDispatcher.ServerState shared = newState(system, limits);
    shared.isWithdrawn = true;
    shared.stopCalls();
    return bind(system, at, MethodTable.builder().build(), routes, shared, clients);
  }

  private static RequestDispatcher.ServerState newState(ActorSystem system, GrpcLimits limits) {
    Duration sweep = Duration.ofMillis(PendingCalls.SWEEP_MILLIS);
    PendingCalls pending =
        new PendingCalls(task -> system.scheduler().scheduleOnce(sweep, task, system.dispatcher()));
    return new RequestDispatcher.ServerState(limits, pending);
  }

  private static GrpcServer bind(
      ActorSystem system,
      HttpServer.Endpoint at,
      MethodTable methods,
      HttpRoutes routes,
      RequestDispatcher.ServerState shared,
      ClientConnections clients)
      throws IOException {
    RequestDispatcher dispatcher = new RequestDispatcher(methods, routes, shared);
    HttpServer server =
        HttpServer.bind(system, at, dispatcher, shared.limits().connections(), clients);
    return new GrpcServer(server, shared, system);
  }

  /** The address that the server listens at. */
  public SocketAddress address() {
    return server.address();
  }

  /**
   * The number of unary calls that wait for a response, and of streams that wait for a connection
   * or a deadline.
   */
  public int pendingCalls() {
    return shared.pending().size();
  }

  /** The number of open streams. */
  public int openStreams() {
    return shared.streams().size();
  }

  /** Ends the open streams for which {@code statuses} has one. */
  public void endStreams(Function<RequestContext, @Nullable EtcdException> statuses) {
    for (StreamingServerCall stream : shared.streams()) {
      EtcdException status = statuses.apply(stream.context());
      if (status != null) {
        stream.out().close(status);
      }
    }
  }

  /**
   * While it is withdrawn, the server looks to clients of its methods as if it had exited. Its
   * {@link HttpRoutes} still answer over HTTP/1.1.
   */
  public void setWithdrawn(boolean isWithdrawn) {
    shared.isWithdrawn = isWithdrawn;
    if (isWithdrawn) {
      endStart();
      server.disconnect();
    }
  }

  /** Answers the connections that have waited since {@link #bindStarting}, and all later ones. */
  public void endStart() {
    if (shared.isStarting) {
      shared.isStarting = false;
      server.greet();
    }
  }

  /**
   * Stops gracefully: accepts no new connections, ends every stream with "server stopped" and sends
   * GOAWAY. Unary calls that a client has sent before it saw the GOAWAY are served, because clients
   * do not retry a write. Those that still run after {@code grace} get the same status. The stage
   * completes when the last connection is closed, at the latest a second after {@code grace}.
   */
  public synchronized CompletionStage<Void> stop(Duration grace) {
    if (stopped == null) {
      stopped = stopOnce(grace);
    }
    return stopped;
  }

  private CompletionStage<Void> stopOnce(Duration grace) {
    shared.stopStreams();
    Cancellable stopPending =
        system.scheduler().scheduleOnce(grace, shared::stopCalls, system.dispatcher());
    return server
        .stop(grace)
        .handle((done, error) -> {
          stopPending.cancel();
          shared.stopCalls();
          return null;
        });
  }
}
