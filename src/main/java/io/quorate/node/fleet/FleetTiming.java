package io.quorate.node.fleet;

import static java.util.Map.entry;

import java.time.Duration;
import java.util.Map;

/**
 * The intervals and time-outs of the fleet; all follow from one. They are long because nothing is
 * urgent, and because rarely executed code is never well compiled: each message costs a millisecond
 * of a core.
 *
 * @param reportInterval how often a member sends its report while that changes; in milliseconds,
 *     more than 0
 */
record FleetTiming(Duration reportInterval) {
  static final FleetTiming DEFAULT = new FleetTiming(Duration.ofSeconds(5));

  /** The most checks for which a busy member defers the start, which takes seconds of CPU time. */
  static final int BUSY_CHECKS_MAX = 96;

  /** The delay between the member being ready and the start of its fleet: clients come first. */
  Duration startDelay() {
    return reportInterval;
  }

  /** How often the actor examines Raft, Pekko Cluster and the reports. */
  Duration checkInterval() {
    return reportInterval.dividedBy(4);
  }

  /** How often a report is repeated while nothing changes. */
  Duration repeatInterval() {
    return reportInterval.multipliedBy(3);
  }

  /** How long a member counts as live after its last report. */
  Duration livenessTimeout() {
    return reportInterval.multipliedBy(7);
  }

  /**
   * How long members wait for the fleet of the leader before they form one around another member.
   */
  Duration leaderWait() {
    return reportInterval.multipliedBy(3);
  }

  /** How often a member that is not live is asked for its port. */
  Duration portQueryInterval() {
    return reportInterval.multipliedBy(2);
  }

  /** How long a member must have been in the wrong Pekko cluster before its fleet restarts. */
  Duration misplacedTimeout() {
    return reportInterval.multipliedBy(8);
  }

  /** The matching settings of Pekko Cluster. */
  Map<String, Object> settings() {
    // Pekko gossips three times as often while a change spreads.
    Duration gossipInterval = reportInterval.multipliedBy(2);
    return Map.ofEntries(
        entry("pekko.cluster.gossip-interval", gossipInterval),
        entry("pekko.cluster.leader-actions-interval", reportInterval),
        entry("pekko.cluster.unreachable-nodes-reaper-interval", gossipInterval),
        entry("pekko.cluster.seed-node-timeout", reportInterval.multipliedBy(2)),
        entry("pekko.cluster.retry-unsuccessful-join-after", reportInterval.multipliedBy(2)),
        entry("pekko.cluster.allow-weakly-up-members", reportInterval),
        // Raft's connections notice a dead member at once.
        entry("pekko.cluster.failure-detector.heartbeat-interval", repeatInterval()),
        // A pause of the garbage collector or of the machine is no failure.
        entry(
            "pekko.cluster.failure-detector.acceptable-heartbeat-pause",
            reportInterval.multipliedBy(3)),
        // The interval of attempts to reach a member that is down.
        entry("pekko.remote.artery.advanced.outbound-restart-backoff", reportInterval),
        // Otherwise the first message after a pause costs a handshake. After a restart Pekko does
        // one anyway.
        entry(
            "pekko.remote.artery.advanced.inject-handshake-interval",
            reportInterval.multipliedBy(12)));
  }
}
