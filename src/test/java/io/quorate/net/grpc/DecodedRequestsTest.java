package io.quorate.net.grpc;

import static io.quorate.net.grpc.DecodedRequests.ELEMENT_BYTES;
import static io.quorate.net.grpc.DecodedRequests.MESSAGE_BYTES;
import static io.quorate.net.grpc.DecodedRequests.UNKNOWN_BYTES;
import static io.quorate.net.grpc.DecodedRequests.UNKNOWN_FIELDS_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.proto.etcd.MemberAddRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import java.util.Collections;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class DecodedRequestsTest {
  private static final PutRequest PUT =
      PutRequest.newBuilder().setKey(ByteString.copyFrom(new byte[1000])).setLease(5).build();

  private static long bytesOf(Message message) {
    byte[] wire = message.toByteArray();
    return DecodedRequests.objectsBytes(message.getDescriptorForType(), wire, 0, wire.length);
  }

  private static long bytesOfPut(String hex) {
    byte[] wire = HexFormat.of().parseHex(hex);
    return DecodedRequests.objectsBytes(PutRequest.getDescriptor(), wire, 0, wire.length);
  }

  @Test
  void countsNestedMessagesAndRepeatedFieldsButNoContent() {
    assertThat(bytesOf(PUT)).isZero();
    RequestOp put = RequestOp.newBuilder().setRequestPut(PUT).build();
    assertThat(bytesOf(TxnRequest.newBuilder().addSuccess(put).addFailure(put).build()))
        .isEqualTo(4 * MESSAGE_BYTES);
    var urls = MemberAddRequest.newBuilder().addAllPeerURLs(Collections.nCopies(1000, ""));
    assertThat(bytesOf(urls.build())).isEqualTo(1000 * ELEMENT_BYTES);
  }

  @Test
  void countsUnknownFieldsInGroupsAndThoseWithTheWrongType() {
    // Field 15 as a group with two numbers, then the key as a number.
    assertThat(bytesOfPut("7b" + "0801" + "1001" + "7c" + "0801")).isEqualTo(4 * UNKNOWN_BYTES);
  }

  @Test
  void refusesTooManyUnknownFields() {
    assertThat(bytesOfPut("7801".repeat(UNKNOWN_FIELDS_MAX))).isPositive();
    assertThatThrownBy(() -> bytesOfPut("7b7c".repeat(UNKNOWN_FIELDS_MAX + 1)))
        .hasMessageContaining("unknown fields");
  }

  @Test
  void leavesMalformedRequestsToTheDecoder() {
    assertThat(bytesOfPut("7801" + "0aff")).isEqualTo(UNKNOWN_BYTES);
    assertThat(bytesOfPut("7b".repeat(5000))).isEqualTo(101 * UNKNOWN_BYTES);
  }

  @Test
  void namesTheDepthThatTheDecoderRefuses() throws Exception {
    TxnRequest txn = TxnRequest.getDefaultInstance();
    for (int level = 0; level < 50; level++) {
      txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(txn)).build();
    }
    assertThat(bytesOf(TxnRequest.parseFrom(txn.toByteArray()))).isPositive();
    Message deeper =
        TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(txn)).build();
    assertThatThrownBy(() -> TxnRequest.parseFrom(deeper.toByteArray()))
        .hasMessageContaining("nest");
    assertThatThrownBy(() -> bytesOf(deeper)).hasMessageEndingWith("100 messages deep");
  }
}
