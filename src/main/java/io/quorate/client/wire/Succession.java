package io.quorate.client.wire;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether another cluster has replaced the client's cluster at its configured endpoints, as
 * after a restore, or merely stands at some of them. A pure function of what the endpoints report.
 *
 * <p>A cluster is the successor at once if it is at every known endpoint, or has at least two
 * members at a majority of the configured ones. A smaller one is the successor only once the
 * client's cluster has had no ready member for a while. If it was ever seen next to the client's
 * cluster, it also needs that majority, and no member of the client's cluster may be left, so that
 * an outage does not turn a stray member into the store.
 */
final class Succession {
  /** The most clusters that are remembered as neighbours. */
  private static final int NEIGHBOURS_MAX = 64;

  private final Set<Long> neighbours = new HashSet<>();

  /**
   * A member of another cluster, at one configured endpoint.
   *
   * @param isNeighbour whether it was there, unidentified, while the client's cluster was ready
   */
  record Stranger(long clusterId, long memberId, boolean isNeighbour) {}

  /** What is left of the client's cluster. */
  enum Own {
    /** A member is ready. */
    READY,
    /** A member is connected, but not ready. */
    CONNECTED,
    /** No member is connected. */
    SILENT,
    /** Every known endpoint, configured or not, is in another cluster. */
    ABSENT
  }

  /**
   * What the endpoints report.
   *
   * @param strangers one for each configured endpoint with a member of another cluster
   * @param configured the number of configured endpoints
   */
  record View(List<Stranger> strangers, int configured, Own own) {}

  /**
   * The cluster to join.
   *
   * @param isCertain whether to join it at once; otherwise only if the view lasts
   */
  record Successor(long clusterId, boolean isCertain) {}

  Optional<Successor> decide(View view) {
    Map<Long, List<Stranger>> byCluster = new LinkedHashMap<>();
    for (Stranger stranger : view.strangers()) {
      byCluster.computeIfAbsent(stranger.clusterId(), id -> new ArrayList<>()).add(stranger);
      if ((view.own() == Own.READY || stranger.isNeighbour())
          && neighbours.size() < NEIGHBOURS_MAX) {
        neighbours.add(stranger.clusterId());
      }
    }
    Optional<Successor> minority = Optional.empty();
    for (Map.Entry<Long, List<Stranger>> cluster : byCluster.entrySet()) {
      long id = cluster.getKey();
      boolean isUnsuspected = view.own() != Own.READY && !neighbours.contains(id);
      if (2 * cluster.getValue().size() > view.configured()) {
        long members = cluster.getValue().stream().map(Stranger::memberId).distinct().count();
        boolean isCertain = view.own() == Own.ABSENT || members > 1;
        return isCertain || isUnsuspected || view.own() == Own.SILENT
            ? Optional.of(new Successor(id, isCertain))
            : Optional.empty();
      }
      if (minority.isEmpty() && isUnsuspected) {
        minority = Optional.of(new Successor(id, false));
      }
    }
    return minority;
  }
}
