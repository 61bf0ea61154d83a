package io.quorate.chaos.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.PutResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CallTapTest implements CallTap.Gate {
  private final List<ObservedCall> calls = new ArrayList<>();
  private final CallTap tap =
      new CallTap("a", Map.of("127.0.0.1:11111", "127.0.0.1:22222"), calls::add, this);
  private boolean isHeld;

  private static final String IDLE =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
          + request("/etcdserverpb.Cluster/MemberList", 0)
          + request("/grpc.health.v1.Health/Watch", 0);

  private static String frame(int type, String payload) {
    return "\0\0" + (char) payload.length() + (char) type + "\4\0\0\0\1" + payload;
  }

  private static String request(String path, int messageBytes) {
    return frame(1, "\4" + (char) path.length() + path) + frame(0, "\0".repeat(5 + messageBytes));
  }

  @Override
  public void onWrite() {
    isHeld = true;
  }

  @Override
  public boolean isHeld() {
    return isHeld;
  }

  private boolean findsCall(String sent) {
    List<ObservedCall> found = new ArrayList<>();
    CallTap byteByByte = new CallTap("a", Map.of(), found::add, this);
    sent.chars().forEach(each -> byteByByte.onRequest(new byte[] {(byte) each}));
    byteByByte.close();
    return !found.isEmpty();
  }

  private static String message(MessageLite message) {
    return frame(
        0,
        "\0\0\0\0"
            + (char) message.getSerializedSize()
            + message.toByteString().toString(ISO_8859_1));
  }

  private void put(PutRequest put) {
    String path = "/etcdserverpb.KV/Put";
    tap.onRequest(
        (frame(1, "\4" + (char) path.length() + path) + message(put)).getBytes(ISO_8859_1));
  }

  @Test
  void followsAHeldWriteBeyondItsCancellation() {
    tap.onRequest(IDLE.getBytes(ISO_8859_1));
    put(PutRequest.newBuilder().setLease(7).build());
    assertThat(isHeld).isFalse();
    PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
    put(put);
    tap.onRequest(frame(3, "\0\0\0\10").getBytes(ISO_8859_1));
    tap.onResponse(
        (message(PutResponse.getDefaultInstance()) + frame(1, "\0\13grpc-status\1" + "0"))
            .getBytes(ISO_8859_1));
    assertThat(calls)
        .singleElement()
        .returns(put, ObservedCall::request)
        .returns(PutResponse.getDefaultInstance(), ObservedCall::response)
        .returns("", ObservedCall::error)
        .returns(true, ObservedCall::isLate);
  }

  @Test
  void replacesAddressesOnlyInMemberLists() {
    tap.onRequest(
        ("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + request("/etcdserverpb.Cluster/MemberList", 0))
            .getBytes(ISO_8859_1));
    byte[] response = frame(0, "http://127.0.0.1:11111").getBytes(ISO_8859_1);
    assertThat(tap.onResponse(Arrays.copyOf(response, 28))).isEmpty();
    assertThat(tap.onResponse(Arrays.copyOfRange(response, 28, response.length)))
        .asString(ISO_8859_1)
        .isEqualTo(frame(0, "http://127.0.0.1:22222"));
    put(PutRequest.getDefaultInstance());
    assertThat(tap.onResponse(response)).isEqualTo(response);
  }

  @Test
  void ignoresOnlyTheRequestsOfAnIdleClient() {
    assertThat(findsCall(IDLE)).isFalse();
    assertThat(findsCall(IDLE + request("/etcdserverpb.Maintenance/Status", 0))).isTrue();
    assertThat(findsCall(IDLE + request("/etcdserverpb.Cluster/MemberList", 2))).isTrue();
  }

  @Test
  void countsWhatItCannotDecode() {
    assertThat(findsCall("POST /v3/kv/put HTTP/1.1")).isTrue();
    assertThat(findsCall(IDLE + frame(1, "\377"))).isTrue();
  }
}
