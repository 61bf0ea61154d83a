package io.quorate.client.opentelemetry;

import static io.opentelemetry.api.common.AttributeKey.stringKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.grpc.Status;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Scope;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.quorate.base.EtcdError;
import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.client.ClientException;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.client.manual.TracedClient;
import io.quorate.client.wire.RpcMethods;
import io.quorate.testkit.Stages;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ClientTracingTest {
  private final InMemorySpanExporter exporter = InMemorySpanExporter.create();

  @AutoClose
  private final OpenTelemetrySdk openTelemetry =
      OpenTelemetrySdk.builder()
          .setTracerProvider(
              SdkTracerProvider.builder()
                  .addSpanProcessor(SimpleSpanProcessor.create(exporter))
                  .build())
          .build();

  @AutoClose private final FakeGrpcMember member = new FakeGrpcMember(new FakeStore());

  private final ClientBuilder builder =
      Client.at(member.endpoint())
          .callTimeout(WaitLimit.MAX)
          .attemptTimeout(WaitLimit.MAX)
          .listener(new ClientTracing(openTelemetry, "https://app:secret@etcd.example"));

  private List<SpanData> spans() {
    return exporter.getFinishedSpanItems();
  }

  @Test
  void callIsAClientSpanWithItsRetries() {
    member.on(
        RpcMethods.RANGE,
        call -> {
          member.resume(RpcMethods.RANGE);
          call.fail(EtcdError.LEADER_CHANGED);
        });
    try (Client client = builder.open()) {
      Stages.get(client.get("k"));
    }
    assertThat(spans()).hasSize(1);
    SpanData span = spans().get(0);
    assertThat(span.getName()).isEqualTo("etcdserverpb.KV/Range");
    assertThat(span.getKind()).isEqualTo(SpanKind.CLIENT);
    assertThat(span.getStatus().getStatusCode()).isEqualTo(StatusCode.UNSET);
    assertThat(span.getAttributes().asMap())
        .isEqualTo(
            Attributes.builder()
                .put("rpc.system.name", "grpc")
                .put("rpc.method", "etcdserverpb.KV/Range")
                .put("rpc.response.status_code", "OK")
                .put("server.address", "https://etcd.example")
                .build()
                .asMap());
    assertThat(span.getEvents())
        .extracting(
            event -> event.getName(),
            event -> event.getAttributes().get(stringKey("quorate.endpoint")))
        .containsExactly(tuple("retry", "http://" + member.endpoint()));
  }

  @Test
  @SuppressWarnings("try")
  void spansAreChildrenOfTheCurrentSpan() {
    Span parent = openTelemetry.getTracer("test").spanBuilder("request").startSpan();
    try (Client client = TracedClient.open(member.endpoint(), openTelemetry);
        Scope scope = parent.makeCurrent()) {
      assertThat(Stages.get(TracedClient.putAndGet(client))).isPresent();
      assertThat(Span.current()).isSameAs(parent);
    }
    assertThat(spans())
        .extracting(SpanData::getParentSpanContext)
        .containsExactly(parent.getSpanContext(), parent.getSpanContext());
  }

  @Test
  void failuresHaveAStatusAndAType() {
    CompletionStage<?> open;
    try (Client client = builder.open()) {
      member.on(RpcMethods.PUT, call -> call.fail(EtcdError.PERMISSION_DENIED));
      Stages.failure(client.put("k", "v"));
      member.on(RpcMethods.PUT, call -> call.fail(EtcdError.LEADER_CHANGED));
      Stages.failure(client.put("k", "v"));
      member.on(RpcMethods.RANGE, call -> {});
      client.get("k").toCompletableFuture().cancel(false);
      open = client.get("k");
    }
    Stages.failure(open);
    try (Client client = builder.callTimeout(Duration.ofMillis(50)).open()) {
      Stages.failure(client.get("k"));
    }
    assertThat(spans())
        .allMatch(span -> span.getStatus().getStatusCode() == StatusCode.ERROR)
        .extracting(
            span -> span.getAttributes().get(stringKey("rpc.response.status_code")),
            span -> span.getAttributes().get(stringKey("error.type")),
            span -> span.getStatus().getDescription())
        .containsExactly(
            tuple("PERMISSION_DENIED", "PERMISSION_DENIED", EtcdError.PERMISSION_DENIED.text()),
            tuple("UNKNOWN", ClientException.Ambiguous.class.getName(), ""),
            tuple("CANCELLED", CancellationException.class.getName(), ""),
            tuple("CANCELLED", ClientException.Closed.class.getName(), ""),
            tuple("UNAVAILABLE", ClientException.Unavailable.class.getName(), ""));
  }

  @Test
  void spansHaveNoKeysValuesOrPasswordsEvenIfErrorsQuoteThem() {
    member.on(
        RpcMethods.AUTHENTICATE,
        call -> {
          member.resume(RpcMethods.AUTHENTICATE);
          call.fail(Status.UNAVAILABLE.withDescription("" + call.request));
        });
    try (Client client = builder.user("app", "secret-password").open()) {
      for (Status status : List.of(Status.INVALID_ARGUMENT, Status.INTERNAL)) {
        member.on(RpcMethods.PUT, call -> call.fail(status.withDescription("" + call.request)));
        assertThat(Stages.failure(client.put("secret-key", "secret-value")))
            .hasMessageContaining("secret-key");
      }
    }
    assertThat(spans()).hasSize(3).anyMatch(span -> !span.getEvents().isEmpty());
    assertThat(spans().toString()).contains("Authenticate").doesNotContain("secret");
  }
}
