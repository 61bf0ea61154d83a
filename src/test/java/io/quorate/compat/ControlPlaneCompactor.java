package io.quorate.compat;

import com.google.protobuf.ByteString;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;
import io.quorate.testkit.EtcdClient;
import java.util.concurrent.CompletableFuture;

/**
 * Compacts to the revision of the last time, like kube-apiserver. A key tells the other API servers
 * that it was done. Thread-safe.
 */
final class ControlPlaneCompactor {
  private static final ByteString KEY = ByteString.copyFromUtf8("compact_rev_key");

  private final EtcdClient client;
  private final RequestLatencies latencies;
  private long version;
  private long revision;

  /**
   * @param revision where the first compaction ends
   */
  ControlPlaneCompactor(EtcdClient client, RequestLatencies latencies, long revision) {
    this.client = client;
    this.latencies = latencies;
    this.revision = revision;
  }

  synchronized void compact(long due) {
    Compare.Builder isOurTurn =
        Compare.newBuilder()
            .setTarget(Compare.CompareTarget.VERSION)
            .setResult(Compare.CompareResult.EQUAL)
            .setKey(KEY)
            .setVersion(version);
    PutRequest.Builder put =
        PutRequest.newBuilder()
            .setKey(KEY)
            .setValue(ByteString.copyFromUtf8(Long.toString(revision)));
    TxnRequest txn =
        TxnRequest.newBuilder()
            .addCompare(isOurTurn)
            .addSuccess(RequestOp.newBuilder().setRequestPut(put))
            .addFailure(
                RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(KEY)))
            .build();
    latencies.measure(
        "compact", due, client.start(EtcdClient.TXN, txn).thenCompose(this::compactOld));
  }

  private synchronized CompletableFuture<?> compactOld(TxnResponse response) {
    CompactionRequest compact = CompactionRequest.newBuilder().setRevision(revision).build();
    version++;
    revision = response.getHeader().getRevision();
    return client.start(EtcdClient.COMPACT, compact);
  }
}
