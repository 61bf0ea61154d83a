package io.quorate.server.ops.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.EtcdError;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.TestServer;
import io.quorate.server.config.AuditSettings;
import io.quorate.server.config.LogRotation;
import io.quorate.testkit.Stages;
import io.quorate.testkit.TextCalls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The ends of calls that a member does not produce on demand. */
class AuditedCallsTest {
  private static final String KV = "etcdserverpb.KV";

  @TempDir Path dir;

  @Test
  void logsAPushBackAndATimeOutButNoTextThatMayQuoteARequest() throws Exception {
    Path file = dir.resolve("audit.log");
    LogRotation rotation = new LogRotation(1 << 20, Duration.ZERO, 0, false, false);
    AuditLog log = AuditLog.open(new AuditSettings(file, false, List.of(), rotation));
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
