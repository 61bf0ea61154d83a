package io.quorate.server.ops.audit;

import static io.quorate.testkit.TextCalls.encode;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.quorate.base.GoText;
import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.TestCall;
import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TlsContext;
import io.quorate.server.TestMember;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.GrpcMethods;
import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.Programs;
import io.quorate.testkit.Stages;
import io.quorate.testkit.TextCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** What a member writes to its audit log. Each test reads the file after a clean stop. */
@Tag("slow")
class AuditLogTest {
  private static final String SECRET = "s3cr3t";
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @TempDir Path dir;
  private TestMember member;
  private ManagedChannel channel;

  private TextCalls start(String... flags) throws Exception {
    List<String> all = new ArrayList<>(List.of("--audit-log-path=audit.log", "--bcrypt-cost=4"));
    all.addAll(List.of(flags));
    member = TestMember.start(dir, all.toArray(String[]::new));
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

  private String text() throws IOException {
    return Files.readString(dir.resolve("audit.log"));
  }

  private List<JsonNode> finish() throws IOException {
    channel.shutdownNow();
    Stages.get(member.member().stop());
    assertThat(text()).doesNotContain(SECRET, base64(SECRET));
    List<JsonNode> lines = new ArrayList<>();
    for (String line : text().lines().toList()) {
      lines.add(JSON.readTree(line));
    }
    return lines;
  }

  /** The lines without quotes, and without the fields that all of them have. */
  private List<String> summaries() throws IOException {
    List<String> summaries = new ArrayList<>();
    for (JsonNode line : finish()) {
      assertThat(line.get("remote").asString()).matches("127\\.0\\.0\\.1:\\d+");
      String head =
          line.get("method").asString().replaceAll(".*/", "")
              + " "
              + line.get("outcome").asString();
      ((ObjectNode) line).remove(List.of("ts", "method", "remote", "outcome", "status"));
      ((ObjectNode) line).remove(List.of("request_bytes", "response_bytes", "duration_us"));
      summaries.add(head + " " + line.toString().replace("\"", ""));
    }
    return summaries;
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  private String http(String path, String type, byte[] body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + member.clients() + path))
            .header("content-type", type)
            .method(body.length == 0 ? "GET" : "POST", BodyPublishers.ofByteArray(body))
            .timeout(WaitLimit.MAX)
            .build();
    return HTTP.send(request, BodyHandlers.ofString()).body();
  }

  private void gateway(String path, String json, String... keys) throws Exception {
    Object[] encoded = List.of(keys).stream().map(AuditLogTest::base64).toArray();
    http(
        "/v3/" + path,
        "application/json",
        json.formatted(encoded).replace('\'', '"').getBytes(UTF_8));
  }

  private static String put(String key) {
    return "{ request_put { key: '" + key + "' value: '" + SECRET + "' } }";
  }

  @Test
  void logsChangesAndRefusalsWithTheBranchThatRan() throws Exception {
    TextCalls client = start();
    client.call("LeaseGrant", "TTL: 600 ID: 255");
    client.call("Put", "key: 'a' value: '" + SECRET + "' lease: 255");
    client.call("Range", "key: 'a'");
    client.call("Txn", "success { request_range { key: 'a' } }");
    client.call("Status", "");
    client.call("Alarm", "action: GET");
    client.call("Range", "key: 'a' revision: 99");
    String holds = "compare { key: 'a' target: VALUE value: '" + SECRET + "' }";
    String fails = "compare { key: 'n' target: VERSION version: 1 }";
    String inner = fails + " success " + put("no") + " failure " + put("c");
    client.call(
        "Txn",
        holds
            + " success "
            + put("b")
            + " success { request_txn { "
            + inner
            + " } } failure "
            + put("no"));
    client.call("Txn", "success " + put("d") + " success " + put("d") + " failure " + put("e"));
    client.call("DeleteRange", "key: 'b' range_end: 'z' prev_kv: true");
    client.call("Compact", "revision: 2");
    client.call("Snapshot", "");
    client.call("LeaseRevoke", "ID: 255");
    client.open(GrpcMethods.path("Put")).read(1).send(new byte[] {10, 9}).end().status();

    assertThat(summaries())
        .containsExactly(
            "LeaseGrant ok {revision:1,lease:ff,ttl:600}",
            "Put ok {revision:2,writes:[{op:put,key:a,lease:ff}]}",
            "Range refused {error:etcdserver: mvcc: required revision is a future revision,"
                + "reads:[{op:range,key:a}]}",
            "Txn ok {revision:3,succeeded:true,writes:[{op:put,key:b},{op:put,key:c}],"
                + "reads:[{op:compare,key:a},{op:compare,key:n}]}",
            "Txn refused {error:etcdserver: duplicate key given in txn request,"
                + "writes:[{op:put,key:d},{op:put,key:d},{op:put,key:e}]}",
            "DeleteRange ok {revision:4,writes:[{op:delete,key:b,range_end:z,deleted:2}]}",
            "Compact ok {revision:4,compact_revision:2}",
            "Snapshot ok {}",
            "LeaseRevoke ok {revision:5,lease:ff}",
            "Put refused {}");
  }

  @Test
  void logsGatewaysLocksAndElectionsOnceEach() throws Exception {
    start("--audit-log-reads").call("LeaseGrant", "TTL: 600 ID: 10");
    gateway("kv/put", "{'key':'%s','value':'%s'}", "json", SECRET);
    FramedMessage web = FramedMessage.of(GrpcMethods.request("Put", "key: 'web'"));
    http(GrpcMethods.path("Put"), "application/grpc-web", web.unsafeArray());
    gateway("lock/lock", "{'name':'%s','lease':10}", "l");
    gateway("lock/unlock", "{'key':'%s'}", "l/a");
    gateway("lock/lock", "{'name':'%s','lease':11}", "l");
    gateway("election/campaign", "{'name':'%s','lease':10,'value':'%s'}", "e", SECRET);
    String leader = "{'leader':{'name':'%s','key':'%s','rev':6,'lease':10}";
    gateway("election/proclaim", leader + ",'value':'%s'}", "e", "e/a", SECRET);
    gateway("election/leader", "{'name':'%s'}", "e");
    gateway("election/resign", leader + "}", "e", "e/a");
    gateway("election/proclaim", leader + "}", "e", "e/a");

    assertThat(summaries())
        .containsExactly(
            "LeaseGrant ok {revision:1,lease:a,ttl:600}",
            "Put ok {revision:2,writes:[{op:put,key:json}]}",
            "Put ok {revision:3,writes:[{op:put,key:web}]}",
            "Lock ok {revision:4,writes:[{op:lock,key:l,lease:a}]}",
            "Unlock ok {revision:5,writes:[{op:unlock,key:l/a}]}",
            "Lock refused {error:etcdserver: requested lease not found,"
                + "writes:[{op:lock,key:l,lease:b}]}",
            "Campaign ok {revision:6,writes:[{op:campaign,key:e,lease:a}]}",
            "Proclaim ok {revision:7,writes:[{op:put,key:e/a,lease:a}]}",
            "Leader ok {revision:7,reads:[{op:leader,key:e}]}",
            "Resign ok {revision:8,writes:[{op:resign,key:e/a}]}",
            "Proclaim refused {error:election: not leader,writes:[{op:put,key:e/a,lease:a}]}");
  }

  @Test
  void namesUsersButNoCredentials() throws Exception {
    TextCalls nobody = start();
    nobody.call("UserAdd", "name: 'root' password: '" + SECRET + "'");
    nobody.call("UserGrantRole", "user: 'root' role: 'root'");
    nobody.call("UserAdd", "name: 'bob' password: '" + SECRET + "'");
    nobody.call("RoleAdd", "name: 'r'");
    nobody.call("RoleGrantPermission", "name: 'r' perm { key: 'own' }");
    nobody.call("UserGrantRole", "user: 'bob' role: 'r'");
    nobody.call("AuthEnable", "");
    nobody.call("Authenticate", "name: 'root' password: 'not " + SECRET + "'");
    TextCalls bob = nobody.as("bob", SECRET);
    TextCalls root = nobody.as("root", SECRET);
    bob.call("Range", "key: 'own'");
    bob.call("Put", "key: 'own'");
    bob.call("Snapshot", "");
    TestCall watches = bob.open(GrpcMethods.path("Watch")).read(3);
    for (String key : List.of("own", "other", "own")) {
      watches.send(encode("Watch", "create_request { key: '" + key + "' }"));
    }
    await().until(() -> text().contains("/Watch"));
    new TextCalls(channel, SECRET, WaitLimit.MAX).call("Range", "key: 'own'");
    root.call("UserChangePassword", "name: 'root' hashedPassword: '" + base64(SECRET) + "'");

    String denied = "user:bob,error:etcdserver: permission denied";
    assertThat(summaries().stream().map(line -> line.replaceAll("revision:1,?", "")))
        .containsExactly(
            "UserAdd ok {name:root}",
            "UserGrantRole ok {name:root,role:root}",
            "UserAdd ok {name:bob}",
            "RoleAdd ok {role:r}",
            "RoleGrantPermission ok {role:r,permission:READ,key:own}",
            "UserGrantRole ok {name:bob,role:r}",
            "AuthEnable ok {}",
            "Authenticate refused {error:etcdserver: authentication failed, invalid user ID or"
                + " password,name:root}",
            "Authenticate ok {name:bob}",
            "Authenticate ok {name:root}",
            "Put refused {" + denied + ",writes:[{op:put,key:own}]}",
            "Snapshot refused {" + denied + "}",
            "Watch refused {" + denied + ",reads:[{op:watch,key:other}]}",
            "Range refused {error:etcdserver: invalid auth token,reads:[{op:range,key:own}]}",
            "UserChangePassword ok {user:root,name:root}");
    assertThat(text()).doesNotContain(bob.token(), root.token());
  }

  @Test
  void leavesOutOnlyWhatIsWhollyWithinAPrefixAndNotRefused() throws Exception {
    TextCalls client = start("--audit-log-reads", "--audit-log-exclude-keys=x/,y/");
    client.call("Put", "key: 'x/1'");
    client.call("Txn", "success " + put("x/1") + " success " + put("y/1"));
    client.call("Range", "key: 'x/' range_end: 'x0'");
    client.call("Txn", "success " + put("x/1") + " success " + put("z"));
    client.call("DeleteRange", "key: 'y/' range_end: '\\000'");
    client.call("Put", "key: 'x/1' lease: 1");
    // Of two keys in one request, the store takes the last.
    TestCall twice = client.open(GrpcMethods.path("Put")).read(1);
    twice.send("\n\003x/1\n\001k".getBytes(UTF_8)).end().status();
    client.start("Watch", "create_request { key: 'w' }");
    await().until(() -> text().contains("/Watch"));

    assertThat(summaries())
        .containsExactly(
            "Txn ok {revision:4,succeeded:true,writes:[{op:put,key:x/1},{op:put,key:z}]}",
            "DeleteRange ok {revision:5,writes:[{op:delete,key:y/,range_end:\\\\x00,deleted:2}]}",
            "Put refused {error:etcdserver: requested lease not found,"
                + "writes:[{op:put,key:x/1,lease:1}]}",
            "Put ok {revision:6,writes:[{op:put,key:k}]}",
            "Watch ok {revision:6,reads:[{op:watch,key:w}]}");
  }

  @Test
  void anyKeysStayTextInLinesOfBoundedLength() throws Exception {
    TextCalls client = start();
    client.call("Put", "key: '<a>\"\\\\\\n\\033\\377\\303\\244\\342\\200\\256'");
    client.call("Put", "key: 'big' value: '" + SECRET.repeat(100_000) + "'");
    client.call("Put", "key: '" + "k".repeat(1_000_000) + "'");
    String compares =
        IntStream.range(0, 128)
            .mapToObj(i -> "compare { key: '" + "c".repeat(2000) + i + "' }")
            .collect(Collectors.joining());
    // This response is sent in parts.
    client.call("Txn", compares + "success { request_put { key: 'big' prev_kv: true } }");
    assertThat(http("/metrics", "text/plain", new byte[0]))
        .contains("quorate_audit_lines_total ", "quorate_audit_dropped_lines_total 0");

    List<JsonNode> lines = finish();
    assertThat(text()).matches("[ -~\u00e4\n]*");
    String odd = lines.get(0).at("/writes/0/key").asString();
    assertThat(odd).isEqualTo("<a>\\\"\\\\\\n\\x1b\\xff\u00e4\\u202e");
    assertThat(GoText.unquote('"' + odd + '"')).hasSize(13);
    assertThat(lines.get(2).at("/writes/0/key").asString()).isEqualTo("k".repeat(1024) + "\\...");
    JsonNode txn = lines.get(3);
    assertThat(txn.toString().length()).isLessThan(AuditLine.CHARS_MAX + 2000);
    assertThat(txn.get("writes").toString()).isEqualTo("[{\"op\":\"put\",\"key\":\"big\"}]");
    assertThat(txn.get("reads").size() + txn.get("omitted").asInt()).isEqualTo(128);
    assertThat(txn.get("revision").asInt()).isEqualTo(5);
    assertThat(txn.get("response_bytes").asInt()).isGreaterThan(600_000);
  }

  @Test
  void namesEveryChangedKeyOfAPaddedTransaction() throws Exception {
    TextCalls client = start();
    List<String> keys =
        IntStream.range(0, 100)
            .mapToObj(i -> i + "\\000".repeat(1020))
            .collect(Collectors.toList());
    keys.addAll(List.of("/app/config", "k".repeat(2000)));
    client.call(
        "Txn", keys.stream().map(key -> "success " + put(key)).collect(Collectors.joining()));
    await().until(() -> text().contains("key_sha256"));

    List<JsonNode> lines = finish();
    assertThat(text().lines()).allMatch(line -> line.length() < 2 * AuditLine.CHARS_MAX);
    assertThat(lines).allMatch(line -> line.get("revision").asInt() == 2 && !line.has("omitted"));
    assertThat(lines.get(lines.size() - 1).get("part").asInt()).isEqualTo(lines.size());
    List<JsonNode> writes = new ArrayList<>();
    lines.forEach(line -> line.get("writes").forEach(writes::add));
    assertThat(writes).hasSameSizeAs(keys).doesNotHaveDuplicates();
    assertThat(writes.get(100).get("key").asString()).isEqualTo("/app/config");
    assertThat(writes.get(101).get("key_sha256").asString())
        .isEqualTo("1c8123314be794fecd4622dd336c932c8c1592f8e3aa12eebf2e98aba92efd11");
  }

  @Test
  void logsTheProofOfABackup() throws Exception {
    start();
    http("/quoratepb.Backup/Proof", "application/grpc-web", new byte[5]);
    assertThat(summaries()).singleElement().asString().startsWith("Proof ok");
  }

  @Test
  void recipeOfTheManualFindsTheDeletionOfAPrefix() throws Exception {
    Programs.require("jq");
    TextCalls client = start();
    client.call("Put", "key: '/config/mode'");
    client.call("DeleteRange", "key: '/other/' range_end: '/other0'");
    client.call("DeleteRange", "key: '/config/' range_end: '/config0'");
    client.call("DeleteRange", "key: '\\000' range_end: '\\000'");
    finish();
    String page = Files.readString(Path.of("docs/operate/audit.md"));
    String recipe =
        page.substring(page.indexOf("jq -c"), page.indexOf("```", page.indexOf("jq -c")));
    assertThat(
            ProgramRunner.run(
                    List.of("sh", "-c", recipe), dir, dir.resolve("out"), "", WaitLimit.MAX)
                .output()
                .lines()
                .map(line -> line.replaceAll(".*KV/|\".*", "")))
        .containsExactly("Put", "DeleteRange", "DeleteRange");
  }

  @Test
  void outcomeIsUnknownAfterACancellationATimeOutOrAStop() throws Exception {
    TextCalls client = start();
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      // The second voter never starts, so nothing commits any more.
      String peer = "http://127.0.0.1:" + silent.getLocalPort();
      client.call("MemberAdd", "peerURLs: '" + peer + "'");
      client.call("MemberUpdate", "peerURLs: 'x://u:" + SECRET + "@h'");
      TestCall cancelled = client.start("DeleteRange", "key: 'cancelled'");
      // The answer shows that the member has the earlier call.
      client.call("Status", "");
      cancelled.cancel();
      await().until(() -> text().contains("cancelled"));
      String late = "success " + put("a") + " failure " + put("b");
      await()
          .until(() -> {
            client.within(Duration.ofMillis(200)).call("Txn", late);
            return text().contains("/Txn");
          });
      client.start("DeleteRange", "key: 'stopped'");
      client.call("Status", "");
      Stages.get(member.member().stop());

      List<String> lines = summaries();
      assertThat(lines.get(0))
          .matches("MemberAdd ok .*member:\\w+,peer_urls:" + peer + ",learner:false}");
      assertThat(lines.get(1)).startsWith("MemberUpdate refused").endsWith("peer_urls:h}");
      assertThat(lines.stream().skip(2).distinct())
          .containsExactly(
              "DeleteRange unknown {writes:[{op:delete,key:cancelled}]}",
              "Txn unknown {writes:[{op:put,key:a},{op:put,key:b}]}",
              "DeleteRange unknown {writes:[{op:delete,key:stopped}]}");
    }
  }

  @Test
  void namesTheCertificateEvenWithoutAuthentication() throws Exception {
    TestAuthority authority = new TestAuthority("ca");
    Path trusted = authority.writeTo(dir.resolve("ca.pem"));
    TlsContext.KeyFiles own = authority.issue(dir.resolve("own"), "alice", "127.0.0.1");
    try (TestMember secured =
            TestMember.startWithTls(
                dir,
                "--audit-log-path=audit.log",
                "--cert-file=" + own.certificate(),
                "--key-file=" + own.key(),
                "--trusted-ca-file=" + trusted,
                "--peer-cert-file=" + own.certificate(),
                "--peer-key-file=" + own.key());
        Client client =
            Client.at("https://127.0.0.1:" + secured.clients())
                .caCertificate(trusted)
                .clientCertificate(own.certificate(), own.key())
                .open()) {
      Stages.get(client.put("k", "v"));
      await().until(() -> text().contains("/Put\",\"certificate\":\"alice\""));
    }
  }

  @Test
  void memberDoesNotStartWithoutItsLog() {
    assertThatThrownBy(() -> TestMember.start(dir, "--audit-log-path=missing/audit.log"))
        .hasMessageContaining("cannot open the audit log")
        .hasMessageEndingWith("no such file or directory");
  }
}
