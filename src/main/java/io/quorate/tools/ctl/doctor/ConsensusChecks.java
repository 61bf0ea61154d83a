package io.quorate.tools.ctl.doctor;

import static io.quorate.tools.ctl.doctor.Diagnosis.span;

import io.quorate.tools.ctl.doctor.Facts.Probe;
import io.quorate.tools.ctl.doctor.Roster.Down;
import io.quorate.tools.ctl.doctor.Roster.Up;
import io.quorate.tools.ctl.session.MemberMetrics.Sample;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Whether the members are there, have a leader and keep up with it. */
record ConsensusChecks(Facts facts, Roster roster, Findings findings) {
  private static final int RECENT_START_SECONDS_MAX = 600;
  private static final int RESTARTS_MIN = 3;
  private static final int LEADER_CHANGES_MAX = 5;
  private static final int LEADER_CHANGES_SECONDS = 900;
  private static final String LEADER_CHANGES = "etcd_server_leader_changes_seen_total";

  void run() {
    checkAccess();
    roster.down().forEach(this::reportDown);
    if (roster.up().stream().noneMatch(member -> member.last().hasLeader())) {
      reportNoLeader();
    } else {
      roster.up().forEach(this::checkFollows);
    }
    roster.up().forEach(this::checkPeerUrls);
    roster.up().forEach(this::checkRestarts);
    roster.up().forEach(this::checkLeaderChanges);
  }

  private void checkAccess() {
    if (facts.members().value().isEmpty()) {
      findings.skip("other members", "there is no member list; name all of them in --endpoints");
    }
    for (Probe probe : facts.probes()) {
      if (probe.last().isDenied() && !roster.nonMembers().contains(probe)) {
        findings.problem(
            Fault.NO_ACCESS,
            probe.endpoint() + " denies access: " + probe.last().status().reason(),
            "Run the doctor with the --user and password of a user, or with a --cert and --key"
                + " that members accept.");
      }
    }
    for (Probe probe : roster.nonMembers()) {
      findings.problem(
          Fault.DIFFERENT_CLUSTERS,
          probe.endpoint() + " is not a member of the cluster that is shown above",
          "Correct --endpoints. If it should be a member, it was removed or has formed its own"
              + " cluster: keep clients away from it.");
    }
  }

  private void reportDown(Down member) {
    findings.problem(
        Fault.MEMBER_DOWN,
        member.name() + " is down or cut off" + lastReport(member.id()) + ": " + member.why(),
        roster.isLinked(member.id())
            ? "Others are still connected to it. Restart it if it hangs. If it only cannot be"
                + " reached from here, name its address in --endpoints."
            : "Check that its process runs and can be reached, read the end of its log, and start"
                + " it. Replace it only if its data is lost.");
  }

  /** What {@code /fleet} knows; an object of that page has no nested one before the age. */
  private String lastReport(String id) {
    Pattern age = Pattern.compile("\"id\":\"" + Pattern.quote(id) + "\"[^{}]*\"age_ms\":(\\d+)");
    return roster.up().stream()
        .map(member -> age.matcher(member.probe().pages().getOrDefault(Probe.FLEET, "")))
        .filter(Matcher::find)
        .map(found -> Double.parseDouble(found.group(1)) / 1000)
        .min(Double::compare)
        .map(seconds -> " (its last report is " + span(seconds) + " old)")
        .orElse("");
  }

  private void reportNoLeader() {
    if (roster.up().isEmpty()) {
      findings.skip("the health of members", "no member has reported its state");
      if (facts.probes().stream().noneMatch(probe -> probe.last().isDenied())) {
        findings.problem(
            Fault.NO_LEADER,
            "no member responds",
            "Check --endpoints and the TLS flags. If they are right, start the members.");
      }
      return;
    }
    long present = roster.up().stream().filter(member -> !member.last().isLearner()).count();
    long voters = facts.voters();
    String count =
        voters == 0
            ? ""
            : "; %d of %d voters respond, and %d are needed"
                .formatted(present, voters, voters / 2 + 1);
    findings.problem(
        Fault.NO_LEADER,
        "no member that responds has a leader, so none serves writes" + count,
        voters > 0 && present > voters / 2
            ? "Enough members run. Check the network between their peer URLs, the peer"
                + " certificates and their logs."
            : "Start or reconnect the missing members, with their data. Force a new cluster only"
                + " if a majority is lost for good.");
    findings.skip("lag", "there is no leader");
  }

  private void checkFollows(Up member) {
    Reading reading = member.last();
    Optional<Up> leader = leaderBehind(member);
    if (leader.isPresent()) {
      findings.problem(
          Fault.DIFFERENT_CLUSTERS,
          "%s has no leader and has committed %.0f entries, but the leader %s only %.0f"
              .formatted(
                  member.name(),
                  reading.committed(),
                  leader.get().name(),
                  leader.get().last().committed()),
          "Delete nothing, and stop the clients. The others may have started with empty disks and"
              + " formed a new cluster, so that only this member has the old data. Read its log.");
      return;
    }
    if (reading.value("quorate_disk_full") > 0) {
      // That finding explains why it lags or has no leader.
      return;
    }
    if (!reading.hasLeader()) {
      findings.problem(
          Fault.MEMBER_ISOLATED,
          member.name() + " runs but has no leader, while others have one",
          "Check the network to and from its peer URL, its peer certificate and its log.");
      return;
    }
    if (reading.isQuarantined() || member.probe().last().isDenied()) {
      return;
    }
    // Under load, a member is always a little behind, but not behind the earlier reading.
    double committed = highestCommit(Up::first);
    String remedy =
        "A member that is gaining needs only time, and logs an estimate. If it is not gaining, or"
            + " gets one snapshot after another, check its disk, CPU and network, and its log.";
    if (reading.applied() < committed) {
      findings.problem(
          Fault.MEMBER_LAGGING,
          "%s is at least %.0f entries behind, and %s"
              .formatted(member.name(), committed - reading.applied(), trend(member)),
          remedy);
    } else if (member.probe().readFailure().isPresent()) {
      findings.problem(
          Fault.MEMBER_LAGGING,
          member.name() + " has a leader but serves no read: " + member.probe().readFailure().get(),
          remedy);
    }
  }

  private double highestCommit(Function<Up, Reading> reading) {
    return roster.up().stream()
        .filter(member -> leaderBehind(member).isEmpty())
        .mapToDouble(member -> reading.apply(member).committed())
        .max()
        .orElse(0);
  }

  private String trend(Up member) {
    ToDoubleFunction<String> snapshots =
        suffix ->
            member.last().samples("etcd_network_snapshot_receive_" + suffix).stream()
                .mapToDouble(Sample::value)
                .sum();
    if (snapshots.applyAsDouble("inflights_total") > 0) {
      double earlier = snapshots.applyAsDouble("success") + snapshots.applyAsDouble("failures");
      return "is receiving a snapshot"
          + (earlier > 0 ? " (transfer %.0f since it started)".formatted(earlier + 1) : "");
    }
    double applied = member.last().applied() - member.first().applied();
    double committed = highestCommit(Up::last) - highestCommit(Up::first);
    return applied > committed ? "is gaining" : "is not gaining";
  }

  private void checkPeerUrls(Up member) {
    for (Sample link : member.last().samples("quorate_peer_url_unreachable")) {
      if (link.value() > 0) {
        findings.problem(
            Fault.PEER_URL_UNREACHABLE,
            member.name() + " cannot dial " + withPeerUrls(link.label("Remote")),
            "They use the connections that the unreachable member dials, but two such members"
                + " cannot reach each other. Open its peer port, or correct its URL with \"member"
                + " update\".");
      }
    }
  }

  private String withPeerUrls(String id) {
    return facts.members().value().stream()
        .flatMap(list -> list.getMembersList().stream())
        .filter(peer -> Long.toHexString(peer.getID()).equals(id))
        .findFirst()
        .map(peer ->
            (peer.getName().isEmpty() ? id : peer.getName())
                + " at "
                + String.join(",", peer.getPeerURLsList()))
        .orElse(id);
  }

  /** A lasting leader has all that its cluster has committed, so this one leads another. */
  private Optional<Up> leaderBehind(Up member) {
    if (member.last().hasLeader()) {
      return Optional.empty();
    }
    return roster.up().stream()
        .filter(other -> other.first().isLeader() && other.last().isLeader())
        .filter(leader -> leader.last().committed() < member.first().committed())
        .findFirst();
  }

  /**
   * A member does not know how often it has started, but the others have lost it each time. One
   * that has lost it more often than the rest may have been cut off itself.
   */
  private void checkRestarts(Up member) {
    double uptime = member.last().uptimeSeconds();
    double losses =
        roster.up().stream()
            .filter(other -> other.last().uptimeSeconds() > uptime)
            .flatMap(o -> o.last().samples("etcd_network_disconnected_peers_total").stream())
            .filter(link -> link.label("Remote").equals(member.id()))
            .mapToDouble(Sample::value)
            .filter(count -> count > 0)
            .min()
            .orElse(0);
    if (uptime < RECENT_START_SECONDS_MAX && losses > 0) {
      findings.add(
          Fault.MEMBER_RESTARTING,
          losses >= RESTARTS_MIN,
          "%s started %s ago, and the others have lost it %s"
              .formatted(
                  member.name(), span(uptime), losses > 1 ? (long) losses + " times" : "once"),
          "Unless you restarted it, read its log before the start: look for a lack of memory, a"
              + " full disk or a failed liveness probe. A network fault also counts as a loss.");
    }
  }

  private void checkLeaderChanges(Up member) {
    // The first leader counts, too.
    double changes = member.last().value(LEADER_CHANGES) - 1;
    double uptime = member.last().uptimeSeconds();
    String remedy =
        "Look for slow disks, a busy processor or lost packets. Raise --election-timeout on all"
            + " members if the network is slow.";
    if (changes > LEADER_CHANGES_MAX * Math.max(1, uptime / LEADER_CHANGES_SECONDS)) {
      findings.problem(
          Fault.LEADER_CHANGES,
          "%s has seen %.0f leader changes in %s".formatted(member.name(), changes, span(uptime)),
          remedy);
    } else if (changes > 0 && member.growth(LEADER_CHANGES) > 0) {
      findings.advice(Fault.LEADER_CHANGES, "the leader has changed just now", remedy);
    }
  }
}
