package io.quorate.net.grpc;

import java.util.Map;
import java.util.Set;

/**
 * Who may use the {@link HttpRoutes} of a port from a browser. gRPC is not affected.
 *
 * @param origins the web sites whose scripts may read responses; {@code *} for all
 * @param hosts the host names that requests without TLS may name; {@code *} for all. A page that
 *     makes its own name point to this server (DNS rebinding) is refused by it. With TLS, the
 *     certificate proves the name
 */
public record HttpAccess(Set<String> origins, Set<String> hosts) {
  private static final String ANY = "*";
  private static final String HEADERS = "accept, content-type, authorization";
  private static final String GRPC_WEB_HEADERS =
      HEADERS + ", grpc-timeout, hasleader, token, x-grpc-web, x-user-agent";

  /** All origins and hosts. */
  public static final HttpAccess OPEN = new HttpAccess(Set.of(ANY), Set.of(ANY));

  boolean allowsHost(String host) {
    return hosts.contains(ANY) || hosts.contains(host);
  }

  /**
   * The headers that tell a browser whether scripts of {@code origin} may read the response.
   *
   * @param grpcWeb whether the request is one of gRPC-Web, which needs more headers
   */
  Map<String, String> headers(String origin, boolean grpcWeb) {
    boolean any = origins.contains(ANY);
    return any || origins.contains(origin)
        ? Map.of(
            "access-control-allow-headers",
            grpcWeb ? GRPC_WEB_HEADERS : HEADERS,
            "access-control-allow-methods",
            "POST, GET, OPTIONS, PUT, DELETE",
            "access-control-allow-origin",
            any ? ANY : origin)
        : Map.of();
  }
}
