package io.quorate.server.api.kv;

import com.google.protobuf.Message;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOpResult;
import io.quorate.core.mvcc.PairMeter;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.net.grpc.CallStages.Stage;
import io.quorate.node.request.Completion;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.proto.etcd.DeleteRangeResponse;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Responds to one write. A committed write cannot be refused, but the pairs that it returns may
 * exceed the memory for responses. The previous pairs of a deletion are then read from the store in
 * parts. A transaction gets an error that says that it was applied.
 */
final class WriteResponder<T extends Message> implements Completion<CommandResponse>, PairMeter {
  /**
   * A deletion that returns its previous pairs, and a reader with the permissions of its client.
   */
  record Deletion(KeyRange keys, KvReader reader, KvReply<DeleteRangeResponse> reply) {}

  private final @Nullable Deletion deletion;
  private final Function<KvOpResult, T> response;
  private final HeapClaim reservation;
  private final ResponseMeter meter;
  private final KvReply<T> reply;
  private Runnable onEnd = () -> {};
  private Runnable onTimeout = () -> {};

  // Used by the thread that applies the entry.
  private long pairsBytes;
  private boolean incomplete;

  /**
   * @param deletion null for any other write
   */
  WriteResponder(@Nullable Deletion deletion, Function<KvOpResult, T> response, KvReply<T> reply) {

    this.deletion = deletion;
    this.response = response;
    this.reservation = reply.claim();
    this.meter = new ResponseMeter(reservation, 2);
    this.reply = reply;
  }

  /**
   * The error for a write whose response cannot be sent. Its code makes no client repeat the write
   * or take it for refused.
   */
  static EtcdException appliedButUnanswered(long revision, String why) {
    return new EtcdException(
        EtcdError.Code.UNKNOWN,
        "etcdserver: the request was applied at revision " + revision + ", but " + why);
  }

  /** See {@link ResponseMeter#checkRoom}. */
  void checkRoom() {
    meter.checkRoom();
  }

  /**
   * Runs {@code action} when the write has been applied or has failed, and {@code beforeTimeout}
   * before it if the write may be applied later. Set them before it is proposed.
   */
  void onEnd(Runnable action, Runnable beforeTimeout) {
    onEnd = action;
    onTimeout = beforeTimeout;
  }

  @Override
  public void add(long bytes) {
    pairsBytes += bytes;
    incomplete = true;
    if (deletion != null
        && !deletion.keys().isSingle()
        && pairsBytes > TwoPassRange.WHOLE_BYTES_MAX) {
      throw EtcdError.REQUEST_TOO_MANY_REQUESTS.exception();
    }
    meter.add(bytes);
    incomplete = false;
  }

  @Override
  public void committed() {
    reply.enter(Stage.APPLY);
  }

  @Override
  public void done(CommandResponse written) {
    onEnd.run();
    KvOpResult result = ((CommandResponse.Written) written).result();
    if (!incomplete) {
      meter.send(response.apply(result), reply);
      return;
    }
    reservation.close();
    if (deletion != null) {
      deletion.reader().deletedPairs(deletion.keys(), result.revision(), deletion.reply());
    } else {
      reply.fail(
          appliedButUnanswered(
              result.revision(),
              "its response exceeds the memory for responses: read the keys by a separate range"));
    }
  }

  @Override
  public void failed(EtcdException error) {
    if (error.text().startsWith(EtcdError.TIMEOUT.text())) {
      onTimeout.run();
    }
    onEnd.run();
    reservation.close();
    reply.fail(error);
  }
}
