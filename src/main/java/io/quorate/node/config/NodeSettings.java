package io.quorate.node.config;

import io.quorate.core.statemachine.AutoCompaction;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.flags.Flag;
import io.quorate.flags.FlagValues;
import io.quorate.net.peer.PeerTransport;
import io.quorate.net.tls.TlsContext;
import io.quorate.platform.files.DiskSpace;
import io.quorate.platform.files.Volume;
import io.quorate.platform.time.Clock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The settings of a member. Each group reads its own flags, once the server has validated them.
 *
 * @param cluster the cluster it belongs to
 * @param self this member as other members and clients see it
 * @param journalDir the directory of the log
 * @param storeDir the directory of the store
 * @param timing heartbeats, elections and watch progress
 * @param space quota and compaction
 * @param peers connections to other members
 * @param elections how it campaigns
 * @param membership which changes of the membership it allows
 */
public record NodeSettings(
    Cluster cluster,
    ClusterMember self,
    Path journalDir,
    Path storeDir,
    Timing timing,
    Space space,
    Peers peers,
    Elections elections,
    Membership membership) {

  /**
   * The cluster that a member belongs to.
   *
   * @param id the cluster
   * @param members the initial members, or those of a running cluster that it joins; used only
   *     while there is no data
   * @param joins whether the cluster is running, so that the state comes from other members
   * @param forcing whether this member continues the cluster alone, without a majority
   */
  public record Cluster(long id, List<ClusterMember> members, boolean joins, Forcing forcing) {
    /** Copies the list. */
    public Cluster {
      members = List.copyOf(members);
    }
  }

  /**
   * How a member connects to the others.
   *
   * @param listen the addresses on which it listens for them
   * @param tls the TLS context for these connections
   */
  public record Peers(List<PeerTransport.Endpoint> listen, TlsContext tls) {
    /** Copies the list. */
    public Peers {
      listen = List.copyOf(listen);
    }
  }

  /**
   * How a member campaigns.
   *
   * @param preVote whether a member asks for pre-votes before it campaigns
   * @param initialElectionTickAdvance whether a member that reaches a quorum without a leader
   *     campaigns before its election time-out, as with etcd's flag of this name
   * @param leaderPriority see {@link io.quorate.core.raft.LeaderPriority}
   */
  public record Elections(
      boolean preVote, boolean initialElectionTickAdvance, long leaderPriority) {
    public static Elections of(FlagValues values) {
      return new Elections(
          values.isTrue(Flag.PRE_VOTE),
          values.isTrue(Flag.INITIAL_ELECTION_TICK_ADVANCE),
          values.number(Flag.LEADER_PRIORITY));
    }
  }

  /**
   * Which changes of the membership are allowed. Processes that join without an operator join as
   * learners.
   *
   * @param strictReconfigCheck whether changes that may cost the quorum are rejected
   * @param learnersMax the most learners that a change proposed by this member may lead to
   * @param autoPromote whether the leader promotes learners that are in sync
   * @param replaceLost whether a member whose disk is lost may come back under a new id
   * @param readReplica whether, as a learner, it serves reads and is not promoted automatically
   * @param mayJoin whether a process with these peer URLs may join by asking for it; any thread
   */
  public record Membership(
      boolean strictReconfigCheck,
      int learnersMax,
      boolean autoPromote,
      boolean replaceLost,
      boolean readReplica,
      Predicate<List<String>> mayJoin) {
    /** Lets no process join by itself. */
    public static final Predicate<List<String>> NOBODY = urls -> false;

    public static Membership of(FlagValues values, Predicate<List<String>> mayJoin) {
      boolean replaceLost = values.isTrue(Flag.REPLACE_LOST_MEMBER);
      boolean isPod = !values.text(Flag.STATEFUL_SET).isEmpty();
      return new Membership(
          values.isTrue(Flag.STRICT_RECONFIG_CHECK),
          (int) Math.min(Integer.MAX_VALUE, values.number(Flag.MAX_LEARNERS)),
          // The replacement of a lost voter becomes a voter, and so does each new pod.
          values.isTrue(Flag.AUTO_PROMOTE) || replaceLost || isPod,
          replaceLost,
          values.isTrue(Flag.READ_REPLICA),
          mayJoin);
    }
  }

  /**
   * The timing of a member.
   *
   * @param tick the heartbeat interval
   * @param electionTicks the election time-out, in ticks
   * @param watchProgress the progress interval of idle watches
   * @param slowApply the time after which applying a batch of entries is logged
   * @param downgradeCheck how often to look whether a downgrade is complete; zero for never
   */
  public record Timing(
      Duration tick,
      int electionTicks,
      Duration watchProgress,
      Duration slowApply,
      Duration downgradeCheck) {
    /** A timing with etcd's defaults for the rest. */
    public Timing(Duration tick, int electionTicks, Duration watchProgress) {
      this(tick, electionTicks, watchProgress, Duration.ofMillis(100), Duration.ofSeconds(5));
    }

    /** As in etcd, the election time-out is rounded down to whole heartbeats. */
    public static Timing of(FlagValues values) {
      long heartbeat = values.number(Flag.HEARTBEAT_INTERVAL);
      Duration progress = values.duration(Flag.WATCH_PROGRESS_NOTIFY_INTERVAL);
      return new Timing(
          Duration.ofMillis(heartbeat),
          (int) (values.number(Flag.ELECTION_TIMEOUT) / heartbeat),
          progress.isZero() ? Duration.ofMinutes(10) : progress,
          values.duration(Flag.WARNING_APPLY_DURATION),
          values.durationOrZero(Flag.DOWNGRADE_CHECK_TIME));
    }

    /** The shortest time without a heartbeat after which a follower campaigns. */
    public Duration electionTimeout() {
      return tick.multipliedBy(electionTicks);
    }
  }

  /**
   * How fast a compaction removes rows from the disk.
   *
   * @param rowsMax the revisions that one step removes at most. Each may change a page of 4 KiB,
   *     and the sync of these pages delays those of the log
   * @param pause the shortest pause between two steps
   */
  public record CompactionPace(int rowsMax, Duration pause) {
    /** The pace of etcd. */
    public static final CompactionPace DEFAULT = new CompactionPace(1_000, Duration.ofMillis(10));

    static CompactionPace of(FlagValues values) {
      long rows = values.number(Flag.COMPACTION_BATCH_LIMIT);
      Duration pause = values.durationOrZero(Flag.COMPACTION_SLEEP_INTERVAL);
      return new CompactionPace(
          rows <= 0 ? DEFAULT.rowsMax : (int) Math.min(Integer.MAX_VALUE, rows),
          pause.isZero() ? DEFAULT.pause : pause);
    }
  }

  /**
   * The space that the data may take.
   *
   * @param quotaBytes counted bytes above which writes are rejected; negative for no quota
   * @param volumes tells the free space of a directory: {@link Volume#of}, except in tests
   * @param compaction the policy of automatic compaction
   * @param pace how fast rows are removed after a compaction
   * @param compressesValues whether this member compresses values, and lets its cluster begin to
   * @param closesFloods whether the quota refuses only the resource of Kubernetes that has filled
   *     it
   */
  public record Space(
      long quotaBytes,
      Function<Path, Volume> volumes,
      AutoCompaction.Policy compaction,
      CompactionPace pace,
      UndoSettings undo,
      boolean compressesValues,
      boolean closesFloods) {
    private static final long QUOTA_DEFAULT_BYTES = 2L << 30;

    /** Space with the default pace. */
    public Space(
        long quotaBytes, Function<Path, Volume> volumes, AutoCompaction.Policy compaction) {
      this(
          quotaBytes,
          volumes,
          compaction,
          CompactionPace.DEFAULT,
          UndoSettings.DEFAULT,
          true,
          true);
    }

    public static Space of(FlagValues values, AutoCompaction.Policy compaction) {
      long quota = values.number(Flag.QUOTA_BACKEND_BYTES);
      return new Space(
          quota == 0 ? QUOTA_DEFAULT_BYTES : quota,
          Volume::of,
          compaction,
          CompactionPace.of(values),
          UndoSettings.of(values),
          values.isTrue(Flag.COMPRESS_VALUES),
          values.isTrue(Flag.FLOOD_PROTECTION));
    }
  }

  /** A new account of the member's disks. */
  public DiskSpace newDiskSpace(Clock clock) {
    return new DiskSpace(journalDir, storeDir, space.volumes(), clock);
  }

  /** The request time-out: five seconds and two election time-outs, as in etcd. */
  public Duration requestTimeout() {
    return Duration.ofSeconds(5).plus(timing.electionTimeout().multipliedBy(2));
  }
}
