package io.quorate.server.ops.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.net.grpc.EncodedMessage;
import io.quorate.testkit.GrpcMethods;
import io.quorate.testkit.TextCalls;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FirstKeyTest {
  private static FirstKey read(String method, byte[] request, int length) {
    return FirstKey.reader(GrpcMethods.path(method)).apply(new EncodedMessage(request, 0, length));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "Put | key: 'k' value: 'secret' | k..true",
        "Range | key: 'a' range_end: 'b' limit: -1 | a.b.false",
        "Watch | create_request { key: 'a' range_end: 'b' } | a.b.false",
        "Txn | compare { key: 'a' value: 'secret' range_end: 'b' } | a.b.false",
        "Txn | success { request_range { key: 'a' } }"
            + " failure { request_txn { success { request_put { key: 'b' } } } } | a..true",
        "Authenticate | name: 'n' password: 'secret' | ..false"
      })
  void findsTheKey(String method, String text, String expected) {
    byte[] request = TextCalls.encode(method, text);
    FirstKey key = read(method, request, request.length);
    assertThat(key.key() + "." + key.rangeEnd() + "." + key.isWrite()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "/registry/pods/default/a, /registry/pods/",
    "jobs/7/state, jobs/7/",
    "jobs/7, jobs/",
    "/health, /health",
    "compact_rev_key, compact_rev_key"
  })
  void prefixHasTwoLevels(String key, String prefix) {
    assertThat(new FirstKey(Bytes.utf8(key), Bytes.EMPTY, false).prefix().utf8()).isEqualTo(prefix);
  }

  @Test
  void malformedRequestsYieldBoundedKeys() {
    String put = "success { request_put { key: '" + "k".repeat(300) + "' lease: -1 } }";
    byte[] request = TextCalls.encode("Txn", "success { request_txn { " + put + " } }");
    assertThat(read("Txn", request, request.length).prefix().size()).isEqualTo(128);
    Random random = new Random(1);
    for (int i = 0; i < 20_000; i++) {
      byte[] damaged = request.clone();
      damaged[random.nextInt(20)] = (byte) random.nextInt();
      FirstKey key = read("Txn", damaged, request.length - random.nextInt(2) * random.nextInt(300));
      assertThat(key.key().size()).isLessThanOrEqualTo(FirstKey.BYTES_MAX);
    }
  }
}
