package io.quorate.server;

import static io.quorate.testkit.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.handler.codec.http2.Http2FrameTypes;
import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.client.Cluster;
import io.quorate.net.grpc.RawHttp2;
import io.quorate.node.Availability;
import io.quorate.tools.utl.UtlRun;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Flags of a member that has no quorum, since its cluster got a second voter that never starts. */
@Tag("slow")
class LostQuorumTest {
  /** Nobody listens there. */
  private static final List<String> NOBODY = List.of("http://127.0.0.1:1");

  @TempDir Path dir;

  private static Client client(TestMember of) {
    return client(of, WaitLimit.MAX);
  }

  private static Client client(TestMember of, Duration callTimeout) {
    return Client.at("127.0.0.1:" + of.clients())
        .withoutMemberSync()
        .callTimeout(callTimeout)
        .open();
  }

  private static String refusal(CompletionStage<?> call) {
    return get(call.handle((answer, why) -> String.valueOf(why)));
  }

  @Test
  void strictCheckRefusesAnotherMember() throws Exception {
    String refused = "etcdserver: re-configuration failed due to not enough started members";
    try (TestMember member = TestMember.start(dir.resolve("strict"));
        Client client = client(member)) {
      get(client.cluster().add(NOBODY, false));
      assertThat(refusal(client.cluster().add(List.of("http://127.0.0.1:2"), false)))
          .contains(refused);
    }
    try (TestMember member =
            TestMember.start(dir.resolve("lenient"), "--strict-reconfig-check=false");
        Client client = client(member);
        Client impatient = client(member, Duration.ofSeconds(1))) {
      await().ignoreExceptions().until(() -> get(impatient.cluster().members()).size() == 1);
      get(client.cluster().add(NOBODY, false));
      assertThat(refusal(impatient.cluster().add(List.of("http://127.0.0.1:2"), false)))
          .doesNotContain(refused);
    }
  }

  @Test
  void termGrowsWithoutPreVote() throws Exception {
    try (TestMember member =
            TestMember.start(
                dir, "--pre-vote=false", "--heartbeat-interval=10", "--election-timeout=50");
        Client client = client(member)) {
      get(client.cluster().add(NOBODY, false));
      await().until(() -> get(client.maintenance().status()).raft().term() > 5);
    }
  }

  @Test
  void forcedMemberContinuesAlone() throws Exception {
    try (TestMember member = TestMember.start(dir);
        Client client = client(member)) {
      get(client.put("k", "v"));
      get(client.cluster().add(NOBODY, false));
    }
    try (TestMember member = TestMember.start(dir, "--force-new-cluster");
        Client client = client(member)) {
      assertThat(get(client.get("k"))).isPresent();
      assertThat(get(client.cluster().members())).extracting(Cluster.Member::name).hasSize(1);
    }
  }

  @Test
  void commandForcesOnlyTheNextStart() throws Exception {
    String data = dir.resolve("data").toString();
    try (TestMember member = TestMember.start(dir, "--data-dir=" + data);
        Client client = client(member)) {
      get(client.put("k", "v"));
      get(client.cluster().add(NOBODY, false));
    }
    UtlRun.ok("force-new-cluster", data);
    try (TestMember member = TestMember.start(dir, "--data-dir=" + data);
        Client client = client(member)) {
      assertThat(get(client.get("k"))).isPresent();
      assertThat(get(client.cluster().members())).hasSize(1);
      assertThat(UtlRun.of("force-new-cluster", data).exit()).isOne();
      get(client.cluster().add(List.of("http://127.0.0.1:2"), true));
    }
    try (TestMember member = TestMember.start(dir, "--data-dir=" + data);
        Client client = client(member)) {
      assertThat(get(client.cluster().members())).hasSize(2);
    }
  }

  @Test
  void healthCheckThatWaitsIsAnsweredWhenTheMemberStops() throws Exception {
    // The check would time out after minutes.
    try (TestMember member = TestMember.start(dir, "--election-timeout=50000");
        Client client = client(member)) {
      get(client.cluster().add(NOBODY, false));
      CompletionStage<HttpResponse<String>> check = fetch(member, "/readyz");
      await().until(() -> get(fetch(member, "/metrics")).body().contains("type=\"readyz\""));
      get(member.member().stop());
      assertThat(get(check).statusCode()).isEqualTo(503);
      assertThat(get(check).body())
          .contains("linearizable_read failed: etcdserver: server stopped");
    }
  }

  @Test
  void sendsNoSettingsToClientsBeforeItHasCaughtUp() throws Exception {
    try (TestMember member = TestMember.start(dir);
        Client client = client(member)) {
      get(client.cluster().add(NOBODY, false));
    }
    // Its first read would time out after minutes.
    try (TestMember member = TestMember.startUnready(dir, "--election-timeout=50000");
        Socket client = new Socket(InetAddress.getLoopbackAddress(), member.clients())) {
      client.getOutputStream().write(RawHttp2.PREFACE);
      client.getOutputStream().write(RawHttp2.encode(Http2FrameTypes.SETTINGS, 0, 0));
      assertThat(get(fetch(member, "/metrics")).statusCode()).isEqualTo(200);
      client.setSoTimeout((int) Availability.INTERVAL.multipliedBy(10).toMillis());
      assertThatThrownBy(client.getInputStream()::read).isInstanceOf(SocketTimeoutException.class);
    }
  }

  private static CompletionStage<HttpResponse<String>> fetch(TestMember of, String path) {
    URI uri = URI.create("http://127.0.0.1:" + of.clients() + path);
    return HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        .build()
        .sendAsync(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
  }
}
