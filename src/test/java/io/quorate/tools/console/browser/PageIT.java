package io.quorate.tools.console.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.quorate.client.blocking.BlockingClient.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page.EmulateMediaOptions;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import io.quorate.base.Bytes;
import io.quorate.base.WaitLimit;
import io.quorate.client.Auth;
import io.quorate.client.Client;
import io.quorate.client.Delete;
import io.quorate.client.Interval;
import io.quorate.client.Put;
import io.quorate.client.blocking.BlockingClient;
import io.quorate.proto.etcd.AlarmRequest;
import io.quorate.proto.etcd.AlarmType;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import io.quorate.tools.ctl.CtlRun;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Uses the page of {@code quorate console} in a browser, on three members in processes. */
@Tag("console")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PageIT {
  /** A double cannot hold it. */
  private static final long LEASE = 0x7fffffffffffff01L;

  private static final String MARKUP = "<img src=x onerror=alert(1)>";
  private static final int MEGABYTE = 1 << 20;

  /** Every call is slow, whatever the machine. */
  private static final String ALL_SLOW = "--warning-unary-request-duration=1us";

  /** The prefix has more keys than a page of the tree. */
  private static final int JOBS = 210;

  private List<ServerProcess> members = List.of();
  @AutoClose private Chromium chromium;
  @AutoClose private Client client;
  @AutoClose private ConsoleProcess console;
  private BlockingClient store;
  private Tab tab;

  @BeforeAll
  void start(@TempDir Path folder) throws IOException {
    chromium = Chromium.start();
    members = ServerProcess.cluster(3, Servers.underTest(), folder, List.of(ALL_SLOW));
    ServerProcess.startAll(members);
    client = clientOf(members);
    store = client.blocking();
    fill(client);
    console = ConsoleProcess.start(members, folder, "--allow-writes");
  }

  @AfterAll
  void stop() {
    members.forEach(ServerProcess::close);
  }

  @BeforeEach
  void openTab() {
    tab = chromium.tab(console).withToken();
  }

  @AfterEach
  void closeTab() {
    tab.close();
  }

  static Client clientOf(List<ServerProcess> servers) {
    List<String> urls = servers.stream().map(ServerProcess::clientUrl).toList();
    return Client.at(urls).callTimeout(WaitLimit.MAX).open();
  }

  private static Bytes latin1(String bytes) {
    return Bytes.wrap(bytes.getBytes(StandardCharsets.ISO_8859_1));
  }

  private static void fill(Client client) {
    BlockingClient store = client.blocking();
    store.put("/app/config", "{\"replicas\":2,\"image\":\"shop:1\"}");
    store.put("/app/config", "{\"replicas\":3,\"image\":\"shop:1\"}");
    await(client.leases().grant(LEASE, Duration.ofHours(1)));
    store.put(Put.of("/app/owner", "worker-1").withLease(LEASE));
    IntStream.range(0, JOBS)
        .mapToObj(i -> client.put("/jobs/%03d".formatted(i), "queued"))
        .toList()
        .forEach(BlockingClient::await);
    store.put("/odd/" + MARKUP, "<script>alert(2)</script>");
    store.put(latin1("/odd/bytes\0\33\377%&#"), latin1("\377\376\0"));
    store.put("/odd/large", "x".repeat(MEGABYTE - 3) + "end");
    store.put("/registry/secrets/shop/db", "{\"kind\":\"Secret\",\"data\":{\"a\":\"c2VzYW1l\"}}");
  }

  private String valueOf(String key) {
    return store.get(key).orElseThrow().valueText();
  }

  @Test
  void showsMembersAndPlotsTheirRates() {
    assertThat(tab.row("Members", "follower")).hasCount(2);
    for (var member : await(client.cluster().members())) {
      assertThat(tab.row("Members", member.idText())).containsText(member.name());
    }
    assertThat(tab.row("Members", "m1")).containsText(Pattern.compile("MB resident.*Quorate"));
    assertThat(tab.card("Findings")).containsText("authentication is off");
    String cluster = Long.toHexString(await(client.cluster().id()));
    assertThat(tab.page.locator("header.top")).containsText("cluster " + cluster);
    Locator writes = tab.page.locator("figure:has(h2:text-is('Writes'))");
    assertThat(writes.locator("canvas")).isVisible();
    assertThat(writes.locator("li")).containsText(new Pattern[] {Pattern.compile("m1: \\d")});
  }

  @Test
  void asksForTheTokenInAnotherBrowser() {
    try (Tab other = chromium.tab(console)) {
      other.open("keys?key=/app/config");
      other.shows("no valid token");
      assertThat(other.withToken().value()).containsText("replicas");
    }
  }

  @Test
  void keepsItsTokenIfALinkOffersAWrongOne() {
    Object token = tab.page.evaluate("localStorage.getItem('token')");
    // Resolves when the console has answered, and the page has acted on it.
    tab.page.evaluate("import('/api.js').then((api) => api.offerToken('junk'))");
    assertThat(tab.page.evaluate("localStorage.getItem('token')")).isEqualTo(token);
    tab.page.navigate(console.url().replaceAll("token=.*", "token=junk"));
    tab.expectsRejectedTokens(2);
    tab.link("Keys").click();
    tab.item("app/").click();
    tab.shows("Watching since");
  }

  @Test
  void browsesKeys() {
    browsesKeys(tab, store);
  }

  private static void browsesKeys(Tab tab, BlockingClient store) {
    tab.link("Keys").click();
    tab.item("app/").click();
    tab.shows("Watching since");
    store.put("/app/fresh", MARKUP);
    assertThat(tab.row("Recent changes", "fresh")).containsText("created");
    assertThat(tab.row("Recent changes", "fresh")).containsText(MARKUP);

    tab.item("config").click();
    assertThat(tab.value()).containsText("\"replicas\": 3");
    tab.link("Hex").click();
    assertThat(tab.value()).containsText("7b 22");
    tab.link("History").click();
    tab.shows("no earlier change of this key");
    assertThat(tab.page.locator(".changes")).containsText(Pattern.compile("unknown|\\d\\d:\\d\\d"));
    tab.page.reload();
    assertThat(tab.page.locator(".diff .removed")).containsText("\"replicas\": 2");
    assertThat(tab.page.locator(".diff .added")).containsText("\"replicas\": 3");
    assertThat(tab.item("config")).hasAttribute("aria-selected", "true");

    tab.item("jobs/").click();
    tab.item("Show more").click();
    assertThat(tab.item(Integer.toString(JOBS - 1))).isAttached();
    assertThat(tab.item("Show more")).hasCount(0);

    tab.find(AriaRole.SEARCHBOX, "Search keys").fill("OWNER");
    tab.press("Enter");
    tab.item("/app/owner").click();
    tab.link(Long.toHexString(LEASE)).click();
    assertThat(tab.card("Lease " + Long.toHexString(LEASE))).containsText("/app/owner");
    assertThat(tab.row("Leases", Long.toHexString(LEASE))).containsText("1 h");
  }

  @Test
  void showsAPrefixAndFollowsItsChanges() {
    store.put("/shelf/large", "x".repeat(88));
    store.put("/shelf/small", "");
    tab.open("keys?prefix=/shelf/");
    assertThat(tab.card("Contents").locator("dd")).containsText(new String[] {"2", "112 B"});
    assertThat(tab.row("Recent changes", "large")).containsText("earlier");
    tab.button("Size").click();
    assertThat(tab.row("Contents", "").first()).containsText("small");

    tab.button("Pause").click();
    store.delete("/shelf/small");
    tab.button("Resume").click();
    assertThat(tab.row("Recent changes", "deleted")).containsText("small");
    assertThat(tab.row("Recent changes", "")).hasCount(3);
    assertThat(tab.row("Contents", "small")).hasCount(0);
    assertThat(tab.item("small")).hasCount(0);

    tab.item("large").click();
    assertThat(tab.value()).containsText("xxx");
    store.put("/shelf/large", "new");
    tab.button("Show the current state").click();
    assertThat(tab.value()).hasText("new");
  }

  @Test
  void showsAnyBytesAsText() {
    showsAnyBytesAsText(tab);
  }

  private static void showsAnyBytesAsText(Tab tab) {
    tab.open("keys?prefix=/odd/");
    tab.item(MARKUP).click();
    assertThat(tab.value()).hasText("<script>alert(2)</script>");
    assertThat(tab.page.locator("main img, main script")).hasCount(0);

    tab.item("bytes\\x00\\x1b\\xff%&#").click();
    tab.page.reload();
    assertThat(tab.page.locator(".path")).hasText("/odd/bytes\\x00\\x1b\\xff%&#");
    assertThat(tab.value()).containsText("ff fe 00");

    tab.item("large").click();
    tab.button("Show all").click();
    assertThat(tab.value()).containsText("xend");
    tab.fitsItsWidth();
  }

  @Test
  void opensAKeyOfAMegabyte() {
    String key = "/long/" + "k".repeat(MEGABYTE);
    store.put(key, "v");
    tab.open("keys?prefix=/long/");
    tab.page.locator(".tree .key:has-text('kkkk')").click();
    assertThat(tab.value()).hasText("v");
    tab.fitsItsWidth();
    store.delete(key);
  }

  @Test
  void hidesASecretUntilItIsAskedFor() {
    tab.open("keys?key=/registry/secrets/shop/db&tab=history&from=1");
    tab.shows("This value is a secret");
    tab.link("Value").click();
    tab.shows("Created at revision");
    assertThat(tab.page.content()).doesNotContain("c2VzYW1l");
    tab.button("Reveal").click();
    assertThat(tab.value()).containsText("c2VzYW1l");
    tab.link("History").click();
    tab.button("Hide").click();
    tab.link("Value").click();
    tab.button("Reveal").click();
    tab.page.reload();
    tab.shows("This value is a secret");
  }

  @Test
  void showsSpaceAndLoad() {
    tab.link("Space").click();
    assertThat(tab.row("Largest keys", "/odd/large")).containsText("1.05 MB");
    assertThat(tab.row("Prefixes", "/jobs/")).containsText(Integer.toString(JOBS));
    tab.page.locator(".treemap a:has-text('/odd/')").click();
    assertThat(tab.row("Largest keys", "/jobs/")).hasCount(0);
    assertThat(tab.row("Largest keys", MARKUP)).isVisible();

    tab.link("Load").click();
    tab.shows("By prefix");
    store.put("/busy/" + MARKUP, "v");
    assertThat(tab.row("By prefix", "/busy/")).isVisible();
    assertThat(tab.row("By host", "127.0.0.1")).isVisible();
    tab.page.waitForCondition(() -> {
      store.put("/busy/" + MARKUP, "v");
      return tab.row("Slow calls", MARKUP).count() > 0;
    });
    assertThat(tab.card("Slow calls")).not().containsText(Pattern.compile("Top|Usage"));
  }

  @Test
  void worksByKeyboard() {
    store.put("/typed/key", "before");
    tab.shows("Members");
    tab.press("/");
    assertThat(tab.item("typed/")).isVisible();
    assertThat(tab.find(AriaRole.SEARCHBOX, "Search keys")).isFocused();
    tab.press("Tab", "Tab", "Tab", "Tab", "Tab");
    assertThat(tab.item("/")).isFocused();
    tab.press("ArrowDown", "ArrowRight");
    assertThat(tab.item("config")).isVisible();
    tab.press("ArrowRight");
    assertThat(tab.item("config")).isFocused();
    tab.press("ArrowLeft", "ArrowLeft");
    assertThat(tab.item("app/")).hasAttribute("aria-expanded", "false");
    tab.press("t", "ArrowRight");
    assertThat(tab.item("key")).isVisible();
    tab.press("ArrowDown", "Enter");
    assertThat(tab.value()).hasText("before");

    // The focus is on Cancel, so the second Enter writes nothing.
    tab.button("Delete").press("Enter");
    assertThat(tab.button("Cancel")).isFocused();
    tab.press("Enter");
    assertThat(tab.button("Delete")).isFocused();
    tab.press("Enter", "Tab");
    assertThat(valueOf("/typed/key")).isEqualTo("before");
    tab.press("Enter");
    tab.shows("The key does not exist");
    assertThat(tab.page.locator(".detail:focus-within")).isVisible();
  }

  @Test
  void fitsIntoFourHundredPixelsInEitherTheme() {
    tab.page.setViewportSize(400, 800);
    tab.page.emulateMedia(new EmulateMediaOptions().setColorScheme(ColorScheme.DARK));
    assertThat(tab.page.locator("html")).hasCSS("color-scheme", "dark");
    tab.button("Switch between dark and light").click();
    assertThat(tab.page.locator("html")).hasCSS("color-scheme", "light");
    String[][] views = {
      {"overview", "Changes of leader"},
      {"keys?key=/app/owner", "worker-1"},
      {"keys?prefix=/jobs/", "Next page"},
      {"keys?key=/app/config&tab=history", "replicas"},
      {"space", "Largest keys"},
      {"load", "Slow calls"},
      {"leases?id=" + Long.toHexString(LEASE), "/app/owner"},
      {"access", "No users"}
    };
    for (String[] view : views) {
      tab.open(view[0]);
      tab.shows(view[1]);
      tab.fitsItsWidth();
    }
  }

  @Test
  void editThatLosesItsRaceWritesNothing() {
    store.put("/race", "first");
    tab.open("keys?key=/race");
    tab.button("Edit").click();
    Locator text = tab.find(AriaRole.TEXTBOX, "New value");
    text.fill("mine\nü");
    store.put("/race", "theirs");
    tab.button("Reload").click();
    tab.button("Save").click();
    tab.answer("Save");
    tab.shows("Nothing was written");
    assertThat(tab.page.locator("main .diff .added")).containsText("theirs");
    assertThat(text).hasValue("mine\nü");
    assertThat(valueOf("/race")).isEqualTo("theirs");

    tab.button("Save").click();
    tab.confirm("Save", "/race");
    assertThat(tab.value()).containsText("mine");
    assertThat(valueOf("/race")).isEqualTo("mine\nü");
  }

  @Test
  void showsAnEditAndItsRisksBeforeItIsSaved() {
    String key = "/registry/widgets/shop";
    store.put(key, "{\"metadata\":{\"managedFields\":[{\"manager\":\"kubectl\"}]}}");
    tab.open("keys?key=" + key);
    assertThat(tab.value()).containsText("folded");
    tab.button("Show managedFields").click();
    assertThat(tab.value()).containsText("kubectl");

    tab.button("Edit").click();
    tab.find(AriaRole.TEXTBOX, "New value").fill("{" + MARKUP);
    tab.button("Save").click();
    assertThat(tab.page.locator("dialog .added")).containsText(MARKUP);
    assertThat(tab.page.locator("dialog .banner"))
        .containsText(new String[] {"was a JSON object", "bypasses the API server"});
  }

  @Test
  void findsDeletedKeysRevertsTheirPrefixAndUndoesThat() {
    store.put("/lost/" + MARKUP.replace('/', '|'), "old");
    store.put("/lost/b", "old");
    store.delete(Delete.of(Interval.prefix("/lost/")));
    store.put("/lost/b", "hotfix");
    tab.open("keys?prefix=/lost/");
    tab.find(AriaRole.CHECKBOX, "Show deleted keys").check();
    tab.link("Preview undo").click();
    tab.link("Preview the whole prefix").click();
    tab.shows("1 key: changed since");

    tab.button("Undo the deletion").click();
    tab.confirm("Revert", "wrote 1 key");
    assertThat(valueOf("/lost/" + MARKUP.replace('/', '|'))).isEqualTo("old");
    assertThat(valueOf("/lost/b")).isEqualTo("hotfix");

    tab.link("Preview undoing the revert").click();
    tab.page.getByText("Revert to revision").click();
    tab.confirm("Revert", "wrote 1 key");
    tab.find(AriaRole.TEXTBOX, "Time or revision").fill("2226-01-01 10:00");
    tab.press("Enter");
    tab.shows("is in the future");
    assertThat(store.count(Interval.prefix("/lost/"))).isEqualTo(1);
  }

  @Test
  void leadsFromARevertToWhatElseWasLost() {
    Stream.of("/vault/mounts", "/vault/secret", "/users/ann").forEach(key -> store.put(key, "old"));
    store.put("/vault/mounts", "none");
    long deletion = store.delete("/vault/secret").revision();
    store.delete("/users/ann");
    tab.open("undo?deletion=" + deletion);
    tab.shows("not part of this revert: /users/ann");
    tab.button("Undo the deletion").click();
    tab.confirm("Revert", "wrote 1 key");
    tab.shows("exists again");

    tab.link("Preview its earlier value").click();
    tab.page.getByText("Revert to revision").click();
    tab.confirm("Revert", "wrote 1 key");
    tab.shows("Preview undoing the revert");
    assertThat(valueOf("/vault/mounts")).isEqualTo("old");
  }

  @Test
  void revertsANamespaceFromTheRecentDeletions() {
    String active = "{\"kind\":\"Namespace\",\"metadata\":{\"uid\":\"n\"}}";
    store.put("/registry/namespaces/gone", active);
    store.put("/registry/secrets/gone/login", "{\"kind\":\"Secret\"}");
    store.put("/registry/namespaces/gone", active.replace("}}", ",\"deletionTimestamp\":\"x\"}}"));
    store.delete("/registry/secrets/gone/login");
    store.delete("/registry/namespaces/gone");
    tab.open("overview");
    tab.link("Recent deletions").click();
    tab.find(AriaRole.TEXTBOX, "Namespace").fill("gone");
    tab.press("Enter");
    tab.shows("namespace gone");
    tab.link("Preview undo").first().click();
    tab.shows("1 Namespace, 1 Secret");
    tab.button("Undo the deletion").click();
    tab.confirm("Revert", "2 objects are back");
    tab.shows("exists again");
    assertThat(valueOf("/registry/namespaces/gone")).isEqualTo(active);
  }

  @Test
  void createsDeletesAndPutsBackAKey() {
    tab.open("keys?prefix=/new/");
    tab.button("New key").click();
    tab.find(AriaRole.TEXTBOX, "Key").fill("/new/é\\xff");
    tab.find(AriaRole.TEXTBOX, "New value").fill("one");
    tab.button("Save").click();
    tab.confirm("Create", "/new/é");
    Bytes key = Bytes.utf8("/new/é").concat(latin1("\377"));
    assertThat(store.get(key)).isPresent();
    assertThat(tab.item("é\\xff")).isVisible();

    tab.button("Delete").click();
    store.put(key, Bytes.utf8("two"));
    tab.answer("Delete");
    assertThat(tab.page.locator("dialog .banner")).isVisible();
    tab.answer("Close");
    assertThat(tab.value()).hasText("two");
    tab.button("Delete").click();
    tab.confirm("Delete", "/new/é");
    assertThat(store.get(key)).isEmpty();

    tab.link("History").click();
    tab.click(tab.row("Selection", "version 1"), "Put back");
    tab.confirm("Put back", "/new/é");
    assertThat(store.get(key).orElseThrow().valueText()).isEqualTo("one");
  }

  @Test
  void doesNotProposeToCompactRecentHistory() {
    tab.button("Compact").press("Enter");
    assertThat(tab.page.locator("dialog")).containsText(Pattern.compile("undo history.*backup"));
    assertThat(tab.find(AriaRole.TEXTBOX, "Revision")).isEmpty();
    assertThat(tab.button("Cancel")).isFocused();
  }

  @Test
  void asksBeforeItBringsBackAKeyWithoutItsEndedLease() {
    long lease = LEASE + 1;
    await(client.leases().grant(lease, Duration.ofHours(1)));
    store.put(Put.of("/lock", "holder").withLease(lease));
    tab.open("keys?key=/lock");
    tab.button("Edit").click();
    tab.button("Save").click();
    Locator dialog = tab.page.locator("dialog");
    await(client.leases().revoke(lease));
    tab.answer("Save");
    tab.shows("Nothing was written");
    tab.button("Save").click();
    dialog.locator("button.primary").click();
    assertThat(dialog).containsText("The lease of the key has ended");
    tab.answer("Close");
    tab.link("History").click();
    tab.button("Put back").click();
    dialog.locator("button.primary").click();
    assertThat(dialog).containsText("The lease of the key has ended");
    assertThat(store.get("/lock")).isEmpty();
    tab.confirm("Write without a lease", "/lock");
    assertThat(store.get("/lock").orElseThrow().lease()).isZero();
  }

  @Test
  void startsAnewWhenAnotherConsoleReplacesTheToken() {
    tab.button("Compact").click();
    // The console stands in for its successor on the same port, which takes the new token.
    tab.page.route("**/api/*", route -> route.resume(withTheRightToken(route)));
    var other = tab.page.context().newPage();
    other.navigate(console.url().replaceAll("#.*", "icon.svg"));
    other.evaluate("localStorage.setItem('token', 'another')");
    assertThat(tab.page.locator("dialog")).hasCount(0);
    tab.shows("Members");
  }

  private Route.ResumeOptions withTheRightToken(Route route) {
    var headers = new HashMap<>(route.request().headers());
    headers.put("authorization", "Bearer " + console.url().replaceAll(".*token=", ""));
    return new Route.ResumeOptions().setHeaders(headers);
  }

  @Test
  void keepsAnEditWhileTheHistoryIsRead() {
    long first = store.put("/draft", "first").revision();
    store.put("/draft", "second");
    tab.open("keys?key=/draft");
    tab.button("Edit").click();
    Locator text = tab.find(AriaRole.TEXTBOX, "New value");
    text.fill("mine");
    tab.link("History").click();
    tab.link(Long.toString(first)).click();
    assertThat(tab.value()).hasText("first");
    assertThat(text).isHidden();
    tab.link("Value").click();
    assertThat(text).hasValue("mine");
  }

  @Test
  void reportsAnUnknownOutcomeAfterItsDialogWasClosed() {
    List<Route> held = new ArrayList<>();
    tab.page.route("**/api/delete", held::add);
    tab.open("keys?key=/app/config");
    tab.button("Delete").click();
    tab.answer("Delete");
    tab.page.waitForCondition(() -> !held.isEmpty());
    tab.answer("Close");
    assertThat(tab.page.locator("dialog")).hasCount(0);
    String lost = "{\"error\":{\"code\":\"unknown\",\"message\":\"no response in time\"}}";
    held.get(0).fulfill(new Route.FulfillOptions().setBody(lost));
    assertThat(tab.page.locator(".notice")).containsText("may or may not have taken effect");
  }

  @Test
  void findsAKeyByTheTextThatItShows() {
    store.put("/marks/a\n\u202e\u00a0\\ \"é", "v");
    String shown = "/marks/a\\x0a\\xe2\\x80\\xae\\xc2\\xa0\\\\ \"é";
    tab.open("keys");
    tab.find(AriaRole.SEARCHBOX, "Search keys").fill(shown);
    tab.press("Enter");
    assertThat(tab.find(AriaRole.TREE, "Matches").locator(".key .name")).hasText(shown);
    tab.page.locator(".tree .key").click();
    assertThat(tab.page.locator(".path")).hasText(shown);
  }

  @Test
  void namesAKeyThatEqualsItsPrefix() {
    store.put("/routes/", "init_dir");
    tab.open("keys?prefix=/routes/");
    tab.item("/routes/").click();
    assertThat(tab.value()).hasText("init_dir");
  }

  @Test
  void namesTheResourceThatFillsTheQuota(@TempDir Path folder) throws IOException {
    List<String> quota = List.of("--quota-backend-bytes=1000000");
    try (ServerProcess full = ServerProcess.start(Servers.underTest(), folder, quota);
        Client other = clientOf(List.of(full));
        ConsoleProcess own = ConsoleProcess.start(List.of(full), folder);
        Tab there = chromium.tab(own).withToken()) {
      other.blocking().put("/registry/namespaces/kube-system", "k8s");
      other.blocking().put("/registry/example.com/reports/a", "r".repeat(850_000));
      full.awaitLog("one resource takes most of the store");
      there.link("Space").first().click();
      there.shows("reports.example.com take 850 kB");
      there.shows("New ones will be refused if the store reaches its quota.");
      other.blocking().put("/registry/secrets/default/a", "s".repeat(200_000));
      there.button("Scan again").click();
      there.shows("New ones are refused until");
    }
  }

  @Test
  void worksOnEtcdAndReadOnly(@TempDir Path folder) throws IOException {
    try (ServerProcess etcd = ServerProcess.start(Servers.etcd(), folder, List.of());
        Client other = clientOf(List.of(etcd));
        ConsoleProcess readOnly = ConsoleProcess.start(List.of(etcd), folder);
        Tab there = chromium.tab(readOnly).withToken()) {
      fill(other);
      assertThat(there.row("Members", "leader")).containsText("etcd 3.");
      assertThat(there.card("Members").locator("button")).hasCount(0);
      browsesKeys(there, other.blocking());
      showsAnyBytesAsText(there);
      assertThat(there.button("Delete")).hasCount(0);
      there.link("Space").first().click();
      there.shows("Only Quorate adds up the space");
      there.link("Load").click();
      there.shows("Only Quorate counts calls");
      there.link("Access").click();
      there.shows("Authentication is disabled");
    }
  }

  // The following tests change the cluster for good, so they come last.

  @Test
  @Order(Order.DEFAULT + 1)
  void maintainsTheCluster() {
    long old = store.put("/maintained", "old").revision();
    long revision = store.put("/maintained", "new").revision();
    tab.button("Compact").click();
    tab.find(AriaRole.TEXTBOX, "Revision").fill(Long.toString(revision));
    tab.confirm("Compact", Long.toString(revision));
    tab.click(tab.row("Members", "m2"), "Defragment");
    tab.confirm("Defragment", "m2");

    String follower = tab.row("Members", "follower").first().locator("b").textContent();
    tab.click(tab.row("Members", follower), "Make leader");
    tab.confirm("Move the leader", follower);
    assertThat(tab.row("Members", follower).locator(".badge")).hasText("leader");

    try (EtcdClient raw = new EtcdClient(members.get(0).endpoint())) {
      raw.call(
          EtcdClient.ALARM,
          AlarmRequest.newBuilder()
              .setAction(AlarmRequest.AlarmAction.ACTIVATE)
              .setMemberID(await(client.maintenance().status()).memberId())
              .setAlarm(AlarmType.NOSPACE)
              .build());
    }
    tab.shows("The alarm ends by itself");
    tab.button("Disarm").click();
    tab.confirm("Disarm", "NOSPACE");
    assertThat(await(client.maintenance().alarms())).isEmpty();

    tab.open("keys?key=/maintained&revision=" + old);
    assertThat(tab.value()).containsText("old");
    assertThat(CtlRun.of(members.get(0).endpoint(), "undo", "purge").out()).hasLineCount(3);
    tab.page.reload();
    tab.shows("This revision has been compacted");
    tab.link("History").click();
    tab.shows("History ends at revision " + revision);
  }

  @Test
  @Order(Order.DEFAULT + 2)
  void goesOnWhenTheLeaderIsKilled() {
    Locator leader = tab.card("Members").locator("tr:has(.badge:text-is('leader')) b");
    String name = leader.textContent();
    members.stream().filter(member -> member.name().equals(name)).forEach(ServerProcess::kill);
    assertThat(tab.row("Members", name).locator(".badge")).hasText("down");
    assertThat(tab.link("1 of 3 down")).isVisible();
    assertThat(leader).not().hasText(name);
    assertThat(tab.row("Changes of leader", "").first()).containsText(leader.textContent());
    tab.open("keys?key=/app/owner");
    assertThat(tab.value()).hasText("worker-1");
    tab.link("Load").click();
    tab.shows(name + " is not included");
  }

  @Test
  @Order(Order.DEFAULT + 3)
  void showsTheSurvivorsKeysUntilAMajorityIsBack() {
    ServerProcess second =
        members.stream().filter(ServerProcess::isAlive).findFirst().orElseThrow();
    // The rights can be read only while there is a leader.
    assertThat(tab.button("Defragment")).hasCount(2);
    second.kill();
    tab.shows("No leader: 1 of 3 members answers");
    tab.shows("runbook.md#quoratenoleader");
    assertThat(tab.card("Members").locator("button")).hasText(new String[] {"Defragment"});

    tab.open("keys?key=/app/owner");
    tab.shows("Possibly stale");
    assertThat(tab.value()).hasText("worker-1");
    assertThat(tab.item("config")).isVisible();
    assertThat(tab.button("Delete")).hasCount(0);

    second.start();
    assertThat(tab.button("Delete")).isVisible();
    assertThat(tab.page.locator("main")).not().containsText("Possibly stale");
  }

  @Test
  @Order(Order.DEFAULT + 4)
  void logsInAndHasTheRightsOfTheUser() {
    Auth auth = client.auth();
    for (String name : List.of("root", "reader")) {
      await(auth.addUser(name, "sesame"));
      await(auth.addRole(name));
      await(auth.grantRole(name, name));
    }
    var read = new Auth.Permission(Auth.Permission.Access.READ, Interval.prefix("/app/"));
    await(auth.permit("reader", read));
    await(auth.enable());

    tab.open("access");
    tab.logIn("root", "wrong");
    tab.shows("invalid user ID or password");
    tab.logIn("root", "sesame");
    assertThat(tab.row("Roles", "reader")).containsText("read under /app/");
    assertThat(tab.row("Users", "reader")).isVisible();

    tab.button("Log out").click();
    tab.logIn("reader", "sesame");
    tab.shows("Permission denied");
    tab.link("Keys").click();
    tab.shows("This user may read only some keys");
    tab.link("/app/").click();
    assertThat(tab.find(AriaRole.TEXTBOX, "Only under the prefix")).hasValue("/app/");
    tab.item("config").click();
    assertThat(tab.value()).containsText("replicas");
    assertThat(tab.page.locator(".top .tabs a")).hasText(new String[] {"Overview", "Keys", "Undo"});
    assertThat(tab.page.locator(".detail header button")).hasCount(1);
    tab.link("Undo").click();
    tab.link("/app/").click();
    assertThat(tab.find(AriaRole.TEXTBOX, "Prefix")).hasValue("/app/");
    tab.link("Overview").click();
    assertThat(tab.row("Members", "m1")).isVisible();
    assertThat(tab.card("Members").locator("button")).hasCount(0);

    // Another window logs out.
    tab.page.evaluate(
        "fetch('/api/logout', {method: 'POST', body: '{}', headers: {'Content-Type':"
            + " 'application/json', Authorization: 'Bearer ' + localStorage.token}})");
    tab.logIn("root", "sesame");
    assertThat(tab.button("root")).isVisible();
    tab.page.evaluate(
        "fetch('/api/login', {method: 'POST', body: JSON.stringify({user: 'reader',"
            + " password: 'sesame'}),"
            + " headers: {'Content-Type': 'application/json',"
            + " Authorization: 'Bearer ' + localStorage.token}})");
    assertThat(tab.button("reader")).isVisible();
  }
}
