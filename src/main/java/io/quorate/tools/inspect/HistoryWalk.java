package io.quorate.tools.inspect;

import com.google.protobuf.ByteString;
import io.quorate.base.EtcdError;
import io.quorate.client.ClientException;
import io.quorate.client.wire.RpcMethod.Idempotency;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.etcd.ResponseOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.own.HistoryRequest;
import io.quorate.proto.own.HistoryResponse;
import io.quorate.proto.own.KeyChange;
import java.util.List;
import java.util.Optional;

/**
 * One page of the history of a key, from reads of that key at earlier revisions.
 *
 * <p>Each version names the revision before which to look for the previous one. Nothing names a
 * deletion, so while the key is absent, every revision is probed, many in one transaction. A watch
 * would need fewer requests, but etcd serves it by reading all changes of all keys since its start,
 * and blocks writes meanwhile. The history ends where such a search finds nothing within its bound,
 * since most keys never existed before their creation.
 */
final class HistoryWalk {
  /** The default of {@code --max-txn-ops}. */
  private static final int TXN_PROBES_MAX = 128;

  private static final int PAGE_REQUESTS_MAX = 256;

  private static final int SEEK_REQUESTS_MAX = 256;

  private final Calls calls;
  private final HistoryRequest request;
  private final HistoryResponse.Builder response = HistoryResponse.newBuilder();
  private final Page page;
  private int probesMax = TXN_PROBES_MAX;
  private int requests;

  private HistoryWalk(Calls calls, HistoryRequest request) {
    this.calls = calls;
    this.request = request;
    this.page = new Page(request.getLimit());
  }

  static HistoryResponse page(Calls calls, HistoryRequest request) {
    return new HistoryWalk(calls, request).walk();
  }

  private HistoryResponse walk() {
    ResponseHeader header = calls.call(RpcMethods.RANGE, probe(request.getRevision())).getHeader();
    long at = request.getRevision() > 0 ? request.getRevision() : header.getRevision();
    long oldest = oldestReadable(at);
    while (at >= oldest && !page.isFull() && requests++ < PAGE_REQUESTS_MAX) {
      RangeResponse found =
          calls.call(RpcMethods.RANGE, probe(at).toBuilder().setCountOnly(false).build());
      at = found.getKvsCount() > 0 ? addVersion(found.getKvs(0)) : seekDeletion(at, oldest);
    }
    return response
        .setHeader(header)
        .setNext(at >= oldest ? at : 0)
        .setCompactRevision(oldest > 1 && response.getUnsearched() == 0 ? oldest : 0)
        .build();
  }

  /** Bisects, since etcd does not name the revision of its compaction in a refusal. */
  private long oldestReadable(long readable) {
    long compacted = 0;
    long oldest = readable;
    // The first guess settles it for a store that was never compacted.
    for (long guess = 1; guess > compacted; guess = compacted + (oldest - compacted) / 2) {
      try {
        calls.call(RpcMethods.RANGE, probe(guess));
        oldest = guess;
      } catch (ClientException.Compacted e) {
        compacted = guess;
      }
    }
    return oldest;
  }

  /** Returns the revision at which to go on. */
  private long addVersion(KeyValue pair) {
    KeyValue shown =
        request.getKeysOnly() ? pair.toBuilder().setValue(ByteString.EMPTY).build() : pair;
    response.addChanges(KeyChange.newBuilder().setKv(shown).setValueBytes(pair.getValue().size()));
    page.add(pair.getSerializedSize());
    return pair.getModRevision() - 1;
  }

  /** Goes back from a revision without the key; returns the revision at which to go on, or 0. */
  private long seekDeletion(long absent, long oldest) {
    long at = absent;
    for (int sent = 0; at > oldest; sent++) {
      if (sent == SEEK_REQUESTS_MAX) {
        response.setUnsearched(at);
        return 0;
      }
      requests++;
      for (ResponseOp before : probesBefore(at, (int) Math.min(probesMax, at - oldest))) {
        if (before.getResponseRange().getCount() > 0) {
          KeyValue.Builder pair = KeyValue.newBuilder().setKey(request.getKey()).setModRevision(at);
          response.addChanges(KeyChange.newBuilder().setKv(pair).setDeleted(true));
          page.add(request.getKey().size());
          return at - 1;
        }
        at--;
      }
    }
    return at - 1;
  }

  /** Probes the {@code count} revisions before one, newest first; none if they are too many. */
  private List<ResponseOp> probesBefore(long revision, int count) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int back = 1; back <= count; back++) {
      txn.addSuccess(RequestOp.newBuilder().setRequestRange(probe(revision - back)));
    }
    try {
      return calls
          .call(RpcMethods.TXN.with(Idempotency.IDEMPOTENT), txn.build())
          .getResponsesList();
    } catch (ClientException.Refused e) {
      if (count == 1 || !e.error().equals(Optional.of(EtcdError.TOO_MANY_OPS))) {
        throw e;
      }
      probesMax = count / 2;
      return List.of();
    }
  }

  private RangeRequest probe(long revision) {
    return RangeRequest.newBuilder()
        .setKey(request.getKey())
        .setRevision(revision)
        .setCountOnly(true)
        .build();
  }
}
