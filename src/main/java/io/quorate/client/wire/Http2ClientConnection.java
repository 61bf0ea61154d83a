package io.quorate.client.wire;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.collection.IntObjectHashMap;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.wire.framing.ResponseDeframer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP/2 connection with its gRPC exchanges. Netty implements HTTP/2. This class adds gRPC: a
 * request is headers and length-prefixed messages, and a response ends with a status in the
 * trailers.
 *
 * <p>Any thread may {@link #start} and {@link #cancel} exchanges; the work runs on the event loop
 * of the connection. Tasks that other threads submit while the event loop is busy are written with
 * one flush.
 */
@SuppressWarnings("ReferenceEquality") // The same instance, not an equal one.
final class Http2ClientConnection {
  /** The connection is replaced before its stream ids run out. */
  private static final int STREAM_ID_MAX = Integer.MAX_VALUE - 1_024;

  /**
   * Flushes after this many requests, even if more are queued. Otherwise a member that has just
   * sent a thousand responses would sit idle until a thousand new requests are written.
   */
  private static final int FLUSH_STARTS_MAX = 16;

  /** The slowest upload that explains the silence of a server. */
  private static final int UPLOAD_BYTES_PER_SECOND_MIN = 8 * 1024;

  private final Listener listener;
  private final RequestHeaders headers;
  private final Supplier<@Nullable String> token;
  private final IntObjectHashMap<Exchange<?, ?>> exchanges = new IntObjectHashMap<>();
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isFlushScheduled = new AtomicBoolean();
  private final Http2ConnectionHandler http2;
  private final EventLoop loop;
  private final ClientClock clock;
  private @Nullable ChannelHandlerContext context;
  private @Nullable TcpDial dial;
  private boolean isReading;
  private boolean isReady;
  private boolean isDraining;
  private boolean isClosed;
  private int unflushed;
  private long lastReadNanos;
  private boolean isPingUnanswered;
  private volatile @Nullable InetAddress remoteAddress;
  private volatile int streamsMax = Integer.MAX_VALUE;

  /** Is told the state of the connection, on its event loop. */
  interface Listener {
    /** The server has sent its SETTINGS frame: exchanges can start. */
    void onReady(Http2ClientConnection connection);

    /** No new exchange can start; those in flight continue. */
    void onDraining(Http2ClientConnection connection);

    /** The connection is closed or was never established. Always the last call. */
    void onClosed(Http2ClientConnection connection, String why);
  }

  Http2ClientConnection(
      Listener listener,
      ChannelSettings.Routing routing,
      RequestHeaders headers,
      Supplier<@Nullable String> token,
      EventLoop loop,
      ClientClock clock) {
    this.listener = listener;
    this.headers = headers;
    this.token = token;
    this.loop = loop;
    this.clock = clock;
    this.lastReadNanos = clock.nanoTime();
    this.http2 = Http2ClientHandler.create(this, routing);
  }

  /** Adds the handlers of the connection to the pipeline of {@code channel}. */
  void install(Channel channel) {
    remoteAddress =
        channel.remoteAddress() instanceof InetSocketAddress ip ? ip.getAddress() : null;
    channel.pipeline().addLast(new ReadTracker(), http2);
  }

  /**
   * Knows whether a read is in progress; requests that are written meanwhile are flushed when it
   * ends.
   */
  private final class ReadTracker extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      isReading = true;
      lastReadNanos = clock.nanoTime();
      isPingUnanswered = false;
      ctx.fireChannelRead(message);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
      // Also for part of a TLS record, and after callbacks that took long.
      lastReadNanos = clock.nanoTime();
      ctx.fireChannelReadComplete();
      isReading = false;
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
      close("the connection was lost");
      ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      if (Http2CodecUtil.getEmbeddedHttp2Exception(cause) == null) {
        close("the connection broke: " + cause.getMessage());
      } else {
        ctx.fireExceptionCaught(cause);
      }
    }
  }

  // Thread-safe.

  /** How many exchanges the server allows at a time. Further ones wait in the connection. */
  int streamsMax() {
    return streamsMax;
  }

  /** Null until it is connected, and for a Unix domain socket. */
  @Nullable InetAddress remoteAddress() {
    return remoteAddress;
  }

  /** Starts {@code exchange}, whose end is always reported. */
  void start(Exchange<?, ?> exchange) {
    if (loop.inEventLoop()) {
      begin(exchange);
      flush();
    } else {
      submit(() -> begin(exchange));
    }
  }

  /** Runs {@code work} on the event loop, and flushes what it writes. */
  void execute(Runnable work) {
    if (loop.inEventLoop()) {
      work.run();
      flush();
    } else {
      submit(work);
    }
  }

  private void submit(Runnable work) {
    tasks.add(work);
    if (!isFlushScheduled.get() && isFlushScheduled.compareAndSet(false, true)) {
      IoThreads.execute(loop, this::runTasks);
    }
  }

  private void runTasks() {
    isFlushScheduled.set(false);
    for (Runnable work = tasks.poll(); work != null; work = tasks.poll()) {
      work.run();
    }
    flushNow();
  }

  // On the event loop.

  /** Closing the connection aborts {@code tcp}. */
  void onDialling(TcpDial tcp) {
    dial = tcp;
  }

  /** Why a connection has not become ready in time. */
  String describeDelay() {
    return context == null
        ? "no address of it accepted a connection in time"
        : "it accepts connections but does not answer";
  }

  boolean isClosed() {
    return isClosed;
  }

  private void flush() {
    if (!isReading && !isFlushScheduled.get() && isFlushScheduled.compareAndSet(false, true)) {
      IoThreads.execute(loop, this::runTasks);
    }
  }

  private void flushNow() {
    ChannelHandlerContext ctx = context;
    unflushed = 0;
    if (ctx != null && !isClosed) {
      http2.flush(ctx);
    }
  }

  private <Q extends MessageLite, A extends MessageLite> void begin(Exchange<Q, A> exchange) {
    if (exchange.isOver() || exchange.isAbandoned()) {
      return;
    }
    ChannelHandlerContext ctx = context;
    if (ctx == null || !isReady || isDraining || isClosed) {
      exchange.end(Code.UNAVAILABLE, "the connection was lost", true);
      return;
    }
    int id = http2.connection().local().incrementAndGetNextStreamId();
    if (id <= 0 || id > STREAM_ID_MAX) {
      drain();
      exchange.end(Code.UNAVAILABLE, "the connection has no more stream ids", true);
      return;
    }
    exchanges.put(id, exchange);
    Q request = exchange.request();
    String authToken = token.get();
    http2
        .encoder()
        .writeHeaders(ctx, id, headers.of(exchange.method(), authToken), 0, false, ctx.newPromise())
        .addListener(written -> {
          if (!written.isSuccess() && exchanges.get(id) == exchange) {
            String why = String.valueOf(written.cause().getMessage());
            endExchange(id, Code.UNAVAILABLE, "the request could not be sent: " + why, false);
          }
        });
    exchange.started(id, authToken);
    if (request != null) {
      write(exchange, request, true);
    }
    if (++unflushed >= FLUSH_STARTS_MAX) {
      flushNow();
    }
  }

  /** Sends a message; {@code isLast} half-closes the stream. */
  void write(Exchange<?, ?> exchange, @Nullable MessageLite message, boolean isLast) {
    ChannelHandlerContext ctx = context;
    if (ctx == null || exchange.isOver() || isClosed) {
      return;
    }
    ByteBuf body = message == null ? ctx.alloc().buffer(0) : frame(ctx, message);
    int bytes = body.readableBytes();
    exchange.addUnsentBytes(bytes);
    http2
        .encoder()
        .writeData(ctx, exchange.id(), body, 0, isLast, ctx.newPromise())
        .addListener(written -> exchange.addUnsentBytes(-bytes));
  }

  private static ByteBuf frame(ChannelHandlerContext ctx, MessageLite message) {
    int size = message.getSerializedSize();
    ByteBuf body = ctx.alloc().buffer(5 + size);
    body.writeByte(0).writeInt(size);
    byte[] scratch = IoThreads.scratch(size);
    try {
      CodedOutputStream out = CodedOutputStream.newInstance(scratch, 0, size);
      message.writeTo(out);
      out.checkNoSpaceLeft();
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
    return body.writeBytes(scratch, 0, size);
  }

  /** Requests {@code count} more messages. */
  void request(Exchange<?, ?> exchange, int count) {
    if (!exchange.isOver()) {
      exchange.deframer().request(count);
      deliver(exchange);
    }
  }

  private void deliver(Exchange<?, ?> exchange) {
    int windowBytes = exchange.deframer().deliver(exchange::parseMessage);
    Http2Stream stream = http2.connection().stream(exchange.id());
    if (windowBytes > 0 && stream != null) {
      try {
        http2.decoder().flowController().consumeBytes(stream, windowBytes);
      } catch (Http2Exception e) {
        close("the connection is broken: " + e.getMessage());
      }
    }
    exchange.endIfDelivered();
    if (exchange.isOver() && exchanges.get(exchange.id()) == exchange) {
      reset(exchange);
    }
  }

  /**
   * Cancels an exchange, which ends with {@code why}. If another thread is about to start it, it is
   * never sent.
   */
  void cancel(Exchange<?, ?> exchange, String why) {
    boolean isSent = exchange.id() != 0;
    if (exchanges.get(exchange.id()) == exchange) {
      reset(exchange);
    } else if (exchange.isEndPending()) {
      returnWindow(exchange);
    }
    exchange.end(Code.CANCELLED, why, !isSent);
  }

  private void reset(Exchange<?, ?> exchange) {
    ChannelHandlerContext ctx = context;
    exchanges.remove(exchange.id());
    returnWindow(exchange);
    if (ctx != null && !isClosed) {
      long code = Http2Error.CANCEL.code();
      // The encoder knows whether the stream was queued and the server has not seen it yet.
      var _ = http2.encoder().writeRstStream(ctx, exchange.id(), code, ctx.newPromise());
      // Netty would close it only after the flush, and log each frame that arrives until then.
      Http2Stream stream = http2.connection().stream(exchange.id());
      if (stream != null) {
        stream.close();
      }
    }
    closeIfDrained();
  }

  private void returnWindow(Exchange<?, ?> exchange) {
    int windowBytes = exchange.deframer().close();
    Http2Stream stream = http2.connection().stream(exchange.id());
    if (windowBytes > 0 && stream != null) {
      try {
        http2.decoder().flowController().consumeBytes(stream, windowBytes);
      } catch (Http2Exception e) {
        // The connection is broken, so its flow control window does not matter.
      }
    }
  }

  /** Receives data; returns how many bytes the flow control window gets back at once. */
  int onData(int id, ByteBuf data, int paddingBytes) {
    Exchange<?, ?> exchange = exchanges.get(id);
    if (exchange == null) {
      return data.readableBytes() + paddingBytes;
    }
    exchange.received(lastReadNanos);
    try {
      exchange.deframer().deframe(data, paddingBytes);
      int windowBytes = exchange.deframer().deliver(exchange::parseMessage);
      if (exchange.isOver()) {
        int rest = exchange.deframer().close();
        reset(exchange);
        return windowBytes + rest;
      }
      return windowBytes;
    } catch (ResponseDeframer.MalformedException e) {
      int rest = exchange.deframer().close();
      reset(exchange);
      exchange.end(Code.INTERNAL, String.valueOf(e.getMessage()), false);
      return rest;
    }
  }

  /** The server has ended an exchange. */
  void endExchange(int id, Code code, String text, boolean isUnprocessed) {
    Exchange<?, ?> exchange = exchanges.remove(id);
    if (exchange != null) {
      exchange.endAfterMessages(code, text, isUnprocessed);
      if (exchange.isOver()) {
        returnWindow(exchange);
      }
      closeIfDrained();
    }
  }

  /** The server has ended an exchange while its stream is still open here. */
  void resetExchange(int id, Code code, String text) {
    Exchange<?, ?> exchange = exchanges.get(id);
    if (exchange != null) {
      reset(exchange);
      exchange.end(code, text, false);
    }
  }

  void onAttached(ChannelHandlerContext ctx) {
    context = ctx;
  }

  void onSettings() {
    streamsMax = http2.connection().local().maxActiveStreams();
    if (!isReady && !isClosed) {
      isReady = true;
      listener.onReady(this);
    }
  }

  /** The server has sent GOAWAY: it has processed no stream above {@code lastId}. */
  void onGoAway(int lastId, String why) {
    for (int id : streamIds()) {
      if (id > lastId) {
        endExchange(id, Code.UNAVAILABLE, why, true);
      }
    }
    drain();
  }

  private List<Integer> streamIds() {
    return List.copyOf(exchanges.keySet());
  }

  /** Starts no new exchange, and closes the connection after the last one has ended. */
  void drain() {
    if (!isDraining && !isClosed) {
      isDraining = true;
      listener.onDraining(this);
      closeIfDrained();
    }
  }

  private void closeIfDrained() {
    if (isDraining && exchanges.isEmpty()) {
      close("the connection was shut down");
    }
  }

  /**
   * Pings the server if it sent nothing for {@code silentNanos} although exchanges are in flight.
   *
   * @return whether a ping was sent
   */
  boolean pingIfSilent(long silentNanos) {
    ChannelHandlerContext ctx = context;
    if (ctx == null
        || isClosed
        || exchanges.isEmpty()
        || !isSilentFor(silentNanos + uploadNanos())) {
      return false;
    }
    isPingUnanswered = true;
    var _ = http2.encoder().writePing(ctx, false, 0, ctx.newPromise());
    flushNow();
    return true;
  }

  /** Whether the server has sent nothing since the last ping. */
  boolean isPingUnanswered() {
    return isPingUnanswered;
  }

  /**
   * How long the requests in flight may need to reach the server. Their progress cannot be
   * observed, because sockets and proxies buffer megabytes. Pings and probes wait behind them.
   */
  long uploadNanos() {
    long bytes = 0;
    for (Exchange<?, ?> exchange : exchanges.values()) {
      bytes += exchange.unconfirmedBytes();
    }
    return TimeUnit.SECONDS.toNanos(bytes / UPLOAD_BYTES_PER_SECOND_MIN);
  }

  boolean isSilentFor(long nanos) {
    return clock.nanoTime() - lastReadNanos >= nanos;
  }

  /** Closes the connection; all its exchanges end with {@code why}. */
  void close(String why) {
    if (isClosed) {
      return;
    }
    isClosed = true;
    for (int id : streamIds()) {
      endExchange(id, Code.UNAVAILABLE, why, false);
    }
    ChannelHandlerContext ctx = context;
    if (ctx != null) {
      var _ = ctx.channel().close();
    } else if (dial != null) {
      dial.abort();
    }
    listener.onClosed(this, why);
  }
}
