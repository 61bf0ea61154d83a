package io.quorate.simulator;

import java.util.Optional;
import java.util.function.LongFunction;

/**
 * Runs a seed, and returns its violation. It runs in its own class loader, so it takes and
 * implements only types of the JDK.
 */
public record SeededRun(String workload, int members) implements LongFunction<Optional<String>> {
  @Override
  public Optional<String> apply(long seed) {
    try {
      new Simulation(seed, members, Workload.valueOf(workload)).run(Simulation.SECONDS);
      return Optional.empty();
    } catch (AssertionError | RuntimeException e) {
      return e.toString().lines().findFirst();
    }
  }
}
