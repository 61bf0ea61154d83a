package io.quorate.server.ops.tracing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.embedded.Quorate;
import io.quorate.embedded.QuorateOptions;
import io.quorate.net.grpc.RawHttp2;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.testkit.GrpcCalls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Traces a member, with a collector on the loopback interface. */
@Tag("slow")
class OpenTelemetryTracingTest {
  private static final String TRACE = "0af7651916cd43dd8448eb211c80319c";
  private static final String CALLER = "b7ad6b7169203331";
  private static final String SAMPLED = "00-" + TRACE + "-" + CALLER + "-01";

  private static Quorate start(String address, String... more) {
    return Quorate.start(
        QuorateOptions.defaults()
            .withFlags("--enable-distributed-tracing", "--distributed-tracing-address=" + address)
            .withFlags(more));
  }

  /** Sends a request with the caller's trace; returns the gRPC status. */
  private static String call(
      Quorate quorate, String method, MessageLite request, String traceParent) throws Exception {
    return call(quorate.member().endpoint().getPort(), method, request, traceParent);
  }

  private static String call(int port, String method, MessageLite request, String traceParent)
      throws Exception {
    try (RawHttp2 client = new RawHttp2(port)) {
      return client
          .headers(false, "/etcdserverpb." + method, "traceparent", traceParent)
          .data(true, RawHttp2.grpc(0, request.toByteArray()))
          .status();
    }
  }

  private static PutRequest put(String key) {
    return GrpcCalls.putRequest(key, "secret");
  }

  @Test
  void spansLeadFromTheCallerToTheSync() throws Exception {
    try (SpanCollector collector = new SpanCollector()) {
      try (Quorate quorate =
          start(
              collector.address(),
              "--distributed-tracing-service-name=store",
              "--distributed-tracing-instance-id=a")) {
        assertThat(call(quorate, "KV/Put", put("other"), "")).isEqualTo("0");
        assertThat(call(quorate, "KV/Put", put("k"), SAMPLED)).isEqualTo("0");
      }
      List<SpanCollector.Span> spans = collector.await(1);
      assertThat(spans).as("only the caller with a trace has spans").hasSize(4);
      SpanCollector.Span call = SpanCollector.find(spans, "etcdserverpb.KV/Put");
      assertThat(call.traceId()).isEqualTo(TRACE);
      assertThat(call.parent()).isEqualTo(CALLER);
      assertThat(call.resource())
          .isEqualTo(Map.of("service.name", "store", "service.instance.id", "a"));
      assertThat(call.attributes())
          .isEqualTo(
              Map.of(
                  "rpc.system.name", "grpc",
                  "rpc.method", "etcdserverpb.KV/Put",
                  "rpc.response.status_code", "OK"));
      SpanCollector.Span put = SpanCollector.find(spans, "put");
      assertThat(put.parent()).isEqualTo(call.id());
      assertThat(put.attributes()).isEqualTo(Map.of("key", "k"));
      SpanCollector.Span propose = SpanCollector.find(spans, "propose");
      assertThat(propose.parent()).isEqualTo(put.id());
      SpanCollector.Span sync = SpanCollector.find(spans, "sync");
      assertThat(sync.parent()).isEqualTo(propose.id());
      assertThat(sync.nanos().get(0)).isGreaterThanOrEqualTo(propose.nanos().get(0));
      assertThat(sync.nanos().get(1)).isLessThanOrEqualTo(propose.nanos().get(1));
    }
  }

  @Test
  void rateDecidesForCallersWithoutATrace() throws Exception {
    try (SpanCollector collector = new SpanCollector()) {
      try (Quorate quorate =
          start(collector.address(), "--distributed-tracing-sampling-rate=1000000")) {
        assertThat(call(quorate, "KV/Put", put("b".repeat(10_000)), "")).isEqualTo("0");
        assertThat(call(quorate, "KV/Put", put("c"), SAMPLED.replaceAll("1$", "0"))).isEqualTo("0");
        RangeRequest future =
            RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("b"))
                .setRevision(1_000)
                .build();
        assertThat(call(quorate, "KV/Range", future, "")).isEqualTo("11");
      }
      List<SpanCollector.Span> spans = collector.await(2);
      assertThat(spans).as("four of the write, and two of the read").hasSize(6);
      assertThat(SpanCollector.find(spans, "put").attributes())
          .isEqualTo(Map.of("key", "b".repeat(Operation.KEY_BYTES_MAX)));
      assertThat(SpanCollector.find(spans, "etcdserverpb.KV/Range").attributes())
          .containsEntry("rpc.response.status_code", "OUT_OF_RANGE");
    }
  }

  @Test
  void requestsDoNotWaitForACollectorThatIsAway() throws Exception {
    String nobody;
    try (SpanCollector collector = new SpanCollector()) {
      nobody = collector.address();
    }
    try (Quorate quorate = start(nobody)) {
      for (int i = 0; i < 100; i++) {
        assertThat(call(quorate, "KV/Put", put("k" + i), SAMPLED)).isEqualTo("0");
      }
    }
  }

  @Test
  void membersThatDoNotTraceLoadNoClassOfTheSdk(@TempDir Path dir) throws Exception {
    List<Integer> ports = FreePorts.find(2);
    Path log = dir.resolve("log");
    Process member =
        new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-Xlog:class+load",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                "io.quorate.server.Main",
                "--listen-client-urls=http://127.0.0.1:" + ports.get(0),
                "--advertise-client-urls=http://127.0.0.1:" + ports.get(0),
                "--listen-peer-urls=http://127.0.0.1:" + ports.get(1),
                "--initial-advertise-peer-urls=http://127.0.0.1:" + ports.get(1),
                "--initial-cluster=default=http://127.0.0.1:" + ports.get(1))
            .directory(dir.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      await().until(() -> Files.readString(log).contains("ready to serve client requests"));
      assertThat(call(ports.get(0), "KV/Put", put("k"), SAMPLED)).isEqualTo("0");
    } finally {
      member.destroyForcibly().waitFor();
    }
    assertThat(Files.readString(log))
        .contains("io.quorate.server.ops.tracing.RequestTracing")
        .doesNotContain("io.opentelemetry");
  }

  @Test
  void refusesWhatEtcdRefuses() {
    assertThatThrownBy(() -> start("127.0.0.1:1", "--distributed-tracing-sampling-rate=-1"))
        .hasMessageContaining("(tracing sampling rate must be positive)");
    assertThatThrownBy(() -> start("127.0.0.1:1", "--distributed-tracing-sampling-rate=1000001"))
        .hasMessageContaining("(tracing sampling rate must be less than 1000000)");
  }

  @Test
  void memberStartsWithoutTracingIfTheAddressIsMalformed() throws Exception {
    try (Quorate member = start("127.0.0.1:x")) {
      assertThat(call(member, "KV/Put", put("k"), SAMPLED)).isEqualTo("0");
    }
  }
}
