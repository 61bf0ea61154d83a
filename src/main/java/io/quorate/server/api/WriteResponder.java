package io.quorate.server.api;

import io.quorate.apply.CommandResponse;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.mvcc.KvOp;
import io.quorate.mvcc.KvOpResult;
import io.quorate.mvcc.PairMeter;
import io.quorate.node.request.Completion;
import io.quorate.server.grpc.FramedMessage;
import io.quorate.server.grpc.UnaryReply;
import java.util.function.Supplier;

/**
 * Responds to one write. A committed write cannot be refused, but the pairs that it returns may
 * exceed the memory for responses. The previous pairs of a deletion are then read from the store in
 * parts. A transaction gets an error that says that it was applied.
 */
final class WriteResponder implements Completion<CommandResponse>, PairMeter {
  private final KvOp op;
  private final KvResponses responses;
  private final Supplier<KvReader> reader;
  private final ResponseBudget.Reservation reservation;
  private final ResponseMeter meter;
  private final UnaryReply reply;
  // Used by the thread that applies the entry.
  private long pairsBytes;
  private boolean incomplete;

  /**
   * @param reader gives a reader with the rights of the client
   */
  WriteResponder(
      KvOp op,
      KvResponses responses,
      Supplier<KvReader> reader,
      ResponseBudget budget,
      UnaryReply reply) {
    this.op = op;
    this.responses = responses;
    this.reader = reader;
    this.reservation = budget.reservation();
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

  @Override
  public void add(long bytes) {
    pairsBytes += bytes;
    incomplete = true;
    if (op instanceof KvOp.DeleteRange delete
        && !delete.keys().isSingle()
        && pairsBytes > TwoPassRange.WHOLE_BYTES_MAX) {
      throw EtcdError.REQUEST_TOO_MANY_REQUESTS.exception();
    }
    meter.add(bytes);
    incomplete = false;
  }

  @Override
  public void done(CommandResponse response) {
    KvOpResult result = ((CommandResponse.Written) response).result();
    if (!incomplete) {
      FramedMessage message = responses.of(result);
      meter.shrinkTo(message.length());
      LargeResponse.send(reply, message, reservation);
      return;
    }
    reservation.close();
    if (op instanceof KvOp.DeleteRange delete) {
      reader.get().deletedPairs(delete.keys(), result.revision(), reply);
    } else {
      reply.fail(
          appliedButUnanswered(
              result.revision(),
              "its response exceeds the memory for responses: read the keys by a separate range"));
    }
  }

  @Override
  public void failed(EtcdException error) {
    reservation.close();
    reply.fail(error);
  }
}
