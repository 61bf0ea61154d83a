package io.quorate.net.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.quorate.base.EtcdError.Code;
import io.quorate.base.EtcdException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Calls the methods of a table from inside the process, on behalf of a client: with the metadata of
 * its call, so that its permissions count. Thread-safe.
 */
public final class LocalCalls {
  /** Takes what a streaming method sends. Its methods must not block. */
  public interface Receiver {
    /** The next message. */
    void onMessage(byte[] message) throws InvalidProtocolBufferException;

    /** The server has ended the stream. */
    void onClosed(EtcdException status);
  }

  /** The client's half of a streaming call. */
  public static final class Call {
    private final Stream out;
    private final AtomicReference<@Nullable StreamHandler> handler;

    private Call(Stream out, @Nullable StreamHandler handler) {
      this.out = out;
      this.handler = new AtomicReference<>(handler);
    }

    /** Cancels the call; the receiver hears nothing more. */
    public void cancel() {
      out.closed.set(true);
      // Also if the handler has closed the stream, since only this releases what it holds.
      StreamHandler open = handler.getAndSet(null);
      if (open != null) {
        open.onCancel();
      }
    }
  }

  private final MethodTable methods;

  /** Calls of {@code methods}. */
  public LocalCalls(MethodTable methods) {
    this.methods = methods;
  }

  private MethodTable.Method method(String path) {
    return Objects.requireNonNull(methods.find(path), path);
  }

  /**
   * Calls a unary method. The future fails with an {@link EtcdException}.
   *
   * @param client the call that needs it
   */
  public <T> CompletionStage<T> call(
      RequestContext client, String path, MessageLite request, Parser<T> response) {
    CompletableFuture<byte[]> message = new CompletableFuture<>();
    byte[] bytes = request.toByteArray();
    try {
      Objects.requireNonNull(method(path).unary())
          .call(client, bytes, 0, bytes.length, new Reply(message));
    } catch (Exception e) {
      message.completeExceptionally(GrpcResponses.statusOf(e, true));
    }
    return message.thenApply(encoded -> {
      // What follows, such as waiting for a lock, is no part of this inner call.
      client.stages().enter(CallStages.Stage.PROCESSING);
      try {
        return response.parseFrom(encoded);
      } catch (InvalidProtocolBufferException e) {
        throw GrpcResponses.statusOf(e, true);
      }
    });
  }

  /**
   * Opens a streaming call with one request.
   *
   * @param client the call that needs it
   */
  public Call open(RequestContext client, String path, MessageLite request, Receiver receiver) {
    Stream out =
        new Stream() {
          // A large message arrives in parts.
          private ByteString begun = ByteString.EMPTY;

          @Override
          void onMessage(FramedMessage part) throws InvalidProtocolBufferException {
            begun =
                begun.concat(UnsafeByteOperations.unsafeWrap(part.unsafeArray(), 0, part.length()));
            int size =
                ByteBuffer.wrap(begun.substring(1, FramedMessage.PREFIX_BYTES).toByteArray())
                    .getInt();
            ByteString message = begun.substring(FramedMessage.PREFIX_BYTES);
            if (message.size() == size) {
              begun = ByteString.EMPTY;
              receiver.onMessage(message.toByteArray());
            }
          }

          @Override
          void onClosed(EtcdException status) {
            receiver.onClosed(status);
          }
        };
    StreamHandler handler = null;
    try {
      handler = Objects.requireNonNull(method(path).stream()).open(client, out);
      handler.onMessage(request.toByteArray());
    } catch (Exception e) {
      if (handler != null) {
        handler.onCancel();
        handler = null;
      }
      out.close(GrpcResponses.statusOf(e, false));
    }
    return new Call(out, handler);
  }

  /** The response to a unary call. */
  private record Reply(CompletableFuture<byte[]> message) implements UnaryReply {
    @Override
    public void ok(FramedMessage framed) {
      message.complete(framed.message());
    }

    @Override
    public ResponseStream stream(Runnable onDrained) {
      ByteArrayOutputStream parts = new ByteArrayOutputStream();
      return new Stream() {
        @Override
        void onMessage(FramedMessage part) {
          parts.write(part.unsafeArray(), 0, part.length());
        }

        @Override
        void onClosed(EtcdException status) {
          onDrained.run();
          if (status.code() == Code.OK) {
            byte[] framed = parts.toByteArray();
            message.complete(FramedMessage.ofEncoded(framed, framed.length).message());
          } else {
            message.completeExceptionally(status);
          }
        }
      };
    }

    @Override
    public void fail(Code code, String text) {
      message.completeExceptionally(new EtcdException(code, text));
    }

    @Override
    public boolean isDone() {
      return message.isDone();
    }

    @Override
    public void onDone(Runnable action) {
      var _ = message.whenComplete((done, failure) -> action.run());
    }
  }

  /** A stream without a queue: its reader takes each message at once. */
  private abstract static class Stream implements ResponseStream {
    private final AtomicBoolean closed = new AtomicBoolean();

    abstract void onMessage(FramedMessage message) throws InvalidProtocolBufferException;

    abstract void onClosed(EtcdException status);

    @Override
    public boolean offer(FramedMessage message) {
      if (isClosed()) {
        return false;
      }
      try {
        onMessage(message);
      } catch (InvalidProtocolBufferException e) {
        close(GrpcResponses.statusOf(e, false));
      }
      return true;
    }

    @Override
    public long queuedBytes() {
      return 0;
    }

    @Override
    public void onWritable(long bytesLow, Runnable action) {
      if (!isClosed()) {
        action.run();
      }
    }

    @Override
    public void pauseRequests() {
      // There is one request.
    }

    @Override
    public void resumeRequests() {
      // There is one request.
    }

    @Override
    public void close() {
      close(Code.OK, "");
    }

    @Override
    public void close(Code code, String text) {
      close(new EtcdException(code, text));
    }

    private void close(EtcdException status) {
      if (closed.compareAndSet(false, true)) {
        onClosed(status);
      }
    }

    @Override
    public boolean isClosed() {
      return closed.get();
    }
  }
}
