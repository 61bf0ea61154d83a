package io.quorate.testkit;

import com.google.protobuf.ByteString;
import io.quorate.base.SeededRandom;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;

/**
 * Many keys of one size under one prefix, with a value that cannot be compressed.
 *
 * @param prefix ends with a slash
 * @param lease the lease of all keys, 0 for none
 */
public record BulkData(String prefix, int keys, int paddingBytes, int valueBytes, long lease) {
  /** The flag that lets members take the transactions of {@link #write}. */
  public static final String TXN_OPS_FLAG = "--max-txn-ops=5000";

  private static final int TXN_OPS_MAX = 5_000;
  private static final int TXN_BYTES_MAX = 500_000;
  private static final int IN_FLIGHT_MAX = 2;

  public ByteString key(int i) {
    String number = Integer.toString(100_000_000 + i);
    return ByteString.copyFromUtf8(prefix + number + "-".repeat(paddingBytes));
  }

  public ByteString from() {
    return ByteString.copyFromUtf8(prefix);
  }

  public ByteString end() {
    return ByteString.copyFromUtf8(prefix.substring(0, prefix.length() - 1) + "0");
  }

  public RangeRequest.Builder range() {
    return RangeRequest.newBuilder().setKey(from()).setRangeEnd(end());
  }

  /** Returns a value that keeps its size in the log, between members and in the store. */
  public static ByteString incompressible(int bytes) {
    return ByteString.copyFrom(new SeededRandom(0).nextBytes(bytes));
  }

  /** Returns a put of an {@link #incompressible} value. */
  public static PutRequest put(String key, int bytes) {
    return GrpcCalls.putRequest(key, "").toBuilder().setValue(incompressible(bytes)).build();
  }

  public void write(EtcdClient client) {
    ByteString value = incompressible(valueBytes);
    int perTxn = Math.max(1, Math.min(TXN_OPS_MAX, TXN_BYTES_MAX / (key(0).size() + valueBytes)));
    Deque<CompletableFuture<?>> inFlight = new ArrayDeque<>();
    for (int first = 0; first < keys; first += perTxn) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int i = first; i < Math.min(keys, first + perTxn); i++) {
        PutRequest.Builder put = PutRequest.newBuilder().setKey(key(i)).setValue(value);
        txn.addSuccess(RequestOp.newBuilder().setRequestPut(put.setLease(lease)));
      }
      inFlight.add(client.start(EtcdClient.TXN, txn.build()));
      if (inFlight.size() == IN_FLIGHT_MAX) {
        inFlight.remove().join();
      }
    }
    inFlight.forEach(CompletableFuture::join);
  }

  /** How many of the keys {@code server} has at the moment, without asking other members. */
  public long countAt(ServerProcess server) {
    try (EtcdClient client = new EtcdClient(server.endpoint())) {
      return client
          .call(EtcdClient.RANGE, range().setCountOnly(true).setSerializable(true).build())
          .getCount();
    }
  }
}
