package io.quorate.core.statemachine;

import io.quorate.base.Check;
import io.quorate.base.CodedEnum;
import io.quorate.base.FormatVersions;
import io.quorate.base.Incarnation;
import io.quorate.core.auth.AuthChange;
import io.quorate.core.mvcc.KvOp;
import java.util.List;
import java.util.Optional;

/** A command to the state machine, as a log entry carries it. */
public sealed interface StateMachineCommand {
  /** The kinds of commands; the log holds the codes, so they never change. */
  enum Kind implements CodedEnum {
    WRITE(1),
    COMPACT(2),
    LEASE_GRANT(3),
    LEASE_REVOKE(4),
    LEASE_CHECKPOINT(5),
    ALARM(6),
    PUBLISH(7),
    AUTH(8, FormatVersions.DATA_DIR_WITH_USERS),
    LOGIN(9, FormatVersions.DATA_DIR_WITH_USERS),
    CLUSTER_VERSION(16, FormatVersions.DATA_DIR_WITH_USERS),
    DOWNGRADE(17, FormatVersions.DATA_DIR_WITH_USERS),
    FIRST_PUBLISH(18, FormatVersions.DATA_DIR_WITH_REQUESTERS),
    TIME(19, FormatVersions.DATA_DIR_WITH_TIMES);

    private final int code;
    private final int dataDirVersion;

    Kind(int code) {
      this(code, FormatVersions.DATA_DIR);
    }

    /**
     * @param dataDirVersion the version of the data directory that a log with such a command needs
     */
    Kind(int code, int dataDirVersion) {
      this.code = code;
      this.dataDirVersion = dataDirVersion;
    }

    int dataDirVersion() {
      return dataDirVersion;
    }

    @Override
    public int code() {
      return code;
    }
  }

  /** The kind of this command. */
  Kind kind();

  /** Executes {@code op}, which is not a range. */
  record Write(KvOp op) implements StateMachineCommand {
    @Override
    public Kind kind() {
      return Kind.WRITE;
    }
  }

  /** Compacts the history below {@code revision}. */
  record Compact(long revision) implements StateMachineCommand {
    @Override
    public Kind kind() {
      return Kind.COMPACT;
    }
  }

  /** Grants lease {@code id} with a TTL of {@code ttl} seconds. */
  record LeaseGrant(long id, long ttl) implements StateMachineCommand {
    @Override
    public Kind kind() {
      return Kind.LEASE_GRANT;
    }
  }

  /** Revokes lease {@code id} and deletes its keys. */
  record LeaseRevoke(long id) implements StateMachineCommand {
    @Override
    public Kind kind() {
      return Kind.LEASE_REVOKE;
    }
  }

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

    @Override
    public Kind kind() {
      return Kind.LEASE_CHECKPOINT;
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

    @Override
    public Kind kind() {
      return Kind.ALARM;
    }
  }

  /**
   * Publishes the name and client URLs of a member; the first such entry makes it a started member.
   */
  record Publish(ClusterMember member) implements StateMachineCommand {
    @Override
    public Kind kind() {
      return Kind.PUBLISH;
    }
  }

  /** Like {@link Publish}, and gives the cluster its {@link Incarnation} unless it has one. */
  record FirstPublish(ClusterMember member, long incarnation) implements StateMachineCommand {
    @Override
    public Kind kind() {
      return Kind.FIRST_PUBLISH;
    }
  }

  /** Gives the following revisions a time, in seconds since 1970. */
  record SetTime(long unixSeconds) implements StateMachineCommand {
    @Override
    public Kind kind() {
      return Kind.TIME;
    }
  }

  /** Changes the version that all members use. */
  record SetClusterVersion(ClusterVersion version) implements StateMachineCommand {
    @Override
    public Kind kind() {
      return Kind.CLUSTER_VERSION;
    }
  }

  /** Begins a downgrade to {@code target}, or ends the one under way if there is no target. */
  record SetDowngrade(Optional<ClusterVersion> target) implements StateMachineCommand {
    @Override
    public Kind kind() {
      return Kind.DOWNGRADE;
    }
  }

  /** Changes users, roles or authentication. */
  record ChangeAuth(AuthChange change) implements StateMachineCommand {
    @Override
    public Kind kind() {
      return Kind.AUTH;
    }
  }

  /**
   * Logs a user in whose password was compared.
   *
   * @param user the name of the user
   * @param tokenPrefix the random part of its token, which all members learn; empty if the token
   *     proves itself
   */
  record Login(String user, String tokenPrefix) implements StateMachineCommand {
    @Override
    public Kind kind() {
      return Kind.LOGIN;
    }

    /** Keeps the token out of logs. */
    @Override
    public String toString() {
      return "Login[user=" + user + "]";
    }
  }
}
