package io.quorate.server.bootstrap.kubernetes;

import static io.quorate.server.bootstrap.kubernetes.Helm.failed;
import static io.quorate.server.bootstrap.kubernetes.Helm.passed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.platform.threads.Daemons;
import io.quorate.testkit.GrpcCalls;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A client of a real kube-apiserver creates objects without end, while a lease is renewed and
 * config maps are created. {@code flood.seconds} is how long that goes on after the first refusal.
 */
@Tag("kubernetes")
class FloodIT {
  private static final Duration FULL = Duration.ofSeconds(Long.getLong("flood.seconds", 30));
  private static final Duration PHASE_MAX = Duration.ofMinutes(10).plus(FULL);
  private static final int OBJECT_BYTES = 100_000;

  private static final String ENCRYPTION =
      """
      apiVersion: apiserver.config.k8s.io/v1
      kind: EncryptionConfiguration
      resources:
        - {resources: ["*.*"], providers: [%s]}
      """;

  private static final String EVENT =
      """
      {"apiVersion":"v1","kind":"Event","metadata":{"generateName":"e-"},"message":"%s",
       "involvedObject":{"kind":"Pod","namespace":"default","name":"p"}}\
      """;

  private static final String CUSTOM =
      """
      {"apiVersion":"cert-manager.io/v1","kind":"Certificate","metadata":{"generateName":"c-"},
       "spec":"%s"}\
      """;

  private static final String LEASE =
      """
      {"apiVersion":"coordination.k8s.io/v1","kind":"Lease","metadata":{"name":"node"},
       "spec":{"leaseTransitions":%d}}\
      """;

  @TempDir Path folder;
  private List<ServerProcess> members = List.of();
  @AutoClose private ApiServer server;
  @AutoClose private HttpClient http;
  private final AtomicInteger refusals = new AtomicInteger();
  private final AtomicInteger rounds = new AtomicInteger();
  private volatile boolean isFlooding = true;

  @AfterEach
  void stop() {
    isFlooding = false;
    members.forEach(ServerProcess::close);
  }

  @ParameterizedTest
  @CsvSource({
    "certificates.cert-manager.io, /registry, false",
    "events, /registry, false",
    "certificates.cert-manager.io, /clusters/a, true"
  })
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void theClusterOutlivesAFlood(String resource, String prefix, boolean encrypts) throws Exception {
    Helm programs = start(prefix, encrypts);
    boolean isEvent = resource.equals("events");
    String path =
        isEvent
            ? "/api/v1/namespaces/default/events"
            : "/apis/cert-manager.io/v1/namespaces/default/certificates";
    byte[] noise = new byte[OBJECT_BYTES * 3 / 4];
    new Random(1).nextBytes(noise);
    String object = (isEvent ? EVENT : CUSTOM).formatted(Base64.getEncoder().encodeToString(noise));
    CompletableFuture<?> flood = Daemons.call("flood", () -> flood(path, object));

    writeUntil(() -> refusals.get() > 0 || flood.isDone());
    writeFor(FULL.dividedBy(3));
    ServerProcess leader = GrpcCalls.leader(members);
    leader.kill();
    // A call that is on its way to a member when that dies fails on any store.
    await().until(() -> send("GET", "/readyz/etcd", "").statusCode() == 200);
    writeFor(FULL.dividedBy(3));
    CompletableFuture<?> restart = Daemons.call("restart", leader::start);
    writeUntil(restart::isDone);
    writeFor(FULL.dividedBy(3));
    isFlooding = false;
    CompletableFuture.allOf(flood, restart).join();

    String file = Files.writeString(folder.resolve("object.json"), object).toString();
    String refusal = failed(programs.run("kubectl", "create", "--validate=false", "-f", file));
    System.out.printf("%d rounds, %d refusals: %s", rounds.get(), refusals.get(), refusal);
    assertThat(refusal).containsPattern("exceeded by " + resource + ", which take 1.. MB");

    CompletableFuture<?> cleanup = Daemons.call("cleanup", () -> deleteAll(programs, path));
    writeUntil(cleanup::isDone);
    cleanup.join();
    writeUntil(() -> send("POST", path, object).statusCode() == 201);
  }

  private Helm start(String prefix, boolean encrypts) throws Exception {
    List<String> flags = List.of("--quota-backend-bytes=" + (128 << 20));
    members = ServerProcess.cluster(3, Servers.underTest(), folder, flags);
    ServerProcess.startAll(members);
    String key = Base64.getEncoder().encodeToString(new byte[32]);
    String provider =
        encrypts ? "{aesgcm: {keys: [{name: a, secret: " + key + "}]}}" : "identity: {}";
    Path encryption = Files.writeString(folder.resolve("keys"), ENCRYPTION.formatted(provider));
    Helm programs = new Helm(folder);
    server =
        new ApiServer(
            programs,
            members.stream().map(ServerProcess::clientUrl).collect(Collectors.joining(",")),
            "--etcd-prefix=" + prefix,
            "--etcd-compaction-interval=10s",
            "--delete-collection-workers=8",
            "--encryption-provider-config=" + encryption);
    server.prepare();
    http = server.httpClient();
    return programs;
  }

  private boolean flood(String path, String object) {
    await()
        .forever()
        .pollInSameThread()
        .pollInterval((_, _) -> Duration.ofMillis(refusals.get() > 0 ? 100 : 1))
        .until(() -> {
          if (send("POST", path, object).body().contains("database space exceeded")) {
            refusals.incrementAndGet();
          }
          return !isFlooding;
        });
    return true;
  }

  /** kube-apiserver ends a request after a minute, in which a slow machine deletes only a part. */
  private static String deleteAll(Helm programs, String path) {
    return passed(
        await()
            .atMost(PHASE_MAX)
            .pollInSameThread()
            .until(
                () -> programs.run("kubectl", "delete", "--raw", path),
                result -> !result.output().contains("(Timeout)")));
  }

  private void writeFor(Duration time) {
    Instant end = Instant.now().plus(time);
    writeUntil(() -> Instant.now().isAfter(end));
  }

  /** Fails at the first write that does. */
  private void writeUntil(BooleanSupplier condition) {
    await()
        .atMost(PHASE_MAX)
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(200))
        .until(() -> {
          int round = rounds.incrementAndGet();
          expectSuccess(
              "PATCH",
              "/apis/coordination.k8s.io/v1/namespaces/default/leases/node?fieldManager=node",
              LEASE.formatted(round));
          expectSuccess(
              "POST",
              "/api/v1/namespaces/default/configmaps",
              "{\"metadata\":{\"name\":\"map-" + round + "\"},\"data\":{\"a\":\"b\"}}");
          return condition.getAsBoolean();
        });
  }

  private void expectSuccess(String method, String path, String body) {
    HttpResponse<String> response = send(method, path, body);
    assertThat(response.statusCode()).as("%s: %s", path, response.body()).isIn(200, 201);
  }

  private HttpResponse<String> send(String method, String path, String body) {
    String type = method.equals("PATCH") ? "application/apply-patch+yaml" : "application/json";
    return http.sendAsync(
            server
                .request(path)
                .header("Content-Type", type)
                .method(method, BodyPublishers.ofString(body))
                .build(),
            BodyHandlers.ofString())
        .join();
  }
}
