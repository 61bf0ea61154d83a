package io.quorate.server.ops.traffic;

import static io.quorate.testkit.TextCalls.encode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.quorate.net.grpc.TestCall;
import io.quorate.proto.own.Load;
import io.quorate.proto.own.LoadTable;
import io.quorate.proto.own.SlowCall;
import io.quorate.proto.own.TopRequest;
import io.quorate.proto.own.TopResponse;
import io.quorate.server.TestMember;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.GrpcMethods;
import io.quorate.testkit.TextCalls;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a member tells of its load, and of its slow calls. */
@Tag("slow")
class TrafficTest {
  /** The user of a call without a login. */
  private static final String ANONYMOUS = "";

  private static final Duration SHORT = Duration.ofMillis(150);

  @TempDir Path dir;
  private TestMember member;
  private ManagedChannel channel;

  private TextCalls start(String... flags) throws Exception {
    member = TestMember.start(dir, flags);
    channel = EtcdClient.channel("127.0.0.1:" + member.clients());
    return new TextCalls(channel);
  }

  @AfterEach
  void stop() {
    if (member != null) {
      channel.shutdownNow();
      member.close();
    }
  }

  private static TopResponse top(TextCalls client) throws Exception {
    byte[] request = TopRequest.newBuilder().setLimit(100).build().toByteArray();
    return TopResponse.parseFrom(
        client.open("/quoratepb.Inspect/Top").read(2).send(request).end().only());
  }

  private record Row(String name, long calls, long writes) {}

  private static List<Row> rows(LoadTable table) {
    return table.getRowsList().stream()
        .map(row -> new Row(row.getName().toStringUtf8(), row.getCalls(), row.getWrites()))
        .toList();
  }

  @Test
  void countsFromTheFirstQuestionOnIncludingOlderWatches() throws Exception {
    TextCalls nobody = start("--bcrypt-cost=4");
    nobody.call("UserAdd", "name: 'root' password: 'p'");
    nobody.call("UserGrantRole", "user: 'root' role: 'root'");
    nobody.call("AuthEnable", "");
    TextCalls root = nobody.as("root", "p");
    TestCall watch = root.start("Watch", "create_request { key: '/' range_end: '0' }");
    await().until(() -> watch.messages().size() == 1);
    assertThat(top(root).getMethods().getRowsList()).allMatch(row -> row.getCalls() == 0);

    root.call("Put", "key: '/registry/pods/a/b' value: '" + "v".repeat(20_000) + "'");
    // Events in one response would count under the prefix of the first.
    await().until(() -> watch.messages().size() > 1);
    root.call("Put", "key: '/registry/events/a/b' value: '" + "v".repeat(1000) + "'");
    root.call("Range", "key: '/registry/events/a/c'");
    nobody.call("Range", "key: '/registry/events/a/c'");

    TopResponse top = top(root);
    assertThat(rows(top.getPrefixes()))
        .containsExactly(new Row("/registry/pods/", 1, 1), new Row("/registry/events/", 3, 1));
    assertThat(rows(top.getUsers()))
        .containsExactly(new Row("root", 4, 2), new Row(ANONYMOUS, 1, 0));
    assertThat(rows(top.getHosts())).containsExactly(new Row("127.0.0.1", 5, 2));
    assertThat(rows(top.getMethods()))
        .containsExactlyInAnyOrder(
            new Row("/etcdserverpb.KV/Put", 2, 2),
            new Row("/etcdserverpb.KV/Range", 2, 0),
            new Row("/quoratepb.Inspect/Top", 1, 0),
            new Row("/etcdserverpb.Watch/Watch", 0, 0));
    await()
        .untilAsserted(() -> {
          List<Load> prefixes = top(root).getPrefixes().getRowsList();
          assertThat(prefixes.get(1).getResponseBytes()).isBetween(1000L, 1300L);
          assertThat(prefixes.get(0).getResponseBytes()).isBetween(20_000L, 20_300L);
          assertThat(prefixes.get(0).getRequestBytes()).isBetween(20_000L, 20_100L);
        });
  }

  /** Repeats {@code call}, since a busy machine can make any stage the longest for once. */
  private static SlowCall awaitSlow(TextCalls client, String key, String stage, Runnable call) {
    return await()
        .until(
            () -> {
              call.run();
              return top(client).getSlowCallsList().stream()
                  .filter(each -> each.getKey().toStringUtf8().equals(key))
                  .filter(each -> each.getStage().equals(stage))
                  .toList();
            },
            found -> !found.isEmpty())
        .get(0);
  }

  @Test
  void namesTheStageThatWasSlow() throws Exception {
    TextCalls client =
        start(
            "--warning-unary-request-duration=2ms",
            "--admission-control",
            "--admission-write-bytes=1");
    TextCalls hasty = client.within(SHORT);
    for (int i = 0; i < 4; i++) {
      client.call("Put", "key: 'big" + i + "' value: '" + "v".repeat(1_000_000) + "'");
    }
    byte[] all = encode("Range", "key: 'big' range_end: 'bih'");
    SlowCall unread =
        awaitSlow(
            client,
            "big",
            "sending",
            () -> hasty.open(GrpcMethods.path("Range")).send(all).end().status());
    assertThat(unread.getRangeEnd().toStringUtf8()).isEqualTo("bih");
    assertThat(unread.getStageMicros()).isBetween(1L, unread.getDurationMicros());

    String scans =
        "compare { key: 'big' range_end: 'bih' target: VALUE result: NOT_EQUAL value: '' }"
            .repeat(128);
    awaitSlow(client, "big", "reading", () -> client.call("Txn", scans));
    String write = scans + "success { request_put { key: 'k' } }";
    awaitSlow(client, "big", "apply", () -> client.call("Txn", write));

    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      // The second voter never starts, so the member has no quorum any more.
      client.call("MemberAdd", "peerURLs: 'http://127.0.0.1:" + silent.getLocalPort() + "'");
      awaitSlow(client, "r", "read index", () -> hasty.call("Range", "key: 'r'"));
      awaitSlow(client, "w", "consensus", () -> hasty.call("Put", "key: 'w'"));
      awaitSlow(
          client,
          "second",
          "admission",
          () -> {
            TestCall first = client.start("Put", "key: 'first'");
            hasty.call("Put", "key: 'second'");
            first.cancel();
          });
    }
  }

  @Test
  void keepsTheNewestSlowCalls() {
    SlowCallLog log = new SlowCallLog();
    IntStream.rangeClosed(0, SlowCallLog.CALLS_MAX)
        .forEach(i -> log.add(SlowCall.newBuilder().setRequestBytes(i).build(), ""));
    log.add(SlowCall.newBuilder().setMethod("/v3lockpb.Lock/Lock").build(), "");
    assertThat(log.latest(1000).stream().map(SlowCall::getRequestBytes))
        .hasSize(SlowCallLog.CALLS_MAX)
        .startsWith(100L)
        .endsWith(1L);
  }
}
