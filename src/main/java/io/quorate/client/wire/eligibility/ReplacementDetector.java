package io.quorate.client.wire.eligibility;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether another cluster has replaced the client's cluster at its configured endpoints, as
 * after a restore, or merely runs at some of them. A pure function of what the endpoints report.
 *
 * <p>A cluster is the replacement at once if it is at every known endpoint, or has at least two
 * members at a majority of the configured ones. A smaller one is the replacement only once the
 * client's cluster has had no ready member for a while. If it was ever seen next to the client's
 * cluster, it also needs that majority, and no member of the client's cluster may be left, so that
 * an outage does not turn a stray member into the store.
 */
public final class ReplacementDetector {
  /** The most clusters that are remembered as coexisting. */
  private static final int COEXISTING_CLUSTERS_MAX = 64;

  private final Set<Long> coexistingClusters = new HashSet<>();

  /**
   * A member of another cluster, at one configured endpoint.
   *
   * @param hasCoexisted whether it was there, unidentified, while the client's cluster was ready
   */
  public record ForeignMember(long clusterId, long memberId, boolean hasCoexisted) {}

  /** The state of the client's own cluster. */
  public enum OwnState {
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
   * @param foreignMembers one for each configured endpoint with a member of another cluster
   * @param configured the number of configured endpoints
   */
  public record View(List<ForeignMember> foreignMembers, int configured, OwnState ownState) {}

  /**
   * The cluster to join.
   *
   * @param isCertain whether to join it at once; otherwise only if the view lasts
   */
  public record Replacement(long clusterId, boolean isCertain) {}

  public Optional<Replacement> decide(View view) {
    Map<Long, List<ForeignMember>> byCluster = new LinkedHashMap<>();
    for (ForeignMember member : view.foreignMembers()) {
      byCluster.computeIfAbsent(member.clusterId(), id -> new ArrayList<>()).add(member);
      if ((view.ownState() == OwnState.READY || member.hasCoexisted())
          && coexistingClusters.size() < COEXISTING_CLUSTERS_MAX) {
        coexistingClusters.add(member.clusterId());
      }
    }
    Optional<Replacement> minority = Optional.empty();
    for (Map.Entry<Long, List<ForeignMember>> cluster : byCluster.entrySet()) {
      long id = cluster.getKey();
      boolean isUnsuspected = view.ownState() != OwnState.READY && !coexistingClusters.contains(id);
      if (2 * cluster.getValue().size() > view.configured()) {
        long members = cluster.getValue().stream().map(ForeignMember::memberId).distinct().count();
        boolean isCertain = view.ownState() == OwnState.ABSENT || members > 1;
        return isCertain || isUnsuspected || view.ownState() == OwnState.SILENT
            ? Optional.of(new Replacement(id, isCertain))
            : Optional.empty();
      }
      if (minority.isEmpty() && isUnsuspected) {
        minority = Optional.of(new Replacement(id, false));
      }
    }
    return minority;
  }
}
