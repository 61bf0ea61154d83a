package io.quorate.simulator;

import io.quorate.base.SeededRandom;
import io.quorate.core.raft.Message;
import io.quorate.simulator.member.SimPeers;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The network between members. It delays every message; in hostile mode it also loses, duplicates
 * and reorders messages, and can be partitioned. A forwarded proposal is never duplicated, since a
 * real connection may lose its last messages but repeats none.
 */
public final class SimNetwork {
  private static final long DELAY_MIN = 100 * VirtualTime.MICROS;
  private static final int LONG_DELAY_MILLIS = 3_000;

  /** Requests are lost less often than messages, since each loss costs a long time-out. */
  private static final int CARRIED_LOSS_DIVISOR = 10;

  private record Way(long from, long to) implements Comparable<Way> {
    @Override
    public int compareTo(Way other) {
      int byFrom = Long.compare(from, other.from);
      return byFrom != 0 ? byFrom : Long.compare(to, other.to);
    }
  }

  /** The running processes, by member. */
  public final Map<Long, SimPeers> listening = new TreeMap<>();

  private final VirtualTime time;
  private final SeededRandom random;
  private final SimStats stats;
  private final SwarmConfig swarm;

  private final Map<Way, SimFault> cut = new TreeMap<>();
  private final Map<Way, Long> lastArrival = new TreeMap<>();
  private boolean hostile;
  private int lossPerMille;

  SimNetwork(VirtualTime time, SeededRandom random, SimStats stats, SwarmConfig swarm) {
    this.time = time;
    this.random = random;
    this.stats = stats;
    this.swarm = swarm;
  }

  /**
   * Starts to delay, duplicate and lose messages, with a random loss rate up to {@code
   * lossPerMilleMax}.
   */
  void setHostile(int lossPerMilleMax) {
    hostile = true;
    lossPerMille = random.nextInt(lossPerMilleMax);
  }

  /** Ends all faults. */
  public void endFaults() {
    hostile = false;
    lossPerMille = 0;
    cut.clear();
  }

  /** Replaces the present partition by a random one, or by none. */
  void partition(Set<Long> members) {
    cut.clear();
    Set<Long> side = new TreeSet<>();
    for (long member : members) {
      if (random.chance(400)) {
        side.add(member);
      }
    }
    switch (random.nextInt(4)) {
      case 0 -> cutBetween(members, side, SimFault.PARTITION, true, -1);
      case 1 -> cutBetween(members, side, SimFault.ONE_WAY, false, -1);
      case 2 -> {
        // One member stays connected to both sides.
        long bridge = members.stream().skip(random.nextInt(members.size())).findFirst().orElse(-1L);
        cutBetween(members, side, SimFault.BRIDGE, true, bridge);
      }
      default -> {}
    }
  }

  /** Isolates one member from all others, except for a random few. */
  void isolate(long member, Set<Long> members, int keptPerMille) {
    cut.clear();
    for (long other : members) {
      if (other != member && !random.chance(keptPerMille)) {
        cut.put(new Way(member, other), SimFault.LEADER_CUT);
        cut.put(new Way(other, member), SimFault.LEADER_CUT);
      }
    }
  }

  /** Isolates the members of {@code side} from all others. */
  public void isolate(Set<Long> side, Set<Long> members) {
    cut.clear();
    cutBetween(members, side, SimFault.LEADER_CUT, true, -1);
  }

  private void cutBetween(
      Set<Long> members, Set<Long> side, SimFault fault, boolean bothWays, long bridge) {
    for (long from : members) {
      for (long to : members) {
        boolean crosses = side.contains(from) && !side.contains(to);
        if (crosses && from != bridge && to != bridge) {
          cut.put(new Way(from, to), fault);
          if (bothWays) {
            cut.put(new Way(to, from), fault);
          }
        }
      }
    }
  }

  /** Sends {@code m}, which may be lost. */
  public void send(Message m, Consumer<Message> receive) {
    Way way = new Way(m.from(), m.to());
    SimFault severed = cut.get(way);
    if (severed != null) {
      stats.count(severed);
      return;
    }
    if (random.chance(lossPerMille)) {
      stats.count(SimFault.LOSS);
      return;
    }
    long delay = DELAY_MIN + random.nextInt(swarm.delayMicros()) * VirtualTime.MICROS;
    if (hostile && random.chance(10)) {
      delay += random.nextInt(LONG_DELAY_MILLIS) * VirtualTime.MILLIS;
      stats.count(SimFault.DELAY);
    }
    long arrival = time.now() + delay;
    Long last = lastArrival.get(way);
    if (last != null && arrival < last) {
      stats.count(SimFault.REORDER);
    } else {
      lastArrival.put(way, arrival);
    }
    time.after(delay, () -> receive.accept(m));
    if (hostile && !(m instanceof Message.Propose) && random.chance(20)) {
      stats.count(SimFault.DUPLICATE);
      time.after(
          delay + random.nextInt(swarm.delayMicros()) * VirtualTime.MICROS,
          () -> receive.accept(m));
    }
  }

  /** Runs {@code what} when a request or response of {@code from} arrives, if it does. */
  public void carry(long from, long to, Runnable what) {
    SimFault severed = cut.get(new Way(from, to));
    if (severed != null) {
      stats.count(severed);
    } else if (random.chance(lossPerMille / CARRIED_LOSS_DIVISOR)) {
      stats.count(SimFault.LOSS);
    } else {
      time.after(DELAY_MIN + random.nextInt(swarm.delayMicros()) * VirtualTime.MICROS, what);
    }
  }

  /** Whether no connection can be opened between two members. */
  public boolean isCut(long one, long other) {
    return cut.containsKey(new Way(one, other)) || cut.containsKey(new Way(other, one));
  }
}
