package io.quorate.server.api.kv;

import static io.quorate.server.api.TestMember.NOBODY;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.quorate.base.EtcdError;
import io.quorate.net.grpc.TestCall;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.own.ChildrenRequest;
import io.quorate.proto.own.ChildrenResponse;
import io.quorate.proto.own.DeletionsRequest;
import io.quorate.proto.own.EraseRequest;
import io.quorate.proto.own.HistoryRequest;
import io.quorate.proto.own.HistoryResponse;
import io.quorate.proto.own.Inspect;
import io.quorate.proto.own.PastRequest;
import io.quorate.proto.own.PurgeRequest;
import io.quorate.proto.own.SearchRequest;
import io.quorate.proto.own.SearchResponse;
import io.quorate.proto.own.TopRequest;
import io.quorate.proto.own.TopResponse;
import io.quorate.proto.own.UsageRequest;
import io.quorate.proto.own.UsageResponse;
import io.quorate.server.api.TestMember;
import io.quorate.testkit.GrpcMethods;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A complete member, tested through its port. Messages are in protobuf's text format. */
class InspectServiceTest {
  private static final Map<String, Class<? extends Message>> REQUESTS =
      Map.of(
          "Children",
          ChildrenRequest.class,
          "Search",
          SearchRequest.class,
          "History",
          HistoryRequest.class,
          "Past",
          PastRequest.class,
          "Deletions",
          DeletionsRequest.class,
          "Purge",
          PurgeRequest.class,
          "Erase",
          EraseRequest.class,
          "Usage",
          UsageRequest.class,
          "Top",
          TopRequest.class);
  private static final String DENIED = EtcdError.PERMISSION_DENIED.text();

  @AutoClose private TestMember member;

  /** Writes the revisions 2 to 7. */
  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    member = new TestMember(folder);
    etcd("Lease/LeaseGrant", "ID: 9 TTL: 600");
    etcd("KV/Put", "key: '/app/Name' value: 'one'");
    etcd("KV/DeleteRange", "key: '/app/Name'");
    etcd("KV/Put", "key: '/app/Name' value: 'three'");
    etcd("KV/Put", "key: '/app/Name' value: 'four' lease: 9");
    etcd("KV/Put", "key: '/app/jobs/1' value: '1'");
    etcd("KV/Put", "key: '/ab/secret' value: 'se'");
  }

  private void etcd(String method, String request) {
    member.call(NOBODY, method, GrpcMethods.request(method.split("/")[1], request));
  }

  private TestCall call(String token, String method, String request) throws IOException {
    MessageLite parsed = TextFormat.parse(request, REQUESTS.get(method));
    return TestMember.call(member.channel(), Inspect.name + "/" + method, MethodType.UNARY, token)
        .read(2)
        .send(parsed.toByteArray())
        .end();
  }

  private byte[] ask(String method, String request) throws IOException {
    return call(NOBODY, method, request).only();
  }

  private String refusal(String token, String method, String request) throws IOException {
    Status status = call(token, method, request).status();
    return status.isOk() ? "" : status.getDescription();
  }

  private static void assertIs(Message.Builder response, String expected) throws IOException {
    var header = response.getDescriptorForType().findFieldByName("header");
    assertThat(response.getField(header).toString()).contains("revision: 7");
    Message body = response.clearField(header).build();
    String text = body.toString().replaceAll("unix_seconds: [0-9]+", "unix_seconds: 1");
    assertThat(TextFormat.parse(text, body.getClass()))
        .isEqualTo(TextFormat.parse(expected, body.getClass()));
  }

  @Test
  void listsAndSearchesInPages() throws IOException {
    String name =
        "{key: '/app/Name' create_revision: 4 mod_revision: 5 version: 2 lease: 9 value_bytes: 4"
            + " unix_seconds: 1}";
    assertIs(
        ChildrenResponse.parseFrom(ask("Children", "prefix: '/app/' limit: 1")).toBuilder(),
        "children {key " + name + "} next: '/app/jobs/1'");
    assertIs(
        ChildrenResponse.parseFrom(ask("Children", "prefix: '/app/' from: '/app/jobs/1'"))
            .toBuilder(),
        "children {prefix: '/app/jobs/'}");
    assertIs(
        ChildrenResponse.parseFrom(ask("Children", "separator: 'a' revision: 2 limit: -1"))
            .toBuilder(),
        "children {prefix: '/a'}");
    assertIs(
        SearchResponse.parseFrom(ask("Search", "part: 'nAM' ignore_case: true")).toBuilder(),
        "keys " + name + " scanned: 3");
    assertIs(SearchResponse.parseFrom(ask("Search", "part: 'nAM'")).toBuilder(), "scanned: 3");
  }

  @Test
  void tellsTheHistorySinceTheCompaction() throws IOException {
    assertIs(
        HistoryResponse.parseFrom(
            ask("History", "key: '/app/Name' revision: 4 limit: 2 keys_only: true"))
            .toBuilder(),
        """
        changes {
          kv {key: '/app/Name' create_revision: 4 mod_revision: 4 version: 1}
          value_bytes: 5 unix_seconds: 1
        }
        changes {kv {key: '/app/Name' mod_revision: 3} deleted: true unix_seconds: 1}
        next: 2
        """);
    // The time of a compacted revision is in the undo history once the compaction is complete.
    etcd("KV/Compact", "revision: 6 physical: true");
    assertIs(
        HistoryResponse.parseFrom(ask("History", "key: '/app/Name'")).toBuilder(),
        """
        changes {
          kv {key: '/app/Name' create_revision: 4 mod_revision: 5 version: 2 value: 'four' lease: 9}
          value_bytes: 4 unix_seconds: 1
        }
        compact_revision: 6
        """);
    assertThat(refusal(NOBODY, "History", "")).isEqualTo(EtcdError.EMPTY_KEY.text());
    for (String method : List.of("Children", "Search", "History")) {
      String key = method.equals("History") ? "key: 'a' " : "";
      assertThat(refusal(NOBODY, method, key + "revision: 5"))
          .isEqualTo(EtcdError.COMPACTED.text());
      assertThat(refusal(NOBODY, method, key + "revision: 8"))
          .isEqualTo(EtcdError.FUTURE_REV.text());
    }
  }

  @Test
  void addsUpTheSpaceAndKeepsTheResult() throws IOException {
    String expected =
        """
        total {keys: 3 live_bytes: 37 history_bytes: 35}
        prefixes {prefix: '/app/' keys: 2 live_bytes: 25 history_bytes: 35}
        other {keys: 1 live_bytes: 12}
        largest {
          key: '/app/Name' create_revision: 4 mod_revision: 5 version: 2 lease: 9 value_bytes: 4
        }
        """;
    for (String age : List.of("", "max_age_millis: 9223372036854775807")) {
      UsageResponse usage = UsageResponse.parseFrom(ask("Usage", "limit: 1 " + age));
      assertIs(usage.toBuilder().clearAgeMillis().clearScanMillis(), expected);
      etcd("KV/Put", "key: 'later'");
    }
    UsageResponse deep = UsageResponse.parseFrom(ask("Usage", "depth: 2147483647"));
    assertThat(deep.getPrefixesList())
        .map(group -> group.getPrefix().toStringUtf8())
        .containsExactly("/app/", "/ab/", "/app/jobs/", "");
  }

  @Test
  void aPageOfLargeValuesFitsTheDefaultLimitOfClients() throws IOException {
    ByteString value = ByteString.copyFrom(new byte[600_000]);
    for (int i = 0; i < 2; i++) {
      member.call(
          NOBODY,
          "KV/Put",
          PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("big")).setValue(value).build());
    }
    HistoryResponse page = HistoryResponse.parseFrom(ask("History", "key: 'big'"));
    assertThat(page.getChangesList())
        .map(change -> change.getKv().getValue())
        .containsExactly(value);
    assertThat(page.getNext()).isEqualTo(8);
  }

  @Test
  void needsTheRightsOfARangeOrRoot() throws IOException {
    etcd("Auth/RoleAdd", "name: 'app'");
    etcd("Auth/RoleGrantPermission", "name: 'app' perm {key: '/app/' range_end: '/app0'}");
    etcd("Auth/RoleAdd", "name: 'all'");
    etcd("Auth/RoleGrantPermission", "name: 'all' perm {key: '\\0' range_end: '\\0'}");
    for (String name : List.of("app", "all", "root")) {
      member.addUser(NOBODY, name, name);
    }
    etcd("Auth/AuthEnable", "");
    String app = member.login("app");
    String all = member.login("all");
    String root = member.login("root");
    for (String method : List.of("Children", "Search")) {
      assertThat(refusal(app, method, "prefix: '/app/'")).isEmpty();
      assertThat(refusal(app, method, "prefix: '/app' from: '/app/'")).isEqualTo(DENIED);
      assertThat(refusal(all, method, "")).isEmpty();
      assertThat(refusal(NOBODY, method, "")).isEqualTo(EtcdError.USER_EMPTY.text());
      for (String from : List.of("/", "/ab/", "/b")) {
        byte[] page = call(app, method, "prefix: '/app/' from: '" + from + "'").only();
        assertThat(new String(page, StandardCharsets.ISO_8859_1)).doesNotContain("secret");
      }
    }
    assertThat(refusal(app, "History", "key: '/app/Name'")).isEmpty();
    assertThat(refusal(app, "History", "key: '/ab/secret' revision: 99")).isEqualTo(DENIED);
    member.call(root, "KV/Compact", GrpcMethods.request("Compact", "revision: 7"));
    for (String method : List.of("Past", "Deletions")) {
      assertThat(refusal(app, method, "key: '/app/' range_end: '/app0' revision: 7")).isEmpty();
      assertThat(refusal(app, method, "key: '/app/' range_end: '/b' revision: 3"))
          .isEqualTo(DENIED);
    }
    String history = "key: '/app/Name' with_undo: true";
    String deletions = "key: '/app/Name' revision: 3 values_prefix: '/'";
    assertThat(HistoryResponse.parseFrom(call(all, "History", history).only()).toString())
        .contains("four", "needs_root: true")
        .doesNotContain("one", "three");
    assertThat(text(all, "Deletions", deletions)).doesNotContain("one");
    assertThat(refusal(all, "Past", "key: '/app/Name' revision: 2")).endsWith("need the root role");
    assertThat(text(root, "History", history)).contains("one", "three");
    assertThat(text(root, "Deletions", deletions)).contains("one");
    assertThat(text(root, "Past", "key: '/app/Name' revision: 2")).contains("one");
    assertThat(refusal(all, "Erase", "key: '/app/Name'")).isEqualTo(DENIED);
    assertThat(refusal(root, "Erase", "key: '/app/Name'")).isEmpty();
    assertThat(text(root, "History", history)).contains("four").doesNotContain("one", "three");
    for (String method : List.of("Usage", "Top", "Purge")) {
      assertThat(refusal(root, method, "")).isEmpty();
      assertThat(refusal(all, method, "")).isEqualTo(DENIED);
      assertThat(refusal(NOBODY, method, "")).isEqualTo(EtcdError.USER_EMPTY.text());
    }
  }

  private String text(String token, String method, String request) throws IOException {
    return new String(call(token, method, request).only(), StandardCharsets.ISO_8859_1);
  }

  /** The member of the test reports the limit as its window. */
  @Test
  void passesTopOn() throws IOException {
    assertIs(
        TopResponse.parseFrom(ask("Top", "limit: 4294967296")).toBuilder(),
        "window_millis: 2147483647");
  }

  @Test
  void isListedByReflection() {
    int listServices = 7;
    var all = UnknownFieldSet.Field.newBuilder().addLengthDelimited(ByteString.EMPTY).build();
    byte[] list =
        TestCall.stream(
                member.channel(), "grpc.reflection.v1.ServerReflection/ServerReflectionInfo")
            .read(2)
            .send(UnknownFieldSet.newBuilder().addField(listServices, all).build().toByteArray())
            .end()
            .only();
    assertThat(new String(list, StandardCharsets.ISO_8859_1)).contains(Inspect.name);
  }
}
