package io.quorate.chaos.nemesis;

import io.quorate.chaos.cluster.MemberProcess;
import io.quorate.chaos.nemesis.FaultInjector.ActiveFault;
import io.quorate.chaos.nemesis.FaultInjector.Evidence;
import java.io.IOException;
import java.net.URI;
import java.net.URLConnection;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** Faults of processes, power and clocks. */
final class ProcessFaults {
  private static final int CLOCK_SECONDS_MIN = 30;
  private static final int CLOCK_SECONDS_MORE = 86_400;
  private static final Duration CLOCK_SEEN_WITHIN = Duration.ofSeconds(10);
  private static final long CLOCK_MILLIS_OFF_MAX = 10_000;
  private static final int HTTP_MILLIS_MAX = 2_000;

  private ProcessFaults() {}

  static ActiveFault kill(FaultContext context, Random random, Duration duration)
      throws IOException {
    return killed(context, List.of(context.follower(random)));
  }

  static ActiveFault killLeader(FaultContext context, Random random, Duration duration)
      throws IOException {
    return killed(context, List.of(context.leader(random)));
  }

  static ActiveFault killMajority(FaultContext context, Random random, Duration duration)
      throws IOException {
    List<MemberProcess> members = context.shuffled(random);
    return killed(context, members.subList(0, members.size() / 2 + 1));
  }

  private static ActiveFault killed(FaultContext context, List<MemberProcess> members)
      throws IOException {
    List<Long> pids = members.stream().map(MemberProcess::pid).toList();
    for (MemberProcess each : members) {
      each.kill();
    }
    boolean areGone = members.stream().noneMatch(MemberProcess::isAlive);
    return new ActiveFault(
        names(members),
        () -> {
          context.cluster().start(members);
          return Evidence.of(areGone, "pid " + pids + " gone, now " + pids(members));
        });
  }

  /**
   * Restarts all members as a rolling upgrade does: each one serves again before the next one
   * stops.
   */
  static ActiveFault restart(FaultContext context, Random random, Duration duration)
      throws IOException {
    List<MemberProcess> members = context.shuffled(random);
    List<Long> pids = pids(members);
    for (MemberProcess each : members) {
      each.terminate();
      context.cluster().start(List.of(each));
    }
    return new ActiveFault(
        names(members),
        () -> {
          List<Long> now = pids(members);
          boolean areOthers = now.stream().noneMatch(pids::contains);
          return Evidence.of(areOthers, "pid " + pids + " stopped, now " + now);
        });
  }

  private static List<Long> pids(List<MemberProcess> members) {
    return members.stream().map(MemberProcess::pid).toList();
  }

  private static List<String> names(List<MemberProcess> members) {
    return members.stream().map(MemberProcess::name).toList();
  }

  static ActiveFault pause(FaultContext context, Random random, Duration duration)
      throws IOException {
    return paused(context.follower(random));
  }

  static ActiveFault pauseLeader(FaultContext context, Random random, Duration duration)
      throws IOException {
    return paused(context.leader(random));
  }

  private static ActiveFault paused(MemberProcess member) throws IOException {
    member.pause();
    return new ActiveFault(
        List.of(member.name()),
        () -> {
          boolean wasPaused = member.isPaused();
          member.resume();
          return Evidence.of(
              wasPaused, "pid " + member.pid() + (wasPaused ? " was paused" : " kept running"));
        });
  }

  static ActiveFault powerCut(FaultContext context, Random random, Duration duration)
      throws IOException, InterruptedException {
    List<MemberProcess> members = context.cluster().members();
    List<Long> pids = pids(members);
    context.cluster().cutPower(members);
    boolean areGone = members.stream().noneMatch(MemberProcess::isAlive);
    return new ActiveFault(
        names(members),
        () -> {
          context.cluster().start(members);
          return Evidence.of(
              areGone, "pid " + pids + " gone with their disks, now " + pids(members));
        });
  }

  /** Moves the wall clock by at least 30 s, so that code which depends on it fails visibly. */
  static ActiveFault clock(FaultContext context, Random random, Duration duration)
      throws IOException {
    MemberProcess member = context.any(random);
    long seconds = (long) CLOCK_SECONDS_MIN + random.nextInt(CLOCK_SECONDS_MORE);
    Duration step = Duration.ofSeconds(random.nextBoolean() ? seconds : -seconds);
    member.clock().step(step);
    return new ActiveFault(
        List.of(member.name()),
        () -> {
          boolean isSeen = context.await(CLOCK_SEEN_WITHIN, () -> hasStepped(member, step));
          member.clock().step(Duration.ZERO);
          return Evidence.of(
              isSeen,
              "%s by %d s, %s by the date of its answers"
                  .formatted(member.name(), step.toSeconds(), isSeen ? "seen" : "not seen"));
        });
  }

  /** Returns whether the date in HTTP responses of the member is off by {@code step}. */
  private static boolean hasStepped(MemberProcess member, Duration step) {
    try {
      URLConnection asked =
          URI.create(member.directEndpoint() + "/health").toURL().openConnection();
      asked.setConnectTimeout(HTTP_MILLIS_MAX);
      asked.setReadTimeout(HTTP_MILLIS_MAX);
      long ahead = asked.getDate() - System.currentTimeMillis();
      return asked.getDate() != 0 && Math.abs(ahead - step.toMillis()) < CLOCK_MILLIS_OFF_MAX;
    } catch (IOException silent) {
      return false;
    }
  }
}
