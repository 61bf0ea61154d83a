package io.quorate.server.ops.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.EtcdError;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.StreamHandler;
import io.quorate.net.grpc.TestCall;
import io.quorate.net.grpc.TestServer;
import io.quorate.net.grpc.UnaryReply;
import io.quorate.platform.heap.HeapAccount;
import io.quorate.platform.heap.HeapUse;
import io.quorate.server.config.AuditSettings;
import io.quorate.server.config.LogRotation;
import io.quorate.testkit.Stages;
import io.quorate.testkit.TextCalls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The states and ends of calls that a member does not produce on demand. */
class AuditedCallsTest {
  private static final String KV = "etcdserverpb.KV";
  private static final long KEY_BYTES = 100_000;
  private static final String KEY = "k".repeat((int) KEY_BYTES);

  @TempDir Path dir;
  private final HeapAccount account = new HeapAccount(1 << 30, 0);

  private static AuditLog open(Path file) throws Exception {
    LogRotation rotation = new LogRotation(1 << 20, Duration.ZERO, 0, false, false);
    return AuditLog.open(new AuditSettings(file, false, List.of(), rotation));
  }

  @ParameterizedTest
  @CsvSource({
    "Range, key: '%s'",
    "DeleteRange, range_end: '%s'",
    "Put, key: '%s' value: '%<s'",
    "Txn, compare { key: '%s' value: '%<s' }"
  })
  void countsTheKeysOfAWaitingCallButNoValue(String method, String request) throws Exception {
    AuditLog log = open(dir.resolve("audit.log"));
    Queue<UnaryReply> waiting = new ConcurrentLinkedQueue<>();
    MethodTable methods =
        MethodTable.builder()
            .unary(KV, method, (context, array, offset, length, reply) -> waiting.add(reply))
            .intercept(log.interceptor(context -> "", 128))
            .build();
    try (TestServer server = new TestServer(methods, account)) {
      TextCalls client = new TextCalls(server.channel());
      List<TestCall> calls =
          Stream.generate(() -> client.start(method, request.formatted(KEY))).limit(3).toList();
      await().until(() -> waiting.size() == 3);
      assertThat(keysIn(HeapUse.AUDIT)).isEqualTo(3);

      long requests = account.bytes(HeapUse.REQUESTS);
      waiting.remove().releaseRequest();
      assertThat(keysIn(HeapUse.AUDIT)).isEqualTo(2);
      assertThat(account.bytes(HeapUse.REQUESTS)).isEqualTo(requests);

      waiting.remove().fail(EtcdError.TIMEOUT);
      assertThat(keysIn(HeapUse.AUDIT)).isOne();

      calls.forEach(TestCall::cancel);
      await().until(() -> account.bytes(HeapUse.AUDIT) == 0);
    }
    Stages.get(log.close());
  }

  @Test
  void countsTheKeyOfAStreamUntilItEnds() throws Exception {
    AuditLog log = open(dir.resolve("audit.log"));
    CompletableFuture<Long> keys = new CompletableFuture<>();
    StreamHandler handler =
        new StreamHandler() {
          @Override
          public void onMessage(byte[] message) {
            keys.complete(keysIn(HeapUse.CONNECTIONS));
          }

          @Override
          public void onHalfClose() {}

          @Override
          public void onCancel() {}
        };
    MethodTable methods =
        MethodTable.builder()
            .serverStream(KV, "RangeStream", (context, out) -> handler)
            .intercept(log.interceptor(context -> "", 128))
            .build();
    try (TestServer server = new TestServer(methods, account)) {
      TestCall call = new TextCalls(server.channel()).start("RangeStream", "key: '" + KEY + "'");
      assertThat(Stages.get(keys)).isOne();

      call.cancel();
      await().until(() -> keysIn(HeapUse.CONNECTIONS) == 0);
    }
    Stages.get(log.close());
  }

  private long keysIn(HeapUse use) {
    return account.bytes(use) / KEY_BYTES;
  }

  @Test
  void logsAPushBackAndATimeOutButNoTextThatMayQuoteARequest() throws Exception {
    Path file = dir.resolve("audit.log");
    AuditLog log = open(file);
    MethodTable methods =
        MethodTable.builder()
            .unary(
                KV,
                "Range",
                (context, array, offset, length, reply) ->
                    reply.pushBack(EtcdError.REQUEST_TOO_MANY_REQUESTS, 1))
            .unary(
                KV, "Txn", (context, array, offset, length, reply) -> reply.fail(EtcdError.TIMEOUT))
            .unary(
                KV,
                "Put",
                (context, array, offset, length, reply) -> {
                  reply.fail(EtcdError.Code.INVALID_ARGUMENT, "cannot use the value s3cr3t");
                  reply.fail(EtcdError.TIMEOUT);
                })
            .intercept(log.interceptor(context -> "", 128))
            .build();
    try (TestServer server = new TestServer(methods)) {
      TextCalls client = new TextCalls(server.channel());
      client.call("Range", "key: 'k'");
      client.call("Txn", "success { request_put { key: 'k' } }");
      client.call("Put", "key: 'k'");
    }
    Stages.get(log.close());

    assertThat(Files.readAllLines(file))
        .map(
            line -> line.replaceAll(".*\"outcome\":(.*),\"request_bytes.*", "$1").replace("\"", ""))
        .containsExactly(
            "refused,status:RESOURCE_EXHAUSTED,error:etcdserver: too many requests",
            "unknown,status:UNAVAILABLE,error:etcdserver: request timed out",
            "refused,status:INVALID_ARGUMENT");
  }
}
