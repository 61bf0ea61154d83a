package io.quorate.net.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP/1 connection on Netty's codec. Pipelined requests wait for the response before them.
 * Malformed requests get the texts of Go's {@code net/http}, which etcd uses.
 */
final class Http1ServerHandler extends SimpleChannelInboundHandler<HttpObject>
    implements HttpConnection {
  /** The most bytes of a request line, and of all headers. */
  static final int HEAD_BYTES_MAX = 1 << 20;

  /**
   * How many parts of further requests wait for a response. Up to that the connection is read on,
   * since otherwise nobody would notice its end.
   */
  private static final int PIPELINED_MAX = 16;

  /** The heap memory of such a part besides its content, rounded up. */
  private static final int PIPELINED_PART_BYTES = 256;

  private final ConnectionContext context;
  private final ArrayDeque<HttpObject> pipelined = new ArrayDeque<>();
  private long pipelinedBytes;
  private ChannelHandlerContext ctx;
  private @Nullable Http1Exchange exchange;
  // A first request that has only begun to arrive may be a health check.
  private boolean isForOperators = true;
  private boolean isResponded;

  private boolean isLast;
  private boolean isInputClosed;

  // The decoder keeps a buffer for its longest line. No line is longer than the bytes without
  // content that arrive between two reads with results.
  private boolean hasDecoded;
  private long explainedBytes;
  private long lineBytesMax;

  @SuppressWarnings("NullAway.Init") // handlerAdded sets the context
  Http1ServerHandler(ConnectionContext context) {
    this.context = context;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext added) {
    ctx = added;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext at, HttpObject message) {
    context.memory().decoded();
    hasDecoded = true;
    explainedBytes += message instanceof HttpContent part ? part.content().readableBytes() : 0;
    if (exchange != null && exchange.isRequestEnded()) {
      pipelined.add(ReferenceCountUtil.retain(message));
      pipelinedBytes += heapBytes(message);
    } else {
      read(message);
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext at) {
    if (hasDecoded) {
      hasDecoded = false;
      long received = context.memory().receivedBytes();
      lineBytesMax = Math.max(lineBytesMax, received - explainedBytes);
      explainedBytes = received;
    }
  }

  private static long heapBytes(HttpObject message) {
    return PIPELINED_PART_BYTES
        + (message instanceof HttpRequest request ? headBytes(request) : 0)
        + (message instanceof HttpContent content ? content.content().readableBytes() : 0)
        + (message instanceof LastHttpContent last
            ? StreamMemory.fieldsBytes(last.trailingHeaders())
            : 0);
  }

  private void read(HttpObject message) {
    if (message.decoderResult().isFailure()) {
      refuse(refusal(message.decoderResult().cause()), "");
      return;
    }
    if (message instanceof HttpRequest request) {
      begin(request);
    }
    Http1Exchange current = exchange;
    if (message instanceof HttpContent content && current != null) {
      if (content.content().isReadable()) {
        current.onData(content.content());
      }
      if (message instanceof LastHttpContent) {
        current.onRequestEnd();
        continueIfOver();
      }
    }
  }

  private static HttpResponseStatus refusal(Throwable cause) {
    return cause instanceof TooLongHttpHeaderException || cause instanceof TooLongHttpLineException
        ? HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE
        : HttpResponseStatus.BAD_REQUEST;
  }

  private void begin(HttpRequest request) {
    List<String> hosts = request.headers().getAll(HttpHeaderNames.HOST);
    if (hosts.isEmpty() && request.protocolVersion().equals(HttpVersion.HTTP_1_1)) {
      refuse(HttpResponseStatus.BAD_REQUEST, ": missing required Host header");
      return;
    }
    if (hosts.size() > 1) {
      refuse(HttpResponseStatus.BAD_REQUEST, "");
      return;
    }
    RequestHead head =
        new RequestHead(
            false,
            request.method().name(),
            pathAndQuery(request.uri()),
            request.headers()::get,
            context.peer(),
            context.tls().get());
    isForOperators = context.handler().isForOperators(head);
    if (context.handler().isWithdrawn() && !isForOperators) {
      disconnect();
      return;
    }
    if (WebSocketHandler.isAskedFor(request) && context.handler().acceptsWebSocket(head)) {
      if (!WebSocketHandler.open(ctx, request, head, context)) {
        refuse(
            HttpResponseStatus.BAD_REQUEST,
            ": incomplete handshake of a web socket",
            new DefaultHttpHeaders()
                .set(HttpHeaderNames.SEC_WEBSOCKET_VERSION, WebSocketHandler.VERSION));
      }
      return;
    }
    Http1Exchange next = new Http1Exchange(this, ctx, request, context);
    if (!next.memory().open(headBytes(request))) {
      refuse(HttpResponseStatus.TOO_MANY_REQUESTS, "");
      return;
    }
    exchange = next;
    isResponded = false;
    next.begin(context.handler(), head);
  }

  /** The heap that the head of {@code request} takes. Its target is copied once. */
  static long headBytes(HttpRequest request) {
    return 2L * request.uri().length() + StreamMemory.fieldsBytes(request.headers());
  }

  /** The target without scheme and host, which a client names when it talks to a proxy. */
  private static String pathAndQuery(String uri) {
    int host = uri.startsWith("/") ? -1 : uri.indexOf("://");
    if (host < 0) {
      return uri;
    }
    int path = uri.indexOf('/', host + 3);
    return path < 0 ? "/" : uri.substring(path);
  }

  /** Answers a request that cannot be understood, and closes the connection. */
  private void refuse(HttpResponseStatus status, String why) {
    refuse(status, why, EmptyHttpHeaders.INSTANCE);
  }

  private void refuse(HttpResponseStatus status, String why, HttpHeaders more) {
    isLast = true;
    String text = status + why;
    DefaultFullHttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            status,
            Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.US_ASCII)));
    response
        .headers()
        .add(more)
        .set(HttpHeaderNames.CONTENT_TYPE, "text/plain; charset=utf-8")
        .set(HttpHeaderNames.CONTENT_LENGTH, text.length())
        .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    ctx.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
  }

  /** The response was written. */
  void onResponded() {
    isResponded = true;
    continueIfOver();
  }

  private void continueIfOver() {
    Http1Exchange current = exchange;
    if (current == null || !isResponded) {
      return;
    }
    current.onOver();
    if (!current.isRequestEnded()) {
      return; // The rest of the request is discarded.
    }
    exchange = null;
    while (!pipelined.isEmpty() && (exchange == null || !exchange.isRequestEnded())) {
      HttpObject next = pipelined.remove();
      pipelinedBytes -= heapBytes(next);
      try {
        read(next);
      } finally {
        ReferenceCountUtil.release(next);
      }
    }
    closeIfOver();
  }

  private void closeIfOver() {
    if (isInputClosed && exchange != null && exchange.endsWithInput()) {
      var _ = ctx.close();
    } else if (isLast && exchange == null && pipelined.isEmpty()) {
      ctx.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }
  }

  // ---- the connection

  @Override
  public void shutDown() {
    isLast = true;
    closeIfOver();
  }

  @Override
  public void disconnect() {
    if (!isForOperators) {
      ctx.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }
  }

  @Override
  public void onInputClosed() {
    isLast = true;
    isInputClosed = true;
    closeIfOver();
  }

  @Override
  public boolean ping() {
    return false; // The socket's keep-alive finds a dead client.
  }

  @Override
  public boolean isReading() {
    return !isBlocked() && (exchange == null || !exchange.hasUnread());
  }

  @Override
  public boolean isBlocked() {
    return pipelined.size() >= PIPELINED_MAX;
  }

  @Override
  public long retainedBytes() {
    return pipelinedBytes + 2 * lineBytesMax; // The buffer grows by doubling.
  }

  @Override
  public void channelInactive(ChannelHandlerContext at) {
    pipelined.forEach(ReferenceCountUtil::release);
    pipelined.clear();
    if (exchange != null) {
      exchange.onOver();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext at, Throwable cause) {
    context.guard().reportOfCodec(cause);
    var _ = at.close();
  }
}
