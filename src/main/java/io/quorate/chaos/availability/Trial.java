package io.quorate.chaos.availability;

import io.quorate.chaos.cluster.MemberProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * What one fault has cost the client.
 *
 * @param badShare the share of calls that failed or were slow, from the fault until normal service
 * @param silence the longest time without a successful write, or without a successful read
 * @param recovery the time from healing to the start of the last bad call
 * @param hasHit whether the fault has had its effect, as far as a log can tell
 */
public record Trial(
    double badShare,
    Duration silence,
    Duration recovery,
    boolean keptLeases,
    boolean keptWatches,
    boolean hasHit) {
  /** The headings of {@link #toRow}. */
  public static final String HEADINGS = "   bad  silence  recovery  lease  watch ";

  private static final Duration WARM_UP = Duration.ofSeconds(1);

  /** Service is normal when no call has been bad for this long. */
  private static final Duration NORMAL = Duration.ofSeconds(2);

  private static final Duration RECOVERY_MAX = Duration.ofMinutes(2);
  private static final Duration WATCH_LAG_MAX = Duration.ofSeconds(10);
  private static final int LOG_BYTES_MAX = 16 << 20;

  /** Injects {@code outage} for {@code time}, heals it, and waits for normal service. */
  public static Trial run(TrialCluster cluster, Outage outage, Outage.Victim role, Duration time)
      throws IOException, InterruptedException {
    MemberProcess leader = cluster.awaitLeader();
    MemberProcess victim = role == Outage.Victim.LEADER ? leader : cluster.others(leader).get(0);
    Injection injection = new Injection(cluster, victim);
    injection.prepare(outage);
    Map<Path, Long> logOffsets = new HashMap<>();
    for (MemberProcess member : cluster.members()) {
      logOffsets.put(member.logFile(), Files.size(member.logFile()));
    }
    try (PlainClient client = cluster.connect(cluster.members())) {
      SteadyLoad load = new SteadyLoad(client, TrialCluster.MEMBERS);
      Thread.sleep(WARM_UP.toMillis());
      long begin = System.nanoTime();
      try (injection) {
        injection.begin(outage);
        TimeUnit.NANOSECONDS.sleep(begin + time.toNanos() - System.nanoTime());
      }
      long healed = System.nanoTime();
      cluster.launchStopped();
      CallLog calls = load.calls();
      // A member may do harm when it returns.
      TrialCluster.await(RECOVERY_MAX, () -> client.connected() == TrialCluster.MEMBERS);
      long back = System.nanoTime();
      TrialCluster.await(
          RECOVERY_MAX, () -> judged() - calls.lastBad(back, judged()) > NORMAL.toNanos());
      long end = judged();
      long normal = calls.lastBad(healed, end);
      long written = load.written();
      TrialCluster.await(WATCH_LAG_MAX, () -> load.hasLostWatch() || load.hasWatched(written));
      return new Trial(
          calls.badShare(begin, normal),
          calls.silence(begin, end),
          Duration.ofNanos(normal - healed),
          load.holdsLeases(),
          !load.hasLostWatch() && load.hasWatched(written),
          outage.showsIn(read(logOffsets)));
    }
  }

  /** Each call that began before this time is known to be good or bad. */
  private static long judged() {
    return System.nanoTime() - CallLog.SLOW.toNanos();
  }

  private static String read(Map<Path, Long> logOffsets) throws IOException {
    StringBuilder text = new StringBuilder();
    for (Map.Entry<Path, Long> log : logOffsets.entrySet()) {
      try (InputStream in = Files.newInputStream(log.getKey())) {
        in.skipNBytes(log.getValue());
        text.append(new String(in.readNBytes(LOG_BYTES_MAX), StandardCharsets.UTF_8));
      }
    }
    return text.toString();
  }

  /** The figures in the columns of {@link #HEADINGS}. A star marks a fault without evidence. */
  public String toRow() {
    return String.format(
        Locale.ROOT,
        "%5.1f%% %6.1f s %7.1f s  %5s  %5s%s",
        100 * badShare,
        silence.toMillis() / 1e3,
        recovery.toMillis() / 1e3,
        keptLeases ? "kept" : "lost",
        keptWatches ? "kept" : "lost",
        hasHit ? " " : "*");
  }
}
