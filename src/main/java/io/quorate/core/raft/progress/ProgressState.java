package io.quorate.core.raft.progress;

/** The replication state of one follower, as in etcd: probe, replicate or snapshot. */
public sealed interface ProgressState {
  /** Whether another append may be sent now. */
  boolean mayAppend();

  /**
   * The leader does not know yet up to where the logs match. It sends one append at a time, and the
   * next one after a response to it or to a heartbeat.
   */
  final class Probe implements ProgressState {
    private boolean sent;

    @Override
    public boolean mayAppend() {
      return !sent;
    }

    /** An append was sent. */
    void sent() {
      sent = true;
    }

    /** The follower responded: the next append may be sent. */
    void resume() {
      sent = false;
    }

    @Override
    public String toString() {
      return sent ? "probe paused" : "probe";
    }
  }

  /** The logs match: appends are pipelined within a window of messages and bytes. */
  final class Replicate implements ProgressState {
    private final Inflights inflights;

    Replicate(Inflights inflights) {
      this.inflights = inflights;
    }

    /** The messages in flight. */
    public Inflights inflights() {
      return inflights;
    }

    @Override
    public boolean mayAppend() {
      return !inflights.isFull();
    }

    @Override
    public String toString() {
      return "replicate inflight=" + inflights.count() + (inflights.isFull() ? " full" : "");
    }
  }

  /**
   * The follower needs compacted entries, and gets a snapshot instead. No appends are sent until
   * the follower responds or the transfer ends.
   *
   * @param pendingIndex the index of the requested snapshot
   */
  record Snapshot(long pendingIndex) implements ProgressState {
    @Override
    public boolean mayAppend() {
      return false;
    }

    @Override
    public String toString() {
      return "snapshot pending=" + pendingIndex;
    }
  }
}
