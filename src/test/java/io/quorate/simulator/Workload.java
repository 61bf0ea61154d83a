package io.quorate.simulator;

/** What the clients of a run send, and which faults they meet. */
public enum Workload {
  /** Small requests without logins and dense faults, for rare orders of elections and crashes. */
  CONSENSUS,
  /** Generated requests with logins, entries that pause, defragmentation, and fewer faults. */
  API,
  /** Like {@link #CONSENSUS}, with a read replica, and a new leader priority at each start. */
  SITES,
  /** One trouble at a time under a load that never pauses; see {@link SimWaits}. */
  WAITS,
  /** A fault that needs a particular history; see {@link SimDisasters}. */
  DISASTERS,
  /** Like {@link #CONSENSUS} without leases, and with only the faults that cause elections. */
  ELECTIONS,
  /** Disks return to earlier states; see {@link SimRollbacks}. */
  ROLLBACKS,
  /** Defragmentations meet other features; see {@link SimErasures}. */
  ERASURES,
  /** Programs use the recipes of the Java client; see {@link SimRecipes}. */
  RECIPES,
  /** A resource of Kubernetes fills the quota; see {@link SimFloods}. */
  FLOODS;

  /** Whether the {@link SimNemesis} and the {@link SimOperator} run. */
  boolean hasNemesis() {
    return switch (this) {
      case CONSENSUS, API, SITES, ELECTIONS -> true;
      case WAITS, DISASTERS, ROLLBACKS, ERASURES, RECIPES, FLOODS -> false;
    };
  }
}
