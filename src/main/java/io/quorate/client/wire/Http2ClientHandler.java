package io.quorate.client.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2ConnectionDecoder;
import io.netty.handler.codec.http2.DefaultHttp2ConnectionEncoder;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.StreamBufferingEncoder;
import io.quorate.base.EtcdError.Code;
import io.quorate.base.Redirects;
import io.quorate.client.wire.framing.OldestStreamFirst;
import io.quorate.client.wire.framing.PercentEncoding;
import java.nio.charset.StandardCharsets;

/** Forwards the events of Netty's HTTP/2 codec to an {@link Http2ClientConnection}. */
final class Http2ClientHandler extends Http2ConnectionHandler {
  /**
   * The flow control window of one stream: what may wait unread, beside the message that was
   * requested.
   */
  static final int STREAM_WINDOW_BYTES = 1 << 20;

  /**
   * Raises the connection window to its maximum: each stream has its own window, and none may block
   * another.
   */
  private static final int WINDOW_INCREMENT_BYTES =
      Http2CodecUtil.MAX_INITIAL_WINDOW_SIZE - Http2CodecUtil.DEFAULT_WINDOW_SIZE;

  private final Http2ClientConnection owner;

  private Http2ClientHandler(
      Http2ConnectionDecoder decoder,
      Http2ConnectionEncoder encoder,
      Http2Settings settings,
      Http2ClientConnection owner) {
    super(decoder, encoder, settings);
    this.owner = owner;
  }

  /** Creates the handler for {@code owner}. */
  static Http2ConnectionHandler create(
      Http2ClientConnection owner, ChannelSettings.Routing routing) {
    DefaultHttp2Connection connection = new DefaultHttp2Connection(false);
    if (routing == ChannelSettings.Routing.ORDERED) {
      connection
          .remote()
          .flowController(
              new DefaultHttp2RemoteFlowController(connection, new OldestStreamFirst()));
    }
    Http2ConnectionEncoder encoder =
        new StreamBufferingEncoder(
            new DefaultHttp2ConnectionEncoder(connection, new DefaultHttp2FrameWriter()));
    Http2ConnectionDecoder decoder =
        new DefaultHttp2ConnectionDecoder(
            connection,
            encoder,
            new DefaultHttp2FrameReader(new DefaultHttp2HeadersDecoder(false)));
    Http2Settings settings =
        Http2Settings.defaultSettings().pushEnabled(false).initialWindowSize(STREAM_WINDOW_BYTES);
    if (routing == ChannelSettings.Routing.DIRECT) {
      settings.put(Redirects.DIRECT_SETTING, Long.valueOf(1));
    }
    Http2ClientHandler handler = new Http2ClientHandler(decoder, encoder, settings, owner);
    handler.gracefulShutdownTimeoutMillis(0);
    decoder.frameListener(new FrameListener(owner));
    connection.addListener(handler.new GoAwayListener());
    return handler;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) throws Exception {
    owner.onAttached(ctx);
    super.handlerAdded(ctx);
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) throws Exception {
    super.channelActive(ctx);
    Http2Stream all = connection().connectionStream();
    decoder().flowController().incrementWindowSize(all, WINDOW_INCREMENT_BYTES);
    flush(ctx);
  }

  @Override
  public void onError(ChannelHandlerContext ctx, boolean outbound, Throwable cause) {
    DialDiagnosis diagnosis = ctx.pipeline().get(DialDiagnosis.class);
    if (cause instanceof Http2Exception.StreamException of) {
      owner.endExchange(
          of.streamId(), Code.UNAVAILABLE, "the stream failed: " + cause.getMessage(), false);
      super.onError(ctx, outbound, cause);
    } else if (diagnosis != null) {
      diagnosis.fail(cause);
    } else {
      owner.close("the connection is broken: " + cause.getMessage());
    }
  }

  private final class GoAwayListener extends Http2ConnectionAdapter {
    @Override
    public void onGoAwayReceived(int lastStreamId, long errorCode, ByteBuf debugData) {
      // After an error the last stream id may be too low: a failing server may not have counted all
      // streams that it processed.
      boolean isGraceful = errorCode == Http2Error.NO_ERROR.code();
      owner.onGoAway(
          isGraceful ? lastStreamId : Integer.MAX_VALUE,
          "the member sent GOAWAY: "
              + Http2Error.valueOf(errorCode)
              + " "
              + debugData.toString(StandardCharsets.UTF_8));
    }

    /** Whatever closed the stream, no data follows. */
    @Override
    public void onStreamClosed(Http2Stream stream) {
      owner.endExchange(stream.id(), Code.UNAVAILABLE, "the stream ended without a status", false);
    }
  }

  /** Receives the frames of the server. */
  private static final class FrameListener extends Http2FrameAdapter {
    private static final String STATUS = "grpc-status";
    private static final String MESSAGE = "grpc-message";

    private final Http2ClientConnection owner;

    FrameListener(Http2ClientConnection owner) {
      this.owner = owner;
    }

    @Override
    public int onDataRead(
        ChannelHandlerContext ctx, int id, ByteBuf data, int padding, boolean isLast) {
      int windowBytes = owner.onData(id, data, padding);
      if (isLast) {
        owner.endExchange(id, Code.UNAVAILABLE, "the stream ended without a status", false);
      }
      return windowBytes;
    }

    @Override
    public void onHeadersRead(
        ChannelHandlerContext ctx,
        int id,
        Http2Headers headers,
        int dependency,
        short weight,
        boolean exclusive,
        int padding,
        boolean isLast) {
      onHeadersRead(ctx, id, headers, padding, isLast);
    }

    @Override
    public void onHeadersRead(
        ChannelHandlerContext ctx, int id, Http2Headers headers, int padding, boolean isLast) {
      CharSequence status = headers.get(STATUS);
      if (status != null && isLast) {
        owner.endExchange(id, code(status), text(headers), false);
      } else if (!isGrpc(headers)) {
        owner.resetExchange(id, Code.UNKNOWN, notGrpc(headers));
      } else if (isLast) {
        owner.endExchange(id, Code.UNAVAILABLE, "the stream ended without a status", false);
      }
    }

    private static String notGrpc(Http2Headers headers) {
      String status = String.valueOf(headers.status());
      return RetryDecision.NOT_GRPC_PREFIX
          + " "
          + status
          + ", content type "
          + headers.get("content-type")
          + (status.equals("404") ? ": " + DialDiagnosis.PEER_PORT : "");
    }

    private static boolean isGrpc(Http2Headers headers) {
      CharSequence type = headers.get("content-type");
      CharSequence status = headers.status();
      return type != null
          && type.toString().startsWith("application/grpc")
          && status != null
          && status.toString().equals("200");
    }

    private static Code code(CharSequence status) {
      try {
        return Code.of(Integer.parseInt(status.toString()));
      } catch (NumberFormatException e) {
        return Code.UNKNOWN;
      }
    }

    private static String text(Http2Headers headers) {
      CharSequence message = headers.get(MESSAGE);
      return message == null ? "" : PercentEncoding.decode(message);
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext ctx, int id, long errorCode) {
      Http2Error error = Http2Error.valueOf(errorCode);
      boolean isUnprocessed = error == Http2Error.REFUSED_STREAM;
      owner.endExchange(id, Code.UNAVAILABLE, "the stream was reset: " + error, isUnprocessed);
    }

    @Override
    public void onSettingsRead(ChannelHandlerContext ctx, Http2Settings settings) {
      owner.onSettings();
    }
  }
}
