package io.quorate.server.admission;

import io.quorate.base.EtcdError.Code;
import io.quorate.base.Heap;
import io.quorate.net.grpc.ForwardingStream;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.StreamHandler;
import io.quorate.net.grpc.StreamMethod;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapUse;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The method Watch. As in Kubernetes, a stream occupies its gate only while it begins: from the
 * request for its first watch until the response to that. It is never refused.
 */
record WatchMethod(StreamMethod next, Gate gate, Flows flows) implements StreamMethod {
  /** The first byte of a message that requests a watch. */
  private static final byte CREATE = 1 << 3 | 2;

  /** The heap memory of a waiting message besides its bytes, rounded up. */
  private static final int MESSAGE_BYTES = 32;

  @Override
  public StreamHandler open(RequestContext context, ResponseStream out) {
    PermitStream beginning = new PermitStream(out);
    return new Handler(next.open(context, beginning), context, beginning);
  }

  /** A response stream that releases its permit with the first message. */
  private final class PermitStream extends ForwardingStream {
    // Guarded by this.
    private boolean occupied;
    private boolean over;

    PermitStream(ResponseStream out) {
      super(out);
    }

    void begin() {
      synchronized (this) {
        occupied = true;
        if (!over) {
          return;
        }
      }
      end();
    }

    private void end() {
      synchronized (this) {
        over = true;
        if (!occupied) {
          return;
        }
        occupied = false;
      }
      gate.leave(1);
    }

    @Override
    public boolean offer(FramedMessage message) {
      end();
      return super.offer(message);
    }

    @Override
    public void close(Code code, String text) {
      super.close(code, text);
      end();
    }
  }

  /**
   * Keeps the requests of a stream that waits. There are few, since reading is paused. The lock
   * keeps the promise of {@link StreamHandler} that calls come one at a time.
   */
  private final class Handler implements StreamHandler, Gate.Waiter {
    private final StreamHandler handler;
    private final RequestContext context;
    private final PermitStream out;
    private final Deque<byte[]> waiting = new ArrayDeque<>();
    private final HeapClaim claim;
    private boolean isQueued;
    private boolean begun;
    private boolean halfClosed;

    Handler(StreamHandler handler, RequestContext context, PermitStream out) {
      this.handler = handler;
      this.context = context;
      this.out = out;
      this.claim = context.claim(HeapUse.REQUESTS);
    }

    @Override
    public synchronized void onMessage(byte[] message) throws Exception {
      if (waiting.isEmpty() && (begun || message.length == 0 || message[0] != CREATE)) {
        handler.onMessage(message);
      } else if (waiting.isEmpty() && gate.pass(1)) {
        begun = true;
        out.begin();
        handler.onMessage(message);
      } else {
        claim.reserve(MESSAGE_BYTES + Heap.sizeOf(message.length));
        waiting.add(message);
        if (!isQueued) {
          isQueued = true;
          out.pauseRequests();
          gate.enqueue(flows.of(context, ""), 1, this, System.nanoTime());
        }
      }
    }

    @Override
    public void shed(long comeBackNanos) {
      gate.take(1);
      admitted();
    }

    @Override
    public synchronized void admitted() {
      claim.close();
      isQueued = false;
      begun = true;
      out.begin();
      try {
        while (!waiting.isEmpty() && !out.isClosed()) {
          handler.onMessage(waiting.remove());
        }
        if (halfClosed && !out.isClosed()) {
          handler.onHalfClose();
        }
        out.resumeRequests();
      } catch (Exception | Error e) {
        out.close(context.failed(e, false));
        handler.onCancel();
      }
      waiting.clear();
    }

    @Override
    public synchronized void onHalfClose() {
      if (waiting.isEmpty()) {
        handler.onHalfClose();
      } else {
        halfClosed = true;
      }
    }

    @Override
    public synchronized void onCancel() {
      waiting.clear();
      if (!isQueued) {
        claim.close();
      }
      halfClosed = false;
      out.end();
      handler.onCancel();
    }
  }
}
