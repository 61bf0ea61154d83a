package io.quorate.tools.console;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.base.LockKeys;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;
import io.quorate.tools.console.Failure.Code;
import java.util.Optional;

/**
 * Changes of one key. Each takes effect only if the key still has the {@code modRevision} that the
 * operator saw, where 0 means that it does not exist. A key that exists keeps its lease, and one
 * that is created again gets the lease that it had, unless the request has {@code withoutLease}.
 */
final class KeyWrites {
  private KeyWrites() {}

  static Json put(Cluster cluster, Request request) {
    ByteString value = ByteString.copyFromUtf8(request.text("text"));
    long seen = request.integer("modRevision");
    Optional<KeyValue> current = KeyReader.found(cluster.keys().read(request.key(), 0));
    if (current.map(KeyValue::getModRevision).orElse(0L) != seen) {
      return conflict(request, current);
    }
    // Any other value was shown decoded or escaped, and that text must not replace it.
    current.ifPresent(KeyViews::editable);
    long lease = request.has("lease") ? request.id("lease") : 0;
    return write(cluster, request, put(request, value, lease), seen == 0 ? "Created" : "Changed");
  }

  /** Copies the bytes of an older revision, which never pass through the page. */
  static Json restore(Cluster cluster, Request request) {
    long revision = request.revision("revision");
    KeyValue old = KeyViews.existing(cluster.keys().read(request.key(), revision));
    String what = "Put the value of revision " + revision + " back into";
    return write(cluster, request, put(request, old.getValue(), old.getLease()), what);
  }

  static Json delete(Cluster cluster, Request request) {
    request.revision("modRevision");
    DeleteRangeRequest.Builder delete = DeleteRangeRequest.newBuilder().setKey(request.key());
    return write(cluster, request, RequestOp.newBuilder().setRequestDeleteRange(delete), "Deleted");
  }

  private static RequestOp.Builder put(Request request, ByteString value, long formerLease) {
    boolean exists = request.integer("modRevision") != 0;
    if (!exists && LockKeys.isLockKey(Bytes.wrap(request.key().toByteArray()), formerLease)) {
      throw new Failure(Code.FAILED, "the key was part of a lock, which only its owner can take");
    }
    return RequestOp.newBuilder()
        .setRequestPut(
            PutRequest.newBuilder()
                .setKey(request.key())
                .setValue(value)
                .setLease(exists || request.isSet("withoutLease") ? 0 : formerLease)
                .setIgnoreLease(exists));
  }

  private static Json write(Cluster cluster, Request request, RequestOp.Builder op, String what) {
    ByteString key = request.key();
    TxnRequest txn =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(key)
                    .setTarget(Compare.CompareTarget.MOD)
                    .setResult(Compare.CompareResult.EQUAL)
                    .setModRevision(request.integer("modRevision")))
            .addSuccess(op)
            .addFailure(RequestOp.newBuilder().setRequestRange(KeyReader.range(key, 0)))
            .build();
    TxnResponse response = cluster.any().call(RpcMethods.TXN, txn);
    if (!response.getSucceeded()) {
      return conflict(request, KeyReader.found(response.getResponses(0).getResponseRange()));
    }
    long revision = response.getHeader().getRevision();
    return new Json()
        .text("message", what + " " + Json.shown(key) + " at revision " + revision + ".")
        .integer("revision", revision);
  }

  private static Json conflict(Request request, Optional<KeyValue> current) {
    boolean creates = request.integer("modRevision") == 0;
    String why =
        current
            .map(kv ->
                creates
                    ? "the key already exists"
                    : "the key was changed at revision " + kv.getModRevision())
            .orElse("the key was deleted");
    Failure lost = new Failure(Code.CONFLICT, why + ", so nothing was written");
    Json json = new Json().object("error", lost.json());
    return current.map(kv -> json.object("current", Json.of(kv))).orElse(json);
  }
}
