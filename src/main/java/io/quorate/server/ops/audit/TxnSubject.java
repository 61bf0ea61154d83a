package io.quorate.server.ops.audit;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.net.grpc.EncodedMessage;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.DeleteRangeResponse;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The operations of a transaction at all its levels: those that ran, or without a response all of
 * them. The decoder bounds the depth of the recursions.
 *
 * @param encoded the request without its values; decoded, it may take forty times the memory
 */
record TxnSubject(ByteString encoded) implements Subject.Details {
  static Subject of(TxnRequest txn) {
    return new Subject(!writes(txn), new TxnSubject(withoutValues(txn).toByteString()));
  }

  private static boolean writes(TxnRequest txn) {
    return txn.getSuccessList().stream().anyMatch(TxnSubject::writes)
        || txn.getFailureList().stream().anyMatch(TxnSubject::writes);
  }

  private static boolean writes(RequestOp op) {
    return op.hasRequestTxn()
        ? writes(op.getRequestTxn())
        : op.hasRequestPut() || op.hasRequestDeleteRange();
  }

  private static TxnRequest withoutValues(TxnRequest txn) {
    TxnRequest.Builder kept = TxnRequest.newBuilder();
    txn.getCompareList().forEach(each -> kept.addCompare(each.toBuilder().clearValue()));
    txn.getSuccessList().forEach(op -> kept.addSuccess(withoutValues(op)));
    txn.getFailureList().forEach(op -> kept.addFailure(withoutValues(op)));
    return kept.build();
  }

  private static RequestOp withoutValues(RequestOp op) {
    return switch (op.getRequestCase()) {
      case REQUEST_PUT ->
          RequestOp.newBuilder().setRequestPut(op.getRequestPut().toBuilder().clearValue()).build();
      case REQUEST_TXN ->
          RequestOp.newBuilder().setRequestTxn(withoutValues(op.getRequestTxn())).build();
      default -> op;
    };
  }

  @Override
  public int keptBytes(int requestBytes) {
    return encoded.size();
  }

  @Override
  public void addTo(AuditLine line, @Nullable EncodedMessage response) {
    try {
      boolean succeeded = add(line, TxnRequest.parseFrom(encoded), response);
      if (response != null) {
        line.flag("succeeded", succeeded);
      }
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a transaction differs from its own encoding", e);
    }
  }

  /** Returns whether the response says that the comparisons hold. */
  private static boolean add(AuditLine line, TxnRequest txn, @Nullable EncodedMessage response) {
    for (Compare each : txn.getCompareList()) {
      line.add(Operation.read("compare", each.getKey(), each.getRangeEnd()));
    }
    if (response == null) {
      txn.getSuccessList().forEach(op -> add(line, op, null));
      txn.getFailureList().forEach(op -> add(line, op, null));
      return false;
    }
    boolean succeeded = false;
    List<EncodedMessage> results = new ArrayList<>();
    while (response.next()) {
      if (response.field() == TxnResponse.SUCCEEDED_FIELD_NUMBER) {
        succeeded = response.number() != 0;
      } else if (response.field() == TxnResponse.RESPONSES_FIELD_NUMBER) {
        // A result has one field, whose number is its kind.
        EncodedMessage result = response.message();
        result.next();
        results.add(result.message());
      }
    }
    List<RequestOp> ran = succeeded ? txn.getSuccessList() : txn.getFailureList();
    for (int i = 0; i < ran.size(); i++) {
      add(line, ran.get(i), i < results.size() ? results.get(i) : null);
    }
    return succeeded;
  }

  private static void add(AuditLine line, RequestOp op, @Nullable EncodedMessage result) {
    switch (op.getRequestCase()) {
      case REQUEST_RANGE -> line.add(range(op.getRequestRange()));
      case REQUEST_PUT -> line.add(Operation.put(op.getRequestPut()));
      case REQUEST_DELETE_RANGE ->
          line.add(Operation.delete(op.getRequestDeleteRange(), deleted(result)));
      case REQUEST_TXN -> add(line, op.getRequestTxn(), result);
      case REQUEST_NOT_SET -> {}
    }
  }

  static Operation range(RangeRequest range) {
    return Operation.read("range", range.getKey(), range.getRangeEnd());
  }

  static long deleted(@Nullable EncodedMessage response) {
    return response == null ? 0 : response.seek(DeleteRangeResponse.DELETED_FIELD_NUMBER).number();
  }
}
