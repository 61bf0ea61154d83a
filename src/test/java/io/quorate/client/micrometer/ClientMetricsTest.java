package io.quorate.client.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MockClock;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.base.EtcdError;
import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.client.manual.MeteredClient;
import io.quorate.client.wire.RpcMethods;
import io.quorate.testkit.Stages;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ClientMetricsTest {
  private static final String PUT = "etcdserverpb.KV/Put";
  private static final String RANGE = "etcdserverpb.KV/Range";

  private final MockClock clock = new MockClock();
  private final MeterRegistry registry = new SimpleMeterRegistry(SimpleConfig.DEFAULT, clock);
  private final ClientMetrics metrics = new ClientMetrics(registry);
  @AutoClose private final FakeGrpcMember member = new FakeGrpcMember(new FakeStore());
  private final ClientBuilder builder =
      Client.at(member.endpoint()).callTimeout(WaitLimit.MAX).attemptTimeout(WaitLimit.MAX);

  private Timer timer(String method, String outcome) {
    return registry.get("quorate.client.calls").tags("method", method, "outcome", outcome).timer();
  }

  private List<String> states() {
    return registry.get("quorate.client.connection").gauges().stream()
        .filter(gauge -> gauge.value() != 0)
        .map(Gauge::getId)
        .map(id -> id.getTag("state"))
        .toList();
  }

  @Test
  void timesACallWithItsRetries() {
    member.on(
        RpcMethods.RANGE,
        call -> {
          clock.add(Duration.ofMillis(7));
          if (member.count(RpcMethods.RANGE) <= 2) {
            call.fail(EtcdError.LEADER_CHANGED);
          } else {
            call.answer();
          }
        });
    try (Client client = builder.listener(metrics).open()) {
      Stages.get(client.get("k"));
    }
    assertThat(timer(RANGE, "ok").count()).isEqualTo(1);
    assertThat(timer(RANGE, "ok").totalTime(TimeUnit.MILLISECONDS)).isEqualTo(21);
    assertThat(registry.get("quorate.client.retries").tag("method", RANGE).counter().count())
        .isEqualTo(2);
  }

  @Test
  void tellsTheOutcomesApart() {
    CompletionStage<?> open;
    try (Client client = builder.listener(metrics).open()) {
      Stages.get(client.put("k", "v"));
      member.on(RpcMethods.PUT, call -> call.fail(EtcdError.PERMISSION_DENIED));
      Stages.failure(client.put("k", "v"));
      member.on(RpcMethods.PUT, call -> call.fail(EtcdError.LEADER_CHANGED));
      Stages.failure(client.put("k", "v"));
      member.on(RpcMethods.PUT, call -> {});
      client.put("k", "v").toCompletableFuture().cancel(false);
      client.put("k", "v").toCompletableFuture().completeExceptionally(new TimeoutException());
      open = client.put("k", "v");
    }
    Stages.failure(open);
    member.on(RpcMethods.RANGE, call -> {});
    try (Client client = builder.callTimeout(Duration.ofMillis(50)).listener(metrics).open()) {
      Stages.failure(client.get("k"));
    }
    assertThat(List.of("ok", "refused", "ambiguous", "cancelled", "other", "closed"))
        .allSatisfy(outcome -> assertThat(timer(PUT, outcome).count()).isEqualTo(1));
    assertThat(timer(RANGE, "unavailable").count()).isEqualTo(1);
  }

  @Test
  void keysAndErrorTextsMakeNoMeters() {
    member.on(
        RpcMethods.PUT, call -> call.fail(Status.NOT_FOUND.withDescription("" + call.request)));
    try (Client client = builder.listener(metrics).open()) {
      for (int i = 0; i < 20; i++) {
        Stages.failure(client.put("k" + i, "v"));
      }
    }
    assertThat(registry.getMeters()).containsExactly(timer(PUT, "refused"));
  }

  @Test
  void gaugeFollowsTheStateOfTheLatestClient() {
    try (Client client = builder.open()) {
      metrics.monitor(client);
      await().until(() -> states().equals(List.of("ready")));
      member.on(RpcMethods.MEMBER_LIST, call -> call.fail(EtcdError.NO_LEADER));
      member.on(RpcMethods.PUT, call -> call.fail(EtcdError.NO_LEADER));
      client.put("k", "v");
      await().until(() -> states().equals(List.of("unavailable")));
    }
    assertThat(states()).containsExactly("closed");
    member.resume(RpcMethods.MEMBER_LIST);
    try (Client next = builder.open()) {
      metrics.monitor(next);
      await().until(() -> states().equals(List.of("ready")));
    }
  }

  @Test
  void everyMeterHasTheTagsOfItsClient() {
    ClientMetrics tagged = new ClientMetrics(registry, Tags.of("cluster", "east"));
    try (Client client = builder.listener(tagged).open()) {
      tagged.monitor(client);
      tagged.onStart(PUT).onRetry(member.endpoint(), "a reason");
      Stages.get(client.put("k", "v"));
    }
    assertThat(registry.getMeters())
        .hasSize(11)
        .allMatch(meter -> "east".equals(meter.getId().getTag("cluster")));
  }

  @Test
  void exampleReportsCallsAndState() {
    try (Client client = MeteredClient.open(member.endpoint(), registry)) {
      Stages.get(client.put("k", "v"));
      assertThat(timer(PUT, "ok").count()).isEqualTo(1);
      await().until(() -> states().equals(List.of("ready")));
    }
  }
}
