package io.quorate.chaos.grammar;

import com.google.protobuf.ByteString;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.HashKVRequest;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * The calls that are not sent to etcd 3.7.3: it exits on them, or answers them in a way that
 * Quorate does not copy. {@code docs/reference/etcd-compatibility.md} lists each.
 */
public final class EtcdDifferences {
  /** The pairs in the first chunk of etcd's {@code RangeStream}. */
  private static final int FIRST_CHUNK_PAIRS = 10;

  /** etcd may send responses with this ID before it confirms the creation of the watch. */
  private static final long PROGRESS_WATCH_ID = -1;

  private EtcdDifferences() {}

  /** Whether {@code call} is such a call in the state {@code store}, which stays as it is. */
  public static boolean concern(Call call, ReferenceStore store) {
    return switch (call.method()) {
      case TXN ->
          hasUnknownComparison((TxnRequest) call.request())
              || readsAtNegativeRevision(store.chosen((TxnRequest) call.request()))
              || keepsPartOfDeletedKey(store.chosen((TxnRequest) call.request()));
      case RANGE_STREAM -> sortsSeveralChunks((RangeRequest) call.request(), store);
      case COMPACT -> keepsOtherRows(((CompactionRequest) call.request()).getRevision(), store);
      case WATCH -> ((WatchCreateRequest) call.request()).getWatchId() == PROGRESS_WATCH_ID;
      case HASH_KV -> hashesOtherRows(((HashKVRequest) call.request()).getRevision(), store);
      default -> false;
    };
  }

  private static boolean hasUnknownComparison(TxnRequest txn) {
    return txn.getCompareList().stream()
            .anyMatch(compare ->
                compare.getTarget() == Compare.CompareTarget.UNRECOGNIZED
                    || compare.getResult() == Compare.CompareResult.UNRECOGNIZED)
        || RequestChecks.operations(txn).stream()
            .anyMatch(operation -> hasUnknownComparison(operation.getRequestTxn()));
  }

  /** Within a transaction, and only there, etcd takes a negative revision for a compacted one. */
  private static boolean readsAtNegativeRevision(List<RequestOp> operations) {
    return operations.stream().anyMatch(operation -> operation.getRequestRange().getRevision() < 0);
  }

  /** etcd exits on a put that keeps the value or the lease of a key that was just deleted. */
  private static boolean keepsPartOfDeletedKey(List<RequestOp> operations) {
    List<KeyInterval> deleted = new ArrayList<>();
    for (RequestOp operation : operations) {
      DeleteRangeRequest delete = operation.getRequestDeleteRange();
      PutRequest put = operation.getRequestPut();
      if (operation.hasRequestDeleteRange()) {
        deleted.add(KeyInterval.of(delete.getKey(), delete.getRangeEnd()));
      } else if ((put.getIgnoreValue() || put.getIgnoreLease())
          && deleted.stream().anyMatch(keys -> keys.contains(KeyInterval.bytes(put.getKey())))) {
        return true;
      }
    }
    return false;
  }

  /** A compaction in etcd keeps a key's first deletion at its revision, not the last write. */
  private static boolean keepsOtherRows(long revision, ReferenceStore store) {
    return !recreated(revision, store).isEmpty()
        || store.log().superseded(revision).stream()
            .anyMatch(write -> write.kv().getVersion() == 0);
  }

  /**
   * The pairs that the transaction of {@code revision} deleted and put again. etcd's index takes
   * the deletion for their last write at that revision, so a compaction there removes the put.
   */
  private static List<KeyValue> recreated(long revision, ReferenceStore store) {
    List<ByteString> deleted =
        store.log().superseded(revision).stream().map(write -> write.kv().getKey()).toList();
    return store.log().at(KeyInterval.ALL, revision).stream()
        .filter(kv -> deleted.contains(kv.getKey()))
        .toList();
  }

  /**
   * Where its index finds no pair, etcd hashes all rows that a compaction has not yet removed. It
   * hashes nothing at a negative revision, and takes the revision 0 for that of a compaction at 0.
   */
  private static boolean hashesOtherRows(long revision, ReferenceStore store) {
    long at = revision == 0 ? store.revision() : revision;
    int pairs = store.log().at(KeyInterval.ALL, at).size();
    boolean findsNone = pairs == recreated(at, store).size();
    return (findsNone && (pairs > 0 || !store.isCompactionFinished()))
        || revision < 0
        || (revision == 0 && store.remembersHashAt(0));
  }

  /** etcd goes on after the last pair of a sorted chunk, whose key need not be the highest. */
  private static boolean sortsSeveralChunks(RangeRequest range, ReferenceStore store) {
    long at = range.getRevision() > 0 ? range.getRevision() : store.revision();
    int pairs = store.log().at(KeyInterval.of(range.getKey(), range.getRangeEnd()), at).size();
    return range.getSortTarget() != RangeRequest.SortTarget.KEY
        && range.getSortOrder() == RangeRequest.SortOrder.NONE
        && (pairs > FIRST_CHUNK_PAIRS || (range.getLimit() > 0 && pairs > range.getLimit()));
  }
}
