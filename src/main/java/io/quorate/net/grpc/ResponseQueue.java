package io.quorate.net.grpc;

import io.quorate.base.Check;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdError.Code;
import io.quorate.net.http.HeaderFields;
import io.quorate.net.http.ResponseBody;
import io.quorate.net.http.StreamMemory;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The queue between the producers of a stream and the connection that drains it. Many threads put
 * messages in, that of the connection takes them out. One lock guards all fields for a few
 * instructions at a time; callbacks run outside of it. A producer wakes the connection only if that
 * has found the queue empty.
 */
final class ResponseQueue implements ResponseStream, ResponseBody {
  /**
   * The largest DATA chunk that combines messages. A shared message is sent alone, without a copy.
   */
  static final int BATCH_BYTES = StreamMemory.SMALL_PART_BYTES_MAX;

  /** The heap memory of a message besides its bytes, rounded up. */
  static final int MESSAGE_OVERHEAD_BYTES = 96;

  /**
   * A larger chunk counts as queued until it is sent, so its producer waits with the next one. A
   * small heap has room for the largest event, but not for two.
   */
  private static final int OVERLAPPED_BYTES_MAX = 4 << 20;

  /** The gRPC status that ends the response. */
  record Status(Code code, String text) {
    static final Status OK = new Status(Code.OK, "");
  }

  /** The callbacks of the queue. */
  interface Listener {
    /**
     * The client has cancelled the stream or disconnected. Called at most once, and not after the
     * server has closed the stream.
     */
    void onCancelled();

    /**
     * A message of {@code bytes} was queued; it may have been sent already. Called by its producer.
     */
    default void onQueued(int bytes) {}

    /** The stream was closed with {@code code}, or cancelled. Called at most once. */
    default void onClosed(Code code) {}

    /**
     * The queue will stay empty: the connection has taken the status, or the client has
     * disconnected. Called once.
     */
    default void onDrained() {}
  }

  private final long bytesMax;
  private final StreamMemory memory;
  private final Listener listener;

  private final ArrayDeque<FramedMessage> queue = new ArrayDeque<>();
  private long queuedBytes;
  // The part of queuedBytes that the connection is sending. It polls again when it has finished.
  private int sendingBytes;
  private @Nullable Status finalStatus;
  private boolean cancelled;
  private boolean aborted;
  private long drainedBytes;
  private int pauses;
  private @Nullable Runnable writable;
  // The low-water mark at which it runs.
  private long writableBytes;
  private @Nullable Runnable wake;
  private boolean idle;

  ResponseQueue(GrpcLimits limits, StreamMemory memory, Listener listener) {
    this.bytesMax = limits.outboundBytesMax();
    this.memory = memory;
    this.listener = listener;
  }

  @Override
  public boolean offer(FramedMessage message) {
    Runnable toWake;
    boolean rejected = false;
    boolean unread = false;
    synchronized (this) {
      if (isClosed() || !hasRoom()) {
        return false;
      }
      if (message.length() == 0) {
        return true; // An empty part of a message; a chunk must not be empty.
      }
      if (message.reserveIn(memory, MESSAGE_OVERHEAD_BYTES)) {
        queue.add(message);
        queuedBytes += message.length();
      } else {
        rejected = true;
        unread = memory.holdsBytes();
      }
      toWake = takeWake();
    }
    if (rejected) {
      // The client would get a status only after the messages that it does not read.
      if (unread) {
        abort();
      } else {
        close(EtcdError.TIMEOUT);
      }
      return false;
    }
    run(toWake);
    listener.onQueued(message.length());
    return true;
  }

  /**
   * Whether the queue accepts a message. This does not depend on the message, so a producer that
   * was woken is never refused.
   */
  private boolean hasRoom() {
    return queuedBytes < bytesMax;
  }

  private boolean isWritable(long low) {
    return hasRoom() && queuedBytes <= low;
  }

  @Override
  public synchronized long queuedBytes() {
    return queuedBytes;
  }

  @Override
  public void onWritable(long low, Runnable action) {
    synchronized (this) {
      if (isClosed()) {
        return;
      }
      if (!isWritable(low)) {
        writable = action;
        writableBytes = low;
        return;
      }
    }
    action.run();
  }

  @Override
  public synchronized void pauseRequests() {
    pauses++;
  }

  @Override
  public void resumeRequests() {
    Runnable toWake;
    synchronized (this) {
      Check.that(pauses > 0, "requests are not paused");
      pauses--;
      toWake = wake;
    }
    run(toWake);
  }

  /** After the end of the stream, requests are read and dropped. */
  @Override
  public synchronized boolean isRequestPaused() {
    return pauses > 0 && !isClosed();
  }

  @Override
  public void close() {
    close(Status.OK);
  }

  @Override
  public void close(Code code, String text) {
    close(new Status(code, text));
  }

  private void close(Status status) {
    Runnable toWake;
    synchronized (this) {
      if (cancelled || finalStatus != null) {
        return;
      }
      finalStatus = status;
      writable = null;
      idle = false;
      toWake = wake;
    }
    run(toWake);
    listener.onClosed(status.code());
  }

  @Override
  public synchronized boolean isClosed() {
    return cancelled || aborted || finalStatus != null;
  }

  /** Drops all messages. It is a cancellation by the client unless the stream was closed before. */
  @Override
  public void cancel() {
    boolean notify;
    synchronized (this) {
      if (cancelled) {
        return;
      }
      cancelled = true;
      notify = finalStatus == null;
      queue.clear();
      queuedBytes = 0;
      sendingBytes = 0;
      writable = null;
      wake = null;
    }
    if (notify) {
      listener.onCancelled();
      listener.onClosed(Code.CANCELLED);
    }
    listener.onDrained();
  }

  /**
   * Gives up a stream whose client does not read: drops its messages and resets it, so that the
   * connection frees its buffers as well.
   */
  void abort() {
    Runnable toWake;
    synchronized (this) {
      if (cancelled) {
        return;
      }
      aborted = true;
      toWake = wake;
    }
    if (toWake == null) {
      close(Code.UNAVAILABLE, "the response found no connection");
      cancel();
    } else {
      toWake.run();
    }
  }

  @Override
  public synchronized boolean isAborted() {
    return aborted;
  }

  /** The bytes that the connection has taken. The number grows as long as the client reads. */
  synchronized long drainedBytes() {
    return drainedBytes;
  }

  @Override
  public synchronized void attach(Runnable wake) {
    this.wake = wake;
  }

  /** The next chunk, with up to {@link #BATCH_BYTES} of messages in one array. */
  @Override
  public @Nullable FramedMessage poll() {
    FramedMessage chunk = null;
    Runnable toRun = null;
    synchronized (this) {
      queuedBytes -= sendingBytes;
      sendingBytes = 0;
      FramedMessage first = queue.poll();
      if (first == null) {
        idle = true;
      } else {
        chunk = queue.isEmpty() || first.isShared() ? single(first) : batch(first);
        drainedBytes += chunk.length();
        sendingBytes = chunk.length() > OVERLAPPED_BYTES_MAX ? chunk.length() : 0;
        queuedBytes += sendingBytes;
      }
      if (isWritable(writableBytes)) {
        toRun = writable;
        writable = null;
      }
    }
    run(toRun);
    return chunk;
  }

  @Override
  public @Nullable HeaderFields pollEnd() {
    Status status = pollStatus();
    return status == null ? null : GrpcResponses.trailers(status.code(), status.text());
  }

  /** The final status once the queue is empty, or null if the response continues. */
  synchronized @Nullable Status pollStatus() {
    return queue.isEmpty() ? finalStatus : null;
  }

  private FramedMessage single(FramedMessage message) {
    queuedBytes -= message.length();
    memory.release(MESSAGE_OVERHEAD_BYTES);
    return message;
  }

  private FramedMessage batch(FramedMessage first) {
    int bytes = first.length();
    int count = 0;
    for (FramedMessage next : queue) {
      if (next.isShared() || (long) bytes + next.length() > BATCH_BYTES) {
        break;
      }
      bytes += next.length();
      count++;
    }
    if (count == 0) {
      return single(first);
    }
    byte[] chunk = new byte[bytes];
    System.arraycopy(first.unsafeArray(), 0, chunk, 0, first.length());
    int at = first.length();
    for (int i = 0; i < count; i++) {
      FramedMessage next = queue.remove();
      System.arraycopy(next.unsafeArray(), 0, chunk, at, next.length());
      at += next.length();
    }
    queuedBytes -= bytes;
    memory.release((count + 1) * MESSAGE_OVERHEAD_BYTES);
    return FramedMessage.raw(chunk);
  }

  private @Nullable Runnable takeWake() {
    if (!idle) {
      return null;
    }
    idle = false;
    return wake;
  }

  private static void run(@Nullable Runnable action) {
    if (action != null) {
      action.run();
    }
  }
}
