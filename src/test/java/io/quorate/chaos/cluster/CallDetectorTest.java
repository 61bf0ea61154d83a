package io.quorate.chaos.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CallDetectorTest {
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

  private static boolean findsCall(String sent) {
    CallDetector detector = new CallDetector();
    boolean byteByByte =
        sent.chars().anyMatch(each -> detector.findsCall(new byte[] {(byte) each}));
    assertThat(new CallDetector().findsCall(sent.getBytes(ISO_8859_1))).isEqualTo(byteByByte);
    return byteByByte;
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
    assertThat(findsCall(IDLE + "\377".repeat(9))).isTrue();
  }
}
