package io.quorate.net.grpc;

import io.quorate.net.http.AcceptedConnection;
import io.quorate.net.http.ClientConnections;
import io.quorate.net.http.ConnectionPolicy;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;

/** Plain HTTP on the connections of a port that has a protocol of its own, too. Thread-safe. */
public final class PlainHttp {
  /** The largest body of a request, in bytes. The routes read none. */
  private static final int BODY_BYTES_MAX = 64 << 10;

  private final ClientConnections clients;
  private final HttpRouter router;

  /** Serves {@code routes}. */
  public PlainHttp(ClientConnections clients, HttpRoutes routes) {
    this.clients = clients;
    this.router =
        new HttpRouter(routes, GrpcLimits.defaults().withHttpBodyMax(BODY_BYTES_MAX), null);
  }

  /** The flow that serves a connection from {@code remote}. */
  public Flow<ByteString, ByteString, NotUsed> accept(String remote) {
    return AcceptedConnection.serve(clients, remote, router::handle, ConnectionPolicy.DEFAULT);
  }
}
