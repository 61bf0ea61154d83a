package io.quorate.server.admission;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.net.grpc.RequestContext;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.server.rpc.Rpc;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;

/**
 * Whom the calls belong to that wait for each other: their users, within these the hosts, the
 * connections and the prefixes of the keys. Only calls that find no room are asked.
 *
 * @param users the name of the user who has logged in; empty if nobody has
 * @param exempt the beginnings of the keys whose writes never wait
 */
record Flows(Function<RequestContext, String> users, List<String> exempt) {
  /** A prefix ends with this slash of its key: {@code /registry/pods/}. */
  private static final int SLASHES = 3;

  /** The longest prefix; longer ones are cut. */
  private static final int PREFIX_CHARS_MAX = 128;

  /**
   * What a request is about.
   *
   * @param prefix that of its first key
   * @param isExempt whether it never waits
   */
  record Request(String prefix, boolean isExempt) {
    private static final Request UNKNOWN = new Request("", false);
  }

  /** Reads a request to {@code rpc}. */
  Request request(Rpc rpc, byte[] array, int offset, int length) {
    ByteBuffer bytes = ByteBuffer.wrap(array, offset, length);
    try {
      return switch (rpc) {
        case RANGE, RANGE_STREAM ->
            new Request(prefix(RangeRequest.parseFrom(bytes).getKey()), false);
        case PUT -> put(PutRequest.parseFrom(bytes).getKey());
        case TXN -> txn(TxnRequest.parseFrom(bytes));
        default -> Request.UNKNOWN;
      };
    } catch (InvalidProtocolBufferException e) {
      // The handler refuses the request.
      return Request.UNKNOWN;
    }
  }

  private Request put(ByteString key) {
    return new Request(prefix(key), isExempt(key));
  }

  private Request txn(TxnRequest txn) {
    boolean free =
        txn.getSuccessList().stream().allMatch(this::isExempt)
            && txn.getFailureList().stream().allMatch(this::isExempt);
    String prefix = txn.getCompareCount() == 0 ? "" : prefix(txn.getCompare(0).getKey());
    if (prefix.isEmpty() && txn.getSuccessCount() > 0) {
      prefix = prefix(txn.getSuccess(0).getRequestPut().getKey());
    }
    return new Request(prefix, free);
  }

  /** Whether an operation is no reason to wait: only a put of another key is. */
  private boolean isExempt(RequestOp op) {
    return switch (op.getRequestCase()) {
      case REQUEST_PUT -> isExempt(op.getRequestPut().getKey());
      case REQUEST_TXN -> txn(op.getRequestTxn()).isExempt();
      default -> true;
    };
  }

  private boolean isExempt(ByteString key) {
    String text = key.toString(StandardCharsets.ISO_8859_1);
    return exempt.stream().anyMatch(text::startsWith);
  }

  private static String prefix(ByteString key) {
    int end = 0;
    int slashes = 0;
    for (int i = 0; i < Math.min(key.size(), PREFIX_CHARS_MAX) && slashes < SLASHES; i++) {
      if (key.byteAt(i) == '/') {
        end = i + 1;
        slashes++;
      }
    }
    return key.substring(0, end).toString(StandardCharsets.ISO_8859_1);
  }

  /** The flow of a call, as {@link io.quorate.server.admission.FairQueue#add} takes it. */
  List<String> of(RequestContext context, String prefix) {
    RequestContext.Peer client = context.peer();
    return List.of(users.apply(context), client.host(), client.address(), prefix);
  }
}
