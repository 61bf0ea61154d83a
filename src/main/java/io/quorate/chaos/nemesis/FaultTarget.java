package io.quorate.chaos.nemesis;

import io.quorate.chaos.cluster.MemberEndpoint;
import java.util.List;
import java.util.Set;

/** A cluster that the nemesis injects faults into. */
public abstract sealed class FaultTarget permits LocalFaultTarget, ExternalFaultTarget {
  /** Returns the current members. */
  public abstract List<MemberEndpoint> members();

  /** Returns the names of the members that must stay learners. */
  Set<String> replicas() {
    return Set.of();
  }

  /** Returns the injector of a supported kind of fault. */
  abstract FaultInjector injector(Kind kind);
}
