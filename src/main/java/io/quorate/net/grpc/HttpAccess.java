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

  /** All origins and hosts. */
  public static final HttpAccess OPEN = new HttpAccess(Set.of(ANY), Set.of(ANY));

  boolean allowsHost(String host) {
    return hosts.contains(ANY) || hosts.contains(host);
  }

  /** The headers that tell a browser whether scripts of {@code origin} may read the response. */
  Map<String, String> headers(String origin) {
    boolean any = origins.contains(ANY);
    return any || origins.contains(origin)
        ? Map.of(
            "access-control-allow-headers",
            "accept, content-type, authorization",
            "access-control-allow-methods",
            "POST, GET, OPTIONS, PUT, DELETE",
            "access-control-allow-origin",
            any ? ANY : origin)
        : Map.of();
  }
}
