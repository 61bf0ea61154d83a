package io.quorate.tools.console;

import static io.quorate.testkit.Stages.get;
import static io.quorate.tools.console.ApiClient.b64;
import static io.quorate.tools.console.ApiClient.error;
import static io.quorate.tools.console.ApiClient.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.Bytes;
import io.quorate.client.Delete;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Put;
import io.quorate.testkit.StoreFixture;
import io.quorate.tools.console.ApiClient.Events;
import io.quorate.tools.values.Decoded;
import io.quorate.tools.values.Values;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The routes for keys and leases, over HTTP. */
@Tag("slow")
class KeyRoutesTest extends StoreFixture {
  private static final Bytes BINARY = Bytes.wrap(new byte[] {'a', 0, (byte) 0xff, '\r', 0x1b});
  private static final long LARGE_ID = (1L << 62) + 1;

  private ApiClient api;

  @BeforeAll
  void startConsole() {
    api = new ApiClient(endpoint(), "--allow-writes");
  }

  @AfterAll
  void stopConsole() {
    api.close();
  }

  private long put(String key, String value) {
    return get(client.put(key, value)).revision();
  }

  private KeyValue stored(String key) {
    return get(client.get(key)).orElseThrow();
  }

  @Test
  void revertsWhatThePreviewHasShown() {
    put("/r/1", "old");
    long then = put("/r/2", "old");
    get(client.delete("/r/1"));
    put("/r/2", "bad");
    JsonNode tree = api.get("tree", "prefix", b64("/r/"), "deleted", 1);
    if (usesEtcd()) {
      assertThat(texts(tree.get("children"), "/deleted")).containsExactly("false");
    } else {
      assertThat(texts(tree.get("children"), "/deleted")).containsExactly("true", "false");
      assertThat(tree.at("/children/0/time").asLong()).isPositive();
    }

    JsonNode plan = api.get("revert-preview", "prefix", b64("/r/"), "point", then, "exact", 1);
    assertThat(texts(plan.get("steps"), "/action")).containsExactly("restore", "overwrite");
    put("/r/2", "new");
    JsonNode done =
        api.post(
            "revert",
            "prefix",
            b64("/r/"),
            "revision",
            then,
            "since",
            plan.get("since"),
            "exact",
            1);
    assertThat(done.get("message").asString())
        .contains("1 key, and skipped 1 (written since the preview)");
    assertThat(stored("/r/1").valueText()).isEqualTo("old");
    assertThat(stored("/r/2").valueText()).isEqualTo("new");
  }

  @Test
  void refusesARevertWhosePreviewHasChangedWithALease() {
    long lease = get(client.leases().grant(Duration.ofHours(1)));
    put("/e/plain", "v");
    long then = get(client.put(Put.of("/e/leased", "v").withLease(lease))).revision();
    get(client.delete(Delete.of(Interval.prefix("/e/"))));
    String prefix = b64("/e/");
    JsonNode plan = api.get("revert-preview", "prefix", prefix, "point", then);
    JsonNode since = plan.get("since");
    JsonNode writes = plan.get("expected");
    get(client.leases().revoke(lease));

    JsonNode refused =
        api.post("revert", "prefix", prefix, "revision", then, "since", since, "expected", writes);
    assertThat(refused.at("/error/message").asString()).contains("2 keys to write, but now has 1");
    assertThat(get(client.get("/e/plain"))).isEmpty();
  }

  @Test
  void pagesThroughTheTreeAndTheSearch() {
    List.of("/a/1", "/a/2", "/b", "/c/Deep/x", "other").forEach(key -> put(key, "v"));
    JsonNode first = api.get("tree", "prefix", b64("/"), "limit", 2);
    JsonNode second = api.get("tree", "prefix", b64("/"), "from", first.get("next"));
    assertThat(texts(first.get("children"), "/name")).containsExactly("a/", "b");
    assertThat(first.at("/children/0/prefix/b64").asString()).isEqualTo(b64("/a/"));
    assertThat(first.at("/children/1/version").stringValue()).isEqualTo("1");
    assertThat(texts(second.get("children"), "/name")).containsExactly("c/");
    assertThat(second.has("next")).isFalse();
    assertThat(texts(api.get("search", "part", b64("deep")).get("keys"), "/key/text"))
        .containsExactly("/c/Deep/x");
    assertThat(api.get("search", "part", b64("deep"), "matchCase", 1).get("keys")).isEmpty();
  }

  @Test
  void showsAnyBytesAsTextAndKeepsThemExact() {
    Bytes key = Bytes.utf8("<b>\u202e\n").concat(BINARY).concat(Bytes.utf8("k".repeat(20_000)));
    get(client.put(key, BINARY));
    JsonNode listed = api.get("tree").at("/children/0/key");
    assertThat(listed.get("b64").asString()).isEqualTo(b64(key));
    assertThat(listed.get("text").asString()).matches("<b>[ -~]{1,1100}…");
    JsonNode value = api.post("value", "key", b64(key), "format", "text").get("value");
    assertThat(value.get("text").asString()).matches("a[ -~]+");
    assertThat(value.get("editable").asBoolean()).isFalse();
    assertThat(error(api.get("value", "key", b64("none")))).isEqualTo("not_found");
  }

  @Test
  void truncatesAMegabyteForViewingButNotForEditing() {
    String large = "0123456789abcde\n".repeat(1 << 16);
    long revision = put("large", large);
    JsonNode value = api.get("value", "key", b64("large")).get("value");
    assertThat(value.get("truncated").asBoolean()).isTrue();
    assertThat(value.get("text").asString().length()).isEqualTo(256 * 1024);
    assertThat(api.get("value", "key", b64("large"), "full", 1).at("/value/truncated").asBoolean())
        .isFalse();
    String text = api.get("edit", "key", b64("large")).get("text").asString();
    api.post("put", "key", b64("large"), "modRevision", revision, "text", "é" + text);
    assertThat(stored("large").valueText().equals("é" + large)).isTrue();
    JsonNode edited = api.get("diff", "key", b64("large"), "from", revision);
    assertThat(texts(edited.get("lines"), "/op")).containsExactly("-", "+", " ", " ", " ");
    JsonNode created = api.get("diff", "key", b64("large"), "from", revision - 1);
    assertThat(created.get("truncated").asBoolean()).isTrue();
    assertThat(created.get("lines").size()).isEqualTo(2000);
  }

  @Test
  void comparesRevisionsAsTheyAreShown() {
    String json = "{\"a\":1,\"b\":2,\"c\":3,\"d\":4,\"e\":5,\"f\":%d}";
    long first = put("k", json.formatted(6));
    long second = put("k", json.formatted(7));
    long third = put("k", json.formatted(7) + " ");
    JsonNode history = api.get("history", "key", b64("k"), "limit", 2);
    assertThat(texts(history.get("changes"), "/modRevision"))
        .containsExactly("" + third, "" + second);
    JsonNode older = api.get("history", "key", b64("k"), "revision", history.get("next"));
    assertThat(older.at("/changes/0/modRevision").asLong()).isEqualTo(first);
    JsonNode lines = api.get("diff", "key", b64("k"), "from", first, "to", second).get("lines");
    assertThat(texts(lines, "/op")).containsExactly("@", " ", " ", " ", "-", "+", " ");
    assertThat(lines.at("/5/text").asString()).contains("\"f\": 7");
    assertThat(lines.at("/5/to").asInt()).isEqualTo(7);
    assertThat(api.get("diff", "key", b64("k"), "from", second).get("added").asInt()).isOne();
  }

  @ParameterizedTest
  @ValueSource(strings = {"json", "yaml"})
  void foldsTheManagedFieldsOfKubernetes(String format) {
    String object =
        """
        {"metadata":{"managedFields":[{"manager":"kubectl%d","fieldsV1":{"f:a":[1]}},{"b":1}],\
        "name":"web"},"spec":{"replicas":%<d}}\
        """;
    long first = put("k", object.formatted(1));
    put("k", object.formatted(5));

    JsonNode value = api.get("value", "key", b64("k"), "format", format).get("value");
    assertThat(value.get("text").asString())
        .contains("folded", "web", "replicas")
        .doesNotContain("kubectl", "b: 1", "\"b\"");
    assertThat(value.get("foldable").asBoolean()).isTrue();
    assertThat(value.get("truncated").asBoolean()).isFalse();
    assertThat(
            api.get("diff", "key", b64("k"), "format", format, "from", first).get("added").asInt())
        .isOne();
    for (String route : List.of("value", "diff")) {
      assertThat(
              api.get(route, "key", b64("k"), "format", format, "from", first, "unfold", 1)
                  .toString())
          .contains("kubectl5");
    }
    assertThat(api.get("edit", "key", b64("k")).get("text").asString())
        .isEqualTo(object.formatted(5));
  }

  @Test
  void foldsTheManagedFieldsOfRecordedObjects() throws IOException {
    int folded = 0;
    for (String line : Files.readAllLines(Path.of("compat/kubernetes/values.txt"))) {
      if (line.startsWith("=== ")) {
        Decoded object = Values.decode(Bytes.wrap(Base64.getDecoder().decode(line.substring(4))));
        String text = ManagedFields.folded(object);
        assertThat(text).doesNotContain("fieldsV1").contains("\n  name: ");
        folded += text.contains("managedFields: # folded") ? 1 : 0;
      }
    }
    assertThat(folded).isPositive();
  }

  @Test
  void readsAndRestoresTheVersionThatACompactionHasKept() {
    long gone = put("k", "gone");
    long kept = get(client.put(Bytes.utf8("k"), BINARY)).revision();
    IntStream.range(0, 5).forEach(i -> put("other", "v"));
    long newest = put("k", "new");
    assertThat(api.post("compact", "revision", newest - 1).get("message").asString())
        .contains("" + (newest - 1));
    JsonNode retired = api.get("value", "key", b64("k"), "revision", gone);
    assertThat(error(retired)).isEqualTo(usesEtcd() ? "compacted" : "");
    assertThat(retired.path("size").asInt()).isEqualTo(usesEtcd() ? 0 : 4);
    assertThat(api.get("value", "key", b64("k"), "revision", kept).get("size").asInt())
        .isEqualTo(5);
    assertThat(error(api.post("restore", "key", b64("k"), "modRevision", kept, "revision", kept)))
        .isEqualTo("conflict");
    api.post("restore", "key", b64("k"), "modRevision", newest, "revision", kept);
    assertThat(stored("k").value()).isEqualTo(BINARY);
  }

  /** Puts and deletes a key with a lease, and returns the response to its restore. */
  private JsonNode restoreLeased(String key, long lease) {
    long revision = get(client.put(Put.of(key, "v").withLease(lease))).revision();
    get(client.delete(key));
    return api.post("restore", "key", b64(key), "modRevision", 0, "revision", revision);
  }

  @Test
  void aRestoredKeyGetsItsLeaseUnlessItIsALock() {
    long lease = get(client.leases().grant(Duration.ofHours(1)));
    String lock = "lock/" + Long.toHexString(lease);
    assertThat(error(restoreLeased(lock, lease))).isEqualTo("failed");
    assertThat(error(restoreLeased("access", lease))).isEmpty();
    KeyValue restored = stored("access");
    assertThat(restored.lease()).isEqualTo(lease);

    get(client.leases().revoke(lease));
    JsonNode late =
        api.post(
            "restore", "key", b64("access"), "modRevision", 0, "revision", restored.modRevision());
    assertThat(error(late)).isEqualTo("lease_ended");
  }

  @Test
  void hidesSecretsEverywhereUntilTheyAreAskedFor() throws IOException {
    String secret = "{\"kind\":\"Secret\",\"apiVersion\":\"v1\",\"data\":{\"a\":\"hunter2\"}}";
    for (List<String> pair : List.of(List.of("k", secret), List.of("db/Password", "hunter2"))) {
      String key = b64(pair.get(0));
      try (Events hidden = api.watch("key", key);
          Events revealed = api.watch("key", key, "reveal", 1)) {
        hidden.next("ready");
        revealed.next("ready");
        long revision = put(pair.get(0), pair.get(1));
        assertThat(hidden.next("changes").toString())
            .contains("\"hidden\":true")
            .doesNotContain("hunter2");
        assertThat(revealed.next("changes").toString()).contains("hunter2");
        assertThat(error(api.get("edit", "key", key))).isEqualTo("hidden");
        assertThat(api.get("value", "key", key, "format", "hex").at("/value/text").isMissingNode())
            .isTrue();
        put(pair.get(0), "plain");
        for (String route : List.of("value", "diff", "history")) {
          assertThat(api.get(route, "key", key, "revision", revision, "from", revision).toString())
              .doesNotContain("hunter2");
        }
        assertThat(api.get("diff", "key", key, "from", revision, "reveal", 1).toString())
            .contains("hunter2");
      }
    }
  }

  @Test
  void writesOnlyOverTheRevisionThatWasSeenAndKeepsTheLease() {
    String key = b64("k");
    JsonNode created = api.post("put", "key", key, "modRevision", 0, "text", "one");
    assertThat(created.get("message").asString()).startsWith("Created k at revision");
    long lease = get(client.leases().grant(Duration.ofHours(1)));
    long raced = get(client.put(Put.of("k", "two").withLease(lease))).revision();
    for (Object seen : List.of(0, created.get("revision"))) {
      JsonNode lost = api.post("put", "key", key, "modRevision", seen, "text", "lost");
      assertThat(error(lost)).isEqualTo("conflict");
      assertThat(lost.at("/error/message").asString())
          .contains(seen.equals(0) ? "already exists" : "was changed at revision " + raced);
      assertThat(lost.at("/current/modRevision").asLong()).isEqualTo(raced);
    }
    assertThat(error(api.post("delete", "key", key, "modRevision", raced - 1)))
        .isEqualTo("conflict");
    assertThat(stored("k").valueText()).isEqualTo("two");
    JsonNode edited = api.post("put", "key", key, "modRevision", raced, "text", "");
    assertThat(stored("k").lease()).isEqualTo(lease);
    assertThat(stored("k").value()).isEqualTo(Bytes.EMPTY);
    api.post("delete", "key", key, "modRevision", edited.get("revision"));
    assertThat(get(client.get("k"))).isEmpty();
    JsonNode late = api.post("restore", "key", key, "modRevision", raced, "revision", raced);
    assertThat(error(late)).isEqualTo("conflict");
    assertThat(late.has("current")).isFalse();
    get(client.leases().revoke(lease));
  }

  @Test
  void previewsAnEditWithoutWriting() {
    String json = "{\"a\":1,\"b\":2}";
    long revision = put("k", json);
    JsonNode valid = preview("k", revision, json.replace('2', '3'));
    assertThat(texts(valid.get("lines"), "/text")).containsSequence("  \"b\": 2", "  \"b\": 3");
    assertThat(valid.get("breaksJson").asBoolean()).isFalse();
    JsonNode broken = preview("k", revision, "{\"a\":1, broken");
    assertThat(texts(broken.get("lines"), "/text")).containsExactly(json, "{\"a\":1, broken");
    assertThat(broken.get("breaksJson").asBoolean()).isTrue();
    assertThat(stored("k").modRevision()).isEqualTo(revision);

    assertThat(preview("password", put("password", "hunter2"), "x").toString())
        .contains("\"hidden\":true")
        .doesNotContain("hunter2");
  }

  private JsonNode preview(String key, long seen, String text) {
    return api.post("preview", "key", b64(key), "modRevision", seen, "text", text);
  }

  @Test
  void neverReplacesAValueThatATextFieldWouldAlter() {
    for (Bytes value :
        List.of(BINARY, Bytes.utf8("a\r\nb\n"), Bytes.wrap(new byte[] {(byte) 0xe9}))) {
      long revision = get(client.put(Bytes.utf8("k"), value)).revision();
      assertThat(error(api.get("edit", "key", b64("k")))).isEqualTo("not_editable");
      assertThat(error(api.post("put", "key", b64("k"), "modRevision", revision, "text", "x")))
          .isEqualTo("not_editable");
      assertThat(stored("k").value()).isEqualTo(value);
    }
  }

  @Test
  void listsLeasesWithExactIds() {
    List<Long> ids = List.of(7L, LARGE_ID, -2L);
    ids.forEach(id -> get(client.leases().grant(id, Duration.ofHours(1))));
    get(client.put(Put.of("k", "v").withLease(LARGE_ID)));
    JsonNode id = api.get("value", "key", b64("k")).get("lease");
    assertThat(id.stringValue()).isEqualTo("4000000000000001");
    JsonNode lease = api.get("lease", "id", id);
    assertThat(texts(lease.get("keys"), "/text")).containsExactly("k");
    assertThat(lease.get("grantedTtl").stringValue()).isEqualTo("3600");
    JsonNode page = api.get("leases", "limit", 2);
    assertThat(texts(page.get("leases"), "/id")).containsExactly("7", id.asString());
    assertThat(texts(api.get("leases", "from", page.get("next")).get("leases"), "/id"))
        .containsExactly("fffffffffffffffe");
    ids.forEach(each -> get(client.leases().revoke(each)));
    assertThat(error(api.get("lease", "id", id))).isEqualTo("not_found");
  }

  @Test
  void saysHowManyLiveChangesItHasSkipped() throws IOException {
    IntStream.range(100, 220)
        .mapToObj(i -> client.put("live/" + i, "v").toCompletableFuture())
        .toList()
        .forEach(CompletableFuture::join);
    try (Events events = api.watch("prefix", b64("live/"))) {
      events.next("ready");
      put("elsewhere", "v");
      get(client.delete(Delete.of(Interval.prefix("live/"))));
      long seen = 0;
      JsonNode changes = null;
      while (seen < 120) {
        JsonNode batch = events.next("changes");
        changes = batch.get("changes");
        assertThat(changes.size()).isLessThanOrEqualTo(Backlog.CHANGES_MAX);
        seen += batch.get("skipped").asLong() + changes.size();
      }
      assertThat(seen).isEqualTo(120);
      assertThat(texts(changes, "/key/text")).endsWith("live/219");
      assertThat(texts(changes, "/deleted")).containsOnly("true");
    }
  }

  @Test
  void beginsAStreamInThePastAsFarAsTheHistoryReaches() throws IOException {
    put("past/gone", "v");
    long compacted = put("elsewhere", "v");
    long first = put("past/a", "v");
    long last = put("past/b", "v");
    get(client.compact(compacted, false));

    try (Events all = api.watch("prefix", b64("past/"), "after", 0);
        Events resumed = api.watch("prefix", b64("past/"), "after", first)) {
      JsonNode ready = all.next("ready");
      assertThat(ready.get("revision").asLong()).isEqualTo(compacted);
      assertThat(ready.get("now").asLong()).isEqualTo(last);
      assertThat(all.next("changes").at("/changes/0/key/text").asString()).isEqualTo("past/a");
      assertThat(resumed.next("ready").get("revision").asLong()).isEqualTo(first);
      assertThat(texts(resumed.next("changes").get("changes"), "/key/text"))
          .containsExactly("past/b");
    }

    LongStream.range(0, LiveChanges.PAST_REVISIONS_MAX)
        .mapToObj(i -> client.put("elsewhere", "v").toCompletableFuture())
        .toList()
        .forEach(CompletableFuture::join);
    try (Events bounded = api.watch("prefix", b64("past/"), "after", 0)) {
      JsonNode ready = bounded.next("ready");
      assertThat(ready.get("now").asLong() - ready.get("revision").asLong())
          .isEqualTo(LiveChanges.PAST_REVISIONS_MAX);
    }
  }

  @Test
  void countsAndListsTheKeysOfAPrefix() {
    List.of("p", "p/", "p/a", "p/b/c", "p0").forEach(key -> put(key, "v"));
    JsonNode first = api.get("prefix", "prefix", b64("p/"), "limit", 2);
    assertThat(first.get("count").asLong()).isEqualTo(3);
    assertThat(texts(first.get("keys"), "/key/text")).containsExactly("p/", "p/a");
    JsonNode second = api.get("prefix", "prefix", b64("p/"), "from", first.get("next"));
    assertThat(texts(second.get("keys"), "/key/text")).containsExactly("p/b/c");
    assertThat(api.get("prefix").get("count").asLong()).isEqualTo(5);
  }

  @Test
  void tellsWhenAKeyWasLastChanged() {
    long revision = put("k", "v");
    assertThat(api.get("changed", "key", b64("k")).get("modRevision").asLong()).isEqualTo(revision);
    assertThat(api.get("changed", "key", b64("none")).get("modRevision").asString()).isEqualTo("0");
  }

  @Test
  void limitsTheStreamsAndFreesThoseThatThePageHasLeft() throws IOException {
    List<Events> open = new ArrayList<>();
    try (ApiClient own = new ApiClient(endpoint())) {
      for (int i = 0; i < LiveChanges.STREAMS_MAX; i++) {
        open.add(own.watch());
      }
      assertThatThrownBy(own::watch).hasMessageContaining("503");
      open.get(0).close();
      await().ignoreExceptions().until(() -> open.add(own.watch()));
    } finally {
      open.forEach(Events::close);
    }
  }

  @Test
  void addsUpTheSpaceUnlessTheStoreIsEtcd() {
    List.of("space/a/1", "space/a/2", "space/b/1").forEach(key -> put(key, "value"));
    JsonNode usage = api.get("usage", "prefix", b64("space/"), "fresh", 1);
    if (usesEtcd()) {
      assertThat(error(usage)).isEqualTo("unsupported");
      assertThat(error(api.get("top"))).isEqualTo("unsupported");
      return;
    }
    assertThat(usage.at("/total/keys").stringValue()).isEqualTo("3");
    assertThat(texts(usage.get("prefixes"), "/prefix/text"))
        .containsExactly("space/a/", "space/b/");
    assertThat(texts(usage.get("largest"), "/size")).containsExactly("5", "5", "5");
  }
}
