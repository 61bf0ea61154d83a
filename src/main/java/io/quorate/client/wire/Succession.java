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
 * client's cluster has been silent for a while. Without a majority, it must also never have been
 * seen next to the client's cluster, so that an outage does not turn a stray member into the store.
 */
final class Succession {
  /** The most clusters that are remembered as neighbours. */
  private static final int NEIGHBOURS_MAX = 64;

  private final Set<Long> neighbours = new HashSet<>();

  /** A member of another cluster, at one configured endpoint. */
  record Stranger(long clusterId, long memberId) {}

  /**
   * What the endpoints report.
   *
   * @param strangers one for each configured endpoint with a member of another cluster
   * @param configured the number of configured endpoints
   * @param isOwnReady whether a member of the client's cluster is ready
   * @param isOwnAbsent whether every known endpoint, configured or not, is in another cluster
   */
  record View(List<Stranger> strangers, int configured, boolean isOwnReady, boolean isOwnAbsent) {}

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
      if (view.isOwnReady() && neighbours.size() < NEIGHBOURS_MAX) {
        neighbours.add(stranger.clusterId());
      }
    }
    Optional<Successor> minority = Optional.empty();
    for (Map.Entry<Long, List<Stranger>> cluster : byCluster.entrySet()) {
      long id = cluster.getKey();
      if (2 * cluster.getValue().size() > view.configured()) {
        boolean isCertain = view.isOwnAbsent() || Set.copyOf(cluster.getValue()).size() > 1;
        return isCertain || !view.isOwnReady()
            ? Optional.of(new Successor(id, isCertain))
            : Optional.empty();
      }
      if (minority.isEmpty() && !view.isOwnReady() && !neighbours.contains(id)) {
        minority = Optional.of(new Successor(id, false));
      }
    }
    return minority;
  }
}
