package io.quorate.simulator.member;

import com.google.protobuf.Message;
import io.quorate.base.EtcdException;
import io.quorate.chaos.grammar.Call;
import io.quorate.chaos.grammar.CallResult;
import io.quorate.core.mvcc.KeyValueHash;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.PairMeter;
import io.quorate.core.mvcc.RangeReader;
import io.quorate.core.mvcc.StoreView;
import io.quorate.core.mvcc.TxnPlan;
import io.quorate.proto.etcd.HashKVRequest;
import io.quorate.proto.etcd.HashKVResponse;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.server.api.kv.KvMessages;
import io.quorate.simulator.check.SimModel;
import java.util.List;

/** Answers the calls that only read, from a view of a store. */
final class SimReader {
  /** Reads all pairs, and hashes all revisions. */
  static final List<Call> EVERYTHING =
      List.of(
          new Call(
              Call.Method.RANGE,
              RangeRequest.newBuilder().setKey(SimModel.ZERO).setRangeEnd(SimModel.ZERO).build()),
          new Call(Call.Method.HASH_KV, HashKVRequest.getDefaultInstance()));

  private SimReader() {}

  static CallResult answer(StoreView view, Call call) {
    try {
      return new CallResult.Response(
          call.request() instanceof HashKVRequest hash
              ? hash(view, hash.getRevision())
              : read(view, KvMessages.decode(call.request())));
    } catch (EtcdException refused) {
      return SimModel.refusal(refused);
    }
  }

  private static Message read(StoreView view, KvOp op) {
    return KvMessages.encode(
        op instanceof KvOp.Range range
            ? RangeReader.execute(view, range)
            : TxnPlan.read(view, (KvOp.Txn) op, PairMeter.UNLIMITED));
  }

  private static Message hash(StoreView view, long revision) {
    RangeReader.check(view, revision);
    KeyValueHash hash =
        KeyValueHash.of(view, view.compacted(), revision > 0 ? revision : view.revision());
    return HashKVResponse.newBuilder()
        .setHeader(SimModel.header(view.revision()))
        .setHash(hash.hash())
        .setCompactRevision(hash.compactRevision())
        .setHashRevision(hash.revision())
        .build();
  }
}
