package io.quorate.tools.console;

import static io.quorate.testkit.Stages.get;
import static io.quorate.tools.console.ApiClient.b64;
import static io.quorate.tools.console.ApiClient.error;
import static io.quorate.tools.console.ApiClient.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.client.Auth;
import io.quorate.client.Auth.Permission;
import io.quorate.client.Client;
import io.quorate.client.Interval;
import io.quorate.embedded.Quorate;
import io.quorate.embedded.QuorateOptions;
import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TlsContext;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import io.quorate.testkit.SystemError;
import io.quorate.tools.console.ApiClient.Events;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The routes for members, maintenance and users, over HTTP. */
@Tag("console")
class ClusterRoutesIT {
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  @TempDir Path folder;

  private record Running(String url, Runnable kill) {}

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  private <T extends AutoCloseable> T own(T resource) {
    opened.push(resource);
    return resource;
  }

  /** Starts members, in the order of their names. */
  private List<Running> start(String product, int count, String... flags) throws IOException {
    if (product.equals("quorate")) {
      QuorateOptions options = QuorateOptions.defaults().withMembers(count).withFlags(flags);
      return own(Quorate.start(options.withStartTimeout(WaitLimit.MAX))).members().stream()
          .map(member -> new Running(member.endpoint().toString(), member::kill))
          .toList();
    }
    List<ServerProcess> all = ServerProcess.cluster(count, Servers.etcd(), folder, List.of(flags));
    all.forEach(this::own);
    ServerProcess.startAll(all);
    return all.stream().map(member -> new Running(member.clientUrl(), member::kill)).toList();
  }

  private Client client(Running member) {
    return own(Client.at(member.url()).withoutMemberSync().callTimeout(WaitLimit.MAX).open());
  }

  private static boolean hasPositive(JsonNode series) {
    return series.valueStream().anyMatch(point -> point.asDouble() > 0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"quorate", "etcd"})
  void followsTheClusterThroughTheLossOfItsOnlyEndpoint(String product) throws IOException {
    List<Running> members = start(product, 3, "--metrics=extensive");
    ApiClient api = own(new ApiClient(members.get(0).url(), "--allow-writes"));
    JsonNode healthy =
        api.overview(all ->
            texts(all.get("members"), "/product").equals(List.of(product, product, product)));
    for (String field : List.of("dbSize", "dbSizeInUse", "quota", "heapUsed", "appliedIndex")) {
      assertThat(texts(healthy.get("members"), "/" + field))
          .as(field)
          .allMatch(n -> n.matches("[1-9]\\d*"));
    }
    assertThat(healthy.at("/members/0").has("heapMax")).isEqualTo(product.equals("quorate"));
    Client last = client(members.get(2));
    JsonNode loaded =
        api.overview(all -> {
          get(last.put("load", "v"));
          return hasPositive(all.at("/members/2/series/writeMillis"));
        });
    for (String name : List.of("writes", "proposals", "fsyncMillis", "receivedBytes")) {
      assertThat(hasPositive(loaded.at("/members/2/series/" + name))).as(name).isTrue();
    }
    assertThat(hasPositive(loaded.at("/members/0/series/writes"))).isFalse();

    for (int to : new int[] {1, 0}) {
      JsonNode id = healthy.at("/members/" + to + "/id");
      assertThat(error(api.post("move-leader", "member", id))).isEmpty();
      api.overview(all -> all.at("/members/" + to + "/role").asString().equals("leader"));
    }
    JsonNode former = healthy.at("/members/0/id");
    Events events = own(api.watch("key", b64("after")));
    events.next("ready");
    members.get(0).kill().run();
    JsonNode degraded =
        api.overview(all ->
            all.has("leader")
                && !all.get("leader").equals(former)
                && texts(all.get("members"), "/up").equals(List.of("false", "true", "true")));
    assertThat(degraded.at("/members/0/reasonCode").asString()).isEqualTo("unavailable");
    assertThat(degraded.at("/leaderChanges/0/to")).isEqualTo(degraded.get("leader"));
    assertThat(texts(degraded.get("leaderChanges"), "/from")).contains(former.asString());
    await().ignoreExceptions().until(() -> get(last.put("after", "loss")) != null);
    assertThat(api.get("value", "key", b64("after")).at("/value/text").asString())
        .isEqualTo("loss");
    assertThat(events.next("changes").at("/changes/0/preview").asString()).isEqualTo("loss");
    assertThat(error(api.post("defragment", "member", former))).isEqualTo("unavailable");
  }

  @ParameterizedTest
  @ValueSource(strings = {"quorate", "etcd"})
  void showsTheKeysOfTheSurvivorAsPossiblyStale(String product) throws IOException {
    List<Running> members = start(product, 3);
    Client last = client(members.get(2));
    get(last.put("/app/k", "v"));
    String endpoints = members.get(0).url() + "," + members.get(2).url();
    ApiClient early = own(new ApiClient(endpoints));
    early.overview(all -> all.has("leader"));
    assertThat(early.get("tree").has("staleFrom")).isFalse();

    members.subList(0, 2).forEach(member -> member.kill().run());
    JsonNode alone =
        early.overview(all ->
            !all.has("leader")
                && texts(all.get("members"), "/up").equals(List.of("false", "false", "true")));
    assertThat(alone.at("/members/0/reason").asString())
        .isEqualTo(members.get(0).url() + ": " + SystemError.ECONNREFUSED.text());
    for (ApiClient api : List.of(early, own(new ApiClient(endpoints)))) {
      api.overview(all -> all.at("/members/2/up").asBoolean());
      JsonNode tree = api.get("tree", "prefix", b64("/"));
      assertThat(texts(tree.get("children"), "/name")).containsExactly("app/");
      assertThat(tree.get("staleFrom")).isEqualTo(alone.at("/members/2/name"));
      assertThat(api.get("search", "part", b64("k")).get("keys")).hasSize(1);
      assertThat(api.get("value", "key", b64("/app/k")).at("/value/text").asString())
          .isEqualTo("v");
      assertThat(error(api.get("history", "key", b64("/app/k")))).isEqualTo("no_leader");
      assertThat(error(api.get("watch"))).isEqualTo("no_leader");
    }
  }

  @Test
  void addsUpTheLoadOfAllMembersThatRespond() throws IOException {
    List<Running> members = start("quorate", 3);
    ApiClient api = own(new ApiClient(members.get(0).url()));
    await()
        .until(() -> texts(api.get("top").path("members"), "/reason"), List.of("", "", "")::equals);
    for (Running member : members) {
      Client client = client(member);
      IntStream.range(0, 3).forEach(i -> get(client.put(i < 2 ? "/hot/a/k" : "/cold/a/k", "v")));
    }
    JsonNode all =
        await().until(() -> api.get("top", "limit", 1), top -> writes(top, "other") >= 3);
    assertThat(texts(all.at("/prefixes/rows"), "/name/text")).containsExactly("/hot/a/");
    assertThat(writes(all, "rows/0")).isGreaterThanOrEqualTo(6);
    members.get(0).kill().run();
    JsonNode rest = api.get("top");
    assertThat(rest.at("/members/0/reason").asString()).isNotEmpty();
    assertThat(writes(rest, "rows/0")).isGreaterThanOrEqualTo(4);
    await().until(() -> api.get("usage").at("/total/keys").asString(), "2"::equals);
  }

  /** The rate of a row times the longest window, which is at least its number of writes. */
  private static long writes(JsonNode top, String row) {
    double seconds = top.path("windowMillis").asLong() / 1e3;
    return Math.round(top.at("/prefixes/" + row + "/writes").asDouble() * seconds);
  }

  /** Waits until the doctor has a finding of this name, and returns all of them. */
  private static String findings(ApiClient api, String name) {
    return await()
        .until(
            () -> api.get("overview", "examine", 1).at("/checkup/findings").toString(),
            all -> all.contains(name));
  }

  @Test
  void namesTheMemberThatIsClosestToItsOwnQuota() throws IOException {
    List<ServerProcess> all =
        new ArrayList<>(ServerProcess.cluster(2, Servers.underTest(), folder, List.of()));
    all.set(1, all.get(1).withFlags(List.of("--quota-backend-bytes=4000000")));
    all.forEach(this::own);
    ServerProcess.startAll(all);
    ApiClient api = own(new ApiClient(all.get(0).clientUrl()));
    JsonNode both =
        api.overview(
            now -> !texts(now.get("members"), "/up").contains("false") && now.has("leader"));
    assertThat(both.get("fullest")).isEqualTo(both.at("/members/1/id"));
    assertThat(both.has("checkup")).isFalse();
    assertThat(findings(api, "MixedQuotas")).contains("m2: --quota-backend-bytes=4000000");
  }

  @Test
  void showsTheSizeOfAFileWithCompressedValues() throws IOException {
    Running member = start("quorate", 1).get(0);
    Client client = client(member);
    ApiClient api = own(new ApiClient(member.url()));
    await()
        .untilAsserted(() -> {
          get(client.put("text", "x".repeat(1_000_000)));
          JsonNode sizes = api.overview(_ -> true).at("/members/0");
          assertThat(sizes.path("dbSize").asLong())
              .isBetween(1L, sizes.path("dbSizeInUse").asLong() / 2);
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"quorate", "etcd"})
  void recoversFromAFullStore(String product) throws IOException {
    Running member = start(product, 1, "--quota-backend-bytes=4000000").get(0);
    Client client = client(member);
    ApiClient api = own(new ApiClient(member.url(), "--allow-writes"));
    await()
        .pollInterval(Duration.ofMillis(10))
        .untilAsserted(() ->
            assertThatThrownBy(() -> get(client.put("full", "x".repeat(500_000))))
                .hasMessageContaining("space exceeded"));
    JsonNode full = api.overview(all -> all.get("alarms").size() == 1);
    JsonNode id = full.at("/alarms/0/member");
    assertThat(texts(full.at("/members/0/alarms"), "")).containsExactly("NOSPACE");
    assertThat(full.at("/members/0/errors")).isEmpty();
    assertThat(findings(api, "QuorateQuotaFull")).contains("the NOSPACE alarm is raised");
    get(client.compact(get(client.maintenance().status()).revision(), true));
    JsonNode sizes =
        api.overview(
                all -> {
                  if (product.equals("etcd")) {
                    // It may count freed pages only at a later commit. The alarm allows roles.
                    get(client.auth().addRole(UUID.randomUUID().toString()));
                  }
                  return all.at("/members/0/dbSizeInUse").asLong() < 2_000_000;
                })
            .at("/members/0");
    assertThat(sizes.get("counted"))
        .isEqualTo(sizes.get(product.equals("etcd") ? "dbSize" : "dbSizeInUse"));
    assertThat(api.post("defragment", "member", id).get("message").asString())
        .matches("Defragmented .* from .*B to .*B\\.");
    assertThat(api.post("disarm", "member", id, "type", "NOSPACE").get("message").asString())
        .startsWith("Disarmed");
    assertThat(api.get("overview").get("alarms")).isEmpty();
    assertThat(error(api.post("put", "key", b64("k"), "modRevision", 0, "text", "v"))).isEmpty();
    assertThat(error(api.post("defragment", "member", "1"))).isEqualTo("not_found");
  }

  @ParameterizedTest
  @ValueSource(strings = {"quorate", "etcd"})
  void hasExactlyTheRightsOfItsUser(String product) throws IOException {
    Running member = start(product, 1, "--bcrypt-cost=4").get(0);
    Auth auth = client(member).auth();
    for (String name : List.of("root", "app")) {
      get(auth.addUser(name, "right"));
      get(auth.addRole(name));
      get(auth.grantRole(name, name));
    }
    get(auth.permit("app", new Permission(Permission.Access.READ, Interval.prefix("app/"))));
    get(auth.enable());

    ApiClient api = own(new ApiClient(member.url(), "--allow-writes"));
    // A session asks for no login if its short probe times out.
    await().until(() -> api.get("session").get("login").asBoolean());
    assertThat(error(api.get("tree"))).isEqualTo("login");
    assertThat(error(api.post("login", "user", "app", "password", "wrong"))).isEqualTo("login");
    JsonNode session = api.post("login", "user", "app", "password", "right");
    assertThat(session.toString())
        .contains("\"login\":false", "\"user\":\"app\"")
        .doesNotContain("right");
    assertThat(error(api.get("tree", "prefix", b64("app/")))).isEmpty();
    assertThat(error(api.get("tree"))).isEqualTo("denied");
    assertThat(error(api.get("access"))).isEqualTo("denied");
    assertThat(api.get("rights").at("/roles/0/permissions/0/key/text").asString())
        .isEqualTo("app/");
    assertThat(api.get("prefix", "prefix", b64("app/")).get("count").asString()).isEqualTo("0");
    assertThat(error(api.get("prefix"))).isEqualTo("denied");
    assertThat(error(api.post("put", "key", b64("app/k"), "modRevision", 0, "text", "")))
        .isEqualTo("denied");
    assertThat(own(api.watch()).next("error").get("code").asString()).isEqualTo("denied");

    Events events = own(api.watch("prefix", b64("app/")));
    events.next("ready");
    api.post("login", "user", "root", "password", "right");
    events.next("error");
    JsonNode access = api.get("access");
    assertThat(texts(access.get("users"), "/roles/0")).containsExactly("app", "root");
    assertThat(access.at("/roles/0/permissions/0/scope").asString()).isEqualTo("prefix");
    api.overview(all -> all.at("/members/0/up").asBoolean());
    await().until(() -> api.post("logout").get("login").asBoolean());
    assertThat(api.get("overview").at("/members/0/up").asBoolean()).isFalse();

    ApiClient root = own(new ApiClient(member.url(), "--user=root:right"));
    assertThat(error(root.get("access"))).isEmpty();
    assertThat(root.post("logout").get("login").asBoolean()).isTrue();
    assertThat(error(root.get("access"))).isEqualTo("login");
    ApiClient refused = own(new ApiClient(member.url(), "--user=root:wrong"));
    await()
        .until(
            () -> refused.get("session").path("loginMessage").asString(),
            text -> text.contains("invalid user"));
    assertThat(refused.get("overview").at("/problem/code").asString()).isEqualTo("login");
  }

  @Test
  void usesTlsForEverythingAndNoAdvertisedUrlWithout() throws IOException {
    TestAuthority authority = new TestAuthority("ca");
    Path trusted = authority.writeTo(folder.resolve("ca.pem"));
    TlsContext.KeyFiles server = authority.issue(folder.resolve("server"), "server", "127.0.0.1");
    TlsContext.KeyFiles operator = authority.issue(folder.resolve("operator"), "operator");
    ServerSocket clear = own(new ServerSocket(0, 0, InetAddress.getLoopbackAddress()));
    String url = "https://127.0.0.1:" + FreePorts.find(1).get(0);
    own(
        ServerProcess.start(
            Servers.underTest(),
            folder,
            List.of(
                "--listen-client-urls=" + url,
                "--advertise-client-urls=http://127.0.0.1:" + clear.getLocalPort(),
                "--cert-file=" + server.certificate(),
                "--key-file=" + server.key(),
                "--client-cert-auth",
                "--trusted-ca-file=" + trusted)));
    String[] tls = {
      "--cacert=" + trusted, "--cert=" + operator.certificate(), "--key=" + operator.key()
    };
    ApiClient api = own(new ApiClient(url, tls));
    api.overview(all -> all.at("/members/0/heapUsed").asLong() > 0);
    own(api.watch()).next("ready");
    clear.setSoTimeout(500);
    assertThatThrownBy(clear::accept).isInstanceOf(SocketTimeoutException.class);
  }

  @Test
  void saysWhyAMemberHasNoMetrics() throws IOException {
    String socket = "unix://" + folder.resolve("s");
    own(
        ServerProcess.start(
            Servers.underTest(), folder, List.of("--listen-client-urls=" + socket)));
    JsonNode member =
        own(new ApiClient(socket))
            .overview(all -> all.at("/members/0/up").asBoolean())
            .at("/members/0");
    assertThat(member.get("metricsReason").asString()).contains("Unix socket");
    assertThat(member.has("heapUsed")).isFalse();
  }

  @Test
  void runsAsACommandWithTheVariablesOfCtl() throws Exception {
    String endpoint = start("quorate", 1).get(0).url();
    ProcessBuilder command = new ProcessBuilder("bin/quorate", "console", "--port=0");
    command.environment().put("ETCDCTL_ENDPOINTS", endpoint);
    Process process = command.redirectError(folder.resolve("err").toFile()).start();
    own(() -> process.destroyForcibly().waitFor());
    URI url = URI.create(process.inputReader().readLine());
    assertThat(url.toString()).matches("http://127\\.0\\.0\\.1:\\d+/#token=.+");
    String token = url.getFragment().substring("token=".length());
    assertThat(read(url.resolve("/api/overview"), token)).contains(endpoint);
    assertThat(read(url.resolve("/lib/uplot.js"), "")).contains("uPlot");
    assertThat(folder.resolve("err"))
        .content()
        .contains("read-only")
        .doesNotContain(token)
        .hasLineCount(2);
  }

  private static String read(URI uri, String token) throws IOException {
    URLConnection connection = uri.toURL().openConnection(Proxy.NO_PROXY);
    connection.setRequestProperty("Authorization", "Bearer " + token);
    try (InputStream body = connection.getInputStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
