package io.quorate.tools.console;

import io.quorate.platform.threads.Daemons;
import io.quorate.tools.console.Failure.Code;
import io.quorate.tools.console.Sample.Down;
import io.quorate.tools.console.Sample.Up;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Samples the cluster in the background, so that a member that is down delays no request of the
 * page. Thread-safe.
 */
final class Monitor implements AutoCloseable {
  static final Duration INTERVAL = Duration.ofSeconds(2);

  /** A console that nobody looks at for this long leaves the members alone. */
  private static final Duration UNSEEN_MAX = INTERVAL.multipliedBy(Timeline.POINTS_MAX);

  /** The pause after the cluster has refused the login, which it may log each time. */
  private static final Duration LOGIN_PAUSE = Duration.ofSeconds(30);

  private final Login login;
  private final Sampler sampler;
  private final Timeline timeline = new Timeline();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Daemons.named("console-monitor"));
  private volatile long seenNanos = System.nanoTime();
  private volatile @Nullable TimedSample latest;

  /** A sample, the connections that took it, and when. */
  private record TimedSample(Sample sample, Cluster cluster, long nanos) {}

  Monitor(Login login, Workers workers) {
    this.login = login;
    this.sampler = new Sampler(workers);
  }

  void start() {
    var _ = timer.scheduleWithFixedDelay(this::tick, 0, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void tick() {
    TimedSample last = latest;
    boolean isRefused =
        last != null
            && last.sample().problem().filter(why -> why.code() == Code.LOGIN).isPresent()
            && !isOlder(last.nanos(), LOGIN_PAUSE);
    try {
      if (!isRefused && !isOlder(seenNanos, UNSEEN_MAX)) {
        refresh();
      }
    } catch (RuntimeException e) {
      // The timer goes on. The next request takes a sample itself, and reports what fails.
      latest = null;
    }
  }

  private static boolean isOlder(long nanos, Duration than) {
    return System.nanoTime() - nanos > than.toNanos();
  }

  /** Takes a sample now. */
  synchronized Sample refresh() {
    Cluster cluster = login.cluster();
    Sample sample = sampler.sample(cluster);
    // A login has ended the calls, which says nothing about the members.
    if (!cluster.isClosed()) {
      timeline.add(sample);
      latest = new TimedSample(sample, cluster, System.nanoTime());
    }
    return sample;
  }

  /** The latest sample. Waits for one at the start, after a login, and after a pause. */
  Sample latest() {
    if (isOlder(seenNanos, UNSEEN_MAX)) {
      latest = null;
    }
    seenNanos = System.nanoTime();
    TimedSample last = latest;
    return last != null && !last.cluster().isClosed() ? last.sample() : next();
  }

  private synchronized Sample next() {
    TimedSample last = latest;
    return last != null && !last.cluster().isClosed() ? last.sample() : refresh();
  }

  Timeline timeline() {
    return timeline;
  }

  /** Finds a member in a sample, or throws why it cannot be called. */
  static Up member(Sample sample, long id) {
    for (Sample.MemberSample seen : sample.members()) {
      if (seen.member().getID() == id) {
        if (seen instanceof Down down) {
          throw down.why();
        }
        return (Up) seen;
      }
    }
    throw sample
        .problem()
        .orElse(new Failure(Code.NOT_FOUND, "there is no member " + Long.toHexString(id)));
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
