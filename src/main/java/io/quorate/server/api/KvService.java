package io.quorate.server.api;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.base.EtcdError;
import io.quorate.core.auth.AuthInfo;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.statemachine.QuotaCost;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.UnaryReply;
import io.quorate.node.MemberFacts;
import io.quorate.node.Node;
import io.quorate.node.ReadAccess;
import io.quorate.node.StoreMaintenance;
import io.quorate.node.commands.KvRequests;
import io.quorate.node.config.MemoryLimits;
import io.quorate.node.members.RootRequests;
import io.quorate.node.raft.RaftRequests;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.CompactionResponse;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.TxnRequest;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** The KV service: proposes writes to Raft and reads from the local store. */
public final class KvService {
  /** The full name of the service. */
  public static final String NAME = "etcdserverpb.KV";

  /** How much etcd's envelope adds to a request in its log at most, in bytes. */
  private static final int ENVELOPE_BYTES = 15;

  private final RaftRequests requests;
  private final RootRequests rootRequests;
  private final StoreMaintenance maintenance;
  private final MemberFacts facts;
  private final ReadAccess access;
  private final KvResponses responses;
  private final Authenticator authenticator;
  private final ResponseBudget budget;
  private final PageCounts pageCounts = new PageCounts();
  private final QuotaGuard quota;
  private final long txnOpsMax;
  private final long requestBytesMax;

  /**
   * The service of {@code node}.
   *
   * @param authenticator knows whom a call acts for
   * @param txnOpsMax how many operations one list of a transaction may have
   * @param requestBytesMax the largest write, in bytes
   */
  KvService(Node node, Authenticator authenticator, long txnOpsMax, long requestBytesMax) {
    this.requests = node.requests();
    this.rootRequests = node.cluster().rootRequests();
    this.maintenance = node.maintenance();
    this.facts = node;
    this.access = node.readAccess();
    this.responses = new KvResponses(node);
    this.budget = ResponseBudget.ofHeap();
    this.authenticator = authenticator;
    this.quota = new QuotaGuard(requests, node.memberId(), node::hasRoomFor);
    this.txnOpsMax = txnOpsMax;
    this.requestBytesMax = requestBytesMax;
  }

  /** The memory budget of large responses. */
  ResponseBudget budget() {
    return budget;
  }

  /** The numbers of keys that follow pages of lists. */
  PageCounts pageCounts() {
    return pageCounts;
  }

  /** Adds the methods of the service. */
  public void addTo(MethodTable.Builder table) {
    table
        .unary(NAME, "Range", this::range)
        .unary(NAME, "Put", this::put)
        .unary(NAME, "DeleteRange", this::delete)
        .unary(NAME, "Txn", this::txn)
        .waitingUnary(NAME, "Compact", this::compact)
        .serverStream(
            NAME,
            "RangeStream",
            (context, out) ->
                new RangeStreamHandler(
                    access,
                    range -> authenticator.permission(context, range),
                    responses,
                    requestBytesMax,
                    out));
  }

  private void range(RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws InvalidProtocolBufferException {
    RangeRequest request = RangeRequest.parseFrom(ByteBuffer.wrap(array, offset, length));
    KvOp.Range range = KvRequests.range(request);
    reader(context, range).range(range, request.getSerializable(), reply);
  }

  /** A reader for one request, which may read what its client may. */
  private KvReader reader(RequestContext context, KvOp op) {
    return new KvReader(
        access.subjectTo(authenticator.permission(context, op)), pageCounts, responses, budget);
  }

  private void put(RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws InvalidProtocolBufferException {
    PutRequest request = PutRequest.parseFrom(ByteBuffer.wrap(array, offset, length));
    KvOp.Put put = KvRequests.put(request);
    quota.check(QuotaCost.of(put));
    write(context, put, length, reply);
  }

  private void delete(
      RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws InvalidProtocolBufferException {
    DeleteRangeRequest request =
        DeleteRangeRequest.parseFrom(ByteBuffer.wrap(array, offset, length));
    write(context, KvRequests.delete(request), length, reply);
  }

  private void txn(RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws InvalidProtocolBufferException {
    TxnSize.check(array, offset, length, txnOpsMax);
    TxnRequest request = TxnRequest.parseFrom(ByteBuffer.wrap(array, offset, length));
    KvOp.Txn txn = KvRequests.txn(request, txnOpsMax);
    TxnOverlap.check(txn);
    if (txn.isReadOnly()) {
      reader(context, txn).txn(txn, isSerializable(request), reply);
      return;
    }
    quota.check(QuotaCost.of(txn));
    write(context, txn, length, reply);
  }

  private static boolean isSerializable(TxnRequest request) {
    return request.getSuccessList().stream().allMatch(op -> op.getRequestRange().getSerializable())
        && request.getFailureList().stream().allMatch(op -> op.getRequestRange().getSerializable());
  }

  private void write(RequestContext context, KvOp op, int length, UnaryReply reply) {
    AuthInfo client = authenticator.client(context);
    long size = ENVELOPE_BYTES + CodedOutputStream.computeUInt32SizeNoTag(length) + (long) length;
    if (size > requestBytesMax) {
      throw EtcdError.REQUEST_TOO_LARGE.exception();
    }
    if (length > MemoryLimits.KEY_BYTES) {
      HeapGuard.checkKeys(op, MemoryLimits.KEY_BYTES);
    }
    if (returnsPairs(op)) {
      // Better to refuse the write than to apply it and have no memory for its response.
      budget.checkNotExhausted();
    }
    // A waiting write keeps no decoded transaction, which is much larger than its entry.
    WriteResponder.Deletion deletion =
        op instanceof KvOp.DeleteRange delete && delete.prevKv()
            ? new WriteResponder.Deletion(delete.keys(), reader(context, op))
            : null;
    WriteResponder responder = new WriteResponder(deletion, responses, budget, reply);
    requests.propose(client, new StateMachineCommand.Write(op), responder, responder);
  }

  /** Whether the response to a write contains pairs. */
  private static boolean returnsPairs(KvOp op) {
    if (op instanceof KvOp.Put put) {
      return put.prevKv();
    }
    if (op instanceof KvOp.DeleteRange delete) {
      return delete.prevKv();
    }
    return op instanceof KvOp.Range
        || (op instanceof KvOp.Txn txn
            && (txn.success().stream().anyMatch(KvService::returnsPairs)
                || txn.failure().stream().anyMatch(KvService::returnsPairs)));
  }

  private void compact(
      RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws InvalidProtocolBufferException {
    CompactionRequest request = CompactionRequest.parseFrom(ByteBuffer.wrap(array, offset, length));
    AsyncReply.send(
        rootRequests
            .propose(
                authenticator.requester(context),
                new StateMachineCommand.Compact(request.getRevision()))
            .thenCompose(
                response ->
                    request.getPhysical()
                        ? maintenance.whenCompacted().thenApply(compacted -> response)
                        : CompletableFuture.completedFuture(response)),
        reply,
        response ->
            FramedMessage.of(
                CompactionResponse.newBuilder()
                    .setHeader(ResponseHeaderCodec.message(facts, facts.revision()))
                    .build()));
  }
}
