package io.quorate.net.grpc;

import io.quorate.base.EtcdError;
import io.quorate.base.EtcdError.Code;
import io.quorate.net.grpc.CallStages.Stage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A response that tells its subclass exactly once how the call has ended: by a response, an error,
 * an exception of the handler, a time-out or a cancellation.
 */
public abstract class ObservedReply extends ForwardingReply {
  private static final GrpcStatus OK = new GrpcStatus(Code.OK, "");
  private static final GrpcStatus CANCELLED = new GrpcStatus(Code.CANCELLED, "");

  private final RequestContext context;
  private final AtomicBoolean ended = new AtomicBoolean();
  private volatile boolean inParts;
  // Guarded by this.
  private boolean done;
  private @Nullable Runnable doneAction;

  protected ObservedReply(RequestContext context, UnaryReply reply) {
    super(reply);
    this.context = context;
  }

  /**
   * The call has ended. This precedes the response, unless that is sent in parts. It runs on any
   * thread, and must neither block nor fail.
   *
   * @param response the response or its first part, if there is any
   * @param responseBytes the size of the response, as far as it was queued
   */
  protected abstract void ended(
      GrpcStatus status, @Nullable FramedMessage response, long responseBytes);

  /** The call. */
  protected final RequestContext context() {
    return context;
  }

  /** Lets {@code handler} respond through this object. */
  public final void serve(UnaryHandler handler, byte[] array, int offset, int length)
      throws Exception {
    super.onDone(this::done);
    try {
      handler.call(context, array, offset, length, this);
    } catch (Exception e) {
      end(GrpcStatus.of(e, true), null, 0);
      throw e;
    }
  }

  private void end(GrpcStatus status, @Nullable FramedMessage response, long framedBytes) {
    if (ended.compareAndSet(false, true)) {
      ended(status, response, Math.max(0, framedBytes - FramedMessage.PREFIX_BYTES));
    }
  }

  private void done() {
    if (!inParts && !ended.get()) {
      end(new GrpcStatus(abandonedWith(), ""), null, 0);
    }
    Runnable action;
    synchronized (this) {
      done = true;
      action = doneAction;
    }
    if (action != null) {
      action.run();
    }
  }

  @Override
  public final void onDone(Runnable action) {
    synchronized (this) {
      if (!done) {
        doneAction = action;
        return;
      }
    }
    action.run();
  }

  @Override
  public final void ok(FramedMessage message) {
    // A handler that has sent its response in parts may still return one, which is ignored.
    if (!inParts) {
      end(OK, message, message.length());
    }
    super.ok(message);
  }

  @Override
  public final void fail(Code code, String text) {
    if (!inParts) {
      end(new GrpcStatus(code, text), null, 0);
    }
    super.fail(code, text);
  }

  @Override
  public final void pushBack(EtcdError error, long comeBackMillis) {
    end(new GrpcStatus(error.code(), error.text()), null, 0);
    super.pushBack(error, comeBackMillis);
  }

  @Override
  public final ResponseStream stream(Runnable onDrained) {
    inParts = true;
    Sent sent = new Sent();
    return new Parts(
        super.stream(() -> {
          end(sent.status, sent.first, sent.bytes);
          onDrained.run();
        }),
        sent);
  }

  /** What a response in parts has come to. Its sender writes it, one part at a time. */
  private static final class Sent {
    private volatile GrpcStatus status = CANCELLED;
    private volatile @Nullable FramedMessage first;
    private volatile long bytes;

    synchronized void add(FramedMessage part) {
      if (first == null) {
        first = part;
      }
      bytes += part.length();
    }
  }

  private final class Parts extends ForwardingStream {
    private final Sent sent;

    Parts(ResponseStream out, Sent sent) {
      super(out);
      this.sent = sent;
    }

    @Override
    public boolean offer(FramedMessage part) {
      boolean accepted = super.offer(part);
      if (accepted) {
        sent.add(part);
      }
      return accepted;
    }

    @Override
    public void onWritable(long bytesLow, Runnable action) {
      super.onWritable(bytesLow, afterSending(action));
    }

    private Runnable afterSending(Runnable nextPart) {
      context.stages().enter(Stage.SENDING);
      return () -> {
        context.stages().enter(Stage.READING);
        nextPart.run();
      };
    }

    @Override
    public void close(Code code, String text) {
      context.stages().enter(Stage.SENDING);
      if (!isClosed()) {
        sent.status = new GrpcStatus(code, text);
      }
      super.close(code, text);
    }
  }
}
