package io.quorate.simulator.member;

import io.quorate.simulator.VirtualTime;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A process in virtual time: it can end, pause, and have a clock that is too fast or too slow.
 * Tasks of one incarnation never run in the next one.
 */
public final class SimProcess {
  private static final int HELD_MAX = 5_000;

  private final VirtualTime time;
  private final Runnable settle;
  private final Deque<Runnable> held = new ArrayDeque<>();
  private long incarnation;
  private boolean up;
  private boolean paused;
  private boolean tickHeld;
  private double drift = 1;
  private double clockNanos;
  private long clockSince;

  /** A process that runs {@code settle} after each of its tasks. */
  SimProcess(VirtualTime time, Runnable settle) {
    this.time = time;
    this.settle = settle;
  }

  public boolean isUp() {
    return up;
  }

  public boolean isPaused() {
    return paused;
  }

  public void start() {
    up = true;
    incarnation++;
  }

  void end() {
    up = false;
    incarnation++;
    paused = false;
    tickHeld = false;
    held.clear();
  }

  public void pause(boolean now) {
    if (up && paused != now) {
      paused = now;
      if (!now) {
        Deque<Runnable> waiting = new ArrayDeque<>(held);
        held.clear();
        tickHeld = false;
        waiting.forEach(this::run);
      }
    }
  }

  /** Makes each second of this process's clock last {@code factor} seconds of virtual time. */
  public void setDrift(double factor) {
    clockNanos = exactNanos();
    clockSince = time.now();
    drift = factor;
  }

  /** The time of its clock, in nanoseconds. */
  long nanos() {
    return (long) exactNanos();
  }

  private double exactNanos() {
    return clockNanos + (time.now() - clockSince) / drift;
  }

  /** Runs {@code what} now, or after a pause; never if the process is down. */
  public void run(Runnable what) {
    if (!up) {
      return;
    }
    if (paused) {
      if (held.size() < HELD_MAX) {
        held.add(what);
      }
      return;
    }
    what.run();
    if (up) {
      settle.run();
    }
  }

  /** Runs {@code what} later, if the process has not ended by then. */
  void later(long nanos, Runnable what) {
    long now = incarnation;
    time.after(
        nanos,
        () -> {
          if (incarnation == now) {
            run(what);
          }
        });
  }

  /** Runs {@code what} at each tick until the process ends; a pause delays a single tick. */
  void tick(long nanos, Runnable what) {
    long now = incarnation;
    time.after(
        (long) (nanos * drift),
        () -> {
          if (incarnation == now) {
            if (!paused || !tickHeld) {
              tickHeld = paused;
              run(what);
            }
            tick(nanos, what);
          }
        });
  }
}
