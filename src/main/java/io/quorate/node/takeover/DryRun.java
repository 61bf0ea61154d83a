package io.quorate.node.takeover;

import io.quorate.base.SafeText;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.net.tls.TlsContext;
import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDirLayout;
import io.quorate.node.datadir.MemberIdentity;
import io.quorate.node.datadir.TakeoverDir;
import io.quorate.node.etcdformat.EtcdState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * Reports beside a running etcd whether a {@link Takeover} would succeed: the result of its {@link
 * Inspection}, and whether the other members are ready for it. Not thread-safe; blocks.
 */
public final class DryRun {
  private final List<String> facts = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final List<String> unknown = new ArrayList<>();
  private final List<String> obstacles = new ArrayList<>();

  /** Adds an obstacle, in one line with its remedy. */
  public void addObstacle(String obstacle) {
    obstacles.add(obstacle);
  }

  /** Adds something that does not prevent the takeover. */
  public void addWarning(String warning) {
    warnings.add(warning);
  }

  /** Inspects the member and its cluster. */
  public void inspect(
      Takeover.Settings settings, List<Takeover.Check> ofFlags, Optional<StartLimit> limit) {
    Path root = settings.dataDir();
    try (TakeoverDir dir = new TakeoverDir(root, settings.walDir())) {
      if (DataDirLayout.isInitialized(root) || dir.isCommitted()) {
        obstacles.clear();
        obstacles.add(root + " already belongs to Quorate: start the member without --dry-run");
        return;
      }
      long begin = System.nanoTime();
      try (Inspection inspection = new Inspection(settings, dir, ofFlags, true)) {
        inspection.checkSize(() -> {});
        Duration reading = Duration.ofNanos(System.nanoTime() - begin);
        warnings.addAll(inspection.warnings());
        obstacles.addAll(inspection.obstacles());
        if (inspection.etcd().isPresent()) {
          EtcdState state = inspection.etcd().get().state();
          checkTime(describe(state, inspection, reading), limit);
          checkCluster(state, inspection.etcd().get().storeBytes(), settings);
        }
      }
    } catch (IOException e) {
      obstacles.add(Inspection.reason(e));
    }
  }

  /** Returns the expected downtime, in seconds. */
  private long describe(EtcdState state, Inspection inspection, Duration reading) {
    facts.add(
        "Cluster " + MemberIdentity.hex(state.clusterId()) + " at revision " + state.revision());
    for (ClusterMember member : state.members()) {
      facts.add(
          "  "
              + NextStep.name(member)
              + (member.learner() ? " (learner)" : "")
              + (member.id() == state.memberId() ? " (this member)" : ""));
    }
    inspection.spaces().forEach(space -> facts.add("Disk space: " + space));
    if (inspection.spaces().size() > 1) {
      facts.add("  If both are on one file system, the first amount suffices.");
    }
    Downtime downtime =
        new Downtime(reading, inspection.rows(), inspection.storeBytes(), state.members().size());
    Inspection.Space space = inspection.spaces().stream().findFirst().orElse(null);
    OptionalDouble measured =
        space == null || space.obstacle().isPresent()
            ? OptionalDouble.empty()
            : downtime.measureDisk(space.dir());
    measured.ifPresent(speed -> facts.add("Disk speed: " + Math.round(speed / 1e6) + " MB/s"));
    long seconds = downtime.seconds(measured.orElse(Downtime.ASSUMED_SPEED));
    facts.add(
        "Expected downtime: about "
            + seconds
            + " s, plus the time from stopping etcd to starting the last member");
    unknown.add(
        "the speed of the network"
            + (measured.isPresent() ? "" : " and the disk")
            + "; the estimate assumes "
            + Math.round(Downtime.ASSUMED_SPEED / 1e6)
            + " MB/s");
    unknown.add("how long the restart takes; a kubelet without its API needs about two minutes");
    unknown.add("the memory limit and the hooks of the service or pod");
    unknown.add("later changes, and the requests in flight if etcd does not stop gracefully");
    return seconds;
  }

  private void checkTime(long expectedSeconds, Optional<StartLimit> limit) {
    if (limit.isEmpty()) {
      unknown.add(
          "the time limit for the start: systemd's TimeoutStartSec, or the failureThreshold"
              + " of a startup probe that does not ask /livez");
      return;
    }
    facts.add("Time limit: " + limit.get().describe());
    limit.get().obstacle(expectedSeconds).ifPresent(obstacles::add);
  }

  private void checkCluster(EtcdState state, long etcdBytes, Takeover.Settings settings) {
    if (state.members().size() == 1) {
      return;
    }
    unknown.add("the flags, disks and heaps of the other members: run this command on each");
    String skipped = "whether the other members respond and have the same data, because ";
    if (state.isUnused()) {
      unknown.add(skipped + "etcd has not served from this directory");
    } else if (!RunningEtcd.canAsk(state)) {
      unknown.add(skipped + "they use Unix sockets");
    } else {
      try {
        TlsContext tls = settings.peers().open().tls();
        List<String> found = RunningEtcd.check(state, etcdBytes, tls, settings.overrides());
        obstacles.addAll(found);
        if (found.isEmpty()) {
          facts.add("All members respond, and their hashes are equal.");
        }
      } catch (StartException | IOException reportedByInspection) {
        unknown.add(skipped + "the peer certificates cannot be loaded");
      }
    }
  }

  /** Whether no obstacle was found. */
  public boolean isReady() {
    return obstacles.isEmpty();
  }

  /** The lines of the report. The last one is the verdict. */
  public List<String> report() {
    List<String> lines = new ArrayList<>(facts);
    addSection(lines, "Warnings:", warnings);
    addSection(
        lines,
        "Not checked:",
        facts.isEmpty() ? List.of("the data, the disk space and the other members") : unknown);
    addSection(lines, "Obstacles:", obstacles);
    lines.add("");
    lines.add(
        isReady()
            ? "This member is ready for the takeover. Nothing was changed."
            : "This member is NOT ready for the takeover. Nothing was changed.");
    return lines.stream().dropWhile(String::isEmpty).map(SafeText::escapeInvisible).toList();
  }

  private static void addSection(List<String> lines, String title, List<String> items) {
    if (!items.isEmpty()) {
      lines.add("");
      lines.add(title);
      items.stream().distinct().forEach(item -> lines.add("  - " + item));
    }
  }
}
