package io.quorate.compat;

import com.google.protobuf.ByteString;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.ResponseOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;
import io.quorate.testkit.EtcdClient;
import java.util.concurrent.CompletableFuture;

/**
 * An object that an API server writes: each transaction compares the revision of the last one. A
 * write waits for the one before. Only one thread may start writes.
 */
final class StoredObject {
  final ByteString key;
  private CompletableFuture<?> last = CompletableFuture.completedFuture(null);
  private volatile long revision;

  /**
   * @param revision of the last write; 0 if the object does not exist
   */
  StoredObject(ByteString key, long revision) {
    this.key = key;
    this.revision = revision;
  }

  /** Creates the object, or replaces its value. */
  CompletableFuture<TxnResponse> put(EtcdClient client, ByteString value, long lease) {
    PutRequest.Builder put = PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease);
    return write(client, RequestOp.newBuilder().setRequestPut(put));
  }

  CompletableFuture<TxnResponse> delete(EtcdClient client) {
    DeleteRangeRequest.Builder delete = DeleteRangeRequest.newBuilder().setKey(key);
    return write(client, RequestOp.newBuilder().setRequestDeleteRange(delete));
  }

  private CompletableFuture<TxnResponse> write(EtcdClient client, RequestOp.Builder operation) {
    CompletableFuture<TxnResponse> result =
        last.handle((done, failure) -> revision)
            .thenCompose(known -> client.start(EtcdClient.TXN, txn(known, operation)))
            .thenApply(this::learn);
    last = result;
    return result;
  }

  /** A creation has no other branch, like that of kube-apiserver. */
  private TxnRequest txn(long known, RequestOp.Builder operation) {
    Compare.Builder compare =
        Compare.newBuilder()
            .setTarget(Compare.CompareTarget.MOD)
            .setResult(Compare.CompareResult.EQUAL)
            .setKey(key)
            .setModRevision(known);
    TxnRequest.Builder txn = TxnRequest.newBuilder().addCompare(compare).addSuccess(operation);
    if (known != 0) {
      txn.addFailure(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)));
    }
    return txn.build();
  }

  private TxnResponse learn(TxnResponse response) {
    if (response.getSucceeded()) {
      revision = response.getHeader().getRevision();
      return response;
    }
    for (ResponseOp found : response.getResponsesList()) {
      revision =
          found.getResponseRange().getKvsCount() == 0
              ? 0
              : found.getResponseRange().getKvs(0).getModRevision();
    }
    throw new IllegalStateException("conflict at " + key.toStringUtf8());
  }
}
