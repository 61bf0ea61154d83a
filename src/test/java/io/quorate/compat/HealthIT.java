package io.quorate.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.etcd.AlarmRequest;
import io.quorate.proto.etcd.AlarmRequest.AlarmAction;
import io.quorate.proto.etcd.AlarmType;
import io.quorate.proto.etcd.MemberAddRequest;
import io.quorate.proto.health.HealthCheckRequest;
import io.quorate.proto.health.HealthCheckResponse.ServingStatus;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.GrpcCalls;
import io.quorate.testkit.Product;
import io.quorate.testkit.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests {@code /livez}, {@code /readyz}, {@code /health} and {@code /version} in each state of a
 * cluster. With {@code QUORATE_PEERS} the responses are compared with those of etcd.
 */
@Tag("etcd")
class HealthIT {
  private static final Duration WITHIN = Duration.ofSeconds(60);

  private static final List<String> ALL =
      List.of(
          "GET /livez",
          "GET /livez?verbose",
          "GET /livez?exclude=serializable_read&verbose",
          "GET /livez/serializable_read",
          "GET /livez/ping",
          "GET /livez/",
          "HEAD /livez",
          "POST /livez",
          "GET /readyz",
          "GET /readyz?verbose",
          "GET /readyz?verbose=false&exclude=data_corruption&exclude=non_learner",
          "GET /readyz?exclude=ping&exclude=&verbose",
          "GET /readyz?allowlist=data_corruption&verbose",
          "GET /readyz/data_corruption?verbose",
          "GET /readyz/serializable_read?verbose",
          "GET /readyz/linearizable_read?verbose",
          "GET /readyz/non_learner?verbose",
          "GET /readyz/non_learner?exclude=non_learner",
          "GET /readyz/ping",
          "PUT /readyz/non_learner",
          "DELETE /readyz",
          "GET /health",
          "GET /health?serializable=true",
          "GET /health?serializable=yes",
          "GET /health?exclude=NOSPACE",
          "GET /health?exclude=NOSPACE&exclude=CORRUPT",
          "GET /health?exclude=nospace",
          "GET /health?exclude",
          "GET /health/",
          "HEAD /health",
          "POST /health",
          "GET /version",
          "POST /version",
          "GET /nothing");

  /** Few requests, since each one waits for its time-out. */
  private static final List<String> WITHOUT_QUORUM =
      List.of(
          "GET /livez?verbose",
          "GET /readyz",
          "GET /readyz?exclude=linearizable_read",
          "GET /readyz/linearizable_read",
          "GET /readyz/serializable_read?verbose",
          "GET /health",
          "GET /health?serializable=true",
          "GET /version");

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final List<ServerProcess> started = new ArrayList<>();

  @TempDir Path folder;

  @AfterEach
  void closeAll() {
    started.forEach(ServerProcess::close);
  }

  /** Starts a cluster and brings it into a state; returns the member to send requests to. */
  private interface ClusterSetup {
    ServerProcess start(List<String> command, Path folder) throws Exception;
  }

  private ServerProcess startOne(List<String> command, Path own) {
    ServerProcess server = ServerProcess.start(command, own, List.of());
    started.add(server);
    return server;
  }

  private List<ServerProcess> createCluster(int members, List<String> command, Path own)
      throws IOException {
    List<ServerProcess> servers = ServerProcess.cluster(members, command, own, List.of());
    started.addAll(servers);
    return servers;
  }

  private static void raise(ServerProcess server, AlarmType type) {
    try (EtcdClient client = new EtcdClient(server.endpoint())) {
      client.call(
          EtcdClient.ALARM,
          AlarmRequest.newBuilder()
              .setAction(AlarmAction.ACTIVATE)
              .setMemberID(GrpcCalls.memberId(server))
              .setAlarm(type)
              .build());
    }
  }

  /** Status, relevant headers and sorted lines, since the order of checks is random. */
  private String request(ServerProcess server, String methodAndPath) throws Exception {
    String[] words = methodAndPath.split(" ", 2);
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(server.clientUrl() + words[1]))
            .method(words[0], HttpRequest.BodyPublishers.noBody())
            .timeout(WITHIN)
            .build();
    HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
    StringBuilder text = new StringBuilder().append(response.statusCode());
    for (String header : List.of("content-type", "allow", "x-content-type-options")) {
      text.append(" | ").append(response.headers().firstValue(header).orElse("-"));
    }
    response.body().lines().sorted().forEach(line -> text.append(" | ").append(line));
    return text.append(" | ").append(response.body().length()).toString();
  }

  private Map<String, String> requestAll(ServerProcess server, List<String> requests)
      throws Exception {
    Map<String, String> answers = new TreeMap<>();
    for (String request : requests) {
      answers.put(request, request(server, request));
    }
    return answers;
  }

  /** Returns the responses of a product. Those of etcd are compared with those of Quorate. */
  private Map<String, String> answersOf(Product product, List<String> requests, ClusterSetup state)
      throws Exception {
    Path own = Files.createDirectory(folder.resolve(product.name()));
    Map<String, String> answers = requestAll(state.start(product.server(), own), requests);
    started.forEach(ServerProcess::close);
    if (product == Product.ETCD) {
      assertThat(answersOf(Product.QUORATE, requests, state)).isEqualTo(answers);
    }
    return answers;
  }

  @ParameterizedTest
  @EnumSource
  void aHealthyMember(Product product) throws Exception {
    Map<String, String> answers = answersOf(product, ALL, this::startOne);
    assertThat(answers.get("GET /readyz"))
        .isEqualTo("200 | text/plain; charset=utf-8 | - | nosniff | ok | 3");
    assertThat(answers.get("GET /version"))
        .isEqualTo(
            "200 | application/json | - | - | "
                + "{\"etcdserver\":\"3.7.5\",\"etcdcluster\":\"3.7.0\","
                + "\"storage\":\"3.7.0\"} | 62");
  }

  @ParameterizedTest
  @EnumSource
  void aMemberWithoutSpace(Product product) throws Exception {
    Map<String, String> answers =
        answersOf(
            product,
            ALL,
            (command, own) -> {
              ServerProcess server = startOne(command, own);
              raise(server, AlarmType.NOSPACE);
              return server;
            });
    assertThat(answers.get("GET /health")).startsWith("503 |").contains("ALARM NOSPACE");
    assertThat(answers.get("GET /readyz")).startsWith("200 |");
  }

  @ParameterizedTest
  @EnumSource
  void aMemberWhoseStateIsCorrupt(Product product) throws Exception {
    Map<String, String> answers =
        answersOf(
            product,
            ALL,
            (command, own) -> {
              ServerProcess server = startOne(command, own);
              raise(server, AlarmType.CORRUPT);
              return server;
            });
    assertThat(answers.get("GET /health")).startsWith("503 |").contains("ALARM CORRUPT");
    assertThat(answers.get("GET /readyz"))
        .startsWith("503 |")
        .contains("[-]data_corruption failed: alarm activated: CORRUPT");
    assertThat(answers.get("GET /livez")).startsWith("200 |");
  }

  @ParameterizedTest
  @EnumSource
  void aLearner(Product product) throws Exception {
    // A learner of etcd does not know its storage version for a while.
    List<String> requests = ALL.stream().filter(r -> !r.equals("GET /version")).toList();
    Map<String, String> answers = answersOf(product, requests, this::learner);
    assertThat(answers.get("GET /readyz"))
        .startsWith("503 |")
        .contains("[-]non_learner failed: not supported for learner");
    assertThat(answers.get("GET /health")).startsWith("200 |");
  }

  private ServerProcess learner(List<String> command, Path own) throws IOException {
    List<ServerProcess> both = createCluster(2, command, own);
    ServerProcess first =
        both.get(0).withFlags(List.of("--initial-cluster", "m1=" + both.get(0).peerUrl()));
    ServerProcess learner = both.get(1).withFlags(List.of("--initial-cluster-state", "existing"));
    started.add(first);
    started.add(learner);
    first.start();
    try (EtcdClient client = new EtcdClient(first.endpoint())) {
      client.call(
          EtcdClient.MEMBER_ADD,
          MemberAddRequest.newBuilder().addPeerURLs(learner.peerUrl()).setIsLearner(true).build());
    }
    learner.start();
    return learner;
  }

  @ParameterizedTest
  @EnumSource
  void aMemberWithoutAQuorum(Product product) throws Exception {
    Map<String, String> answers = answersOf(product, WITHOUT_QUORUM, this::memberWithoutQuorum);
    assertThat(answers.get("GET /health")).startsWith("503 |").contains("RAFT NO LEADER");
    assertThat(answers.get("GET /readyz"))
        .startsWith("503 |")
        .contains("[-]linearizable_read failed: etcdserver: request timed out");
    assertThat(answers.get("GET /livez?verbose")).startsWith("200 |");
  }

  private ServerProcess memberWithoutQuorum(List<String> command, Path own) throws IOException {
    List<ServerProcess> all = createCluster(3, command, own);
    ServerProcess.startAll(all);
    all.get(1).kill();
    all.get(2).kill();
    ServerProcess left = all.get(0);
    Awaitility.await("the loss of the leader")
        .atMost(WITHIN)
        .until(() -> request(left, "GET /health").contains("RAFT NO LEADER"));
    return left;
  }

  @ParameterizedTest
  @EnumSource
  void onlyQuorateTellsGrpcClientsThatItHasNoLeader(Product product) throws Exception {
    List<ServerProcess> servers = createCluster(2, product.server(), folder);
    ServerProcess.startAll(servers);
    servers.get(1).kill();
    Awaitility.await()
        .until(() -> request(servers.get(0), "GET /metrics").contains("etcd_server_has_leader 0"));
    ServingStatus expected =
        product == Product.ETCD ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
    try (EtcdClient client = new EtcdClient(servers.get(0).endpoint())) {
      Awaitility.await()
          .until(() ->
              client
                      .call(EtcdClient.HEALTH_CHECK, HealthCheckRequest.getDefaultInstance())
                      .getStatus()
                  == expected);
    }
  }
}
