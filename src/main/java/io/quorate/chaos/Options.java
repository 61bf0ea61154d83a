package io.quorate.chaos;

import io.quorate.chaos.nemesis.Kind;
import io.quorate.chaos.workload.GrammarClients;
import io.quorate.chaos.workload.Workload;
import io.quorate.chaos.workload.WorkloadRunner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The options of a run.
 *
 * @param target the cluster to test
 * @param time how long to inject faults
 * @param rounds how often to inject each fault at least, even if that takes longer than the time
 * @param seed the seed of all random choices
 * @param faults the kinds of faults, at least one
 * @param load the load of the clients
 */
record Options(Target target, Duration time, int rounds, long seed, List<Kind> faults, Load load) {
  /** The largest number of rounds. */
  static final int ROUNDS_MAX = 1_000;

  /** The largest total rate of all clients, in operations per second. */
  static final int RATE_MAX = 100_000;

  /**
   * The load of the clients.
   *
   * @param workloads the workloads; none stands for {@code grammar}, which runs alone
   * @param clients the number of clients of each workload
   * @param rate the largest total rate of all clients, in operations per second
   */
  record Load(List<Workload.Kind> workloads, int clients, int rate) {
    Load {
      workloads = List.copyOf(workloads);
      check("--clients", clients, WorkloadRunner.CLIENTS_MAX);
      check("--rate", rate, RATE_MAX);
    }

    boolean isGrammar() {
      return workloads.isEmpty();
    }
  }

  Options {
    faults = List.copyOf(faults);
    if (time.isNegative() || time.isZero()) {
      throw new IllegalArgumentException("--time must be positive, not " + time);
    }
    if (load.isGrammar() && target instanceof Target.External) {
      throw new IllegalArgumentException(
          "--workloads grammar enables authentication, so it cannot be used with --endpoints");
    }
    if (rounds < 0 || rounds > ROUNDS_MAX) {
      throw new IllegalArgumentException("--rounds must be 0 to " + ROUNDS_MAX + ", not " + rounds);
    }
  }

  private static void check(String flag, int value, int max) {
    if (value < 1 || value > max) {
      throw new IllegalArgumentException(flag + " is 1 to " + max + ", not " + value);
    }
  }

  WorkloadRunner.Settings workloadSettings() {
    return new WorkloadRunner.Settings(load.workloads(), load.clients(), load.rate(), seed);
  }

  /** Returns the flags that repeat this run. */
  Map<String, String> toFlags() {
    Map<String, String> text = new LinkedHashMap<>(target.toFlags());
    text.put("--time", time.toSeconds() + "s");
    text.put("--rounds", Integer.toString(rounds));
    text.put("--seed", Long.toString(seed));
    text.put("--faults", String.join(",", faults.stream().map(Kind::label).toList()));
    text.put(
        "--workloads",
        load.isGrammar()
            ? GrammarClients.NAME
            : String.join(",", load.workloads().stream().map(Workload.Kind::label).toList()));
    text.put("--clients", Integer.toString(load.clients()));
    text.put("--rate", Integer.toString(load.rate()));
    return text;
  }

  /** Returns the arguments of the command line for these flags. */
  static List<String> arguments(Map<String, String> text) {
    List<String> arguments = new ArrayList<>();
    text.forEach((flag, value) -> arguments.add(flag + "=" + value));
    return arguments;
  }
}
