package io.quorate.server;

import io.quorate.net.grpc.HttpRoutes;
import io.quorate.node.config.StartException;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.log.Progress;
import io.quorate.platform.threads.Daemons;
import io.quorate.server.ops.http.StartingHealth;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Follows the {@link Progress} of a member until it is ready, so that neither a probe nor systemd
 * ends a start that is only slow. It logs the progress, extends the service manager's time-out, and
 * answers probes until the member binds its own ports. A short start sees nothing of this.
 *
 * <p>It counts ticks instead of time, so a pause of the process is no standstill. Thread-safe.
 */
final class StartMonitor implements AutoCloseable {
  private static final Duration TICK = Duration.ofSeconds(1);

  /** How long work has lasted when the ports open, which takes about a second of CPU time. */
  static final int OPEN_TICKS = 3;

  private static final int LOG_TICKS = (int) Progress.INTERVAL.dividedBy(TICK);

  /** A start is stuck after so long without progress. */
  static final int STUCK_TICKS = (int) Progress.STUCK_AFTER.dividedBy(TICK);

  private static final Logger LOG = FieldLogger.of(StartMonitor.class);

  /** The ports for probes. */
  interface Ports {
    void open(HttpRoutes routes) throws IOException, StartException;

    /** Returns when the addresses are free. Also follows a failure of {@link #open}. */
    void close();
  }

  private enum State {
    WATCHING,
    ANSWERING,
    /** The member has bound its own ports. */
    RELEASED,
    CLOSED
  }

  private final Progress work;
  private final Ports ports;
  private final Consumer<Duration> extendTimeout;
  private State state = State.WATCHING;
  private Progress.Sample last;
  private long nextLogTick = OPEN_TICKS;

  /** The ticks since the first work. */
  private long ticks;

  private volatile long idleTicks;

  StartMonitor(Progress work, Ports ports, Consumer<Duration> extendTimeout) {
    this.work = work;
    this.ports = ports;
    this.extendTimeout = extendTimeout;
    this.last = work.sample();
  }

  /** Ticks on a thread of its own until it is closed. */
  void start() {
    Daemons.start(
        "quorate-start",
        () -> {
          do {
            LockSupport.parkNanos(TICK.toNanos());
          } while (tick());
        });
  }

  /** Returns whether more ticks are due. */
  synchronized boolean tick() {
    Progress.Sample now = work.sample();
    if (state == State.CLOSED || (ticks == 0 && now.equals(last))) {
      return state != State.CLOSED;
    }
    ticks++;
    idleTicks = now.equals(last) ? idleTicks + 1 : 0;
    boolean hasAdvanced = now.steps() != last.steps();
    last = now;
    if (hasAdvanced) {
      extendTimeout.accept(Progress.STUCK_AFTER);
    }
    if (ticks >= OPEN_TICKS && idleTicks == 0 && state == State.WATCHING) {
      openPorts();
    }
    // After the ports have opened, so that whoever reads this line can probe them.
    if (hasAdvanced && ticks >= nextLogTick && now.task() != null) {
      nextLogTick = ticks + LOG_TICKS;
      LOG.atInfo().addKeyValue("progress", String.valueOf(now.task())).log("still starting");
    }
    // Later the member may wait for a quorum, and logs that itself.
    if (idleTicks == STUCK_TICKS && state != State.RELEASED) {
      LOG.atWarn()
          .addKeyValue("progress", String.valueOf(now.task()))
          .log("the start makes no progress");
    }
    return true;
  }

  private void openPorts() {
    state = State.ANSWERING;
    try {
      ports.open(new StartingHealth(() -> idleTicks >= STUCK_TICKS));
    } catch (IOException | StartException | RuntimeException e) {
      LOG.atWarn()
          .addKeyValue("error", e.getMessage())
          .log("cannot answer probes during the start");
    }
  }

  /** Frees the addresses for the member, or keeps them free. Blocks. */
  synchronized void releasePorts() {
    if (state == State.ANSWERING) {
      ports.close();
    }
    state = state == State.CLOSED ? state : State.RELEASED;
  }

  @Override
  public synchronized void close() {
    releasePorts();
    state = State.CLOSED;
  }
}
