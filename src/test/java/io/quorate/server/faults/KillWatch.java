package io.quorate.server.faults;

import com.google.protobuf.ByteString;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.testkit.EtcdClient;

/** A watch on all keys that resumes after the last revision of the history. */
final class KillWatch {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private final ClientCall<WatchRequest, WatchResponse> call;

  /** Opens a watch, which ends with its client at the latest. */
  static KillWatch open(EtcdClient client, KillHistory history) {
    return new KillWatch(client, history);
  }

  private KillWatch(EtcdClient client, KillHistory history) {
    int number = history.beginWatch();
    this.call =
        client.open(
            EtcdClient.WATCH,
            new ClientCall.Listener<WatchResponse>() {
              @Override
              public void onMessage(WatchResponse response) {
                history.addEvents(number, response);
                call().request(1);
              }

              @Override
              public void onClose(Status status, Metadata trailers) {}

              private ClientCall<WatchRequest, WatchResponse> call() {
                return KillWatch.this.call;
              }
            });
    WatchCreateRequest.Builder create =
        WatchCreateRequest.newBuilder()
            .setKey(ZERO)
            .setRangeEnd(ZERO)
            .setStartRevision(history.watchedRevision() + 1);
    call.sendMessage(WatchRequest.newBuilder().setCreateRequest(create).build());
    call.request(1);
  }

  /** Cancels the stream. */
  void close() {
    call.cancel("the round is over", null);
  }
}
