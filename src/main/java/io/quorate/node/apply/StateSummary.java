package io.quorate.node.apply;

import io.quorate.base.Incarnation;
import io.quorate.base.MigrationLease;
import io.quorate.core.statemachine.Alarm;
import io.quorate.core.statemachine.AppliedTerms;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.ClusterVersions;
import java.util.List;

/**
 * A summary of the applied state after one batch: the values that are needed all the time.
 *
 * @param members the members
 * @param removed the ids of removed members
 * @param incarnation the {@link Incarnation} of the cluster
 * @param raised the raised alarms
 * @param versions the version of the cluster, and that of a downgrade
 * @param countedBytes the bytes that count towards the quota
 * @param appliedIndex the applied index
 * @param terms how the latest terms up to there began
 * @param isMigrating whether the {@link MigrationLease} exists
 */
public record StateSummary(
    List<ClusterMember> members,
    List<Long> removed,
    long incarnation,
    Alarms raised,
    ClusterVersions versions,
    long countedBytes,
    long appliedIndex,
    AppliedTerms terms,
    boolean isMigrating) {
  /**
   * The raised alarms.
   *
   * @param byQuota those of {@code all} that the quota raised, not an operator
   */
  public record Alarms(List<Alarm> all, List<Alarm> byQuota) {
    /** Copies the lists. */
    public Alarms {
      all = List.copyOf(all);
      byQuota = List.copyOf(byQuota);
    }
  }

  /** Copies the lists. */
  public StateSummary {
    members = List.copyOf(members);
    removed = List.copyOf(removed);
  }

  /** All raised alarms. */
  public List<Alarm> alarms() {
    return raised.all();
  }

  /** The same summary with other members, and the incarnation of their cluster. */
  public StateSummary withCluster(List<ClusterMember> others, long theirIncarnation) {
    return new StateSummary(
        others,
        removed,
        theirIncarnation,
        raised,
        versions,
        countedBytes,
        appliedIndex,
        terms,
        isMigrating);
  }
}
