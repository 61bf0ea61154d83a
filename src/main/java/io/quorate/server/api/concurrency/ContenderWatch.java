package io.quorate.server.api.concurrency;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.net.grpc.LocalCalls;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchResponse;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The watch of a call to the lock or election service, which has one at a time. Thread-safe. */
final class ContenderWatch {
  private final ContenderCalls client;
  private final Consumer<EtcdException> onLost;
  // Guarded by this.
  private LocalCalls.@Nullable Call current;
  private boolean isClosed;

  /**
   * @param onLost hears why a watch has ended by itself
   */
  ContenderWatch(ContenderCalls client, Consumer<EtcdException> onLost) {
    this.client = client;
    this.onLost = onLost;
  }

  /** Watches {@code keys} from {@code revision} on, unless the call is over. */
  synchronized void begin(
      WatchCreateRequest.Builder keys, long revision, Consumer<WatchResponse> onEvents) {
    if (isClosed) {
      return;
    }
    current =
        client.watch(
            keys,
            revision,
            new LocalCalls.Receiver() {
              @Override
              public void onMessage(byte[] message) throws InvalidProtocolBufferException {
                WatchResponse response = WatchResponse.parseFrom(message);
                if (response.getCanceled()) {
                  onLost.accept(EtcdError.COMPACTED.exception());
                } else {
                  onEvents.accept(response);
                }
              }

              @Override
              public void onClosed(EtcdException status) {
                onLost.accept(status);
              }
            });
  }

  /** Ends the watch; another one may begin. */
  void end() {
    LocalCalls.Call ended;
    synchronized (this) {
      ended = current;
      current = null;
    }
    if (ended != null) {
      ended.cancel();
    }
  }

  /** Ends the watch, because the call is over. */
  void close() {
    synchronized (this) {
      isClosed = true;
    }
    end();
  }
}
