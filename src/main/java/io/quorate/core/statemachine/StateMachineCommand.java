package io.quorate.core.statemachine;

import io.quorate.base.Check;
import io.quorate.base.Incarnation;
import io.quorate.core.auth.AuthChange;
import io.quorate.core.mvcc.KvOp;
import java.util.List;
import java.util.Optional;

/** A command to the state machine, as a log entry carries it. */
public sealed interface StateMachineCommand {
  /** Executes {@code op}, which is not a range. */
  record Write(KvOp op) implements StateMachineCommand {}

  /** Compacts the history below {@code revision}. */
  record Compact(long revision) implements StateMachineCommand {}

  /** Grants lease {@code id} with a TTL of {@code ttl} seconds. */
  record LeaseGrant(long id, long ttl) implements StateMachineCommand {}

  /** Revokes lease {@code id} and deletes its keys. */
  record LeaseRevoke(long id) implements StateMachineCommand {}

  /**
   * Replicates the remaining TTL of leases, so that a new leader does not give them their full TTL
   * again.
   */
  record LeaseCheckpoints(List<RemainingTtl> checkpoints) implements StateMachineCommand {
    /** Lease {@code id} has {@code seconds} left; 0 stands for its full TTL. */
    public record RemainingTtl(long id, long seconds) {}

    /** Copies the list. */
    public LeaseCheckpoints {
      checkpoints = List.copyOf(checkpoints);
    }
  }

  /**
   * Raises or disarms an alarm.
   *
   * @param raise whether to raise it
   * @param alarm the alarm
   * @param byQuota whether a member proposes this because of its quota or disk; such a command
   *     disarms only an alarm that was raised in the same way
   */
  record ChangeAlarm(boolean raise, Alarm alarm, boolean byQuota) implements StateMachineCommand {
    /** Checks that members raise only NOSPACE by themselves. */
    public ChangeAlarm {
      Check.that(!byQuota || alarm.type() == Alarm.Type.NOSPACE, "%s by quota", alarm.type());
    }

    /** A change for any other reason than the space of a member. */
    public static ChangeAlarm of(boolean raise, Alarm alarm) {
      return new ChangeAlarm(raise, alarm, false);
    }

    /** A change that a member proposes when it runs out of space, or has space again. */
    public static ChangeAlarm byQuota(boolean raise, long member) {
      return new ChangeAlarm(raise, new Alarm(member, Alarm.Type.NOSPACE), true);
    }
  }

  /**
   * Publishes the name and client URLs of a member; the first such entry makes it a started member.
   */
  record Publish(ClusterMember member) implements StateMachineCommand {}

  /** Like {@link Publish}, and gives the cluster its {@link Incarnation} unless it has one. */
  record FirstPublish(ClusterMember member, long incarnation) implements StateMachineCommand {}

  /** Gives the following revisions a time, in seconds since 1970. */
  record SetTime(long unixSeconds) implements StateMachineCommand {}

  /** Changes the version that all members use. */
  record SetClusterVersion(ClusterVersion version) implements StateMachineCommand {}

  /** Begins a downgrade to {@code target}, or ends the one under way if there is no target. */
  record SetDowngrade(Optional<ClusterVersion> target) implements StateMachineCommand {}

  /** Changes users, roles or authentication. */
  record ChangeAuth(AuthChange change) implements StateMachineCommand {}

  /**
   * Logs a user in whose password was compared.
   *
   * @param user the name of the user
   * @param tokenPrefix the random part of its token, which all members learn; empty if the token
   *     proves itself
   */
  record Login(String user, String tokenPrefix) implements StateMachineCommand {
    /** Keeps the token out of logs. */
    @Override
    public String toString() {
      return "Login[user=" + user + "]";
    }
  }
}
