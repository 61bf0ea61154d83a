package io.quorate.server.ops.traffic;

import io.quorate.base.Bytes;
import io.quorate.net.grpc.EncodedMessage;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.Event;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.server.rpc.Rpc;
import java.util.function.Function;

/**
 * The first key of a message, cut at {@value #BYTES_MAX} bytes. Every call pays for this, so it is
 * taken from the encoded message.
 *
 * @param key empty if there is none
 * @param isWrite whether the message asks for a change of keys
 */
record FirstKey(Bytes key, Bytes rangeEnd, boolean isWrite) {
  static final FirstKey NONE = new FirstKey(Bytes.EMPTY, Bytes.EMPTY, false);
  static final int BYTES_MAX = 256;

  private static final int PREFIX_BYTES_MAX = 128;
  private static final int PREFIX_LEVELS = 2;

  /** The decoder refuses transactions that are nested more deeply. */
  private static final int DEPTH_MAX = 50;

  /** The number of the key, or of the message that contains it, in all messages but Compare. */
  private static final int KEY = 1;

  /** Finds the key in the requests of the method at {@code path}. */
  static Function<EncodedMessage, FirstKey> reader(String path) {
    Rpc rpc = Rpc.of(path);
    // Of the calls with keys, only writes are always audited.
    boolean isWrite = rpc.audit == Rpc.Audit.ALWAYS;
    return switch (rpc.keys) {
      case NONE -> request -> NONE;
      case KEY -> request -> single(request, isWrite);
      case KEY_RANGE -> request -> range(request, isWrite);
      case NESTED_KEY -> request -> single(request.seek(KEY).message(), isWrite);
      case NESTED_RANGE -> request -> range(request.seek(KEY).message(), isWrite);
      case OPERATIONS -> request -> txn(request, 0);
    };
  }

  /** The key of the first event in a response to a watch. */
  static FirstKey ofEvents(EncodedMessage response) {
    EncodedMessage event = response.seek(WatchResponse.EVENTS_FIELD_NUMBER).message();
    return single(event.seek(Event.KV_FIELD_NUMBER).message(), false);
  }

  private static FirstKey single(EncodedMessage request, boolean isWrite) {
    return new FirstKey(request.seek(KEY).bytes(BYTES_MAX), Bytes.EMPTY, isWrite);
  }

  private static FirstKey range(EncodedMessage request, boolean isWrite) {
    return range(request, KEY, RangeRequest.RANGE_END_FIELD_NUMBER, isWrite);
  }

  private static FirstKey range(
      EncodedMessage request, int keyField, int endField, boolean isWrite) {
    Bytes key = Bytes.EMPTY;
    Bytes end = Bytes.EMPTY;
    while (request.next()) {
      if (request.field() == keyField) {
        key = request.bytes(BYTES_MAX);
      } else if (request.field() == endField) {
        end = request.bytes(BYTES_MAX);
      }
    }
    return new FirstKey(key, end, isWrite);
  }

  /** Reads up to the first write. */
  private static FirstKey txn(EncodedMessage txn, int depth) {
    FirstKey first = NONE;
    while (depth <= DEPTH_MAX && txn.next()) {
      FirstKey next =
          txn.field() == TxnRequest.COMPARE_FIELD_NUMBER
              ? range(
                  txn.message(), Compare.KEY_FIELD_NUMBER, Compare.RANGE_END_FIELD_NUMBER, false)
              : operation(txn.message(), depth);
      first = first.key.isEmpty() ? next : first;
      if (next.isWrite) {
        return new FirstKey(first.key, first.rangeEnd, true);
      }
    }
    return first;
  }

  private static FirstKey operation(EncodedMessage op, int depth) {
    return switch (op.next() ? op.field() : 0) {
      case RequestOp.REQUEST_RANGE_FIELD_NUMBER -> range(op.message(), false);
      case RequestOp.REQUEST_PUT_FIELD_NUMBER -> single(op.message(), true);
      case RequestOp.REQUEST_DELETE_RANGE_FIELD_NUMBER -> range(op.message(), true);
      case RequestOp.REQUEST_TXN_FIELD_NUMBER -> txn(op.message(), depth + 1);
      default -> NONE;
    };
  }

  /**
   * The key up to its second slash, such as {@code /registry/pods/}, or else its only one. A
   * leading slash does not count, and a key without any other is its own prefix.
   */
  Bytes prefix() {
    int size = Math.min(key.size(), PREFIX_BYTES_MAX);
    int end = size;
    for (int i = 1, levels = 0; i < size && levels < PREFIX_LEVELS; i++) {
      if (key.at(i) == '/') {
        end = i + 1;
        levels++;
      }
    }
    return end == key.size() ? key : key.slice(0, end);
  }
}
