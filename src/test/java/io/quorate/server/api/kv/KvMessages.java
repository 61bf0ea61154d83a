package io.quorate.server.api.kv;

import com.google.protobuf.Message;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.KvOpResult;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.node.commands.KvRequests;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.server.api.FakeMemberFacts;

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
    if (result instanceof KvOpResult.Range range) {
      return RESPONSES.range(range);
    }
    if (result instanceof KvOpResult.Put put) {
      return RESPONSES.put(put);
    }
    return result instanceof KvOpResult.Txn txn
        ? RESPONSES.txn(txn)
        : RESPONSES.deletion((KvOpResult.DeleteRange) result);
  }
}
