package io.quorate.server.api;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.KvOpResult;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.node.commands.KvRequests;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.DeleteRangeResponse;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.PutResponse;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;

/** The decoder and the encoder of the KV service, for the simulator. */
public final class KvMessages {
  private static final long TXN_OPS_MAX = 128;
  private static final KvResponses RESPONSES = new KvResponses(new FakeMemberFacts());

  private KvMessages() {}

  /** Validates and decodes a range, put, deletion or transaction. */
  public static KvOp decode(Message request) {
    if (request instanceof RangeRequest range) {
      return KvRequests.range(range);
    }
    if (request instanceof PutRequest put) {
      return KvRequests.put(put);
    }
    if (request instanceof DeleteRangeRequest delete) {
      return KvRequests.delete(delete);
    }
    KvOp.Txn txn = KvRequests.txn((TxnRequest) request, TXN_OPS_MAX);
    TxnOverlap.check(txn);
    return txn;
  }

  /** A pair as a client reads it. */
  public static KeyValue encode(MvccKeyValue kv) {
    return KvResponses.message(kv);
  }

  /** The response as a client reads it. */
  public static Message encode(KvOpResult result) {
    byte[] bytes = RESPONSES.of(result).message();
    try {
      if (result instanceof KvOpResult.Range) {
        return RangeResponse.parseFrom(bytes);
      }
      if (result instanceof KvOpResult.Put) {
        return PutResponse.parseFrom(bytes);
      }
      return result instanceof KvOpResult.Txn
          ? TxnResponse.parseFrom(bytes)
          : DeleteRangeResponse.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError("a client cannot read " + result, e);
    }
  }
}
