package io.quorate.node.commands;

import static io.quorate.node.commands.ProtoBytes.bytes;

import com.google.protobuf.ByteString;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * The conversion of KV requests into operations. It refuses, in etcd's order and with its texts,
 * what is invalid whatever the store contains.
 */
public final class KvRequests {
  private KvRequests() {}

  /** A read. */
  public static KvOp.Range range(RangeRequest request) {
    if (request.getKey().isEmpty()) {
      throw EtcdError.EMPTY_KEY.exception();
    }
    boolean unknown =
        request.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED
            || request.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED;
    if (unknown) {
      throw EtcdError.INVALID_SORT_OPTION.exception();
    }
    return new KvOp.Range(
        keys(request.getKey(), request.getRangeEnd()),
        request.getLimit(),
        request.getRevision(),
        new KvOp.Sort(order(request.getSortOrder()), target(request.getSortTarget())),
        request.getKeysOnly(),
        request.getCountOnly(),
        bounds(request));
  }

  private static KvOp.RevisionBounds bounds(RangeRequest request) {
    KvOp.RevisionBounds bounds =
        new KvOp.RevisionBounds(
            request.getMinModRevision(),
            request.getMaxModRevision(),
            request.getMinCreateRevision(),
            request.getMaxCreateRevision());
    return bounds.any() ? bounds : KvOp.RevisionBounds.NONE;
  }

  /** A put. */
  public static KvOp.Put put(PutRequest request) {
    if (request.getKey().isEmpty()) {
      throw EtcdError.EMPTY_KEY.exception();
    }
    if (request.getIgnoreValue() && !request.getValue().isEmpty()) {
      throw EtcdError.VALUE_PROVIDED.exception();
    }
    if (request.getIgnoreLease() && request.getLease() != 0) {
      throw EtcdError.LEASE_PROVIDED.exception();
    }
    return new KvOp.Put(
        bytes(request.getKey()),
        bytes(request.getValue()),
        request.getLease(),
        request.getPrevKv(),
        request.getIgnoreValue(),
        request.getIgnoreLease());
  }

  /** A deletion. */
  public static KvOp.DeleteRange delete(DeleteRangeRequest request) {
    if (request.getKey().isEmpty()) {
      throw EtcdError.EMPTY_KEY.exception();
    }
    return new KvOp.DeleteRange(keys(request.getKey(), request.getRangeEnd()), request.getPrevKv());
  }

  /** A transaction whose lists have at most {@code opsMax} operations, including nested ones. */
  public static KvOp.Txn txn(TxnRequest request, long opsMax) {
    int ops =
        Math.max(
            request.getCompareCount(),
            Math.max(request.getSuccessCount(), request.getFailureCount()));
    if (ops > opsMax) {
      throw EtcdError.TOO_MANY_OPS.exception();
    }
    List<KvOp.Compare> compares = new ArrayList<>(request.getCompareCount());
    for (Compare compare : request.getCompareList()) {
      if (compare.getKey().isEmpty()) {
        throw EtcdError.EMPTY_KEY.exception();
      }
      compares.add(compare(compare));
    }
    return new KvOp.Txn(
        compares,
        ops(request.getSuccessList(), opsMax - ops),
        ops(request.getFailureList(), opsMax - ops));
  }

  private static List<KvOp> ops(List<RequestOp> requests, long opsMax) {
    List<KvOp> ops = new ArrayList<>(requests.size());
    for (RequestOp request : requests) {
      ops.add(
          switch (request.getRequestCase()) {
            case REQUEST_RANGE -> range(request.getRequestRange());
            case REQUEST_PUT -> put(request.getRequestPut());
            case REQUEST_DELETE_RANGE -> delete(request.getRequestDeleteRange());
            case REQUEST_TXN -> txn(request.getRequestTxn(), opsMax);
            case REQUEST_NOT_SET -> throw EtcdError.KEY_NOT_FOUND.exception();
          });
    }
    return ops;
  }

  private static KvOp.Compare compare(Compare compare) {
    KeyRange keys = keys(compare.getKey(), compare.getRangeEnd());
    KvOp.Relation relation =
        switch (compare.getResult()) {
          case EQUAL -> KvOp.Relation.EQUAL;
          case GREATER -> KvOp.Relation.GREATER;
          case LESS -> KvOp.Relation.LESS;
          case NOT_EQUAL -> KvOp.Relation.NOT_EQUAL;
          case UNRECOGNIZED -> throw unknown("compare result", compare.getResultValue());
        };
    return switch (compare.getTarget()) {
      case VERSION ->
          number(
              keys, KvOp.Target.VERSION, relation, compare.hasVersion() ? compare.getVersion() : 0);
      case CREATE ->
          number(
              keys,
              KvOp.Target.CREATE,
              relation,
              compare.hasCreateRevision() ? compare.getCreateRevision() : 0);
      case MOD ->
          number(
              keys,
              KvOp.Target.MOD,
              relation,
              compare.hasModRevision() ? compare.getModRevision() : 0);
      case LEASE ->
          number(keys, KvOp.Target.LEASE, relation, compare.hasLease() ? compare.getLease() : 0);
      case VALUE ->
          new KvOp.Compare(keys, KvOp.Target.VALUE, relation, 0, bytes(compare.getValue()));
      case UNRECOGNIZED -> throw unknown("compare target", compare.getTargetValue());
    };
  }

  private static KvOp.Compare number(
      KeyRange keys, KvOp.Target target, KvOp.Relation relation, long number) {
    return new KvOp.Compare(keys, target, relation, number, null);
  }

  private static EtcdException unknown(String what, int value) {
    return new EtcdException(
        EtcdError.Code.INVALID_ARGUMENT, "etcdserver: unknown " + what + " " + value);
  }

  private static KvOp.SortOrder order(RangeRequest.SortOrder order) {
    return switch (order) {
      case NONE, UNRECOGNIZED -> KvOp.SortOrder.NONE;
      case ASCEND -> KvOp.SortOrder.ASCEND;
      case DESCEND -> KvOp.SortOrder.DESCEND;
    };
  }

  private static KvOp.SortTarget target(RangeRequest.SortTarget target) {
    return switch (target) {
      case KEY, UNRECOGNIZED -> KvOp.SortTarget.KEY;
      case VERSION -> KvOp.SortTarget.VERSION;
      case CREATE -> KvOp.SortTarget.CREATE;
      case MOD -> KvOp.SortTarget.MOD;
      case VALUE -> KvOp.SortTarget.VALUE;
    };
  }

  private static KeyRange keys(ByteString key, ByteString rangeEnd) {
    return KeyRange.ofRequest(bytes(key), bytes(rangeEnd));
  }
}
