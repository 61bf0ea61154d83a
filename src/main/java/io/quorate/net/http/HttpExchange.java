package io.quorate.net.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A request and its response. Handlers answer with {@link #respond} or {@link #stream}, from any
 * thread; the first answer counts. Everything else runs on the connection's thread.
 */
abstract class HttpExchange implements Responder {
  /**
   * How many bytes of a {@link ResponseBody} the codec may hold. A larger part is taken if nothing
   * else is there.
   */
  private static final int UNSENT_BYTES_MAX = 128 * 1024;

  private static final Logger LOG = LoggerFactory.getLogger(HttpExchange.class);

  private sealed interface Response permits Whole, Streamed {}

  private record Whole(HeaderFields head, @Nullable BodyPart body, @Nullable HeaderFields trailers)
      implements Response {}

  private record Streamed(HeaderFields head, ResponseBody body) implements Response {}

  private final ReadyExchanges ready;
  private final StreamMemory memory;
  private final PartialRequests requests;
  private final AtomicReference<@Nullable Response> response = new AtomicReference<>();
  private volatile boolean over;

  private RequestReader reader = RequestReader.IGNORE;
  private @Nullable PartialMessage partialMessage;
  // Received while the request was paused.
  private final ArrayDeque<byte[]> unread = new ArrayDeque<>(0);
  private boolean requestEnded;
  private boolean endDelivered;
  private boolean attached;
  private boolean started;
  private boolean ended;
  private int unsentBytes;

  HttpExchange(ConnectionContext context) {
    this.ready = context.ready();
    this.memory = new StreamMemory(context.memory());
    this.requests = context.requests();
  }

  static ByteBuf buffer(BodyPart part) {
    return Unpooled.wrappedBuffer(part.unsafeArray(), 0, part.length());
  }

  @Override
  public final StreamMemory memory() {
    return memory;
  }

  @Override
  public final PartialMessage partialMessage() {
    PartialMessage held = partialMessage;
    if (held == null) {
      held = requests.newMessage();
      partialMessage = held;
    }
    return held;
  }

  @Override
  public final boolean respond(
      HeaderFields head, @Nullable BodyPart body, @Nullable HeaderFields trailers) {
    return answer(new Whole(head, body, trailers));
  }

  @Override
  public final boolean stream(HeaderFields head, ResponseBody body) {
    boolean first = answer(new Streamed(head, body));
    if (!first || over) {
      body.cancel();
    }
    return first;
  }

  private boolean answer(Response answer) {
    if (!response.compareAndSet(null, answer)) {
      return false;
    }
    ready.add(this);
    return true;
  }

  // ---- the request

  /** Passes the request to its handler. */
  final void begin(HttpHandler handler, RequestHead head) {
    try {
      reader = handler.handle(head, this);
    } catch (RuntimeException e) {
      fail(e);
    }
    if (over) {
      reader.onCancel();
    }
  }

  /** The next bytes of the request. Returns whether the reader has taken them. */
  final boolean onData(ByteBuf data) {
    if (!unread.isEmpty() || isPaused()) {
      byte[] copy = new byte[data.readableBytes()];
      data.getBytes(data.readerIndex(), copy);
      unread.add(copy);
      return false;
    }
    read(data.array(), data.arrayOffset() + data.readerIndex(), data.readableBytes());
    return true;
  }

  private void read(byte[] array, int offset, int length) {
    if (over || ended) {
      return;
    }
    try {
      reader.onData(array, offset, length);
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private boolean isPaused() {
    return response.get() instanceof Streamed streamed && streamed.body().isRequestPaused();
  }

  private void readWaiting() {
    while (!unread.isEmpty() && !isPaused()) {
      byte[] next = unread.remove();
      read(next, 0, next.length);
      taken(next.length);
    }
    endRequest();
  }

  /** The request is complete. */
  final void onRequestEnd() {
    requestEnded = true;
    endRequest();
  }

  private void endRequest() {
    if (!requestEnded || endDelivered || !unread.isEmpty()) {
      return;
    }
    endDelivered = true;
    if (over || ended) {
      return;
    }
    try {
      reader.onEnd();
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  /** Whether the request is complete. */
  final boolean isRequestEnded() {
    return requestEnded;
  }

  /** Whether the exchange is over when the client closes its side of the connection. */
  final boolean endsWithInput() {
    return !requestEnded || reader.endsWithInput();
  }

  private void fail(RuntimeException error) {
    LOG.warn("a request failed unexpectedly", error);
    reset();
  }

  // ---- the response

  /** There is something to send, or the request may continue. */
  final void onReady() {
    Response answer = response.get();
    if (over || answer == null) {
      return;
    }
    try {
      send(answer);
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private void send(Response answer) {
    if (answer instanceof Whole whole) {
      if (!started) {
        started = true;
        ended = true;
        sendWhole(whole);
      }
      return;
    }
    Streamed streamed = (Streamed) answer;
    if (!attached) {
      attached = true;
      streamed.body().attach(() -> ready.add(this));
    }
    readWaiting();
    if (beginParts(streamed)) {
      sendParts(streamed.body());
    }
  }

  /** Writes the head of a streamed response once it is known. */
  private boolean beginParts(Streamed streamed) {
    if (!started) {
      HeaderFields head = streamed.body().pollHead(streamed.head());
      if (head == null) {
        return false;
      }
      started = true;
      writeHead(head);
    }
    return true;
  }

  private void sendWhole(Whole whole) {
    BodyPart body = whole.body();
    ChannelFuture written = write(whole.head(), body, whole.trailers());
    if (body != null) {
      int length = body.length();
      written.addListener(done -> memory.sent(length));
    }
  }

  private void sendParts(ResponseBody body) {
    while (!ended && !over) {
      if (body.isAborted()) {
        reset();
        return;
      }
      if (unsentBytes >= UNSENT_BYTES_MAX) {
        return;
      }
      BodyPart part = body.poll();
      if (part == null) {
        HeaderFields trailers = body.pollEnd();
        if (trailers != null) {
          ended = true;
          writeEnd(trailers);
        }
        return;
      }
      int length = part.length();
      unsentBytes += length;
      writePart(part)
          .addListener(
              done -> {
                unsentBytes -= length;
                memory.sent(length);
                ready.add(this);
              });
    }
  }

  /** The client has reset the stream, or the exchange is complete, or the connection is closed. */
  final void onOver() {
    if (over) {
      return;
    }
    over = true;
    unread.clear();
    reader.onCancel();
    if (response.get() instanceof Streamed streamed) {
      streamed.body().cancel();
    }
    memory.close();
    if (partialMessage != null) {
      partialMessage.clear();
    }
  }

  // ---- what the versions of HTTP do differently

  /** Writes a whole response. The future completes when the client's socket has taken it. */
  abstract ChannelFuture write(
      HeaderFields head, @Nullable BodyPart body, @Nullable HeaderFields trailers);

  /** Writes the beginning of a response. */
  abstract void writeHead(HeaderFields head);

  /** Writes a part of the body. The future completes when the client's socket has taken it. */
  abstract ChannelFuture writePart(BodyPart part);

  /** Ends the response. */
  abstract void writeEnd(HeaderFields trailers);

  /** The reader has taken {@code bytes} that had waited. */
  abstract void taken(int bytes);

  /** Gives the exchange up. */
  abstract void reset();
}
