package io.quorate.simulator;

import io.quorate.base.SeededRandom;
import io.quorate.core.lease.LeaseLimits;
import io.quorate.core.mvcc.WriteLimits;
import io.quorate.core.raft.RaftConfig;
import io.quorate.core.watch.WatchLimits;
import io.quorate.node.config.NodeLimits;
import io.quorate.node.config.NodeSettings;
import io.quorate.storage.lmdb.ValuePieces;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/**
 * The random configuration of one run (swarm testing: Groce et al., 2012). Some bugs need many
 * faults, some a long time without any, some one kind of fault over and over. So each run draws its
 * own subset of the faults and their weights, its latencies and its load. When faults end, all
 * values become ordinary.
 */
public final class SwarmConfig {
  /** The faults that the nemesis may inject. */
  enum FaultAction {
    PARTITION,
    LEADER_ISOLATION,
    CRASH,
    POWER_CUT,
    PAUSE,
    SLOW_DISK,
    FULL_DISK,
    FAILED_SYNC,
    CLOCK_DRIFT,
    TRANSFER,
    RESIGNATION,
    EARLY_ELECTION,
    ELECTION_STORM,
    WIPED_DISK,
    CORRUPT_LOG,
    DAMAGED_STORE,
    CRASH_DURING_WRITE,
    NEW_LOSS_RATE
  }

  private static final Set<FaultAction> OF_ELECTIONS =
      EnumSet.of(
          FaultAction.PARTITION,
          FaultAction.LEADER_ISOLATION,
          FaultAction.EARLY_ELECTION,
          FaultAction.ELECTION_STORM);

  private static final int WEIGHT_MAX = 4;
  private static final int DELAY_MICROS = 1_000;
  private static final int DISK_MICROS = 2_000;
  private static final int APPLY_MICROS = 800;
  private static final int THINK_MILLIS = 30;
  private static final int PAUSE_MILLIS = 3_000;
  private static final int TENANT_MILLIS = 300;
  private static final int MAILBOX_MICROS = 200;

  public final Workload workload;
  final int faultMillis;
  final int faultDurationMillis;
  final int lossPerMilleMax;
  final int operatorMillis;
  final int reconfigurePerMille;
  // The time between shrinking the cluster to one member and growing it again; 0 for never.
  final int shrinkMillis;
  final int leadershipMillis;
  final int clients;
  // How long a client waits for a response.
  public final int clientTimeoutMillis;
  public final boolean coarseHints;
  // The maximal duration of a step within a large entry, and of any other batch.
  public int stepMicros;
  public int batchMicros;
  final int leaseClients;
  // Whether the load of WAITS pauses for its conditions, rather than for its writes.
  final boolean pausesForReads;
  final int pauseMillis;
  public final boolean preVote;
  private final int tickMillis;
  private final int electionTicks;
  private final int appendBytesMax;
  private final int inflightMax;
  private final int delayMicros;
  private final int diskMicros;
  private final int applyMicros;
  private final int thinkMillis;
  private final int leaseClientMillis;
  private final int mailboxMicros;
  private final int checkpointSeconds;
  private final Map<FaultAction, Integer> weights = new EnumMap<>(FaultAction.class);
  private int weight;
  private boolean faultFree;

  SwarmConfig(Workload workload, SeededRandom random) {
    this.workload = workload;
    // A cluster that hardly ever has a leader would execute few of the generated requests.
    boolean mild = workload == Workload.API;
    boolean elects = workload == Workload.ELECTIONS;
    faultMillis =
        elects
            ? draw(random, 100, 300, 1_000)
            : mild ? draw(random, 500, 1_500, 4_000) : draw(random, 20, 100, 500, 1_500, 4_000);
    faultDurationMillis = draw(random, 5, 40, 300, 3_000);
    lossPerMilleMax = draw(random, 20, 60, mild ? 20 : 300);
    operatorMillis = draw(random, 30, 100, 700);
    reconfigurePerMille = mild ? 0 : draw(random, 0, elects ? 900 : 0, 300, 900);
    leadershipMillis = mild ? 0 : draw(random, 0, 0, 20, 100, 1_000);
    clients = workload == Workload.RECIPES ? 1 : draw(random, 1, 3, 5, 8);
    coarseHints = random.chance(300);

    faultFree = !workload.hasNemesis();
    preVote = faultFree || random.chance(elects ? 200 : 500);
    tickMillis = faultFree ? 50 : mild ? 100 : draw(random, 10, 30, 100, 100);
    electionTicks = faultFree ? 10 : draw(random, 3, 10);
    appendBytesMax = draw(random, 1, 300, 2_000);
    inflightMax = draw(random, 1, 8);
    delayMicros = draw(random, DELAY_MICROS, DELAY_MICROS, 10_000, 50_000);
    diskMicros = draw(random, 200, DISK_MICROS, 20_000);
    applyMicros = draw(random, APPLY_MICROS, APPLY_MICROS, mild ? 10_000 : 50_000);
    thinkMillis = draw(random, mild ? 100 : 5, THINK_MILLIS, 300);
    clientTimeoutMillis = faultFree ? 3_000 : draw(random, mild ? 300 : 50, 300, 3_000);
    leaseClients =
        elects || workload == Workload.RECIPES ? 0 : faultFree ? 6 : draw(random, 0, 2, 6);
    leaseClientMillis = draw(random, 50, 200, 1_500);
    mailboxMicros = draw(random, MAILBOX_MICROS, MAILBOX_MICROS, 50_000, 3_000_000);
    checkpointSeconds = draw(random, 1, 2, 300);
    pauseMillis = draw(random, faultDurationMillis, PAUSE_MILLIS);
    shrinkMillis = elects ? 0 : draw(random, 0, 0, 0, 2_000, 10_000);
    pausesForReads = workload == Workload.WAITS && random.chance(400);
    boolean all = random.chance(300);
    for (FaultAction act : FaultAction.values()) {
      if ((all || random.chance(500)) && (!elects || OF_ELECTIONS.contains(act))) {
        int drawn = 1 + random.nextInt(WEIGHT_MAX);
        weights.put(act, drawn);
        weight += drawn;
      }
    }
  }

  private static int draw(SeededRandom random, int... choices) {
    return choices[random.nextInt(choices.length)];
  }

  /** The next fault, drawn by the weights of this run. */
  FaultAction nextAction(SeededRandom random) {
    int drawn = weight == 0 ? 0 : random.nextInt(weight);
    for (Map.Entry<FaultAction, Integer> each : weights.entrySet()) {
      drawn -= each.getValue();
      if (drawn < 0) {
        return each.getKey();
      }
    }
    return FaultAction.NEW_LOSS_RATE;
  }

  /** Ends all faults. */
  void endFaults() {
    faultFree = true;
  }

  public boolean isFaultFree() {
    return faultFree;
  }

  public long tick() {
    return tickMillis * VirtualTime.MILLIS;
  }

  public NodeSettings.Timing timing() {
    return new NodeSettings.Timing(Duration.ofNanos(tick()), electionTicks, Duration.ofSeconds(1));
  }

  /** The limits of a starting process: so low that ordinary entries are large ones, or not. */
  public NodeLimits limits(SeededRandom random) {
    WriteLimits writes =
        switch (workload) {
          case API ->
              new WriteLimits(draw(random, 1, 1_000, 1 << 20), draw(random, 1, 2_000, 1 << 20));
          case WAITS -> new WriteLimits(pausesForReads ? 1 << 20 : 1_000, 2_000);
          default -> new WriteLimits(1 << 20, 1 << 20);
        };
    int memtableBytes = draw(random, workload == Workload.API ? 1 : 2_000, 20_000, 1 << 20);
    return new NodeLimits(
        workload.hasNemesis()
            ? new RaftConfig.Limits(appendBytesMax, inflightMax, 8_000, 100_000, 20_000, 1_000)
            : RaftConfig.Limits.DEFAULT,
        writes,
        new WatchLimits(3_000, 1_500, writes.eventBytes(), 3, 50),
        memtableBytes,
        3L * memtableBytes,
        /* logTailBytes= */ 4_000,
        /* retainedLogBytes= */ draw(random, 0, 500, 20_000),
        /* watchBacklogBytes= */ draw(random, 1_000, 1 << 20),
        /* snapshotChunkBytes= */ draw(
            random, 2_000, workload == Workload.ERASURES ? 30_000 : 1 << 20),
        new ValuePieces.Rule(/* wholeBytesMax= */ 4, /* freeBytesMin= */ 0),
        Duration.ofNanos(checkpointNanos()));
  }

  /** Negative for none. */
  public long quotaBytes() {
    return workload == Workload.FLOODS ? SimFloods.QUOTA_BYTES : -1;
  }

  /** The time-out of a request. */
  public long requestNanos() {
    return 5 * VirtualTime.SECONDS + 2 * electionNanos();
  }

  /** The maximal delay of a message, in microseconds. */
  int delayMicros() {
    return faultFree ? DELAY_MICROS : delayMicros;
  }

  /** The maximal duration of a write, in microseconds. */
  public int diskMicros() {
    return faultFree ? DISK_MICROS : diskMicros;
  }

  /** The maximal delay before entries are applied, in microseconds. */
  public int applyMicros() {
    return faultFree ? APPLY_MICROS : applyMicros;
  }

  /** The lease limits of a server, changed so that rare cases become frequent. */
  public LeaseLimits leaseLimits() {
    return LeaseLimits.of(electionTicks, tickMillis).withCheckpointInterval(checkpointNanos());
  }

  public long electionNanos() {
    return electionTicks * tick();
  }

  /** The interval of lease checkpoints. */
  private long checkpointNanos() {
    return checkpointSeconds * VirtualTime.SECONDS;
  }

  /** The maximal delay in the mailbox of an actor, in microseconds. */
  public int mailboxMicros() {
    return faultFree ? MAILBOX_MICROS : mailboxMicros;
  }

  /** The maximal pause between the operations of a client with a lease, in milliseconds. */
  public int leaseClientMillis() {
    return faultFree ? TENANT_MILLIS : leaseClientMillis;
  }

  /** The maximal pause between the operations of a client, in milliseconds. */
  public int thinkMillis() {
    return !workload.hasNemesis() ? TENANT_MILLIS : faultFree ? THINK_MILLIS : thinkMillis;
  }
}
