package io.quorate.chaos;

import io.quorate.chaos.nemesis.FaultTarget;
import io.quorate.chaos.nemesis.Kind;
import io.quorate.chaos.workload.HistoryRecorder;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * The cluster that a run tests: one that the harness starts, or an external one. Not thread-safe.
 */
interface ClusterUnderTest extends AutoCloseable {
  /** Returns a description for people. */
  String title();

  /** Returns the names of the members at the beginning. */
  List<String> memberNames();

  /** Returns the requested faults that this cluster supports. */
  List<Kind> possibleFaults();

  /**
   * Starts the members, or checks an external cluster.
   *
   * @throws IOException if the cluster cannot be tested
   */
  void prepare() throws IOException;

  /** Returns the client URL of each member by name, once it is prepared. */
  Map<String, String> endpoints();

  /** Returns what the nemesis injects faults into, once it is prepared. */
  FaultTarget faultTarget();

  /** Returns the members with a part of their own. */
  default Sites sites() {
    return Sites.NONE;
  }

  /** Whether the members are known to be etcd's. */
  default boolean isEtcd() {
    return false;
  }

  /** Records what the members have logged since the last call, if the harness has their logs. */
  default void readLogs(HistoryRecorder recorder) throws IOException {}

  /** Stops what the harness has started. */
  @Override
  void close() throws IOException;
}
