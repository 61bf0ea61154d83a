package io.quorate.tools.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.quorate.tools.console.Failure.Code;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * Everything that the page can request. A read takes GET, or POST for keys that are too long for a
 * URL. Anything else takes only POST.
 */
final class Routes implements HttpHandler {
  private static final String API = "/api/";

  private enum Kind {
    READ,
    /** A read that fails at once if the cluster has no leader. */
    LINEARIZABLE,
    /** Changes the console, but not the cluster. */
    LOGIN,
    WRITE
  }

  private interface Action {
    void serve(Cluster cluster, Request request, HttpExchange exchange) throws IOException;
  }

  private record Route(Kind kind, Action action) {}

  private final Map<String, Route> routes = new HashMap<>();
  private final Guard guard;
  private final Login login;
  private final Monitor monitor;

  Routes(Guard guard, Login login, Monitor monitor, Workers workers) {
    this.guard = guard;
    this.login = login;
    this.monitor = monitor;
    LoadViews load = new LoadViews(monitor, workers);
    Checkups checkups = new Checkups(workers);
    Reverts reverts = new Reverts(monitor);
    MaintenanceActions maintenance = new MaintenanceActions(monitor);
    add(Kind.READ, "session", (cluster, request) -> login.session());
    add(Kind.LOGIN, "login", (cluster, request) -> login.logIn(request));
    add(Kind.LOGIN, "logout", (cluster, request) -> login.logOut());
    add(
        Kind.READ,
        "overview",
        (cluster, request) -> Overview.of(monitor, checkups, cluster, request));
    addKeys("tree", KeyViews::tree);
    addKeys("search", KeyViews::search);
    addKeys("prefix", KeyViews::prefix);
    addKeys("changed", KeyViews::changed);
    addKeys("value", KeyViews::value);
    addKeys("edit", KeyViews::edit);
    add(Kind.LINEARIZABLE, "history", KeyViews::history);
    addKeys("diff", Difference::of);
    addKeys("preview", Difference::preview);
    routes.put("watch", new Route(Kind.LINEARIZABLE, new LiveChanges(monitor)::serve));
    addScan(Kind.READ, "usage", load::usage);
    add(Kind.READ, "top", load::top);
    add(Kind.LINEARIZABLE, "leases", LeaseViews::all);
    add(Kind.LINEARIZABLE, "lease", LeaseViews::one);
    add(Kind.LINEARIZABLE, "access", (cluster, request) -> AccessView.of(cluster.any()));
    add(Kind.LINEARIZABLE, "rights", (cluster, request) -> AccessView.own(cluster));
    addScan(Kind.LINEARIZABLE, "revert-preview", reverts::preview);
    add(Kind.LINEARIZABLE, "reach", Reverts::reach);
    addScan(Kind.LINEARIZABLE, "deletions", reverts::deletions);
    add(Kind.WRITE, "revert", reverts::apply);
    add(Kind.WRITE, "put", KeyWrites::put);
    add(Kind.WRITE, "delete", KeyWrites::delete);
    add(Kind.WRITE, "restore", KeyWrites::restore);
    add(Kind.WRITE, "compact", maintenance::compact);
    add(Kind.WRITE, "defragment", maintenance::defragment);
    add(Kind.WRITE, "move-leader", maintenance::moveLeader);
    add(Kind.WRITE, "disarm", maintenance::disarm);
  }

  private void add(Kind kind, String name, BiFunction<Cluster, Request, Json> view) {
    Action action =
        (cluster, request, exchange) -> send(exchange, 200, view.apply(cluster, request));
    routes.put(name, new Route(kind, action));
  }

  /** Adds a long read, which ends when the page abandons it. */
  private void addScan(Kind kind, String name, BiFunction<Cluster, Request, Json> view) {
    Action action =
        (cluster, request, exchange) -> {
          exchange.getResponseHeaders().set("Content-Type", "application/json");
          exchange.sendResponseHeaders(200, 0);
          AttendedScan.run(() -> view.apply(cluster, request), exchange.getResponseBody());
        };
    routes.put(name, new Route(kind, action));
  }

  /** Adds a read of keys. Without a leader one member answers it, and the response names that. */
  private void addKeys(String name, BiFunction<KeyReader, Request, Json> view) {
    add(
        Kind.READ,
        name,
        (cluster, request) -> {
          Sample.Up survivor = monitor.latest().survivor().orElse(null);
          return survivor == null
              ? view.apply(cluster.keys(), request)
              : view.apply(cluster.keysAt(survivor.endpoint()), request)
                  .label("staleFrom", survivor.member().getName());
        });
  }

  @Override
  public void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      Guard.protect(exchange.getResponseHeaders());
      try {
        Guard.checkSite(exchange.getRequestHeaders());
        String path = exchange.getRequestURI().getRawPath();
        if (path.startsWith(API)) {
          guard.checkToken(exchange.getRequestHeaders());
          call(exchange, path.substring(API.length()));
        } else {
          file(exchange, path.equals("/") ? "/index.html" : path);
        }
      } catch (RuntimeException e) {
        Failure failure = Failure.of(e);
        send(exchange, failure.code().status, new Json().object("error", failure.json()));
      }
    }
  }

  private void call(HttpExchange exchange, String name) throws IOException {
    Route route = routes.get(name);
    if (route == null) {
      throw new Failure(Code.NO_ROUTE, "no such route");
    }
    boolean isRead = route.kind() == Kind.READ || route.kind() == Kind.LINEARIZABLE;
    if (!isRead || !exchange.getRequestMethod().equals("GET")) {
      require(exchange, "POST");
    }
    if (route.kind() == Kind.WRITE && !login.allowsWrites()) {
      throw new Failure(Code.READ_ONLY, "the console was started without --allow-writes");
    }
    Request request = Request.read(exchange);
    if (route.kind() == Kind.LINEARIZABLE && monitor.latest().survivor().isPresent()) {
      throw new Failure(Code.NO_LEADER, "this can be shown only while the cluster has a leader");
    }
    route.action().serve(login.cluster(), request, exchange);
  }

  private static void file(HttpExchange exchange, String path) throws IOException {
    require(exchange, "GET");
    if (path.equals("/favicon.ico")) {
      exchange.sendResponseHeaders(204, -1);
    } else {
      send(exchange, 200, Asset.type(path), Asset.read(path));
    }
  }

  private static void require(HttpExchange exchange, String method) {
    if (!exchange.getRequestMethod().equals(method)) {
      throw new Failure(Code.METHOD, "the method must be " + method);
    }
  }

  private static void send(HttpExchange exchange, int status, Json body) throws IOException {
    send(exchange, status, "application/json", body.toString().getBytes(UTF_8));
  }

  private static void send(HttpExchange exchange, int status, String type, byte[] body)
      throws IOException {
    exchange.getResponseHeaders().set("Content-Type", type);
    boolean hasBody = !exchange.getRequestMethod().equals("HEAD");
    exchange.sendResponseHeaders(status, hasBody ? body.length : -1);
    if (hasBody) {
      exchange.getResponseBody().write(body);
    }
  }
}
