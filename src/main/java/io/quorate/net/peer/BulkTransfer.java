package io.quorate.net.peer;

import io.quorate.base.Bytes;
import io.quorate.base.LogSanitizer;
import io.quorate.net.peer.LinkException.Reason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.util.ByteString;

/**
 * The protocol of one transfer: a header, chunks and an end frame; the receiver returns a result or
 * an error. The end has its own frame, so that a broken connection never looks like a complete
 * transfer.
 */
final class BulkTransfer {
  private static final int HEADER = 1;
  private static final int CHUNK = 2;
  private static final int END = 3;
  private static final int RESULT = 4;
  private static final int REFUSAL = 5;

  /** How long a receiver waits, after its result, for the sender to close the connection. */
  private static final Duration LINGER = Duration.ofSeconds(5);

  private BulkTransfer() {}

  /** The sender's flow: runs {@code chunks} and completes {@code result}. */
  static Flow<ByteString, ByteString, NotUsed> sender(
      Bytes header, Source<Bytes, ?> chunks, CompletableFuture<Bytes> result, Duration keepAlive) {
    Source<ByteString, NotUsed> frames =
        Source.single(Frames.of(HEADER, checked(header)))
            .concat(chunks.map(chunk -> Frames.of(CHUNK, checked(chunk))))
            .concat(Source.single(Frames.of(END, Bytes.EMPTY)))
            .concat(Source.maybe())
            .keepAlive(keepAlive, () -> Frames.KEEP_ALIVE);
    Sink<ByteString, NotUsed> replies =
        Flow.of(ByteString.class)
            .filterNot(Frames::isKeepAlive)
            .take(1)
            .to(Sink.foreach(frame -> read(frame, result)));
    return Flow.fromSinkAndSourceCoupled(replies, frames);
  }

  private static Bytes checked(Bytes bytes) {
    if (bytes.size() > LinkLimits.CHUNK_BYTES_MAX) {
      throw new LinkException(
          Reason.REFUSED,
          "chunk of " + bytes.size() + " bytes, at most " + LinkLimits.CHUNK_BYTES_MAX);
    }
    return bytes;
  }

  private static void read(ByteString frame, CompletableFuture<Bytes> result) {
    int type = Frames.reader(frame).get();
    Bytes content = Frames.rest(frame, 1);
    if (type == RESULT) {
      result.complete(content);
    } else if (type == REFUSAL) {
      result.completeExceptionally(
          new LinkException(Reason.REFUSED, LogSanitizer.sanitize(content.utf8())));
    } else {
      throw new IllegalArgumentException("not a result: type " + type);
    }
  }

  /** The receiver's flow: passes header and chunks of {@code from} to {@code listener}. */
  static Flow<ByteString, ByteString, NotUsed> receiver(
      long from, LinkListener listener, Duration keepAlive, PeerTraffic traffic) {
    return Flow.of(ByteString.class)
        .map(frame -> {
          traffic.receivedBytes.add(frame.size());
          return frame;
        })
        .filterNot(Frames::isKeepAlive)
        .prefixAndTail(1)
        .mapAsync(
            1,
            parts -> {
              if (parts.first().isEmpty()) {
                throw new LinkException(Reason.BROKEN, "closed before the header");
              }
              Bytes header = content(parts.first().get(0), HEADER);
              return receive(
                  chunks -> traffic.receiving.track(listener.onTransfer(from, header, chunks)),
                  parts.second());
            })
        .concatLazy(Source.lazySource(() -> Source.<ByteString>maybe().takeWithin(LINGER)))
        .keepAlive(keepAlive, () -> Frames.KEEP_ALIVE);
  }

  private static CompletionStage<ByteString> receive(
      Function<Source<Bytes, NotUsed>, CompletionStage<Bytes>> receiver,
      Source<ByteString, NotUsed> tail) {
    CompletionStage<Bytes> result;
    try {
      result = receiver.apply(tail.via(new Chunks()));
    } catch (RuntimeException e) {
      result = CompletableFuture.failedFuture(e);
    }
    return result.handle((bytes, error) ->
        error == null
            ? Frames.of(RESULT, checked(bytes))
            : Frames.of(REFUSAL, Bytes.utf8(LogSanitizer.sanitize(PeerDialer.text(error)))));
  }

  private static Bytes content(ByteString frame, int type) {
    int found = Frames.reader(frame).get();
    if (found != type) {
      throw new IllegalArgumentException("frame of type " + found + " instead of " + type);
    }
    return Frames.rest(frame, 1);
  }

  /**
   * Turns frames into chunks. Completes at the end frame, and fails without one. If the listener
   * has stopped reading, later chunks are dropped, so that the sender receives the result and
   * closes the connection.
   */
  private static final class Chunks extends GraphStage<FlowShape<ByteString, Bytes>> {
    private final Inlet<ByteString> in = Inlet.create("frames");
    private final Outlet<Bytes> out = Outlet.create("chunks");
    private final FlowShape<ByteString, Bytes> shape = FlowShape.of(in, out);

    @Override
    public FlowShape<ByteString, Bytes> shape() {
      return shape;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
      return new Logic();
    }

    private final class Logic extends GraphStageLogic {
      Logic() {
        super(shape);
        Handler handler = new Handler();
        setHandler(in, handler);
        setHandler(out, handler);
      }

      private final class Handler extends AbstractInOutHandler {
        @Override
        public void onPush() {
          ByteString frame = grab(in);
          if (isClosed(out)) {
            pull(in);
          } else if (Frames.reader(frame).get() == END) {
            complete(out);
            pull(in);
          } else {
            push(out, content(frame, CHUNK));
          }
        }

        @Override
        public void onPull() {
          pull(in);
        }

        @Override
        public void onUpstreamFinish() {
          if (isClosed(out)) {
            completeStage();
          } else {
            failStage(broken("closed before the end"));
          }
        }

        @Override
        public void onUpstreamFailure(Throwable error) {
          failStage(broken(PeerDialer.text(error)));
        }

        @Override
        public void onDownstreamFinish(Throwable cause) {
          if (!hasBeenPulled(in)) {
            pull(in);
          }
        }
      }
    }

    private static LinkException broken(String text) {
      return new LinkException(Reason.BROKEN, "transfer interrupted: " + text);
    }
  }
}
