package io.quorate.net.peer;

import io.quorate.base.Bytes;
import io.quorate.core.raft.Message;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The send queue of one connection. Many threads add frames, and one stage removes them; a short
 * lock guards the queue. A producer wakes the stage only if the stage has found the queue empty,
 * and all queued frames leave as one {@link ByteString}, in their order.
 *
 * <p>Large frames (appends and proposals) and small ones (the rest) have separate limits, so that
 * appends never displace votes, heartbeats and responses.
 */
final class SendQueue {
  /** The largest batch, in bytes; a larger frame is sent alone. */
  static final int BATCH_BYTES_MAX = 1024 * 1024;

  /** A frame to send. */
  interface Frame {
    /** The size of the payload. */
    int sizeBytes();

    /** Whether it counts for the limits of large frames. */
    boolean isLarge();

    /** The parts that {@link #write} passes on. */
    List<Bytes> payloads();

    /** Writes {@link #sizeBytes} bytes, partly to {@code out} and partly to {@code payloads}. */
    void write(ByteBuffer out, Consumer<Bytes> payloads);
  }

  /** A Raft message, which is encoded when it is sent. */
  record MessageFrame(Message message, int sizeBytes) implements Frame {
    @Override
    public boolean isLarge() {
      return message instanceof Message.Append || message instanceof Message.Propose;
    }

    @Override
    public List<Bytes> payloads() {
      return MessageCodec.payloadsOf(message);
    }

    @Override
    public void write(ByteBuffer out, Consumer<Bytes> payloads) {
      MessageCodec.encode(message, out, payloads);
    }
  }

  /** A payload with a header. */
  record BytesFrame(Bytes head, Bytes payload, boolean isLarge) implements Frame {
    @Override
    public int sizeBytes() {
      return head.size() + payload.size();
    }

    @Override
    public List<Bytes> payloads() {
      return List.of(payload);
    }

    @Override
    public void write(ByteBuffer out, Consumer<Bytes> payloads) {
      out.put(head.unsafeArray());
      payloads.accept(payload);
    }
  }

  private final ArrayDeque<Frame> queue = new ArrayDeque<>();
  private int largeFrames;
  private long largeBytes;
  private int smallFrames;
  private long smallBytes;
  private boolean closed;
  private boolean idle;
  private @Nullable Runnable wake;

  /** Adds {@code frame}; false if it was dropped. */
  boolean offer(Frame frame) {
    return offer(List.of(frame)) == 1;
  }

  /** Adds {@code frames} together; returns how many were not dropped. */
  int offer(List<? extends Frame> frames) {
    int taken = 0;
    Runnable toWake = null;
    synchronized (this) {
      if (closed) {
        return 0;
      }
      for (Frame frame : frames) {
        taken += put(frame) ? 1 : 0;
      }
      if (idle && !queue.isEmpty()) {
        idle = false;
        toWake = wake;
      }
    }
    if (toWake != null) {
      toWake.run();
    }
    return taken;
  }

  private boolean put(Frame frame) {
    int bytes = frame.sizeBytes();
    if (frame.isLarge()) {
      if (largeFrames >= LinkLimits.LARGE_FRAMES_MAX
          || (largeFrames > 0 && largeBytes + bytes > LinkLimits.LARGE_BYTES_MAX)) {
        return false;
      }
    } else if (smallFrames >= LinkLimits.SMALL_FRAMES_MAX
        || (smallFrames > 0 && smallBytes + bytes > LinkLimits.SMALL_BYTES_MAX)) {
      return false;
    }
    count(frame, 1);
    queue.add(frame);
    return true;
  }

  private void count(Frame frame, int sign) {
    if (frame.isLarge()) {
      largeFrames += sign;
      largeBytes += (long) sign * frame.sizeBytes();
    } else {
      smallFrames += sign;
      smallBytes += (long) sign * frame.sizeBytes();
    }
  }

  /** Attaches the stage; {@code wakeUp} makes it poll again after it has found nothing. */
  synchronized void attach(Runnable wakeUp) {
    wake = wakeUp;
    idle = false;
  }

  /** Whether the queue is closed. */
  synchronized boolean isClosed() {
    return closed;
  }

  /** Drops all queued frames, and every later one. */
  synchronized void close() {
    closed = true;
    wake = null;
    queue.clear();
  }

  /**
   * For the stage: the next batch, or null if the queue is empty; then the next frame wakes the
   * stage.
   */
  @Nullable ByteString poll() {
    List<Frame> batch;
    int bytes = 0;
    synchronized (this) {
      if (queue.isEmpty()) {
        idle = true;
        return null;
      }
      int count = 0;
      for (Iterator<Frame> all = queue.iterator(); all.hasNext(); count++) {
        int more = Frames.HEAD_BYTES + all.next().sizeBytes();
        if (count > 0 && bytes + more > BATCH_BYTES_MAX) {
          break;
        }
        bytes += more;
      }
      batch = new ArrayList<>(count);
      for (int i = 0; i < count; i++) {
        Frame frame = queue.remove();
        count(frame, -1);
        batch.add(frame);
      }
    }
    return FrameBatch.encode(batch, bytes);
  }
}
