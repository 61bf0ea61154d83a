package io.quorate.node.apply;

import io.quorate.apply.Alarm;
import io.quorate.apply.ClusterMember;
import io.quorate.apply.ClusterVersions;
import io.quorate.apply.Incarnation;
import java.util.List;

/**
 * A summary of the applied state after one batch: the values that are needed all the time.
 *
 * @param members the members
 * @param removed the ids of removed members
 * @param incarnation the {@link Incarnation} of the cluster
 * @param alarms the raised alarms
 * @param alarmsByQuota the alarms among them that the quota raised, not an operator
 * @param versions the version of the cluster, and that of a downgrade
 * @param countedBytes the bytes that count towards the quota
 * @param appliedIndex the applied index
 */
public record StateSummary(
    List<ClusterMember> members,
    List<Long> removed,
    long incarnation,
    List<Alarm> alarms,
    List<Alarm> alarmsByQuota,
    ClusterVersions versions,
    long countedBytes,
    long appliedIndex) {
  /** The same summary with other members. */
  public StateSummary withMembers(List<ClusterMember> others) {
    return new StateSummary(
        others, removed, incarnation, alarms, alarmsByQuota, versions, countedBytes, appliedIndex);
  }

  /** Copies the lists. */
  public StateSummary {
    members = List.copyOf(members);
    removed = List.copyOf(removed);
    alarms = List.copyOf(alarms);
    alarmsByQuota = List.copyOf(alarmsByQuota);
  }
}
