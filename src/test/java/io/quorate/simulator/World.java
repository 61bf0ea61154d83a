package io.quorate.simulator;

import io.quorate.base.SeededRandom;
import io.quorate.simulator.check.InvariantChecker;

/** The objects that all members and clients of a run share. */
public record World(
    VirtualTime time,
    SeededRandom random,
    SimStats stats,
    InvariantChecker invariants,
    SimNetwork network,
    SwarmConfig swarm) {
  /** The world of a run, without members. */
  public static World of(long seed, Workload workload) {
    VirtualTime time = new VirtualTime();
    SeededRandom random = new SeededRandom(seed);
    SimStats stats = new SimStats();
    SwarmConfig swarm = new SwarmConfig(workload, random);
    InvariantChecker invariants = new InvariantChecker(stats, time, swarm);
    return new World(
        time, random, stats, invariants, new SimNetwork(time, random, stats, swarm), swarm);
  }
}
