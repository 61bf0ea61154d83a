package io.quorate.tools.bench;

import com.google.protobuf.ByteString;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.PutResponse;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.LongStream;

/** The loads of the cases, and the keys that they need. */
final class Loads {
  /** The number of keys that a list returns. */
  static final int LISTED = 1_000;

  /** The prefix of the keys of a large store. */
  static final String OBJECTS = "/registry/things/";

  private static final int VALUE_BYTES = 256;
  private static final int KEY_BYTES = 32;
  private static final int LEASE_SECONDS = 100;

  /** The number of keys that random writes choose from. */
  private static final int KEYS = 100_000;

  /** The puts in a transaction that prepares the keys; etcd allows 128. */
  private static final int PREPARED_PER_TXN = 100;

  private static final ByteString VALUE = ByteString.copyFromUtf8("v".repeat(VALUE_BYTES));
  private static final ByteString KEY = ByteString.copyFromUtf8("bench/key");
  private static final String LIST = "bench/list/";

  /** The first string after all with the prefix {@link #LIST}. */
  private static final String LIST_END = "bench/list0";

  private Loads() {}

  /** Each client writes keys in their order, and begins with the first one. */
  static Load sequentialPuts() {
    return new ClosedLoop(connection -> {
      AtomicLong next = new AtomicLong();
      GrpcChannel channel = connection.channel();
      return read(channel).thenApply(ready -> () -> put(channel, next.getAndIncrement()));
    });
  }

  /** Writes a random key. */
  static Load randomPuts() {
    return calls(Loads::putRandom);
  }

  static CompletionStage<PutResponse> putRandom(GrpcChannel channel) {
    return put(channel, randomKey());
  }

  /** Random bytes, or text that shrinks about 2.5 times, as pods in production do. */
  static byte[] noise(int bytes, boolean isCompressible) {
    byte[] value = new byte[bytes];
    ThreadLocalRandom.current().nextBytes(value);
    for (int i = 0; isCompressible && i < bytes; i++) {
      value[i] = (byte) ('0' + (value[i] & 0b111));
    }
    return value;
  }

  /** Writes {@code count} keys, which follow a random one, in a transaction. */
  static Load txns(int count) {
    return calls(channel -> {
      long first = randomKey();
      List<PutRequest> puts = LongStream.range(first, first + count).mapToObj(Loads::put).toList();
      return channel.call(RpcMethods.TXN, txn(puts), Function.identity());
    });
  }

  /** Reads the same key. */
  static Load gets(boolean isSerializable) {
    return ranges(RangeRequest.newBuilder().setKey(KEY).setSerializable(isSerializable).build(), 1);
  }

  /** Reads {@link #LISTED} keys. */
  static Load lists(boolean isSerializable) {
    return ranges(
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(LIST))
            .setRangeEnd(ByteString.copyFromUtf8(LIST_END))
            .setSerializable(isSerializable)
            .build(),
        LISTED);
  }

  private static Load ranges(RangeRequest request, int keys) {
    return calls(
        channel -> channel.call(RpcMethods.RANGE, request, answer -> checked(answer, keys)));
  }

  static RangeResponse checked(RangeResponse answer, int keys) {
    if (answer.getKvsCount() != keys) {
      throw new IllegalStateException(
          "a read returned " + answer.getKvsCount() + " keys instead of " + keys);
    }
    return answer;
  }

  /** Each client renews a lease of its own. */
  static Load renewals() {
    LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build();
    return new ClosedLoop(connection -> {
      GrpcChannel channel = connection.channel();
      return channel.call(
          RpcMethods.LEASE_GRANT,
          grant,
          granted -> {
            LeaseKeepAliveRequest renewal =
                LeaseKeepAliveRequest.newBuilder().setID(granted.getID()).build();
            return () -> channel.call(RpcMethods.LEASE_KEEP_ALIVE, renewal, Function.identity());
          });
    });
  }

  /** Opens a new connection, reads a key there, and closes the connection. */
  static Load connects() {
    return new ClosedLoop(connection ->
        read(connection.channel())
            .thenApply(ready ->
                () -> {
                  GrpcChannel opened = connection.channel().openSibling(connection.settings());
                  return read(opened).whenComplete((answer, failure) -> opened.close());
                }));
  }

  /** Each client sends the same kind of requests, once it is connected. */
  static Load calls(Function<GrpcChannel, CompletionStage<?>> send) {
    return new ClosedLoop(connection ->
        read(connection.channel()).thenApply(ready -> () -> send.apply(connection.channel())));
  }

  /** Writes the keys for reads. */
  static CompletableFuture<?> writeKeys(GrpcChannel channel) {
    List<PutRequest> puts = new ArrayList<>();
    puts.add(PutRequest.newBuilder().setKey(KEY).setValue(VALUE).build());
    for (int i = 0; i < LISTED; i++) {
      ByteString key = ByteString.copyFromUtf8(LIST + (LISTED + i));
      puts.add(PutRequest.newBuilder().setKey(key).setValue(VALUE).build());
    }
    List<CompletableFuture<?>> txns = new ArrayList<>();
    for (int i = 0; i < puts.size(); i += PREPARED_PER_TXN) {
      TxnRequest txn = txn(puts.subList(i, Math.min(puts.size(), i + PREPARED_PER_TXN)));
      txns.add(channel.call(RpcMethods.TXN, txn, Function.identity()));
    }
    return CompletableFuture.allOf(txns.toArray(CompletableFuture[]::new));
  }

  /** A key of 32 bytes below {@link #OBJECTS}, like those of Kubernetes. */
  static ByteString objectKey(long number) {
    return ByteString.copyFromUtf8(OBJECTS + "object-" + HexFormat.of().toHexDigits((int) number));
  }

  /** The request that creates a watch of {@code key}. */
  static WatchRequest watch(ByteString key) {
    return WatchRequest.newBuilder()
        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key))
        .build();
  }

  /** Confirms that the member of {@code channel} answers a linearizable read. */
  static CompletionStage<RangeResponse> read(GrpcChannel channel) {
    return channel.call(
        RpcMethods.RANGE, RangeRequest.newBuilder().setKey(KEY).build(), Function.identity());
  }

  private static CompletionStage<PutResponse> put(GrpcChannel channel, long number) {
    return channel.call(RpcMethods.PUT, put(number), Function.identity());
  }

  private static long randomKey() {
    return ThreadLocalRandom.current().nextInt(KEYS);
  }

  private static PutRequest put(long number) {
    byte[] key = "bench/put/".concat("0".repeat(22)).getBytes(StandardCharsets.US_ASCII);
    int at = KEY_BYTES;
    for (long rest = number; rest > 0; rest /= 10) {
      key[--at] += (byte) (rest % 10);
    }
    return PutRequest.newBuilder().setKey(ByteString.copyFrom(key)).setValue(VALUE).build();
  }

  static TxnRequest txn(List<PutRequest> puts) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    puts.forEach(each -> txn.addSuccess(RequestOp.newBuilder().setRequestPut(each)));
    return txn.build();
  }
}
