package io.quorate.server.api.kv;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.quorate.base.EtcdError;
import io.quorate.core.auth.AuthInfo;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.KvOpResult;
import io.quorate.core.statemachine.QuotaCost;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.core.statemachine.StateMachineCommand.ChangeAlarm;
import io.quorate.net.grpc.CallStages.Stage;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.pekko.Call;
import io.quorate.net.grpc.pekko.GrpcService;
import io.quorate.node.Node;
import io.quorate.node.ReadAccess;
import io.quorate.node.commands.KvRequests;
import io.quorate.node.config.MemoryLimits;
import io.quorate.node.space.QuotaRoom;
import io.quorate.node.threads.Dispatchers;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.CompactionResponse;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.DeleteRangeResponse;
import io.quorate.proto.etcd.KV;
import io.quorate.proto.etcd.KVHandlerFactory;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.PutResponse;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.RangeStreamResponse;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;
import io.quorate.server.api.common.Authenticator;
import io.quorate.server.api.common.HeapGuard;
import io.quorate.server.api.common.QuotaGuard;
import io.quorate.server.api.common.ResponseHeaderCodec;
import io.quorate.server.rpc.Rpc;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/** The KV service: proposes writes to Raft and reads from the local store. */
public final class KvService implements KV {
  /** How much etcd's envelope adds to a request in its log at most, in bytes. */
  private static final int ENVELOPE_BYTES = 15;

  /**
   * What all calls of a member share.
   *
   * @param txnOpsMax how many operations one list of a transaction may have
   * @param requestBytesMax the largest write, in bytes
   */
  public record Shared(
      Node node,
      Authenticator authenticator,
      PageCounts pageCounts,
      QuotaGuard quota,
      long txnOpsMax,
      long requestBytesMax) {
    public Shared(Node node, Authenticator authenticator, long txnOpsMax, long requestBytesMax) {
      this(
          node,
          authenticator,
          new PageCounts(),
          new QuotaGuard(
              () -> node.requests().propose(ChangeAlarm.byQuota(true, node.memberId())),
              node.quota(),
              node::majorityLacksSpace,
              node::whenSettled,
              node.threads()),
          txnOpsMax,
          requestBytesMax);
    }
  }

  private final Shared shared;
  private final Node node;
  private final QuotaGuard quota;
  private final KvResponses responses;
  private final Call call;

  private KvService(Shared shared, KvResponses responses, Call call) {
    this.shared = shared;
    this.node = shared.node();
    this.quota = shared.quota();
    this.responses = responses;
    this.call = call;
  }

  /** Adds the methods of the service. */
  public static void addTo(MethodTable.Builder table, Shared shared) {
    KvResponses responses = new KvResponses(shared.node());
    new GrpcService<KV>(
            KV.description,
            KVHandlerFactory::partial,
            call -> new KvService(shared, responses, call))
        .waitingIn("Compact")
        .streamingOn(Dispatchers.READERS_PATH)
        .addTo(table, shared.node().threads().system());
    table.interceptUnary(
        Rpc.TXN.path,
        next ->
            (context, array, offset, length, reply) -> {
              TxnSize.check(array, offset, length, shared.txnOpsMax());
              next.call(context, array, offset, length, reply);
            });
  }

  @Override
  public CompletionStage<RangeResponse> range(RangeRequest request) {
    KvOp.Range range = KvRequests.range(request);
    KvReply<RangeResponse> reply = new KvReply<>(call);
    reader(range).range(range, request.getSerializable(), reply);
    return reply.stage();
  }

  @Override
  public Source<RangeStreamResponse, NotUsed> rangeStream(RangeRequest request) {
    KvOp.Range range = RangeChunks.checked(KvRequests.range(request));
    return new RangeChunks(
            access(range), shared.pageCounts(), responses, range, shared.requestBytesMax())
        .source(request.getSerializable(), call);
  }

  /** The store, as far as the client may read it for {@code op}. */
  private ReadAccess access(KvOp op) {
    return node.readAccess(call.context().holder())
        .guardedBy(call.context().guard())
        .subjectTo(shared.authenticator().permission(call.context(), op));
  }

  private KvReader reader(KvOp op) {
    return new KvReader(access(op), shared.pageCounts(), responses);
  }

  @Override
  public CompletionStage<PutResponse> put(PutRequest request) {
    KvOp.Put put = KvRequests.put(request);
    QuotaRoom room = roomFor(put);
    return quota.withRoomFor(
        room,
        QuotaCost.of(put),
        () ->
            write(
                put,
                room,
                new KvReply<>(call),
                result -> responses.put((KvOpResult.Put) result),
                null));
  }

  @Override
  public CompletionStage<DeleteRangeResponse> deleteRange(DeleteRangeRequest request) {
    KvOp.DeleteRange delete = KvRequests.delete(request);
    KvReply<DeleteRangeResponse> reply = new KvReply<>(call);
    return write(
        delete,
        node.quota(),
        reply,
        result -> responses.deletion((KvOpResult.DeleteRange) result),
        delete.prevKv() ? new WriteResponder.Deletion(delete.keys(), reader(delete), reply) : null);
  }

  @Override
  public CompletionStage<TxnResponse> txn(TxnRequest request) {
    KvOp.Txn txn = KvRequests.txn(request, shared.txnOpsMax());
    TxnOverlap.check(txn);
    KvReply<TxnResponse> reply = new KvReply<>(call);
    if (txn.isReadOnly()) {
      reader(txn).txn(txn, isSerializable(request), reply);
      return reply.stage();
    }
    if (node.readiness().isReadReplica()) {
      throw EtcdError.NOT_SUPPORTED_FOR_LEARNER.exception();
    }
    // A waiting write keeps no decoded transaction, which is much larger than its entry.
    QuotaRoom room = roomFor(txn);
    return quota.withRoomFor(
        room,
        QuotaCost.of(txn),
        () -> write(txn, room, reply, result -> responses.txn((KvOpResult.Txn) result), null));
  }

  private QuotaRoom roomFor(KvOp op) {
    return node.quota()
        .roomFor(op, () -> shared.authenticator().permission(call.context(), op).run());
  }

  /** Whether a member answers {@code request} without consensus. */
  public static boolean isSerializable(TxnRequest request) {
    return request.getSuccessList().stream().allMatch(op -> op.getRequestRange().getSerializable())
        && request.getFailureList().stream().allMatch(op -> op.getRequestRange().getSerializable());
  }

  private <T extends Message> CompletionStage<T> write(
      KvOp op,
      QuotaRoom room,
      KvReply<T> reply,
      Function<KvOpResult, T> response,
      WriteResponder.@Nullable Deletion deletion) {
    AuthInfo client = shared.authenticator().client(call.context());
    int length = call.requestBytes();
    long size = ENVELOPE_BYTES + CodedOutputStream.computeUInt32SizeNoTag(length) + (long) length;
    if (size > shared.requestBytesMax()) {
      throw EtcdError.REQUEST_TOO_LARGE.exception();
    }
    if (length > MemoryLimits.ANY_WRITE_BYTES) {
      HeapGuard.checkWrite(op, length, node.clusterHeap().smallestBytes());
    }
    WriteResponder<T> responder = new WriteResponder<>(deletion, response, reply);
    if (returnsPairs(op)) {
      responder.checkRoom();
    }
    reply.enter(Stage.CONSENSUS);
    long bytes = QuotaCost.of(op);
    return quota.inTurn(
        call,
        room,
        bytes,
        bytes + QuotaCost.rewrites(op) * shared.requestBytesMax(),
        onEnd -> {
          responder.onEnd(onEnd, () -> quota.timedOut(bytes));
          propose(client, op, responder, deletion == null);
        },
        reply.stage());
  }

  private void propose(
      @Nullable AuthInfo client, KvOp op, WriteResponder<?> responder, boolean releasesRequest) {
    node.requests()
        .propose(
            client,
            new StateMachineCommand.Write(op),
            responder,
            call.context().holder(),
            responder.guardedBy(call.context().guard()));
    if (releasesRequest) {
      call.releaseRequest();
    }
  }

  /** Whether the response to a write contains pairs. */
  private static boolean returnsPairs(KvOp op) {
    return switch (op) {
      case KvOp.Put put -> put.prevKv();
      case KvOp.DeleteRange delete -> delete.prevKv();
      case KvOp.Range _ -> true;
      case KvOp.Txn txn ->
          txn.success().stream().anyMatch(KvService::returnsPairs)
              || txn.failure().stream().anyMatch(KvService::returnsPairs);
    };
  }

  @Override
  public CompletionStage<CompactionResponse> compact(CompactionRequest request) {
    return node.requests()
        .proposeRequested(
            shared.authenticator().requester(call.context()),
            new StateMachineCommand.Compact(request.getRevision()))
        .thenCompose(response ->
            request.getPhysical()
                ? node.maintenance().whenCompacted().thenApply(compacted -> response)
                : CompletableFuture.completedFuture(response))
        .thenApply(response ->
            CompactionResponse.newBuilder()
                .setHeader(ResponseHeaderCodec.message(node, node.revision()))
                .build());
  }
}
