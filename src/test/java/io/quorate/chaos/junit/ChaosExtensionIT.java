package io.quorate.chaos.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.quorate.chaos.history.Fact;
import io.quorate.chaos.nemesis.Kind;
import io.quorate.client.Client;
import io.quorate.client.Cluster;
import io.quorate.client.Range;
import io.quorate.platform.process.ShellWords;
import io.quorate.testkit.Product;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;

/** Runs the nested chaos tests and checks their results. */
@Tag("chaos")
class ChaosExtensionIT {
  private static final Duration WITHIN = Duration.ofMinutes(2);
  private static final int CONNECT_MILLIS_MAX = 1_000;
  private static final String SEED = "4711";

  /** The end of each failure message, before the name of a folder. */
  private static final String WHERE = "; seed " + SEED + ", logs and report.html in ";

  /** The parameters that the nested tests received. */
  private static final Queue<Chaos> SEEN = new ConcurrentLinkedQueue<>();

  private final List<Path> kept = new ArrayList<>();

  @AfterEach
  void forget() throws IOException {
    SEEN.clear();
    for (Path folder : kept) {
      try (Stream<Path> all = Files.walk(folder)) {
        for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(each);
        }
      }
    }
  }

  /** Runs a class; returns the result of each test. */
  private static List<TestExecutionResult> run(Class<?> type, List<String> program) {
    return EngineTestKit.engine("junit-jupiter")
        .selectors(selectClass(type))
        .configurationParameter(ChaosExtension.PROGRAM, ShellWords.join(program))
        .configurationParameter(ChaosExtension.SEED, SEED)
        .execute()
        .testEvents()
        .finished()
        .map(event -> event.getRequiredPayload(TestExecutionResult.class))
        .toList();
  }

  /** Runs a class; returns the failure of its only test. */
  private static Throwable failure(Class<?> type) {
    List<TestExecutionResult> results = run(type, Servers.underTest());
    assertThat(results).hasSize(1);
    assertThat(SEEN).allMatch(ChaosExtensionIT::isClosed);
    return results.get(0).getThrowable().orElseThrow();
  }

  /** The existing folder at the end of a message, to be deleted after the test. */
  private Path folder(Throwable failed) {
    String message = failed.getMessage();
    assertThat(message).contains(WHERE);
    Path folder = Path.of(message.substring(message.indexOf(WHERE) + WHERE.length()));
    kept.add(folder);
    return folder;
  }

  private static boolean isClosed(Chaos chaos) {
    return chaos.endpoints().stream().map(URI::create).noneMatch(ChaosExtensionIT::listens);
  }

  private static boolean listens(URI endpoint) {
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(endpoint.getHost(), endpoint.getPort()), CONNECT_MILLIS_MAX);
      return true;
    } catch (IOException refused) {
      return false;
    }
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  @ChaosTest
  static class Writes {
    private static final int FAULTS = 4;

    @Test
    void everyAcknowledgedWriteIsThere(Chaos chaos) throws InterruptedException {
      SEEN.add(chaos);
      Set<String> acknowledged = ConcurrentHashMap.newKeySet();
      AtomicBoolean isOver = new AtomicBoolean();
      List<Thread> writers = new ArrayList<>();
      writers.add(writer("all", chaos.endpoints(), acknowledged, isOver));
      for (String each : chaos.endpoints()) {
        writers.add(writer("" + writers.size(), List.of(each), acknowledged, isOver));
      }
      writers.forEach(Thread::start);
      try {
        chaos.awaitFaults(FAULTS, WITHIN);
        chaos.rest();
      } finally {
        isOver.set(true);
        for (Thread each : writers) {
          each.join(WITHIN.toMillis());
        }
      }
      assertThat(chaos.done().stream().filter(Fact.Fault::isProven).count())
          .isGreaterThanOrEqualTo(FAULTS);
      for (String endpoint : chaos.endpoints()) {
        assertThat(lost(endpoint, acknowledged)).as("lost at " + endpoint).isEmpty();
      }
      assertThat(acknowledged).isNotEmpty();
    }

    private static Thread writer(
        String name, List<String> endpoints, Set<String> acknowledged, AtomicBoolean isOver) {
      return new Thread(
          () -> {
            try (Client client = Client.at(endpoints).withoutMemberSync().open()) {
              for (int i = 0; !isOver.get(); i++) {
                String key = "set/" + name + "/" + i;
                try {
                  get(client.put(key, "there"));
                  acknowledged.add(key);
                } catch (CompletionException unknown) {
                  // The write is ambiguous.
                }
              }
            }
          },
          "writer-" + name);
    }

    private static List<String> lost(String endpoint, Set<String> acknowledged) {
      try (Client client = Client.at(endpoint).withoutMemberSync().open()) {
        Set<String> found = ConcurrentHashMap.newKeySet();
        get(client.range(Range.prefix("set/"))).kvs().forEach(kv -> found.add(kv.keyText()));
        return acknowledged.stream().filter(key -> !found.contains(key)).toList();
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void acknowledgedWritesSurviveFaults(Product product) {
    assertThat(run(Writes.class, product.server()))
        .containsExactly(TestExecutionResult.successful());
    assertThat(SEEN).hasSize(1).allMatch(ChaosExtensionIT::isClosed);
  }

  @ChaosTest(members = 1, faults = Kind.PAUSE_LEADER)
  static class TooShort {
    @Test
    void endsAtOnce(Chaos chaos) {
      SEEN.add(chaos);
    }
  }

  @Test
  void testWithoutAnEffectiveFaultFails() {
    Throwable failed = failure(TooShort.class);
    assertThat(failed)
        .isInstanceOf(ChaosException.class)
        .hasMessageStartingWith("no fault took effect while the test ran");
    assertThat(folder(failed).resolve("members")).isDirectory();
  }

  @ChaosTest(members = 1, faults = Kind.PAUSE_LEADER)
  static class FailsItself {
    @Nested
    class Inner {
      @Test
      void fails(Chaos chaos) throws InterruptedException {
        SEEN.add(chaos);
        chaos.awaitFaults(1, WITHIN);
        fail("of its own");
      }
    }
  }

  @Test
  void failedTestReportsItsErrorAndTheFaults() {
    Throwable failed = failure(FailsItself.class);
    assertThat(failed).isInstanceOf(AssertionError.class).hasMessage("of its own");
    assertThat(failed.getSuppressed()).hasSize(1);
    Throwable note = failed.getSuppressed()[0];
    assertThat(note)
        .hasMessageFindingMatch("^under faults:\n  [0-9:.]{12} to [0-9:.]{12} pause-leader of m1 ")
        .hasMessageFindingMatch("\n  [0-9:.]{12} the test failed; the cluster saw no call");
    assertThat(folder(note).resolve("history.jsonl")).isNotEmptyFile();
  }

  /** A removed member does not start again after a kill. */
  @ChaosTest(faults = Kind.KILL)
  static class NeverWell {
    @BeforeEach
    void removeAllButTheLeader(Chaos chaos) {
      SEEN.add(chaos);
      try (Client client = Client.at(chaos.endpoints()).withoutMemberSync().open()) {
        await().atMost(WITHIN).ignoreExceptions().until(() -> removeAllButTheLeader(client));
      }
    }

    private static boolean removeAllButTheLeader(Client client) {
      long leader = get(client.maintenance().status()).raft().leaderId();
      List<Cluster.Member> others =
          get(client.cluster().members()).stream().filter(each -> each.id() != leader).toList();
      others.forEach(each -> get(client.cluster().remove(each.id())));
      return leader != 0 && others.isEmpty();
    }

    @Test
    void waits(Chaos chaos) throws InterruptedException {
      chaos.awaitFaults(1, WITHIN);
    }
  }

  @Test
  void testFailsIfAFaultCannotBeUndone() {
    Throwable failed = failure(NeverWell.class);
    assertThat(failed)
        .isInstanceOf(ChaosException.class)
        .hasMessageStartingWith("kill of [m")
        .hasMessageContaining("exited before it was ready");
    assertThat(failed.getSuppressed()).isEmpty();
    folder(failed);
  }

  @ChaosTest(members = 1, faults = Kind.RESET_CLIENTS)
  static class WithAuthentication {
    @BeforeEach
    void enable(Chaos chaos) {
      try (Client client = Client.at(chaos.endpoints()).open()) {
        get(client.auth().addUser("root", "secret"));
        get(client.auth().grantRole("root", "root"));
        get(client.auth().enable());
      }
    }

    @Test
    void waits(Chaos chaos) throws InterruptedException {
      chaos.awaitFaults(2, WITHIN);
    }
  }

  @Test
  void authenticationIsNamedAsTheObstacle() {
    Throwable failed = failure(WithAuthentication.class);
    assertThat(failed).hasMessageStartingWith("authentication is enabled");
    folder(failed);
  }

  @ChaosTest(members = 1, faults = Kind.TWO_WAY)
  static class NothingToDo {
    @Test
    void never() {
      fail("it began");
    }
  }

  @Test
  void testFailsIfNoneOfItsFaultsIsPossible() {
    assertThat(failure(NothingToDo.class))
        .isInstanceOf(ChaosException.class)
        .hasMessageContaining("none of the faults can be injected here: without two-way");
  }

  @ChaosTest
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  static class TooEarly {
    TooEarly(Chaos chaos) {
      SEEN.add(chaos);
    }

    @Test
    void never() {
      fail("it began");
    }
  }

  @Test
  void constructorOfAnInstanceForAllMethodsIsRejected() {
    var events =
        EngineTestKit.engine("junit-jupiter")
            .selectors(selectClass(TooEarly.class))
            .execute()
            .containerEvents()
            .failed()
            .list();
    assertThat(
            events
                .get(0)
                .getRequiredPayload(TestExecutionResult.class)
                .getThrowable()
                .orElseThrow())
        .isInstanceOf(ParameterResolutionException.class)
        .hasMessageContaining("with a cluster for each method, no cluster exists yet");
  }

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Application {}

  @SpringBootTest(
      classes = Application.class,
      properties = "quorate.client.endpoints=configured.invalid:2379")
  @ChaosTest(members = 1, faults = Kind.RESET_CLIENTS)
  @TestMethodOrder(MethodOrderer.MethodName.class)
  static class WithSpring {
    @Autowired Client client;

    @Test
    void calls(Chaos chaos) throws InterruptedException {
      SEEN.add(chaos);
      chaos.awaitFaults(1, WITHIN);
      chaos.rest();
      assertThat(get(client.range(Range.prefix(Chaos.PREFIX))).kvs()).isNotEmpty();
    }

    @Test
    void onlyConnects(@Autowired Chaos chaos) throws InterruptedException {
      SEEN.add(chaos);
      chaos.awaitFaults(1, WITHIN);
    }
  }

  @ParameterizedTest
  @EnumSource
  void springUsesTheClusterOfEachTestAndAnIdleClientProvesNothing(Product product) {
    List<TestExecutionResult> results = run(WithSpring.class, product.server());
    assertThat(results.get(0)).isEqualTo(TestExecutionResult.successful());
    Throwable idle = results.get(1).getThrowable().orElseThrow();
    assertThat(idle).hasMessageStartingWith("the cluster saw no call of the application");
    folder(idle);
    assertThat(SEEN).hasSize(2).doesNotHaveDuplicates().allMatch(ChaosExtensionIT::isClosed);
  }

  @SpringBootTest(
      classes = Application.class,
      properties = "quorate.client.endpoints=configured.invalid:2379")
  @ChaosTest(members = 1, faults = Kind.PAUSE_LEADER)
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  static class SharedContext {
    @Autowired Optional<Client> client;

    @Test
    void hasNoClient() {
      assertThat(client).isEmpty();
    }
  }

  @Test
  void contextForAllMethodsGetsNoClient() {
    Throwable failed = failure(SharedContext.class);
    assertThat(failed).hasMessageStartingWith("no fault took effect");
    folder(failed);
  }
}
