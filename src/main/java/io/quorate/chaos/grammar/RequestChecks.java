package io.quorate.chaos.grammar;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdError.Code;
import io.quorate.base.EtcdException;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The checks that a request passes before it meets the store, in etcd's order. Each throws an
 * {@link EtcdException}.
 */
final class RequestChecks {
  /** The default of {@code --max-txn-ops}. */
  static final int TXN_OPERATIONS_MAX = 128;

  /** What a list of operations may write, whichever way its comparisons go. */
  private record Writes(TreeSet<Bytes> puts, List<KeyInterval> deletions) {
    void put(Bytes key, boolean mayRepeat) {
      boolean twice = !puts.add(key) && !mayRepeat;
      require(
          !twice && deletions.stream().noneMatch(keys -> keys.contains(key)),
          EtcdError.DUPLICATE_KEY);
    }
  }

  private RequestChecks() {}

  static void require(boolean holds, EtcdError otherwise) {
    if (!holds) {
      throw otherwise.exception();
    }
  }

  static void range(RangeRequest range) {
    require(!range.getKey().isEmpty(), EtcdError.EMPTY_KEY);
    require(
        range.getSortOrder() != RangeRequest.SortOrder.UNRECOGNIZED
            && range.getSortTarget() != RangeRequest.SortTarget.UNRECOGNIZED,
        EtcdError.INVALID_SORT_OPTION);
  }

  static void rangeStream(RangeRequest range) {
    range(range);
    if (!RangeModel.isInKeyOrder(range)) {
      throw new EtcdException(
          Code.UNIMPLEMENTED, "RangeStream does not support custom sort orders");
    }
    if (RangeModel.isFiltered(range)) {
      throw new EtcdException(Code.UNIMPLEMENTED, "RangeStream does not support revision filters");
    }
  }

  static void put(PutRequest put) {
    require(!put.getKey().isEmpty(), EtcdError.EMPTY_KEY);
    require(!put.getIgnoreValue() || put.getValue().isEmpty(), EtcdError.VALUE_PROVIDED);
    require(!put.getIgnoreLease() || put.getLease() == 0, EtcdError.LEASE_PROVIDED);
  }

  static void deleteRange(DeleteRangeRequest delete) {
    require(!delete.getKey().isEmpty(), EtcdError.EMPTY_KEY);
  }

  static void txn(TxnRequest txn, int operationsMax) {
    lists(txn, operationsMax);
    writes(txn.getSuccessList());
    writes(txn.getFailureList());
  }

  /** The operations of both branches. */
  static List<RequestOp> operations(TxnRequest txn) {
    return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream()).toList();
  }

  private static void lists(TxnRequest txn, int operationsMax) {
    int size =
        Math.max(txn.getCompareCount(), Math.max(txn.getSuccessCount(), txn.getFailureCount()));
    require(size <= operationsMax, EtcdError.TOO_MANY_OPS);
    for (Compare compare : txn.getCompareList()) {
      require(!compare.getKey().isEmpty(), EtcdError.EMPTY_KEY);
      if (compare.getResult() == Compare.CompareResult.UNRECOGNIZED) {
        throw unknown("result " + compare.getResultValue());
      }
      if (compare.getTarget() == Compare.CompareTarget.UNRECOGNIZED) {
        throw unknown("target " + compare.getTargetValue());
      }
    }
    for (RequestOp operation : operations(txn)) {
      switch (operation.getRequestCase()) {
        case REQUEST_RANGE -> range(operation.getRequestRange());
        case REQUEST_PUT -> put(operation.getRequestPut());
        case REQUEST_DELETE_RANGE -> deleteRange(operation.getRequestDeleteRange());
        case REQUEST_TXN -> lists(operation.getRequestTxn(), operationsMax - size);
        case REQUEST_NOT_SET -> throw EtcdError.KEY_NOT_FOUND.exception();
      }
    }
  }

  private static EtcdException unknown(String what) {
    return new EtcdException(Code.INVALID_ARGUMENT, "etcdserver: unknown compare " + what);
  }

  /**
   * Refuses most lists that write a key twice. As in etcd, a deletion with an open end passes, and
   * so does a nested deletion after a nested put.
   */
  private static Writes writes(List<RequestOp> operations) {
    Writes writes = new Writes(new TreeSet<>(), new ArrayList<>());
    for (RequestOp operation : operations) {
      DeleteRangeRequest delete = operation.getRequestDeleteRange();
      if (operation.hasRequestDeleteRange() && !delete.getRangeEnd().equals(Vocabulary.ZERO)) {
        writes.deletions.add(KeyInterval.of(delete.getKey(), delete.getRangeEnd()));
      }
    }
    for (RequestOp operation : operations) {
      if (operation.hasRequestTxn()) {
        Writes success = writes(operation.getRequestTxn().getSuccessList());
        Writes failure = writes(operation.getRequestTxn().getFailureList());
        success.puts.forEach(key -> writes.put(key, false));
        failure.puts.forEach(key -> writes.put(key, success.puts.contains(key)));
        writes.deletions.addAll(success.deletions);
        writes.deletions.addAll(failure.deletions);
      }
    }
    for (RequestOp operation : operations) {
      if (operation.hasRequestPut()) {
        writes.put(KeyInterval.bytes(operation.getRequestPut().getKey()), false);
      }
    }
    return writes;
  }
}
