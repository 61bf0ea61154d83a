package io.quorate.chaos.grammar;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.LeaseLeasesResponse;
import io.quorate.proto.etcd.LeaseStatus;
import io.quorate.proto.etcd.LeaseTimeToLiveResponse;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.etcd.ResponseOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * Compares the answer of a server with those of the {@link ReferenceStore}. Every field counts,
 * except for what the API leaves open: the ids and the term in the header, the time that a lease
 * has left, the order of leases and of their keys, and the order of pairs that a sort finds equal.
 */
public enum ResultComparison {
  /** For Quorate. */
  EXACT,
  /** For etcd, whose ranges with {@code keys_only} lack the lease. */
  OF_ETCD;

  /** Up to this many pairs, Go's sort keeps equal ones in the order of their keys. */
  private static final int STABLE_SORT_PAIRS_MAX = 12;

  /** How much of an answer is shown on each side of a difference. */
  private static final int CONTEXT_CHARS_MAX = 200;

  /** Whether {@code actual} is one of the {@code allowed} answers to {@code call}. */
  public boolean match(Call call, List<CallResult> allowed, CallResult actual) {
    CallResult canonical = canonical(call, actual);
    return allowed.stream().anyMatch(each -> canonical(call, each).equals(canonical));
  }

  /** The call, and the part in which {@code actual} differs from the first allowed answer. */
  public String describeDifference(Call call, List<CallResult> allowed, CallResult actual) {
    String expected = canonical(call, allowed.get(0)).toString();
    String got = canonical(call, actual).toString();
    int differsAt = Arrays.mismatch(expected.toCharArray(), got.toCharArray());
    int from = Math.max(0, differsAt - CONTEXT_CHARS_MAX);
    return "%s%n  expected %s%n  but got  %s"
        .formatted(call, excerpt(expected, from), excerpt(got, from));
  }

  private static String excerpt(String text, int from) {
    int to = Math.min(text.length(), from + 2 * CONTEXT_CHARS_MAX);
    return (from > 0 ? "..." : "") + text.substring(from, to) + (to < text.length() ? "..." : "");
  }

  /** {@code answer} without what is not compared. */
  private CallResult canonical(Call call, CallResult answer) {
    if (!(answer instanceof CallResult.Response response)) {
      return answer;
    }
    Message message = withoutIds(response.message());
    return new CallResult.Response(
        switch (call.method()) {
          case RANGE -> range((RangeRequest) call.request(), (RangeResponse) message);
          case RANGE_STREAM -> rangeStream((RangeRequest) call.request(), (RangeResponse) message);
          case TXN -> txn((TxnRequest) call.request(), (TxnResponse) message);
          case LEASE_TIME_TO_LIVE -> timeToLive((LeaseTimeToLiveResponse) message);
          case LEASE_LEASES -> leases((LeaseLeasesResponse) message);
          default -> message;
        });
  }

  private static Message withoutIds(Message message) {
    FieldDescriptor field = message.getDescriptorForType().findFieldByName("header");
    long revision = ((ResponseHeader) message.getField(field)).getRevision();
    ResponseHeader header = ResponseHeader.newBuilder().setRevision(revision).build();
    return message.toBuilder().setField(field, header).build();
  }

  private RangeResponse range(RangeRequest range, RangeResponse response) {
    List<KeyValue> kvs = response.getKvsList();
    if (this == OF_ETCD && range.getKeysOnly()) {
      kvs = kvs.stream().map(kv -> kv.toBuilder().clearLease().build()).toList();
    }
    if (range.getSortTarget() != RangeRequest.SortTarget.KEY
        && response.getCount() > STABLE_SORT_PAIRS_MAX) {
      kvs = withoutTies(kvs, range.getSortTarget(), response.getMore());
    }
    return response.toBuilder().clearKvs().addAllKvs(kvs).build();
  }

  /**
   * Sorts each run of equal pairs by key. Of a run that the limit may cut, only the sorted field
   * counts.
   */
  private static List<KeyValue> withoutTies(
      List<KeyValue> kvs, RangeRequest.SortTarget target, boolean isCut) {
    Comparator<KeyValue> order = RangeModel.order(target);
    List<KeyValue> result = new ArrayList<>(kvs);
    int from = 0;
    for (int to = 1; to <= kvs.size(); to++) {
      if (to == kvs.size() || order.compare(kvs.get(from), kvs.get(to)) != 0) {
        List<KeyValue> run = result.subList(from, to);
        run.sort(RangeModel.order(RangeRequest.SortTarget.KEY));
        if (to == kvs.size() && isCut) {
          run.replaceAll(kv -> only(target, kv));
        }
        from = to;
      }
    }
    return result;
  }

  private static KeyValue only(RangeRequest.SortTarget target, KeyValue kv) {
    KeyValue.Builder part = KeyValue.newBuilder();
    return switch (target) {
      case KEY, UNRECOGNIZED -> kv;
      case VERSION -> part.setVersion(kv.getVersion()).build();
      case CREATE -> part.setCreateRevision(kv.getCreateRevision()).build();
      case MOD -> part.setModRevision(kv.getModRevision()).build();
      case VALUE -> part.setValue(kv.getValue()).build();
    };
  }

  /** A sort target without an order sorts each chunk, and the server chooses the chunks. */
  private RangeResponse rangeStream(RangeRequest range, RangeResponse response) {
    List<KeyValue> kvs = new ArrayList<>(response.getKvsList());
    if (range.getSortTarget() != RangeRequest.SortTarget.KEY) {
      kvs.sort(RangeModel.order(RangeRequest.SortTarget.KEY));
    }
    return range(
        range.toBuilder().clearSortTarget().build(),
        response.toBuilder().clearKvs().addAllKvs(kvs).build());
  }

  private TxnResponse txn(TxnRequest txn, TxnResponse response) {
    List<RequestOp> operations =
        response.getSucceeded() ? txn.getSuccessList() : txn.getFailureList();
    TxnResponse.Builder canonical = response.toBuilder();
    for (int i = 0; i < Math.min(operations.size(), response.getResponsesCount()); i++) {
      RequestOp operation = operations.get(i);
      ResponseOp.Builder result = response.getResponses(i).toBuilder();
      if (result.hasResponseRange()) {
        result.setResponseRange(range(operation.getRequestRange(), result.getResponseRange()));
      } else if (result.hasResponseTxn()) {
        result.setResponseTxn(txn(operation.getRequestTxn(), result.getResponseTxn()));
      }
      canonical.setResponses(i, result);
    }
    return canonical.build();
  }

  private static LeaseTimeToLiveResponse timeToLive(LeaseTimeToLiveResponse response) {
    boolean runs = response.getTTL() > 0 && response.getTTL() <= response.getGrantedTTL();
    return response.toBuilder()
        .setTTL(runs ? response.getGrantedTTL() : response.getTTL())
        .clearKeys()
        .addAllKeys(
            response.getKeysList().stream()
                .sorted(ByteString.unsignedLexicographicalComparator())
                .toList())
        .build();
  }

  private static LeaseLeasesResponse leases(LeaseLeasesResponse response) {
    return response.toBuilder()
        .clearLeases()
        .addAllLeases(
            response.getLeasesList().stream()
                .sorted(Comparator.comparingLong(LeaseStatus::getID))
                .toList())
        .build();
  }
}
