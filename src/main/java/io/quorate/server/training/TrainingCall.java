package io.quorate.server.training;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchRequest;
import java.util.List;

/**
 * A gRPC call of a training run.
 *
 * @param path the method
 * @param message the encoded request
 */
record TrainingCall(String path, ByteString message) {
  /** The frequent calls write and read so many keys, with values of so many bytes. */
  private static final int KEYS = 10_000;

  private static final ByteString VALUE = ByteString.copyFromUtf8("v".repeat(256));

  /** A transaction writes so many keys, and a list has at most so many. */
  private static final int LIST = 10;

  private static final ByteString LIST_END = ByteString.copyFromUtf8("0");
  private static final ByteString KEY = ByteString.copyFromUtf8("k");
  private static final long LEASE = 7;
  private static final long TTL_SECONDS = 60;

  private static final TrainingCall KEEP_ALIVE =
      of("Lease/LeaseKeepAlive", LeaseKeepAliveRequest.newBuilder().setID(LEASE));

  /** What a client sends first when it returns to a member. */
  static final TrainingCall WATCH =
      of(
          "Watch/Watch",
          WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY)));

  /** Calls of each kind. */
  static final List<TrainingCall> ALL =
      List.of(
          of("KV/Put", put(KEY)),
          of("KV/Range", range(KEY)),
          of("KV/Txn", puts(0, 1)),
          KEEP_ALIVE,
          WATCH,
          of("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS)),
          new TrainingCall("/etcdserverpb.Maintenance/Status", ByteString.EMPTY),
          new TrainingCall("/grpc.health.v1.Health/Check", ByteString.EMPTY),
          of("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(KEY)));

  /** Grants the lease that the frequent calls keep alive. */
  static final TrainingCall GRANT =
      of("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).setID(LEASE));

  private static TrainingCall of(String method, MessageLite.Builder request) {
    return new TrainingCall("/etcdserverpb." + method, request.build().toByteString());
  }

  /** Whether the server ends the call. A watch ends only with its connection. */
  boolean ends() {
    return !path.endsWith("/Watch");
  }

  /** What clients ask for most, with the keys of {@code round}. */
  static List<TrainingCall> frequent(int round) {
    return List.of(
        of("KV/Put", put(key(round))),
        of("KV/Range", range(key(round))),
        of("KV/Put", put(key(round + 1))),
        of("KV/Range", range(key(round + 1))),
        of("KV/Range", range(key(round)).setRangeEnd(LIST_END).setLimit(LIST)),
        of("KV/Txn", puts(round, LIST)),
        KEEP_ALIVE);
  }

  /** Keys in an order that is not theirs. */
  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("/registry/pods/default/pod-" + (KEYS + number * 7919L % KEYS));
  }

  private static PutRequest.Builder put(ByteString key) {
    return PutRequest.newBuilder().setKey(key).setValue(VALUE);
  }

  private static RangeRequest.Builder range(ByteString key) {
    return RangeRequest.newBuilder().setKey(key);
  }

  private static TxnRequest.Builder puts(int first, int count) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < count; i++) {
      txn.addSuccessBuilder().setRequestPut(put(key(first + i)));
    }
    return txn;
  }
}
