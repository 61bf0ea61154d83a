package io.quorate.server.ops.http;

import io.quorate.net.grpc.HttpRoutes;
import io.quorate.node.Node;
import io.quorate.node.fleet.FleetView;
import io.quorate.node.raft.MemberState;
import io.quorate.platform.metrics.MetricsSource;
import io.quorate.platform.metrics.MetricsText;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The routes of etcd's plain HTTP paths, {@code /version}, {@code /health}, {@code /livez}, {@code
 * /readyz}, {@code /metrics} and {@code /debug}, and of {@code /fleet}, which only Quorate has.
 * Until the member has caught up, only version, health and metrics answer.
 */
public final class EtcdHttp implements HttpRoutes {
  /**
   * The versions that a member reports.
   *
   * @param etcd the version of etcd whose API it implements
   * @param quorate the version of Quorate
   */
  public record Versions(String etcd, String quorate) {}

  private final Node node;
  private final Supplier<FleetView> fleet;
  private final HttpRoutes profiles;
  private final VersionPath version;
  private final HealthPaths health;
  private final MetricsPage metrics;

  /**
   * The routes of one member.
   *
   * @param fleet returns the current view of the fleet
   * @param sources metrics besides those of the member and of HTTP
   * @param profiled whether to serve the paths of {@code --enable-pprof}
   * @param checks holds the health checks that wait for a read
   */
  public EtcdHttp(
      Node node,
      Supplier<FleetView> fleet,
      List<MetricsSource> sources,
      Versions versions,
      boolean profiled,
      PendingChecks checks) {
    this.node = node;
    this.profiles = profiled ? new ProfilePages(node.threads().readerPool()) : HttpRoutes.NONE;
    this.fleet = fleet;
    this.health = new HealthPaths(new NodeHealth(node), checks);
    List<MetricsSource> counted = new ArrayList<>(sources);
    counted.add(health);
    this.metrics = new MetricsPage(node, fleet, versions, counted);
    this.version = new VersionPath(node.state(), versions.etcd());
  }

  /** The routes that etcd also serves at {@code --listen-metrics-urls}. */
  public HttpRoutes metricsRoutes() {
    return this::findMetricsRoute;
  }

  private @Nullable Handler findMetricsRoute(String path) {
    return path.equals("/metrics") ? (call, reply) -> metrics(reply) : health.find(path);
  }

  @Override
  public @Nullable Handler find(String path) {
    Handler early = path.equals(VersionPath.PATH) ? version : findMetricsRoute(path);
    if (early != null) {
      return early;
    }
    Handler page = findPage(path);
    return page == null || node.state().hasCaughtUp()
        ? page
        : (call, reply) -> HttpReplies.unavailable(reply, MemberState.NOT_CAUGHT_UP);
  }

  private @Nullable Handler findPage(String path) {
    return switch (path) {
      case "/fleet" -> (call, reply) -> HttpReplies.get(call, reply, () -> fleet(reply));
      case "/debug/vars" -> (call, reply) -> HttpReplies.get(call, reply, () -> vars(reply));
      default -> profiles.find(path);
    };
  }

  private void vars(Reply reply) {
    HttpReplies.answer(
        reply,
        DebugVars.render(node),
        page -> HttpReplies.send(reply, "application/json; charset=utf-8", page));
  }

  private void fleet(Reply reply) {
    HttpReplies.send(reply, HttpReplies.JSON, FleetPage.render(fleet.get(), System.nanoTime()));
  }

  /** Accepts every method, as etcd does. */
  private void metrics(Reply reply) {
    HttpReplies.answer(
        reply, metrics.render(), page -> HttpReplies.send(reply, MetricsText.CONTENT_TYPE, page));
  }
}
