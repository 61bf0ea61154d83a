package io.quorate.server.ops.tracing;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.server.rpc.Rpc;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * What a unary call asks for, with the names that etcd uses in its traces. They contain keys, but
 * never values.
 *
 * @param name empty if etcd has no span for it
 */
record Operation(String name, Attributes attributes) {
  /** Longer keys are truncated, since the queue of spans is bounded by their number. */
  static final int KEY_BYTES_MAX = 512;

  private static final Operation NONE = new Operation("", Attributes.empty());

  /** The operation of a request to {@code rpc}, which the array contains. */
  static Operation of(Rpc rpc, byte[] array, int offset, int length) {
    ByteBuffer request = ByteBuffer.wrap(array, offset, length);
    try {
      return switch (rpc) {
        case RANGE -> range(RangeRequest.parseFrom(request));
        case PUT ->
            of(
                "put",
                Attributes.builder().put("key", text(PutRequest.parseFrom(request).getKey())));
        case DELETE_RANGE -> delete(DeleteRangeRequest.parseFrom(request));
        case TXN -> txn(TxnRequest.parseFrom(request));
        case COMPACT -> compact(CompactionRequest.parseFrom(request));
        case LEASE_GRANT -> grant(LeaseGrantRequest.parseFrom(request));
        case LEASE_REVOKE ->
            of(
                "lease_revoke",
                Attributes.builder().put("id", LeaseRevokeRequest.parseFrom(request).getID()));
        default -> NONE;
      };
    } catch (InvalidProtocolBufferException e) {
      // The handler refuses the request.
      return NONE;
    }
  }

  private static Operation of(String name, AttributesBuilder attributes) {
    return new Operation(name, attributes.build());
  }

  private static Operation range(RangeRequest range) {
    return of(
        "range",
        Attributes.builder()
            .put("range_begin", text(range.getKey()))
            .put("range_end", text(range.getRangeEnd()))
            .put("rev", range.getRevision())
            .put("limit", range.getLimit())
            .put("count_only", range.getCountOnly())
            .put("keys_only", range.getKeysOnly()));
  }

  private static Operation delete(DeleteRangeRequest range) {
    return of(
        "delete_range",
        Attributes.builder()
            .put("range_begin", text(range.getKey()))
            .put("range_end", text(range.getRangeEnd())));
  }

  private static Operation compact(CompactionRequest compaction) {
    return of(
        "compact",
        Attributes.builder()
            .put("is_physical", compaction.getPhysical())
            .put("rev", compaction.getRevision()));
  }

  private static Operation grant(LeaseGrantRequest lease) {
    return of(
        "lease_grant", Attributes.builder().put("id", lease.getID()).put("ttl", lease.getTTL()));
  }

  private static Operation txn(TxnRequest txn) {
    List<Compare> compares = txn.getCompareList();
    List<RequestOp> success = txn.getSuccessList();
    boolean readOnly =
        success.stream().allMatch(RequestOp::hasRequestRange)
            && txn.getFailureList().stream().allMatch(RequestOp::hasRequestRange);
    AttributesBuilder attributes =
        Attributes.builder()
            .put("compare_first_key", compares.isEmpty() ? "" : text(compares.get(0).getKey()))
            .put("compare_len", compares.size())
            .put("success_len", success.size())
            .put("failure_len", txn.getFailureCount())
            .put("read_only", readOnly);
    if (!success.isEmpty()) {
      first(success.get(0), attributes);
    }
    return of("txn", attributes);
  }

  private static void first(RequestOp operation, AttributesBuilder attributes) {
    switch (operation.getRequestCase()) {
      case REQUEST_PUT ->
          attributes
              .put("success_first_type", "put")
              .put("success_first_key", text(operation.getRequestPut().getKey()))
              .put("success_first_lease", operation.getRequestPut().getLease());
      case REQUEST_RANGE ->
          attributes
              .put("success_first_type", "range")
              .put("success_first_key", text(operation.getRequestRange().getKey()));
      case REQUEST_DELETE_RANGE ->
          attributes
              .put("success_first_type", "delete_range")
              .put("success_first_key", text(operation.getRequestDeleteRange().getKey()));
      default -> {}
    }
  }

  private static String text(ByteString key) {
    return key.substring(0, Math.min(key.size(), KEY_BYTES_MAX)).toStringUtf8();
  }

  /** Begins the span of the operation; an invalid one if it has none. */
  Span begin(Tracer tracer, Context parent) {
    return name.isEmpty()
        ? Span.getInvalid()
        : tracer.spanBuilder(name).setParent(parent).setAllAttributes(attributes).startSpan();
  }
}
