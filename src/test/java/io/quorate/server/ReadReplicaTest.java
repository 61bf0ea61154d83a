package io.quorate.server;

import static io.quorate.testkit.Stages.failure;
import static io.quorate.testkit.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.quorate.base.EtcdError;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.KeyValue;
import io.quorate.net.grpc.TestCall;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.proto.own.Inspect;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.TextCalls;
import io.quorate.tools.ctl.CtlRun;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One voter and one learner. */
@Tag("slow")
class ReadReplicaTest {
  private static final String REPLICA = "--read-replica";
  private static final String REFUSED = EtcdError.NOT_SUPPORTED_FOR_LEARNER.text();

  /** Longer than two rounds of automatic promotion. */
  private static final Duration PROMOTIONS = Duration.ofMillis(2_500);

  private static final Map<String, String> READS =
      Map.of(
          "Range", "key: 'k'",
          "RangeStream", "key: 'k'",
          "Txn", "success { request_range { key: 'k' } }",
          "MemberList", "linearizable: true",
          "Alarm", "action: GET",
          "LeaseTimeToLive", "ID: 1",
          "LeaseLeases", "",
          "HashKV", "",
          "Defragment", "");
  private static final Map<String, String> WRITES =
      Map.of(
          "Put", "key: 'k'",
          "DeleteRange", "key: 'k'",
          "Txn", "failure { request_txn { success { request_put { key: 'k' } } } }",
          "Compact", "revision: 1",
          "LeaseGrant", "TTL: 60",
          "LeaseKeepAlive", "ID: 1",
          "Alarm", "action: ACTIVATE alarm: NOSPACE",
          "MemberRemove", "ID: 1",
          "UserAdd", "name: 'u'");

  @TempDir Path dir;
  private TestMember voter;
  private TestMember learner;
  private Client writer;
  private ManagedChannel channel;
  private long learnerId;

  private TextCalls start(String voterFlag, String... learnerFlags) throws Exception {
    voter = TestMember.start(dir, voterFlag);
    writer = Client.at("127.0.0.1:" + voter.clients()).user("root", "pw").open();
    List<Integer> ports = FreePorts.find(2);
    learnerId = get(writer.cluster().add(List.of("http://127.0.0.1:" + ports.get(1)), true)).id();
    learner = voter.startAdded(ports, dir, learnerFlags);
    channel = EtcdClient.channel("127.0.0.1:" + learner.clients());
    return new TextCalls(channel);
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    writer.close();
    Stream.of(learner, voter).forEach(TestMember::close);
  }

  private int readiness() throws Exception {
    URI uri = URI.create("http://127.0.0.1:" + learner.clients() + "/readyz");
    return HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        .build()
        .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.discarding())
        .statusCode();
  }

  private boolean isLearner() {
    return get(writer.cluster().members()).stream().anyMatch(member -> member.isLearner());
  }

  private static void assertRefused(TextCalls calls, Map<String, String> requests) {
    requests.forEach((method, request) ->
        assertThat(calls.start(method, request).status().getDescription())
            .as(method)
            .isEqualTo(REFUSED));
  }

  private TestCall watchRequiringLeader() {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    String method = "etcdserverpb.Watch/Watch";
    TestCall watch =
        new TestCall(channel, method, MethodType.BIDI_STREAMING, CallOptions.DEFAULT, headers)
            .read(Integer.MAX_VALUE)
            .send(TextCalls.encode("Watch", "create_request { key: 'k' }"));
    await().until(() -> watch.messages().size() == 1);
    return watch;
  }

  @Test
  void servesReadsWatchesAndLoginsButNoWrites() throws Exception {
    TextCalls calls = start("--bcrypt-cost=4", REPLICA);
    READS.forEach(
        (method, text) -> assertThat(calls.call(method, text)).as(method).isEqualTo("OK"));
    TestCall children = calls.open("/" + Inspect.name + "/Children").read(1);
    assertThat(children.send(new byte[0]).end().status().isOk()).isTrue();
    assertRefused(calls, WRITES);
    assertThat(readiness()).isEqualTo(200);
    TestCall watch = watchRequiringLeader();
    get(writer.put("k", "v"));
    await().until(() -> watch.messages().size() == 2);
    assertThat(WatchResponse.parseFrom(watch.messages().get(1)).getEventsCount()).isEqualTo(1);

    get(writer.auth().addUser("root", "pw"));
    get(writer.auth().grantRole("root", "root"));
    get(writer.auth().enable());
    assertThat(calls.call("Range", "key: 'k'")).isEqualTo("INVALID_ARGUMENT");
    try (Client reader = Client.at("127.0.0.1:" + learner.clients()).user("root", "pw").open()) {
      for (int i = 0; i < 20; i++) {
        get(writer.put("k", "v" + i));
        assertThat(get(reader.get("k")).map(KeyValue::valueText)).contains("v" + i);
      }
      assertThat(failure(reader.put("k", "w")))
          .isInstanceOf(ClientException.Refused.class)
          .hasMessageContaining(REFUSED);
    }
  }

  @Test
  void aLearnerWithoutTheFlagRefusesAllThat() throws Exception {
    TextCalls calls = start("--bcrypt-cost=4");
    assertRefused(calls, READS);
    assertRefused(calls, Map.of("Watch", "", "Authenticate", ""));
    assertThat(readiness()).isEqualTo(503);
  }

  @Test
  void aPurgeReachesALearnerThatServesNoLogin() throws Exception {
    start("--bcrypt-cost=4");
    get(writer.put("k", "secret"));
    get(writer.compact(get(writer.put("k", "v")).revision(), true));
    get(writer.auth().addUser("root", "pw"));
    get(writer.auth().grantRole("root", "root"));
    get(writer.auth().enable());

    CtlRun run =
        CtlRun.of(
            "127.0.0.1:" + voter.clients(),
            "--user=root:pw",
            "--dial-timeout=1m",
            "--command-timeout=1m",
            "undo",
            "purge");

    assertThat(run.exit()).as(run.err()).isZero();
    assertThat(run.out()).containsPattern("Purged [1-9].* on member %x".formatted(learnerId));
  }

  @Test
  @Tag("member")
  void staysALearnerAcrossRestartsUntilAnOperatorPromotesIt() throws Exception {
    start("--auto-promote", REPLICA);
    await().during(PROMOTIONS).until(this::isLearner);
    learner.close();
    voter.close();
    voter = voter.startAgain(dir, "--replace-lost-member");
    await().during(PROMOTIONS).until(this::isLearner);
    learner = voter.startAdded(List.of(learner.clients(), learner.peers()), dir, REPLICA);
    await().during(PROMOTIONS).until(this::isLearner);
    await().ignoreExceptions().until(() -> get(writer.cluster().promote(learnerId)) != null);
    TextCalls calls = new TextCalls(channel);
    await().until(() -> calls.call("Txn", WRITES.get("Txn")).equals("OK"));
  }

  /** The leader loses its quorum and falls silent, but its connections stay open. */
  @Test
  @Tag("member")
  void endsWatchesAndFailsReadinessWithoutALeader() throws Exception {
    start("--strict-reconfig-check=false", REPLICA);
    TestCall watch = watchRequiringLeader();
    get(writer.cluster().add(List.of("http://127.0.0.1:" + FreePorts.find(1).get(0)), false));
    assertThat(watch.status().getDescription()).isEqualTo(EtcdError.NO_LEADER.text());
    assertThat(readiness()).isEqualTo(503);
  }
}
