package io.quorate.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.quorate.client.Client;
import io.quorate.embedded.Keys;
import io.quorate.embedded.Quorate;
import io.quorate.embedded.QuorateMember;
import io.quorate.junit.spring.ClusterHandle;
import io.quorate.testkit.Stages;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.testkit.engine.EngineExecutionResults;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestExecutionListener;
import org.springframework.test.context.TestExecutionListeners;
import org.springframework.test.context.junit.jupiter.EnabledIf;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** Runs the Spring tests below, which have a cluster, and checks the results. */
@Tag("slow")
class SpringContextTest {
  private static final Queue<Quorate> CLUSTERS = new ConcurrentLinkedQueue<>();
  private static final Queue<Client> CLIENTS = new ConcurrentLinkedQueue<>();

  /** The clients that could still write when their context was closed. */
  private static final Queue<Client> CLOSED_IN_TIME = new ConcurrentLinkedQueue<>();

  private static final Map<String, String> PARALLEL =
      Map.of(
          "junit.jupiter.execution.parallel.enabled", "true",
          "junit.jupiter.execution.parallel.mode.default", "concurrent",
          "junit.jupiter.execution.parallel.config.strategy", "fixed",
          "junit.jupiter.execution.parallel.config.fixed.parallelism", "3");

  @AfterEach
  void forget() {
    List.of(CLUSTERS, CLIENTS, CLOSED_IN_TIME).forEach(Queue::clear);
  }

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Application {
    @Bean
    DisposableBean lastWrite(ObjectProvider<Client> clients) {
      Client client = clients.getIfAvailable();
      return () -> {
        if (client != null) {
          Stages.get(client.put("last", "write"));
          CLOSED_IN_TIME.add(client);
        }
      };
    }
  }

  private static void assertConnected(Client client, Quorate quorate) {
    String value = UUID.randomUUID().toString();
    Stages.get(client.put(value, value));
    try (Keys keys = new Keys(quorate.endpoints().get(0))) {
      assertThat(keys.get(value)).containsExactly(value);
    }
    CLUSTERS.add(quorate);
    CLIENTS.add(client);
  }

  private static void succeed(int tests, Map<String, String> settings, Class<?>... types) {
    EngineExecutionResults results =
        EngineTestKit.engine("junit-jupiter")
            .configurationParameters(settings)
            .selectors(
                Arrays.stream(types)
                    .map(type -> selectClass(type))
                    .toArray(DiscoverySelector[]::new))
            .execute();
    results.allEvents().failed().stream()
        .flatMap(
            event -> event.getRequiredPayload(TestExecutionResult.class).getThrowable().stream())
        .forEach(failure -> {
          throw new AssertionError(failure);
        });
    results.testEvents().assertStatistics(numbers -> numbers.succeeded(tests));
    assertThat(CLUSTERS).flatExtracting(Quorate::members).noneMatch(QuorateMember::isRunning);
    assertThat(CLIENTS).as("closed before their cluster").allMatch(CLOSED_IN_TIME::contains);
    assertThat(types).allMatch(type -> ClusterHandle.of(type).isEmpty());
  }

  private static void succeed(int tests, Class<?>... types) {
    succeed(tests, Map.of(), types);
  }

  private static void assertSeen(int clusters, int contexts) {
    assertThat(CLUSTERS.stream().distinct()).as("clusters").hasSize(clusters);
    assertThat(CLIENTS.stream().distinct()).as("contexts").hasSize(contexts);
  }

  abstract static class Writes {
    @Autowired Client client;

    @RepeatedTest(2)
    void writes(Quorate quorate) {
      assertConnected(client, quorate);
    }
  }

  @QuorateTest
  @SpringBootTest(classes = Application.class)
  static class QuorateFirst extends Writes {}

  @SpringBootTest(classes = Application.class)
  @QuorateTest
  static class SpringFirst extends Writes {}

  @Test
  void classesWithTheSameConfigurationHaveTheirOwnContextInEitherOrder() {
    succeed(4, QuorateFirst.class, SpringFirst.class);
    assertSeen(2, 2);
  }

  @Test
  void classesThatRunInParallelHaveTheirOwnContext() {
    succeed(4, PARALLEL, QuorateFirst.class, SpringFirst.class);
    assertSeen(2, 2);
  }

  /** Loads the context at the earliest time, as {@code @Sql} can. */
  static class EagerListener implements TestExecutionListener {
    @Override
    public void beforeTestClass(TestContext context) {
      context.getApplicationContext();
    }
  }

  @SpringBootTest(classes = Application.class)
  @TestExecutionListeners(EagerListener.class)
  @QuorateTest
  static class Eager {
    @BeforeAll
    static void beforeAll(@Autowired Client client, Quorate quorate) {
      assertConnected(client, quorate);
    }

    @Test
    void writes(@Autowired Client client, Client plain, Quorate quorate) {
      assertConnected(client, quorate);
      assertThat(plain).isNotSameAs(client);
    }
  }

  @SpringBootTest(classes = Application.class)
  @QuorateTest
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  static class OneInstance {
    private final Quorate ofConstructor;

    @Autowired
    OneInstance(Client client, Quorate quorate) {
      assertConnected(client, quorate);
      ofConstructor = quorate;
    }

    @Test
    void hasTheSameCluster(Quorate quorate) {
      assertThat(quorate).isSameAs(ofConstructor);
    }
  }

  @Test
  void springResolvesAutowiredParametersEvenBeforeAll() {
    succeed(2, Eager.class, OneInstance.class);
    assertSeen(2, 2);
  }

  @SpringBootTest(classes = Application.class)
  @QuorateTest
  abstract static class Base extends Writes {
    @Nested
    class Sharing {
      @Test
      void writes(@Autowired Client own, Quorate quorate) {
        assertThat(own).isSameAs(client);
        assertConnected(own, quorate);
      }
    }
  }

  static class One extends Base {}

  static class Other extends Base {
    @Nested
    @QuorateTest
    class Apart extends Writes {}
  }

  @Test
  void nestedClassesShareTheContextUnlessTheyHaveTheirOwnCluster() {
    succeed(8, One.class, Other.class);
    assertSeen(3, 3);
  }

  @SpringBootTest(classes = Application.class)
  @QuorateTest(scope = QuorateTest.Scope.METHOD)
  @Execution(ExecutionMode.SAME_THREAD)
  static class ForEachMethod extends Writes {
    @Nested
    class Inner {
      @Test
      void writes(Quorate quorate) {
        assertConnected(client, quorate);
      }
    }
  }

  @Test
  void eachMethodWithItsOwnClusterHasItsOwnContext() {
    succeed(3, PARALLEL, ForEachMethod.class);
    assertSeen(3, 3);
  }

  @SpringBootTest(classes = Application.class)
  @QuorateTest
  @DirtiesContext(classMode = DirtiesContext.ClassMode.AFTER_EACH_TEST_METHOD)
  static class Dirtied extends Writes {}

  @Test
  void clusterOutlivesADirtiedContext() {
    succeed(2, Dirtied.class);
    assertSeen(1, 2);
  }

  /** None of these can be used, so the client cannot dial even if they are not replaced. */
  @SpringBootTest(
      classes = Application.class,
      properties = {
        "quorate.client.endpoints[0]=https://127.0.0.1:no-port",
        "quorate.client.discovery-domain=not a domain",
        "quorate.client.ssl.bundle=production",
        "quorate.client.ssl.server-name=etcd.invalid",
        "quorate.client.user=orders",
        "quorate.client.password=secret"
      })
  @QuorateTest
  static class ConfiguredForProduction extends Writes {}

  @Test
  void replacesTheClusterThatTheApplicationIsConfiguredFor() {
    succeed(2, ConfiguredForProduction.class);
  }

  @SpringJUnitConfig
  @QuorateTest(members = 3)
  static class WithoutBoot {
    @Configuration(proxyBeanMethods = false)
    static class Empty {}

    @Test
    void hasTheProperty(@Value("${quorate.client.endpoints}") String endpoints, Quorate quorate) {
      assertThat(endpoints.split(","))
          .containsExactlyElementsOf(quorate.endpoints().stream().map(String::valueOf).toList());
    }
  }

  @Test
  void plainSpringContextHasAllEndpoints() {
    succeed(1, WithoutBoot.class);
  }

  @SpringBootTest(
      classes = Application.class,
      properties = "quorate.client.endpoints=127.0.0.1:no-port")
  abstract static class WithoutClient {
    @Test
    void hasNoClient(ApplicationContext context, Quorate quorate) {
      assertThat(context.getBeanNamesForType(Client.class)).isEmpty();
      assertThat(quorate.member().isRunning()).isTrue();
    }
  }

  @QuorateTest(scope = QuorateTest.Scope.METHOD)
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  static class OneInstanceForManyClusters extends WithoutClient {}

  @QuorateTest(scope = QuorateTest.Scope.METHOD)
  static class ManyClustersAtOnce extends WithoutClient {}

  @EnabledIf(expression = "#{true}", loadContext = true)
  @QuorateTest
  static class LoadedByACondition extends WithoutClient {}

  @Test
  void contextThatBelongsToNoSingleClusterGetsNoClient() {
    succeed(2, OneInstanceForManyClusters.class, LoadedByACondition.class);
    succeed(1, PARALLEL, ManyClustersAtOnce.class);
  }

  @SpringJUnitConfig(WithoutBoot.Empty.class)
  static class WithoutCluster {
    @Test
    void hasNoProperty(ApplicationContext context) {
      assertThat(context.getEnvironment().containsProperty("quorate.client.endpoints")).isFalse();
    }
  }

  @Test
  void leavesOtherSpringTestsAlone() {
    succeed(1, WithoutCluster.class);
  }
}
