package io.quorate.server.api;

import io.quorate.base.EtcdError;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.ResponseStream;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A response stream whose client reads only when the test says so. */
public class FakeResponseStream implements ResponseStream {
  private final List<byte[]> messages = new ArrayList<>();
  private final List<FramedMessage> queue = new ArrayList<>();
  // The beginning of a message whose remaining parts have not been sent yet.
  private final ByteArrayOutputStream partial = new ByteArrayOutputStream();
  // The length of that message, or 0 if it is not known yet.
  private int partialBytes;
  private long queued;
  private boolean reading = true;
  private @Nullable Runnable action;
  public long bytesMax = 4 << 20;
  public boolean paused;
  private int pauses;
  public boolean closed;
  public @Nullable String status;

  @Override
  public synchronized boolean offer(FramedMessage message) {
    if (closed || queued >= bytesMax) {
      return false;
    }
    queue.add(message);
    queued += message.length();
    if (reading) {
      drain();
    }
    return true;
  }

  private void drain() {
    for (FramedMessage message : queue) {
      partial.write(message.unsafeArray(), 0, message.length());
    }
    queue.clear();
    queued = 0;
    if (partial.size() < partialBytes) {
      return;
    }
    ByteBuffer bytes = ByteBuffer.wrap(partial.toByteArray());
    while (bytes.remaining() >= FramedMessage.PREFIX_BYTES
        && bytes.remaining() - FramedMessage.PREFIX_BYTES >= bytes.getInt(bytes.position() + 1)) {
      if (bytes.get() != 0) {
        throw new AssertionError("compressed");
      }
      byte[] one = new byte[bytes.getInt()];
      bytes.get(one);
      messages.add(one);
    }
    partial.reset();
    partial.write(bytes.array(), bytes.position(), bytes.remaining());
    boolean hasPrefix = bytes.remaining() >= FramedMessage.PREFIX_BYTES;
    partialBytes = hasPrefix ? bytes.getInt(bytes.position() + 1) : 0;
  }

  /** Lets the client stop reading, or read everything queued and continue. */
  public void read(boolean on) {
    Runnable run = null;
    synchronized (this) {
      reading = on;
      if (on) {
        drain();
        run = action;
        action = null;
      }
    }
    if (run != null) {
      run.run();
    }
  }

  public synchronized List<byte[]> messages() {
    return List.copyOf(messages);
  }

  @Override
  public synchronized long queuedBytes() {
    return queued;
  }

  @Override
  public void onWritable(long bytesLow, Runnable run) {
    synchronized (this) {
      if (queued > bytesLow || queued >= bytesMax) {
        action = run;
        return;
      }
    }
    run.run();
  }

  @Override
  public synchronized void pauseRequests() {
    pauses++;
    paused = true;
  }

  @Override
  public synchronized void resumeRequests() {
    pauses--;
    paused = pauses > 0;
  }

  @Override
  public void close() {
    close(EtcdError.Code.OK, "");
  }

  @Override
  public synchronized void close(EtcdError.Code code, String text) {
    if (!closed) {
      closed = true;
      status = code + " " + text;
    }
  }

  @Override
  public synchronized boolean isClosed() {
    return closed;
  }

  public synchronized @Nullable String status() {
    return status;
  }
}
