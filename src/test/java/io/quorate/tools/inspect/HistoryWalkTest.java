package io.quorate.tools.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.client.wire.RpcMethod;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;
import io.quorate.proto.own.HistoryRequest;
import io.quorate.proto.own.HistoryResponse;
import org.junit.jupiter.api.Test;

/** A store at revision 50,000, whose only key existed at revision 2. */
class HistoryWalkTest implements Calls {
  @Override
  @SuppressWarnings("unchecked")
  public <Q extends MessageLite, A extends MessageLite> A call(RpcMethod<Q, A> method, Q request) {
    if (request instanceof TxnRequest txn) {
      TxnResponse.Builder all = TxnResponse.newBuilder();
      txn.getSuccessList()
          .forEach(op -> all.addResponsesBuilder().setResponseRange(range(op.getRequestRange())));
      return (A) all.build();
    }
    return (A) range((RangeRequest) request);
  }

  private static RangeResponse range(RangeRequest request) {
    RangeResponse.Builder found =
        RangeResponse.newBuilder().setHeader(ResponseHeader.newBuilder().setRevision(50_000));
    if (request.getRevision() == 2) {
      found.setCount(1).addKvs(KeyValue.newBuilder().setModRevision(2));
    }
    return found.build();
  }

  private HistoryResponse from(long revision) {
    return HistoryWalk.page(
        this,
        HistoryRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setRevision(revision)
            .build());
  }

  @Test
  void saysWhereToContinueASearchThatItGivesUp() {
    HistoryResponse first = from(0);
    assertThat(first.getChangesList()).isEmpty();
    assertThat(first.getUnsearched()).isBetween(3L, 49_999L);

    HistoryResponse rest = from(first.getUnsearched());
    assertThat(rest.getUnsearched()).isZero();
    assertThat(rest.getChangesList())
        .extracting(change -> change.getKv().getModRevision())
        .containsExactly(3L, 2L);
  }
}
