package io.quorate.chaos.junit.runtime;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.DeleteRangeResponse;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrantResponse;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.PutResponse;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Describes the calls of an application for people. */
final class CallText {
  private static final int BYTES_MAX = 80;
  private static final int ITEMS_MAX = 6;

  private CallText() {}

  static String request(String method, @Nullable MessageLite request) {
    return switch (request) {
      case RangeRequest range -> "get " + keys(range.getKey(), range.getRangeEnd());
      case PutRequest put ->
          "put "
              + text(put.getKey())
              + " = "
              + text(put.getValue())
              + (put.getLease() == 0 ? "" : " with lease " + Long.toHexString(put.getLease()));
      case DeleteRangeRequest delete -> "del " + keys(delete.getKey(), delete.getRangeEnd());
      case TxnRequest txn ->
          (txn.getCompareCount() == 0
                  ? ""
                  : "if " + list(txn.getCompareList(), CallText::compare) + " ")
              + "{ "
              + list(txn.getSuccessList(), CallText::operation)
              + " }";
      case LeaseGrantRequest grant -> "grant a lease of " + grant.getTTL() + " s";
      case LeaseRevokeRequest revoke -> "revoke lease " + Long.toHexString(revoke.getID());
      case null, default -> method;
    };
  }

  static String response(@Nullable MessageLite response) {
    return switch (response) {
      case RangeResponse range ->
          range.getCount() + " keys at revision " + range.getHeader().getRevision();
      case PutResponse put -> "written at revision " + put.getHeader().getRevision();
      case DeleteRangeResponse delete ->
          delete.getDeleted() + " deleted at revision " + delete.getHeader().getRevision();
      case TxnResponse txn ->
          (txn.getSucceeded() ? "succeeded" : "comparison failed")
              + " at revision "
              + txn.getHeader().getRevision();
      case LeaseGrantResponse grant -> "lease " + Long.toHexString(grant.getID());
      case null, default -> "done";
    };
  }

  private static String operation(RequestOp op) {
    return request(
        "",
        switch (op.getRequestCase()) {
          case REQUEST_RANGE -> op.getRequestRange();
          case REQUEST_PUT -> op.getRequestPut();
          case REQUEST_DELETE_RANGE -> op.getRequestDeleteRange();
          default -> op.getRequestTxn();
        });
  }

  private static String compare(Compare compare) {
    String operand =
        switch (compare.getTarget()) {
          case VALUE -> text(compare.getValue());
          case LEASE -> Long.toHexString(compare.getLease());
          default ->
              Long.toString(
                  compare.getVersion() | compare.getCreateRevision() | compare.getModRevision());
        };
    String operator =
        switch (compare.getResult()) {
          case EQUAL -> "=";
          case GREATER -> ">";
          case LESS -> "<";
          default -> "!=";
        };
    return "%s(%s) %s %s"
        .formatted(
            compare.getTarget().name().toLowerCase(Locale.ROOT),
            keys(compare.getKey(), compare.getRangeEnd()),
            operator,
            operand);
  }

  private static <T> String list(List<T> items, Function<T, String> text) {
    return items.stream()
        .limit(ITEMS_MAX)
        .map(text)
        .collect(Collectors.joining("; ", "", items.size() > ITEMS_MAX ? "; …" : ""));
  }

  private static String keys(ByteString key, ByteString end) {
    return text(key) + (end.isEmpty() ? "" : "…");
  }

  private static String text(ByteString bytes) {
    if (!bytes.isValidUtf8()) {
      return "(" + bytes.size() + " bytes)";
    }
    return bytes.size() > BYTES_MAX
        ? bytes.substring(0, BYTES_MAX).toStringUtf8() + "…"
        : bytes.toStringUtf8();
  }
}
