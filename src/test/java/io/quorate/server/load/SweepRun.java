package io.quorate.server.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.base.EtcdError;
import io.quorate.chaos.grammar.Call;
import io.quorate.chaos.grammar.CallResult;
import io.quorate.chaos.grammar.ReferenceStore;
import io.quorate.chaos.grammar.ResultComparison;
import io.quorate.platform.threads.Daemons;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.DeleteRangeResponse;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrantResponse;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.LeaseRevokeResponse;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import io.quorate.proto.etcd.LeaseTimeToLiveResponse;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.PutResponse;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.RangeStreamResponse;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;
import io.quorate.proto.etcd.WatchCreateRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/**
 * Runs one {@link Sweep}, and compares each answer with the model's. Nobody else may write keys.
 */
final class SweepRun {
  private static final int BATCH_OPS_MAX = 128;
  private static final int BATCH_BYTES_MAX = 1_000_000;
  private static final int SHORT_TTL_SECONDS = 20;

  /** Values are slices of this. */
  private static final ByteString NOISE = noise(20 << 20, 0xff);

  /** Every other value is a slice of this instead, and can be compressed. */
  private static final ByteString TEXT = noise(20 << 20, 0x07);

  private record Rpc(String name, Message response) {}

  private static final Map<Call.Method, Rpc> RPCS =
      Map.of(
          Call.Method.PUT, new Rpc("Put", PutResponse.getDefaultInstance()),
          Call.Method.TXN, new Rpc("Txn", TxnResponse.getDefaultInstance()),
          Call.Method.RANGE, new Rpc("Range", RangeResponse.getDefaultInstance()),
          Call.Method.RANGE_STREAM,
              new Rpc("RangeStream", RangeStreamResponse.getDefaultInstance()),
          Call.Method.DELETE_RANGE,
              new Rpc("DeleteRange", DeleteRangeResponse.getDefaultInstance()),
          Call.Method.LEASE_GRANT, new Rpc("LeaseGrant", LeaseGrantResponse.getDefaultInstance()),
          Call.Method.LEASE_REVOKE,
              new Rpc("LeaseRevoke", LeaseRevokeResponse.getDefaultInstance()),
          Call.Method.LEASE_TIME_TO_LIVE,
              new Rpc("LeaseTimeToLive", LeaseTimeToLiveResponse.getDefaultInstance()));

  final Refusals refusals;
  private final Sweep sweep;
  private final List<Member> members;
  private final Runnable pause;
  private final ReferenceStore model;
  private final long first;
  private final ByteString prefix;
  private final ByteString prefixEnd;
  private final WireClient client;
  private volatile String step = "the start";

  /**
   * @param revision the revision of the cluster, which also names the keys and their lease
   * @param pause how a slow client waits before it reads
   */
  SweepRun(Sweep sweep, Capacity capacity, List<Member> members, long revision, Runnable pause) {
    this.sweep = sweep;
    this.members = members;
    this.pause = pause;
    refusals = new Refusals(capacity, sweep, members);
    model =
        new ReferenceStore(revision, capacity.transport().requestBytesMax(), capacity.txnOpsMax);
    first = revision + 1;
    prefix = ByteString.copyFromUtf8("s" + revision + "/");
    prefixEnd = ByteString.copyFromUtf8("s" + revision + "0");
    client = new WireClient(memberOf(sweep.calls()), sweep.calls().wire());
  }

  private static ByteString noise(int length, int mask) {
    byte[] bytes = new byte[length];
    new Random(0).nextBytes(bytes);
    for (int i = 0; i < length; i++) {
      bytes[i] &= (byte) mask;
    }
    return ByteString.copyFrom(bytes);
  }

  private Member memberOf(Sweep.Reader reader) {
    return members.get(reader.member() % members.size());
  }

  /** What the case is doing. */
  String step() {
    return step;
  }

  /** Runs the case, and returns the last revision. */
  long run() throws Exception {
    ByteString marker = prefix.concat(ByteString.copyFromUtf8("~"));
    try (client;
        SweptWatch live = watch(sweep.live(), marker)) {
      CompletableFuture<Void> written = new CompletableFuture<>();
      CompletableFuture<?> followed =
          Daemons.call(
              "live-watch",
              () -> {
                if (sweep.live().reader().isSlow()) {
                  written.join();
                }
                live.readToEnd();
                return live;
              });
      try {
        write();
        if (sweep.end() != Sweep.End.EXPIRY) {
          call(read());
        }
        remove();
        call(new Call(Call.Method.PUT, PutRequest.newBuilder().setKey(marker).build()));
      } finally {
        written.complete(null);
      }
      step = "the live watch";
      followed.get();
      live.assertEquals(model);
    }
    step = "the late watch";
    try (SweptWatch late = watch(sweep.late(), marker)) {
      if (sweep.late().reader().isSlow()) {
        pause.run();
      }
      late.readToEnd();
      late.assertEquals(model);
    }
    return model.revision();
  }

  private SweptWatch watch(Sweep.Watch watch, ByteString marker) throws Exception {
    var range =
        WatchCreateRequest.newBuilder()
            .setKey(prefix)
            .setRangeEnd(prefixEnd)
            .setStartRevision(first);
    return new SweptWatch(watch, memberOf(watch.reader()), refusals, range.build(), marker);
  }

  private void write() throws Exception {
    Sweep.Data data = sweep.data();
    int ttl = sweep.end() == Sweep.End.EXPIRY ? SHORT_TTL_SECONDS : 3_600;
    call(
        new Call(
            Call.Method.LEASE_GRANT,
            LeaseGrantRequest.newBuilder().setID(first).setTTL(ttl).build()));
    int batch =
        data.requestBytes() > 0
            ? data.keys()
            : Math.min(
                BATCH_OPS_MAX, 1 + BATCH_BYTES_MAX / (2 * (data.keyBytes() + data.valueBytes())));
    try (Caller renewals = new Caller(members.get(0), "")) {
      for (int version = 0; version < data.versions(); version++) {
        for (int from = 0; from < data.keys(); from += batch) {
          if (sweep.end() == Sweep.End.EXPIRY) {
            renewals.call("LeaseKeepAlive", "ID: " + first);
          }
          call(puts(from, Math.min(from + batch, data.keys()), version));
        }
      }
    }
  }

  private Call puts(int from, int to, int version) {
    int lastBytes = sweep.data().valueBytes();
    Call call = puts(from, to, version, lastBytes);
    // A longer value may have a longer length, so the first attempt can be too large.
    for (int i = 0; i < 2 && sweep.varies() == Sweep.Quantity.REQUEST; i++) {
      lastBytes += sweep.data().requestBytes() - call.request().getSerializedSize();
      call = puts(from, to, version, Math.max(0, lastBytes));
    }
    return call;
  }

  private Call puts(int from, int to, int version, int lastBytes) {
    if (to - from == 1) {
      return new Call(Call.Method.PUT, put(from, version, lastBytes));
    }
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = from; i < to; i++) {
      int bytes = i == to - 1 ? lastBytes : sweep.data().valueBytes();
      txn.addSuccess(RequestOp.newBuilder().setRequestPut(put(i, version, bytes)));
    }
    return new Call(Call.Method.TXN, txn.build());
  }

  /** Long keys differ only at their end. */
  private PutRequest put(int key, int version, int valueBytes) {
    String number = Integer.toString(100_000 + key);
    String padding = "k".repeat(sweep.data().keyBytes() - prefix.size() - number.length());
    int offset = key + version;
    return PutRequest.newBuilder()
        .setKey(prefix.concat(ByteString.copyFromUtf8(padding + number)))
        .setValue((offset % 2 == 0 ? NOISE : TEXT).substring(offset, offset + valueBytes))
        .setLease(first)
        .setPrevKv(sweep.calls().prevKv())
        .build();
  }

  private Call read() {
    RangeRequest.Builder range = RangeRequest.newBuilder().setKey(prefix).setRangeEnd(prefixEnd);
    if (sweep.data().keys() == 1
        && sweep.read() == Sweep.Read.FIRST_VERSION
        && model.revision() >= first) {
      range.setKey(put(0, 0, 0).getKey()).clearRangeEnd();
    }
    return switch (sweep.read()) {
      case BY_KEY -> new Call(Call.Method.RANGE, range.build());
      case FIRST_VERSION -> new Call(Call.Method.RANGE, range.setRevision(first).build());
      case DESCENDING ->
          new Call(Call.Method.RANGE, range.setSortOrder(RangeRequest.SortOrder.DESCEND).build());
      case IN_TRANSACTION -> txn(RequestOp.newBuilder().setRequestRange(range));
      case STREAMED -> new Call(Call.Method.RANGE_STREAM, range.build());
      case KEYS_OF_LEASE ->
          new Call(
              Call.Method.LEASE_TIME_TO_LIVE,
              LeaseTimeToLiveRequest.newBuilder().setID(first).setKeys(true).build());
    };
  }

  private static Call txn(RequestOp.Builder operation) {
    return new Call(Call.Method.TXN, TxnRequest.newBuilder().addSuccess(operation).build());
  }

  private void remove() throws Exception {
    DeleteRangeRequest delete =
        DeleteRangeRequest.newBuilder()
            .setKey(prefix)
            .setRangeEnd(prefixEnd)
            .setPrevKv(sweep.calls().prevKv())
            .build();
    Call revoke =
        new Call(Call.Method.LEASE_REVOKE, LeaseRevokeRequest.newBuilder().setID(first).build());
    switch (sweep.end()) {
      case DELETION -> call(new Call(Call.Method.DELETE_RANGE, delete));
      case TRANSACTION -> call(txn(RequestOp.newBuilder().setRequestDeleteRange(delete)));
      case REVOCATION -> call(revoke);
      case EXPIRY -> {
        step = "the expiry";
        try (Caller caller = new Caller(members.get(0), "")) {
          String keys =
              "key: '%s' range_end: '%s' count_only: true"
                  .formatted(prefix.toStringUtf8(), prefixEnd.toStringUtf8());
          Caller.until(
              "the expiry",
              () -> RangeResponse.parseFrom(caller.call("Range", keys)).getCount() == 0);
        }
        model.execute(revoke);
      }
    }
  }

  private void call(Call call) throws Exception {
    step = call.method() + " of " + call.request().getSerializedSize() + " bytes";
    boolean isRead = !call.method().mayWrite() || isReadingTxn(call);
    while (true) {
      try {
        compare(call, new CallResult.Response(send(call, isRead && sweep.calls().isSlow())));
        return;
      } catch (StatusRuntimeException failed) {
        if (!isTemporary(failed.getStatus(), isRead)) {
          refused(call, failed.getStatus());
          return;
        }
        refusals.permitRetry(memberOf(sweep.calls()), failed);
      } catch (IOException broken) {
        if (!isRead) {
          throw broken;
        }
        refusals.permitRetry(memberOf(sweep.calls()), broken);
      }
    }
  }

  private static boolean isReadingTxn(Call call) {
    return call.request() instanceof TxnRequest txn && txn.getSuccess(0).hasRequestRange();
  }

  private static boolean isTemporary(Status status, boolean isRead) {
    return EtcdError.REQUEST_TOO_MANY_REQUESTS.text().equals(status.getDescription())
        || (isRead && status.getCode() == Status.Code.UNAVAILABLE);
  }

  private Message send(Call call, boolean isSlow) throws IOException, InterruptedException {
    Rpc rpc = Objects.requireNonNull(RPCS.get(call.method()));
    WireClient.Responses responses =
        client.call(Method.named(rpc.name), List.of(call.request()), rpc.response);
    if (isSlow) {
      pause.run();
    }
    Message.Builder joined = Objects.requireNonNull(responses.next(), "a response").toBuilder();
    for (Message more = responses.next(); more != null; more = responses.next()) {
      assertThat(call.method())
          .as("a method with several responses")
          .isEqualTo(Call.Method.RANGE_STREAM);
      joined.mergeFrom(more);
    }
    Message response = joined.build();
    return response instanceof RangeStreamResponse chunks ? chunks.getRangeResponse() : response;
  }

  private void refused(Call call, Status status) {
    if (refusals.isOfResult(call, status)) {
      if (status.getCode() == Status.Code.UNKNOWN) {
        model.execute(call);
      }
    } else if (!refusals.isOfRequest(call, status)) {
      EtcdError.Code code = EtcdError.Code.of(status.getCode().value());
      compare(call, new CallResult.Refusal(code, String.valueOf(status.getDescription())));
    }
  }

  private void compare(Call call, CallResult actual) {
    List<CallResult> allowed = model.execute(call);
    if (!ResultComparison.EXACT.match(call, allowed, actual)) {
      String difference = ResultComparison.EXACT.describeDifference(call, allowed, actual);
      // The request may be very long.
      throw new AssertionError(difference.substring(difference.lastIndexOf("  expected ")));
    }
  }
}
