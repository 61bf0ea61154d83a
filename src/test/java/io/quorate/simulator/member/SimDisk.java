package io.quorate.simulator.member;

import io.quorate.base.SeededRandom;
import io.quorate.simulator.SimFault;
import io.quorate.simulator.SimStats;
import io.quorate.simulator.SwarmConfig;
import io.quorate.simulator.VirtualTime;
import io.quorate.storage.journal.SimJournal;
import org.jspecify.annotations.Nullable;

/**
 * The disk of a log. It runs one write at a time; if the process ends during a write, the disk has
 * all, nothing or a part of it. A process whose sync fails ends, too.
 */
public final class SimDisk {
  private static final long LATENCY_MIN = 50 * VirtualTime.MICROS;
  private static final int SLOW_FACTOR = 500;

  private final VirtualTime time;
  private final SeededRandom random;
  private final SimStats stats;
  private final SwarmConfig swarm;
  private @Nullable Write writing;
  private long writes;
  private boolean slow;
  private boolean full;
  private @Nullable Runnable onFailedSync;

  /** A write to the disk. */
  public interface Write {
    /** Completes the write. */
    void whole();

    /**
     * Fails to sync the write, which the next process can read nevertheless. Returns whether a sync
     * failed.
     */
    boolean unsynced();

    /** Loses power during the write; returns what is left of it. */
    SimJournal.WriteOutcome interrupted();
  }

  SimDisk(VirtualTime time, SeededRandom random, SimStats stats, SwarmConfig swarm) {
    this.time = time;
    this.random = random;
    this.stats = stats;
    this.swarm = swarm;
  }

  public void setSlow(boolean now) {
    slow = now;
  }

  public void setFull(boolean now) {
    full = now;
  }

  /** Lets the sync of the next write fail, and then runs {@code end}, which ends the process. */
  public void failNextSync(Runnable end) {
    onFailedSync = end;
  }

  public boolean isFull() {
    return full;
  }

  boolean isWriting() {
    return writing != null;
  }

  /** The duration of a read, which slow writes do not affect. */
  long readLatency() {
    return LATENCY_MIN + random.nextInt(swarm.diskMicros()) * VirtualTime.MICROS;
  }

  /** The duration of the next write. */
  long latency() {
    long latency = readLatency();
    if (slow) {
      stats.count(SimFault.SLOW_DISK);
      return latency * SLOW_FACTOR;
    }
    return latency;
  }

  /** Starts a write and runs {@code done} once it is durable. Returns false if the disk is full. */
  public boolean write(Write write, Runnable done) {
    if (full) {
      stats.count(SimFault.FULL_DISK);
      return false;
    }
    writing = write;
    long number = ++writes;
    time.after(
        latency(),
        () -> {
          if (writes == number && writing != null) {
            writing = null;
            complete(write, done);
          }
        });
    return true;
  }

  private void complete(Write write, Runnable done) {
    Runnable end = onFailedSync;
    if (end == null) {
      write.whole();
      done.run();
      return;
    }
    onFailedSync = null;
    if (write.unsynced()) {
      stats.count(SimFault.FAILED_SYNC);
    }
    end.run();
  }

  /** The process ended. */
  public void crash() {
    onFailedSync = null;
    Write lost = writing;
    writing = null;
    writes++;
    if (lost == null) {
      return;
    }
    if (random.chance(500)) {
      lost.whole();
      return;
    }
    switch (lost.interrupted()) {
      case WHOLE -> {}
      case TORN -> stats.count(SimFault.TORN_WRITE);
      case NOTHING -> stats.count(SimFault.LOST_WRITE);
    }
  }
}
