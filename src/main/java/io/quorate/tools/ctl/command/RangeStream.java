package io.quorate.tools.ctl.command;

import io.quorate.base.EtcdError.Code;
import io.quorate.client.ClientException;
import io.quorate.client.wire.GrpcStream;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.RangeStreamResponse;
import io.quorate.tools.ctl.session.Connection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Reads a range in parts, and joins them. */
final class RangeStream extends GrpcStream.Receiver<RangeRequest, RangeStreamResponse> {
  private final RangeRequest request;
  private final RangeResponse.Builder joined = RangeResponse.newBuilder();
  private final CompletableFuture<RangeResponse> whole = new CompletableFuture<>();

  private RangeStream(RangeRequest request) {
    this.request = request;
  }

  static RangeResponse read(Connection connection, RangeRequest request, Duration within) {
    RangeStream receiver = new RangeStream(request);
    connection.channel().open(connection.channel().stream(RpcMethods.RANGE_STREAM, receiver));
    return connection.await(receiver.whole, within);
  }

  @Override
  public void onOpen(GrpcStream<RangeRequest, RangeStreamResponse> stream) {
    stream.send(request);
    stream.halfClose();
    stream.request(1);
  }

  @Override
  public void onMessage(
      GrpcStream<RangeRequest, RangeStreamResponse> stream, RangeStreamResponse part) {
    joined.mergeFrom(part.getRangeResponse());
    stream.request(1);
  }

  @Override
  public void onEnd(GrpcStream<RangeRequest, RangeStreamResponse> stream, Code code, String text) {
    if (code == Code.OK) {
      whole.complete(joined.build());
    } else {
      whole.completeExceptionally(new ClientException.Refused(code, text));
    }
  }
}
