package io.quorate.chaos.availability;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2GoAwayFrame;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.handler.codec.http2.Http2StreamFrame;
import io.netty.util.ReferenceCountUtil;
import io.quorate.base.EtcdError.Code;
import io.quorate.base.EtcdException;
import io.quorate.base.Redirects;
import io.quorate.client.wire.RpcMethod;
import io.quorate.client.wire.RpcMethods;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One attempt of a gRPC call on a {@link PlainConnection}. For the thread of its event loop. */
final class PlainStream<Q extends MessageLite, A extends MessageLite>
    extends SimpleChannelInboundHandler<Http2StreamFrame> {
  private static final int PREFIX_BYTES = 5;

  private final RpcMethod<Q, A> method;
  private final Q first;
  private final Consumer<A> onMessage;
  private final CompletableFuture<EtcdException> status = new CompletableFuture<>();
  private ByteString received = ByteString.EMPTY;
  private @Nullable Channel channel;

  PlainStream(RpcMethod<Q, A> method, Q first, Consumer<A> onMessage) {
    this.method = method;
    this.first = first;
    this.onMessage = onMessage;
  }

  /** Completes with the status, which may be OK. */
  CompletionStage<EtcdException> status() {
    return status;
  }

  boolean isOver() {
    return status.isDone();
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    channel = ctx.channel();
  }

  void onOpened(boolean succeeded, String authority) {
    if (!succeeded || channel == null) {
      endUnprocessed();
      return;
    }
    Http2Headers headers =
        new DefaultHttp2Headers()
            .method("POST")
            .scheme("https")
            .authority(authority)
            .path("/" + method.name());
    headers
        .add("content-type", "application/grpc")
        .add("te", "trailers")
        .add("client-api-version", "3.7");
    if (method.equals(RpcMethods.WATCH)) {
      headers.add("hasleader", "true");
    }
    var _ = channel.write(new DefaultHttp2HeadersFrame(headers));
    send(first);
  }

  /** Sends a request; drops it if the stream is not open. */
  void send(Q request) {
    if (channel != null) {
      byte[] bytes = request.toByteArray();
      ByteBuf framed = Unpooled.buffer().writeByte(0).writeInt(bytes.length).writeBytes(bytes);
      boolean isLast =
          !method.equals(RpcMethods.WATCH) && !method.equals(RpcMethods.LEASE_KEEP_ALIVE);
      var _ = channel.writeAndFlush(new DefaultHttp2DataFrame(framed, isLast));
    }
  }

  /** Leaves the responses of an open stream with the member. */
  void stopReading() {
    if (channel != null) {
      channel.config().setAutoRead(false);
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, Http2StreamFrame frame)
      throws InvalidProtocolBufferException {
    if (frame instanceof Http2DataFrame data) {
      received = received.concat(ByteString.copyFrom(data.content().nioBuffer()));
      while (received.size() >= PREFIX_BYTES && received.size() >= messageEnd()) {
        A message =
            method.responseParser().parseFrom(received.substring(PREFIX_BYTES, messageEnd()));
        received = received.substring(messageEnd());
        onMessage.accept(message);
      }
    } else if (frame instanceof Http2HeadersFrame last && last.isEndStream()) {
      Code code = Code.of(last.headers().getInt("grpc-status", Code.UNKNOWN.number()));
      end(code, last.headers().get("grpc-message", "").toString());
    }
  }

  private int messageEnd() {
    return PREFIX_BYTES + received.substring(1, PREFIX_BYTES).asReadOnlyByteBuffer().getInt();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof Http2GoAwayFrame
        || (event instanceof Http2ResetFrame reset
            && reset.errorCode() == Http2Error.REFUSED_STREAM.code())) {
      endUnprocessed();
    }
    ReferenceCountUtil.release(event);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    end(Code.UNAVAILABLE, cause.toString());
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    end(Code.UNAVAILABLE, "the stream was closed");
  }

  /** gRPC itself repeats a call that the member has not seen. */
  private void endUnprocessed() {
    end(Code.UNAVAILABLE, Redirects.FOR_GO_CLIENT);
  }

  /** Ends the stream; only the first status counts. */
  void end(Code code, String text) {
    if (status.complete(new EtcdException(code, text)) && channel != null) {
      var _ = channel.close();
    }
  }
}
