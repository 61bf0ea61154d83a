package io.quorate.server.api.kv;

import com.google.protobuf.Message;
import io.quorate.base.EtcdException;
import io.quorate.base.Heap;
import io.quorate.net.grpc.CallStages.Stage;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.pekko.Call;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapUse;
import io.quorate.platform.threads.ConnectionGuard;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The response to a call of the KV service. A small one is returned to the generated handler. A
 * large one is sent past it, since its memory stays reserved until the client has read it.
 */
final class KvReply<T extends Message> {
  /** The size up to which a response is small, and is counted by the transport. */
  static final int UNTRACKED_BYTES_MAX = 64 * 1024;

  /** More than the size of a response without its pairs. */
  static final int OVERHEAD_BYTES = 256;

  private final Call call;
  private final CompletableFuture<T> small = new CompletableFuture<>();

  KvReply(Call call) {
    this.call = call;
  }

  /** Whether a response with pairs of {@code bytes} may be large enough to be tracked. */
  static boolean isTracked(long bytes) {
    return bytes > UNTRACKED_BYTES_MAX - OVERHEAD_BYTES;
  }

  /** An empty claim for the memory of the response. */
  HeapClaim claim() {
    return call.context().holder().claim(HeapUse.RESPONSES);
  }

  /** The guard of the connection. */
  ConnectionGuard guard() {
    return call.context().guard();
  }

  /** What the service returns to the handler. */
  CompletionStage<T> stage() {
    return small;
  }

  /** Whether nobody waits for the response any more. */
  boolean isDone() {
    return call.isDone();
  }

  /** The call goes on to {@code stage}. */
  void enter(Stage stage) {
    call.context().stages().enter(stage);
  }

  /** Sends {@code message}, and closes {@code reservation} when it is sent. */
  void send(T message, HeapClaim reservation) {
    // The size is an int, which overflows beyond 2 GiB.
    if (Integer.toUnsignedLong(message.getSerializedSize()) <= UNTRACKED_BYTES_MAX) {
      reservation.close();
      small.complete(message);
    } else {
      sendLarge(FramedMessage.of(message), reservation);
    }
  }

  /** Sends an encoded message, and closes {@code reservation} when it is sent. */
  void sendLarge(FramedMessage message, HeapClaim reservation) {
    reservation.set(Heap.sizeOf(message.length()));
    ResponseStream out = inParts(reservation::close);
    out.offer(message);
    out.close();
  }

  /** See {@link Call#respondInParts}. */
  ResponseStream inParts(Runnable onDrained) {
    return call.respondInParts(onDrained);
  }

  void fail(EtcdException error) {
    small.completeExceptionally(error);
  }
}
