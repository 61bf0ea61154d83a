package io.quorate.server;

import static io.quorate.testkit.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.EtcdError;
import io.quorate.client.Client;
import io.quorate.node.raft.MemberState;
import io.quorate.tools.utl.UtlRun;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member that restarts and cannot catch up, since its cluster has a voter that never starts. */
@Tag("slow")
class CatchUpTest {
  /** Nobody listens there. */
  private static final List<String> NOBODY = List.of("http://127.0.0.1:1");

  private static final String[] FLAGS = {
    "--heartbeat-interval=10", "--election-timeout=50", "--enable-pprof"
  };
  private static final String WATCH = "{\"create_request\":{\"key\":\"aw==\"}}";

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @TempDir Path dir;

  private TestMember survivor(boolean withPassword) throws Exception {
    try (TestMember member = TestMember.start(dir, "--bcrypt-cost=4");
        Client client =
            Client.at("127.0.0.1:" + member.clients())
                .user("root", "pw")
                .withoutMemberSync()
                .open()) {
      if (withPassword) {
        get(client.auth().addUser("root", "pw"));
        get(client.auth().grantRole("root", "root"));
        get(client.auth().enable());
      }
      get(client.put("k", "v"));
      get(client.cluster().add(NOBODY, false));
    }
    return TestMember.startUnready(dir, FLAGS);
  }

  private static URI uri(String scheme, TestMember member, String path) {
    return URI.create(scheme + "://127.0.0.1:" + member.clients() + path);
  }

  private CompletionStage<String> post(TestMember member, String path, String body) {
    HttpRequest request =
        HttpRequest.newBuilder(uri("http", member, path))
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
        .thenApply(HttpResponse::body);
  }

  private int status(TestMember member, String path) {
    HttpRequest request = HttpRequest.newBuilder(uri("http", member, path)).build();
    return get(http.sendAsync(request, HttpResponse.BodyHandlers.discarding())).statusCode();
  }

  private CompletionStage<String> watchOverWebSocket(TestMember member) {
    CompletableFuture<String> first = new CompletableFuture<>();
    WebSocket.Listener listener =
        new WebSocket.Listener() {
          @Override
          public CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean last) {
            first.complete(text.toString());
            return first;
          }
        };
    return http.newWebSocketBuilder()
        .buildAsync(uri("ws", member, "/v3/watch"), listener)
        .thenCompose(socket -> socket.sendText(WATCH, true))
        .thenCompose(socket -> first);
  }

  /** What {@code utl snapshot save} prints. */
  private String save(TestMember member, String... flags) {
    List<String> args =
        new ArrayList<>(
            List.of(
                "snapshot",
                "save",
                dir.resolve("saved.db").toString(),
                "--endpoints=127.0.0.1:" + member.clients()));
    args.addAll(List.of(flags));
    return UtlRun.of(args.toArray(String[]::new)).text();
  }

  @Test
  void answersOnlyHealthMetricsAndVersion() throws Exception {
    try (TestMember member = survivor(false)) {
      List<CompletionStage<String>> calls =
          List.of(
              post(member, "/v3/kv/range", "{\"key\":\"aw==\",\"serializable\":true}"),
              post(member, "/v3/watch", WATCH),
              watchOverWebSocket(member),
              post(member, "/v3/kv/compaction", "{\"revision\":2}"),
              post(member, "/v3/cluster/member/list", "{}"),
              post(member, "/v3/maintenance/hash", "{}"),
              post(member, "/v3/lease/leases", "{}"),
              post(member, "/v3/lock/lock", "{\"name\":\"aw==\",\"lease\":1}"),
              post(member, "/v3/election/leader", "{\"name\":\"aw==\"}"));
      for (String page : List.of("/fleet", "/debug/vars", "/debug/pprof/cmdline")) {
        assertThat(status(member, page)).as(page).isEqualTo(503);
      }
      for (String page : List.of("/version", "/metrics", "/livez", "/health?serializable=true")) {
        assertThat(status(member, page)).as(page).isEqualTo(200);
      }
      assertThat(save(member))
          .contains("without a client certificate", "utl export")
          .doesNotContain("attempts");
      assertThat(calls)
          .allSatisfy(call -> assertThat(get(call)).contains(MemberState.NOT_CAUGHT_UP));
    }
  }

  @Test
  @Tag("member")
  void savesNothingWithoutALoginAndSaysThatALoginNeedsAMajority() throws Exception {
    try (TestMember member = survivor(true)) {
      assertThat(save(member, "--user=root:pw", "--command-timeout=1s"))
          .contains("a login with a password needs a quorum");
      assertThat(get(post(member, "/v3/maintenance/snapshot", "{}")))
          .contains(EtcdError.USER_EMPTY.text());
    }
  }
}
