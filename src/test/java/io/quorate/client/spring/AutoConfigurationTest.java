package io.quorate.client.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.quorate.base.EtcdError;
import io.quorate.client.CallListener;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.ConnectionState;
import io.quorate.client.Lease;
import io.quorate.client.LeaseState;
import io.quorate.client.Put;
import io.quorate.client.blocking.BlockingClient;
import io.quorate.client.codec.Codec;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.client.micrometer.ClientMetrics;
import io.quorate.client.recipe.Session;
import io.quorate.client.recipe.WorkQueue;
import io.quorate.client.wire.Endpoint;
import io.quorate.client.wire.RpcMethods;
import io.quorate.embedded.Quorate;
import io.quorate.net.dns.StubDns;
import io.quorate.proto.etcd.AuthenticateRequest;
import io.quorate.testkit.SignalRecorder;
import io.quorate.testkit.Stages;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.autoconfigure.registry.HealthContributorRegistryAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.health.registry.HealthContributorRegistry;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.NestedExceptionUtils;

@Tag("slow")
class AutoConfigurationTest {
  private final FakeStore store = new FakeStore();
  @AutoClose private final FakeGrpcMember member = new FakeGrpcMember(store);

  private final ApplicationContextRunner unconfigured =
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(
                  QuorateClientAutoConfiguration.class,
                  QuorateHealthAutoConfiguration.class,
                  HealthContributorRegistryAutoConfiguration.class));

  private final ApplicationContextRunner runner =
      unconfigured.withPropertyValues("quorate.client.endpoints=" + member.endpoint());

  private static void put(ApplicationContext context) {
    context.getBean(BlockingClient.class).put("k", "v");
  }

  private static Health health(ApplicationContext context) {
    return ((HealthIndicator)
            context.getBean(HealthContributorRegistry.class).getContributor("quorate"))
        .health();
  }

  @ParameterizedTest
  @ValueSource(strings = {"other=1", "quorate.client.endpoints=", "quorate.client.user=app"})
  void withoutEndpointsThereIsNoBean(String property) {
    unconfigured
        .withPropertyValues(property)
        .run(context ->
            assertThat(context.getBeanDefinitionNames())
                .isNotEmpty()
                .noneMatch(name -> name.contains("quorate")));
  }

  @ParameterizedTest
  @CsvSource({"'',k", "orders/,orders/k"})
  void clientWritesInItsNamespaceAndIsClosedWithTheContext(String namespace, String key) {
    runner
        .withPropertyValues("quorate.client.namespace=" + namespace)
        .run(context -> {
          put(context);
          Client client = context.getBean(Client.class);
          context.close();
          assertThat(client.connectionState().status()).isEqualTo(ConnectionState.Status.CLOSED);
        });
    assertThat(store.history().get(0).events().get(0).getKv().getKey().toStringUtf8())
        .isEqualTo(key);
    await().until(() -> member.connections() == 0);
  }

  @ParameterizedTest
  @CsvSource({"other=1,10", "quorate.client.session-ttl=1m,60"})
  void sessionIsClosedBeforeTheClient(String property, long seconds) {
    try (Quorate server = Quorate.start();
        Client observer = Client.at(server.endpoints().getFirst().toString()).open()) {
      unconfigured
          .withPropertyValues("quorate.client.endpoints=" + server.endpoints().getFirst(), property)
          .run(context -> {
            Session session = context.getBean(Session.class);
            Lease lease = Stages.get(session.lease());
            SignalRecorder<LeaseState> states = new SignalRecorder<>();
            lease.states().subscribe(states);
            await().until(() -> !states.items().isEmpty());
            assertThat(states.items()).startsWith(new LeaseState.Held(Duration.ofSeconds(seconds)));
            Stages.get(session.client().put(Put.of("k", "v").withLease(lease.id())));
            context.close();
            assertThat(Stages.get(lease.lost()).reason()).isEqualTo(LeaseState.Reason.RELEASED);
            assertThat(Stages.get(observer.get("k"))).isEmpty();
          });
    }
  }

  @Test
  void applicationMayHaveItsOwnSession() {
    runner
        .withUserConfiguration(OwnSession.class)
        .run(context -> assertThat(context).getBeanNames(Session.class).containsExactly("own"));
  }

  static class OwnSession {
    @Bean
    Session own(Client client) {
      return Session.of(client, Duration.ofMinutes(1));
    }
  }

  @Test
  void refusesASessionTtlThatIsNotPositive() {
    runner
        .withPropertyValues("quorate.client.session-ttl=0s")
        .run(context ->
            assertThat(context).getFailure().rootCause().hasMessageContaining("must be positive"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"endpoints=%s, %s", "endpoints[0]=%s;endpoints[1]=%s"})
  void endpointsAreAListInEitherForm(String form) {
    try (FakeGrpcMember other = new FakeGrpcMember(store)) {
      String properties = form.formatted(member.endpoint(), other.endpoint());
      unconfigured
          .withPropertyValues(qualified(properties + ";member-sync=false"))
          .run(context -> await().until(() -> member.connections() * other.connections() == 1));
    }
  }

  @Test
  void findsTheMembersOfADomain() throws IOException {
    try (StubDns dns = new StubDns()) {
      dns.srv(
          "_etcd-client._tcp.shop.test", 0, "127.0.0.1.", Endpoint.parse(member.endpoint()).port());
      unconfigured
          .withPropertyValues("quorate.client.discovery-domain=shop.test.")
          .withBean(
              ClientBuilderCustomizer.class, () -> builder -> builder.dnsServer(dns.address()))
          .run(context -> put(context));
    }
    assertThat(member.count(RpcMethods.PUT)).isEqualTo(1);
  }

  private static String[] qualified(String properties) {
    return ("quorate.client." + properties.replace(";", ";quorate.client.")).split(";");
  }

  @Test
  void usesOtherMembersOnlyWithMemberSync() {
    try (FakeGrpcMember other = new FakeGrpcMember(store)) {
      runner
          .withPropertyValues("quorate.client.member-sync=false")
          .run(context -> {
            for (int i = 0; i < 50; i++) {
              put(context);
            }
            assertThat(other.connections()).isZero();
          });
      runner.run(context -> await().until(() -> other.connections() == 1));
    }
  }

  @Test
  void logsInAsTheUser() {
    List<Object> logins = new CopyOnWriteArrayList<>();
    member.on(
        RpcMethods.AUTHENTICATE,
        call -> {
          logins.add(call.request);
          call.answer();
        });
    store.requireTokens();
    runner.withPropertyValues(qualified("user=app;password=pw")).run(context -> put(context));
    assertThat(logins)
        .containsOnly(AuthenticateRequest.newBuilder().setName("app").setPassword("pw").build());
  }

  @Test
  void sendsTheToken() {
    store.requireTokens();
    runner.withPropertyValues("quorate.client.token=t1").run(context -> put(context));
    assertThat(member.count(RpcMethods.PUT)).isEqualTo(1);
  }

  @Test
  void callTimeoutEndsACallWithoutARetry() {
    member.on(RpcMethods.RANGE, call -> {});
    runner
        .withPropertyValues(qualified("call-timeout=50ms;attempt-timeout=1d"))
        .run(context ->
            assertThat(Stages.failure(context.getBean(Client.class).get("k")))
                .isInstanceOf(ClientException.Unavailable.class));
    assertThat(member.count(RpcMethods.RANGE)).isLessThanOrEqualTo(1);
  }

  /** The default timeouts allow five attempts. */
  @Test
  void attemptTimeoutRetriesARead() {
    member.on(
        RpcMethods.RANGE,
        call -> {
          if (member.count(RpcMethods.RANGE) > 6) {
            call.answer();
          }
        });
    runner
        .withPropertyValues(qualified("call-timeout=1d;attempt-timeout=50ms"))
        .run(context -> assertThat(Stages.get(context.getBean(Client.class).get("k"))).isEmpty());
  }

  @ParameterizedTest
  @CsvSource({
    "discovery-domain=not a domain,not both",
    "user=app;token=t,not both",
    "password=pw,needs quorate.client.user",
    "call-timeout=0s,must be positive",
    "attempt-timeout=2d,at most",
    "ssl.bundle=etcd,no SslBundles bean",
    "sll.bundle=etcd,[quorate.client.sll.bundle] were left unbound",
    "endpoints=127.0.0.1:no-port,127.0.0.1:no-port"
  })
  void refusesToStartWithUnusableProperties(String properties, String why) {
    runner
        .withPropertyValues(qualified(properties))
        .run(context ->
            assertThat(NestedExceptionUtils.getMostSpecificCause(context.getStartupFailure()))
                .hasMessageContaining(why));
    assertThat(member.count(RpcMethods.MEMBER_LIST)).isZero();
  }

  @Test
  void backsOffForTheClientOfTheApplicationButChecksItsHealth() {
    runner
        .withPropertyValues("quorate.client.of-the-application=1")
        .withBean("own", Client.class, () -> Client.at(member.endpoint()).open())
        .run(context -> {
          assertThat(context.getBeanNamesForType(Client.class)).containsExactly("own");
          await().until(() -> health(context).getStatus().equals(Status.UP));
        });
  }

  @Test
  void appliesListenersAndThenCustomizers() {
    List<String> seen = new CopyOnWriteArrayList<>();
    CallListener bean = method -> failure -> seen.add("bean");
    CallListener added = method -> failure -> seen.add("customizer");
    runner
        .withBean(ClientBuilderCustomizer.class, () -> builder -> builder.listener(added))
        .withBean(CallListener.class, () -> bean)
        .run(context -> put(context));
    assertThat(seen).containsExactly("bean", "customizer");
  }

  @Test
  void reportsToTheRegistryAndOpenTelemetry() {
    MeterRegistry registry = new SimpleMeterRegistry();
    InMemorySpanExporter spans = InMemorySpanExporter.create();
    SdkTracerProvider tracers =
        SdkTracerProvider.builder().addSpanProcessor(SimpleSpanProcessor.create(spans)).build();
    runner
        .withBean(MeterRegistry.class, () -> registry)
        .withBean(
            OpenTelemetry.class,
            () -> OpenTelemetrySdk.builder().setTracerProvider(tracers).build())
        .run(context -> {
          put(context);
          assertThat(registry.get("quorate.client.calls").timer().count()).isEqualTo(1);
          assertThat(registry.get("quorate.client.connection").gauges()).hasSize(4);
          assertThat(spans.getFinishedSpanItems())
              .extracting(SpanData::getName)
              .containsExactly("etcdserverpb.KV/Put");
        });
  }

  @Test
  void monitorsEachQueueBean() {
    MeterRegistry registry = new SimpleMeterRegistry();
    runner
        .withBean(MeterRegistry.class, () -> registry)
        .withUserConfiguration(Mail.class)
        .run(_ ->
            assertThat(registry.find("quorate.client.queue.backlog").tag("queue", "mail").gauge())
                .isNotNull());
  }

  static class Mail {
    @Bean
    WorkQueue<String> mail(Session session) {
      return WorkQueue.of(session, "mail", Codec.TEXT);
    }
  }

  @Test
  void metricsOfTheApplicationReplaceTheDefault() {
    MeterRegistry registry = new SimpleMeterRegistry();
    runner
        .withBean(MeterRegistry.class, () -> registry)
        .withBean(ClientMetrics.class, () -> new ClientMetrics(registry, Tags.of("own", "yes")))
        .run(context -> {
          put(context);
          assertThat(registry.getMeters())
              .hasSize(10)
              .allMatch(meter -> meter.getId().getTag("own") != null);
        });
  }

  @Test
  void startsWhileTheClusterIsDownAndSaysSo() {
    member.on(RpcMethods.MEMBER_LIST, call -> call.fail(EtcdError.NO_LEADER));
    runner
        .withPropertyValues("management.health.quorate.timeout=70ms")
        .run(context ->
            await()
                .untilAsserted(() ->
                    assertThat(health(context).toString())
                        .contains("DOWN", "within 70 ms", EtcdError.NO_LEADER.text())));
  }

  @Test
  void healthIndicatorCanBeDisabledOrReplaced() {
    runner
        .withPropertyValues("management.health.quorate.enabled=false")
        .run(context -> assertThat(context).doesNotHaveBean(HealthIndicator.class));
    runner
        .withBean(
            "quorateHealthIndicator", HealthIndicator.class, () -> () -> Health.unknown().build())
        .run(context -> assertThat(health(context).getStatus()).isEqualTo(Status.UNKNOWN));
  }

  @Test
  void refusesAMisspelledSslNameInASystemProperty() {
    runner
        .withSystemProperties("quorate.client.ssl-bundle=etcd")
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasMessageContaining("quorate.client.ssl-bundle is unknown"));
  }
}
