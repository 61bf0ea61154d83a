package io.quorate.server;

import static java.util.stream.Collectors.toList;

import io.quorate.net.grpc.HttpAccess;
import io.quorate.net.grpc.HttpRoutes;
import io.quorate.net.http.ConnectionPolicy;
import io.quorate.net.http.HttpServer;
import io.quorate.net.tls.TlsContext;
import io.quorate.server.config.ConnectionSettings;
import io.quorate.server.config.EtcdUrl;
import io.quorate.server.config.HttpSettings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Translates the flags for listeners and connections. */
final class ListenOptions {
  private ListenOptions() {}

  /**
   * Where to listen for clients at {@code urls}. As in etcd, URLs with and without TLS may share an
   * address.
   */
  static List<HttpServer.Endpoint> endpoints(List<EtcdUrl> urls, TlsContext tls) {
    return urls.stream()
        .collect(Collectors.groupingBy(EtcdUrl::address, LinkedHashMap::new, toList()))
        .entrySet()
        .stream()
        .map(
            same ->
                new HttpServer.Endpoint(
                    same.getKey(),
                    same.getValue().stream().anyMatch(EtcdUrl::isTls)
                        ? Optional.of(tls::serverEngine)
                        : Optional.empty(),
                    !same.getValue().stream().allMatch(EtcdUrl::isTls)))
        .toList();
  }

  /** The {@code routes} for those whom the flags allow. */
  static HttpRoutes guarded(HttpRoutes routes, HttpSettings settings) {
    return routes.withAccess(new HttpAccess(settings.origins(), settings.hosts()));
  }

  /** The policy of the client ports. */
  static ConnectionPolicy policy(ConnectionSettings settings) {
    return new ConnectionPolicy(
        settings.admission().streamsMax(),
        ConnectionPolicy.FIRST_REQUEST,
        new ConnectionPolicy.Pings(
            settings.pings().clientInterval(),
            settings.pings().interval(),
            settings.pings().timeout()),
        settings.reusePort());
  }
}
