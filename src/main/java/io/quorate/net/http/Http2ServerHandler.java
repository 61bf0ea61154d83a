package io.quorate.net.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2ConnectionDecoder;
import io.netty.handler.codec.http2.DefaultHttp2ConnectionEncoder;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersDecoder;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import io.netty.util.AsciiString;
import io.quorate.base.EtcdError;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP/2 connection on Netty's codec. Whatever one stream does wrong ends that stream alone, as
 * far as HTTP/2 allows: after an error of the connection's compression or framing nobody can tell
 * where the next frame begins.
 *
 * <p>A GOAWAY names the last stream that was opened, never an earlier one. Clients take every
 * stream above it as not processed, and repeat even writes.
 */
final class Http2ServerHandler extends Http2ConnectionHandler implements HttpConnection {
  /** The most metadata of a request. */
  static final int HEADER_LIST_BYTES_MAX = 2 << 20;

  /**
   * A larger block of headers ends the connection, since it has to be read as a whole to keep the
   * compression in step.
   */
  static final int HEADER_BLOCK_BYTES_MAX = 16 << 20;

  /**
   * What one stream may send before its reader has taken it, once a large message of it was
   * admitted. Until then it has the 64 KiB of the protocol.
   */
  private static final int WIDE_WINDOW_BYTES = 512 * 1024;

  /**
   * Replaces the 64 KiB once a message has had to wait for memory, so that the rest of a burst
   * waits in the client. It is enough for a message to ask for admission.
   */
  private static final int NARROW_WINDOW_BYTES = PartialMessage.BEGUN_BYTES + 1024;

  /** Replaces them after a message has needed more, so that the next takes one round trip. */
  static final int LARGE_MESSAGE_WINDOW_BYTES = 2 << 20;

  /** How long windows stay narrow after the last wait, or large after the last large message. */
  static final Duration WINDOW_CHANGED_FOR = Duration.ofSeconds(10);

  /** What all streams may have in flight. It refills at once, so that none can block another. */
  static final int CONNECTION_WINDOW_BYTES = 8 << 20;

  /**
   * How many bytes a stream sends in its turn if the client takes no more from the connection. In
   * smaller turns the messages of many streams would all arrive late, since they arrive together.
   */
  private static final int TURN_BYTES = 16 * 1024;

  /** How long the last frames may take to reach a client after an error of the connection. */
  private static final long CLOSE_MILLIS_MAX = 5_000;

  /** Marks the ping whose response confirms that the client has seen the first GOAWAY. */
  private static final long GOAWAY_PING = 0x676f61776179L;

  private static final String GRPC = "application/grpc";

  private static final HeaderFields HEADERS_TOO_LARGE =
      exhausted("received metadata larger than max " + HEADER_LIST_BYTES_MAX);

  private static final HeaderFields NO_MEMORY =
      exhausted(EtcdError.REQUEST_TOO_MANY_REQUESTS.text());

  private final ConnectionContext context;
  private final Http2HeadersDecoder.Configuration headersLimits;
  private final Http2Connection.PropertyKey exchangeKey;
  private final PingStrikes strikes;
  private ChannelHandlerContext ctx;
  private boolean lastGoAwaySent;
  private boolean isDisconnecting;
  private int initialWindowBytes = Http2CodecUtil.DEFAULT_WINDOW_SIZE;
  private long windowNeededNanos;

  @SuppressWarnings("NullAway.Init") // handlerAdded sets the context
  private Http2ServerHandler(
      Http2ConnectionDecoder decoder,
      Http2ConnectionEncoder encoder,
      Http2Settings settings,
      Http2HeadersDecoder.Configuration headersLimits,
      PingStrikes strikes,
      ConnectionContext context) {
    super(decoder, encoder, settings, true);
    this.context = context;
    this.headersLimits = headersLimits;
    this.exchangeKey = connection().newKey();
    this.strikes = strikes;
  }

  /** The response of gRPC with the status RESOURCE_EXHAUSTED. */
  private static HeaderFields exhausted(String message) {
    return HeaderFields.response(
        200, Map.of("content-type", GRPC, "grpc-status", "8", "grpc-message", message));
  }

  static Http2ServerHandler create(ConnectionContext context) {
    DefaultHttp2Connection connection = new DefaultHttp2Connection(true);
    connection
        .local()
        .flowController(
            new DefaultHttp2LocalFlowController(
                connection, DefaultHttp2LocalFlowController.DEFAULT_WINDOW_UPDATE_RATIO, true) {
              // Unlike the listener, this also sees the frames of streams that were reset.
              @Override
              public void receiveFlowControlledFrame(
                  Http2Stream stream, ByteBuf data, int padding, boolean isLast)
                  throws Http2Exception {
                context.memory().decoded();
                super.receiveFlowControlledFrame(stream, data, padding, isLast);
              }
            });
    UniformStreamByteDistributor turns = new UniformStreamByteDistributor(connection);
    turns.minAllocationChunk(TURN_BYTES);
    connection.remote().flowController(new DefaultHttp2RemoteFlowController(connection, turns));
    PingStrikes strikes = new PingStrikes(context.policy().pings().clientInterval());
    DefaultHttp2FrameReader reader =
        new DefaultHttp2FrameReader(new DefaultHttp2HeadersDecoder(true, HEADER_LIST_BYTES_MAX));
    Http2ConnectionEncoder encoder =
        new DefaultHttp2ConnectionEncoder(connection, new Writer(strikes));
    Http2ConnectionDecoder decoder = new DefaultHttp2ConnectionDecoder(connection, encoder, reader);
    Http2Settings settings = new Http2Settings().maxHeaderListSize(HEADER_LIST_BYTES_MAX);

    if (context.policy().streamsMax() != Integer.MAX_VALUE) {
      settings.maxConcurrentStreams(context.policy().streamsMax());
    }
    Http2ServerHandler handler =
        new Http2ServerHandler(
            decoder,
            encoder,
            settings,
            reader.configuration().headersConfiguration(),
            strikes,
            context);
    handler.gracefulShutdownTimeoutMillis(CLOSE_MILLIS_MAX);
    decoder.frameListener(handler.new Frames());
    connection.addListener(handler.new Streams());
    return handler;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext added) throws Exception {
    ctx = added;
    super.handlerAdded(added);
    limitHeaders();
    decoder()
        .flowController()
        .incrementWindowSize(
            connection().connectionStream(),
            CONNECTION_WINDOW_BYTES - decoder().flowController().initialWindowSize());
  }

  private void limitHeaders() throws Http2Exception {
    headersLimits.maxHeaderListSize(HEADER_LIST_BYTES_MAX, HEADER_BLOCK_BYTES_MAX);
  }

  @Override
  public void onError(ChannelHandlerContext at, boolean outbound, Throwable cause) {
    context.guard().reportOfCodec(cause);
    super.onError(at, outbound, cause);
  }

  /**
   * Ends a stream that did something wrong. If its headers were malformed, Netty does not know the
   * stream yet, and would take its next frame for an error of the connection. So it is opened
   * first.
   */
  @Override
  protected void onStreamError(
      ChannelHandlerContext at,
      boolean outbound,
      Throwable cause,
      Http2Exception.StreamException error) {
    int id = error.streamId();
    try {
      if (!outbound && !connection().streamMayHaveExisted(id)) {
        var _ = connection().remote().createStream(id, false);
      }
    } catch (Http2Exception e) {
      onConnectionError(at, outbound, cause, e);
      return;
    }
    if (error instanceof Http2Exception.HeaderListSizeException size && size.duringDecode()) {
      var _ = encoder().writeHeaders(at, id, HEADERS_TOO_LARGE.http2(), 0, true, at.newPromise());
    } else {
      super.onStreamError(at, outbound, cause, error);
    }
  }

  /** Headers are sent on a stream. */
  void onSend() {
    strikes.forgive();
  }

  void returnWindow(Http2Stream stream, int bytes) {
    try {
      decoder().flowController().consumeBytes(stream, bytes);
    } catch (Http2Exception e) {
      onError(ctx, false, e);
    }
  }

  /** A message of {@code bytes} was admitted. */
  void expectMessage(long bytes) {
    if (bytes > Http2CodecUtil.DEFAULT_WINDOW_SIZE
        && initialWindowBytes != NARROW_WINDOW_BYTES
        && context.memory().holdLargeWindows(true)) {
      setInitialWindow(LARGE_MESSAGE_WINDOW_BYTES);
    }
  }

  void widenWindow(Http2Stream stream) {
    try {
      decoder()
          .flowController()
          .incrementWindowSize(stream, WIDE_WINDOW_BYTES - Http2CodecUtil.DEFAULT_WINDOW_SIZE);
    } catch (Http2Exception e) {
      onError(ctx, false, e);
    }
  }

  @Override
  public void fitWindows() {
    if (!context.waiting().isEmpty()) {
      setInitialWindow(NARROW_WINDOW_BYTES);
    } else if (initialWindowBytes != Http2CodecUtil.DEFAULT_WINDOW_SIZE
        && System.nanoTime() - windowNeededNanos >= WINDOW_CHANGED_FOR.toNanos()) {
      setInitialWindow(Http2CodecUtil.DEFAULT_WINDOW_SIZE);
      // Not when the windows are narrowed, since what they have let in still waits then.
      context.memory().holdLargeWindows(false);
    }
  }

  private void setInitialWindow(int bytes) {
    windowNeededNanos = System.nanoTime();
    if (bytes != initialWindowBytes) {
      initialWindowBytes = bytes;
      var _ =
          encoder()
              .writeSettings(ctx, new Http2Settings().initialWindowSize(bytes), ctx.newPromise());
    }
  }

  // ---- the connection

  /**
   * Sends a first GOAWAY that still admits all streams, since new ones may be on their way, and the
   * last one after a round trip (RFC 9113, section 6.8).
   */
  @Override
  public void shutDown() {
    if (!connection().goAwaySent()) {
      sendGoAway(Integer.MAX_VALUE);
      var _ = encoder().writePing(ctx, false, GOAWAY_PING, ctx.newPromise());
      flush(ctx);
    }
  }

  /** The round trip of {@link #shutDown} lets the client read what has been written. */
  @Override
  public void disconnect() {
    isDisconnecting = true;
    shutDown();
    closeIfOver();
  }

  private void sendGoAway(int lastStream) {
    var _ =
        goAway(
            ctx, lastStream, Http2Error.NO_ERROR.code(), Unpooled.EMPTY_BUFFER, ctx.newPromise());
  }

  private void closeIfOver() {
    if (lastGoAwaySent && (isDisconnecting || connection().numActiveStreams() == 0)) {
      ctx.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }
  }

  @Override
  public void onInputClosed() {
    var _ = ctx.close();
  }

  @Override
  public boolean ping() {
    var _ = encoder().writePing(ctx, false, 0, ctx.newPromise());
    flush(ctx);
    return true;
  }

  @Override
  public boolean isReading() {
    return true;
  }

  @Override
  public long retainedBytes() {
    return internalBuffer().capacity();
  }

  private @Nullable Http2Exchange exchange(Http2Stream stream) {
    return stream.getProperty(exchangeKey);
  }

  /** Keeps its table at the default size, however large a one the client offers. */
  private static final class HeadersEncoder extends DefaultHttp2HeadersEncoder {
    @Override
    public void maxHeaderTableSize(long offered) throws Http2Exception {
      super.maxHeaderTableSize(Math.min(offered, Http2CodecUtil.DEFAULT_HEADER_TABLE_SIZE));
    }
  }

  /** Forgives pings at each DATA frame: clients measure their bandwidth during a large message. */
  private static final class Writer extends DefaultHttp2FrameWriter {
    private final PingStrikes strikes;

    Writer(PingStrikes strikes) {
      super(new HeadersEncoder());
      this.strikes = strikes;
    }

    @Override
    public ChannelFuture writeData(
        ChannelHandlerContext at,
        int id,
        ByteBuf data,
        int padding,
        boolean isLast,
        ChannelPromise promise) {
      strikes.forgive();
      return super.writeData(at, id, data, padding, isLast, promise);
    }
  }

  /** Hears of the end of streams. */
  private final class Streams extends Http2ConnectionAdapter {
    @Override
    public void onStreamClosed(Http2Stream stream) {
      Http2Exchange exchange = exchange(stream);
      if (exchange != null) {

        exchange.onOver();
      }
    }

    @Override
    public void onStreamRemoved(Http2Stream stream) {
      closeIfOver();
    }
  }

  /** Receives the frames of the client. */
  private final class Frames extends Http2FrameAdapter {
    @Override
    public void onHeadersRead(
        ChannelHandlerContext at,
        int id,
        Http2Headers headers,
        int dependency,
        short weight,
        boolean exclusive,
        int padding,
        boolean isLast)
        throws Http2Exception {
      onHeadersRead(at, id, headers, padding, isLast);
    }

    @Override
    public void onHeadersRead(
        ChannelHandlerContext at, int id, Http2Headers headers, int padding, boolean isLast)
        throws Http2Exception {
      context.memory().decoded();
      Http2Stream stream = connection().stream(id);
      if (stream == null) {
        return;
      }
      Http2Exchange exchange = exchange(stream);
      if (exchange == null) {
        exchange = open(stream, headers);
      }
      if (isLast && exchange != null) {
        exchange.onRequestEnd();
      }
    }

    /** The exchange of a new stream, or null if that was refused. */
    private @Nullable Http2Exchange open(Http2Stream stream, Http2Headers headers)
        throws Http2Exception {
      CharSequence method = headers.method();
      CharSequence path = headers.path();
      if (method == null || path == null) {
        throw Http2Exception.streamError(
            stream.id(), Http2Error.PROTOCOL_ERROR, "a request without method or path");
      }
      if (isDisconnecting) {
        throw Http2Exception.streamError(stream.id(), Http2Error.REFUSED_STREAM, "withdrawn");
      }
      Http2Exchange exchange = new Http2Exchange(Http2ServerHandler.this, ctx, stream, context);
      if (!exchange.memory().open(path.length() + StreamMemory.fieldsBytes(headers))) {
        refuse(stream, headers);
        return null;
      }
      stream.setProperty(exchangeKey, exchange);
      exchange.begin(
          context.handler(),
          new RequestHead(
              true,
              method.toString(),
              path.toString(),
              name -> text(headers.get(name)),
              context.peer(),
              context.tls().get()));
      return exchange;
    }

    /** Refuses a stream without keeping anything for it. */
    private void refuse(Http2Stream stream, Http2Headers headers) throws Http2Exception {
      if (!AsciiString.contentEquals(GRPC, headers.get("content-type", ""))) {
        throw Http2Exception.streamError(
            stream.id(), Http2Error.REFUSED_STREAM, "no memory for another stream");
      }
      var unused =
          encoder().writeHeaders(ctx, stream.id(), NO_MEMORY.http2(), 0, true, ctx.newPromise());
      unused = resetStream(ctx, stream.id(), Http2Error.NO_ERROR.code(), ctx.newPromise());
    }

    @Override
    public int onDataRead(
        ChannelHandlerContext at, int id, ByteBuf data, int padding, boolean isLast) {
      Http2Stream stream = connection().stream(id);
      Http2Exchange exchange = stream == null ? null : exchange(stream);
      if (exchange == null) {
        return data.readableBytes() + padding;
      }
      if (data.isReadable()) {
        exchange.onData(data);
        fitWindows();
      }
      if (isLast) {
        exchange.onRequestEnd();
      }
      return padding;
    }

    @Override
    public void onWindowUpdateRead(ChannelHandlerContext at, int id, int increment) {
      context.memory().decoded();
    }

    @Override
    public void onPingRead(ChannelHandlerContext at, long content) {
      context.memory().decoded();
      if (strikes.isTooMany(System.nanoTime(), connection().numActiveStreams() > 0)) {
        var _ =
            goAway(
                at,
                connection().remote().lastStreamCreated(),
                Http2Error.ENHANCE_YOUR_CALM.code(),
                Unpooled.copiedBuffer("too_many_pings", StandardCharsets.US_ASCII),
                at.newPromise());
        at.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
      }
    }

    @Override
    public void onPingAckRead(ChannelHandlerContext at, long content) {
      context.memory().decoded();
      if (content == GOAWAY_PING) {
        sendGoAway(connection().remote().lastStreamCreated());
        lastGoAwaySent = true;
        closeIfOver();
      }
    }

    /** Netty derives a limit of its own when the client confirms the settings. */
    @Override
    public void onSettingsAckRead(ChannelHandlerContext at) throws Http2Exception {
      limitHeaders();
      // Narrowing may have closed a window, and Netty would refill it only after further data.
      // A window that stayed negative would reject even the empty frame that ends a request.
      Http2LocalFlowController flow = decoder().flowController();
      connection()
          .forEachActiveStream(stream -> {
            int excess = flow.unconsumedBytes(stream) - flow.initialWindowSize(stream);
            flow.incrementWindowSize(stream, Math.max(0, excess));
            return true;
          });
    }
  }

  private static @Nullable String text(@Nullable CharSequence value) {
    return value == null ? null : value.toString();
  }
}
