package io.quorate.server.admission;

import io.quorate.net.grpc.CallStages;
import io.quorate.net.grpc.CallStages.Stage;
import java.util.List;
import java.util.function.Supplier;

/**
 * The permit of a response that is sent in parts. Beyond {@link #FREE_BYTES}, it occupies its gate
 * while a part is read from the store, but not while the client receives it. A response that has
 * begun is never shed. Thread-safe.
 */
final class ResponsePermit {
  /** How much of a response needs no permit. A range is long if its response is larger. */
  static final int FREE_BYTES = 512 * 1024;

  private final Gate gate;
  private final CallStages stages;
  private final Supplier<List<String>> flow;
  // Guarded by this.
  private long sentBytes;
  private boolean taken;
  private boolean over;

  /**
   * @param flow whom the response belongs to, asked when it has to wait
   */
  ResponsePermit(Gate gate, CallStages stages, Supplier<List<String>> flow) {
    this.gate = gate;
    this.stages = stages;
    this.flow = flow;
  }

  /** Counts a part of the response. */
  synchronized void sent(int bytes) {
    sentBytes += bytes;
  }

  /** Whether the response is that of a long range, as far as it is known. */
  synchronized boolean isNeeded() {
    return sentBytes > FREE_BYTES;
  }

  /** Runs {@code part} once it has the permit, which it holds until {@link #release}. */
  void take(Runnable part) {
    if (!isNeeded()) {
      part.run();
    } else if (gate.pass(1)) {
      begin(part);
    } else {
      gate.enqueue(
          flow.get(),
          1,
          new Gate.Waiter() {
            @Override
            public void admitted() {
              begin(part);
            }

            @Override
            public void shed(long comeBackNanos) {
              gate.take(1);
              begin(part);
            }
          },
          stages.enter(Stage.ADMISSION));
    }
  }

  private void begin(Runnable part) {
    boolean missed;
    synchronized (this) {
      missed = over;
      taken = !over;
    }
    if (missed) {
      gate.leave(1);
    }
    stages.enter(Stage.READING);
    part.run();
  }

  /** Releases the permit, if it is held. */
  void release() {
    synchronized (this) {
      if (!taken) {
        return;
      }
      taken = false;
    }
    gate.leave(1);
  }

  /** The response is sent or cancelled. */
  void end() {
    synchronized (this) {
      over = true;
    }
    release();
  }
}
