package io.quorate.tools.console.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.options.AriaRole;
import io.quorate.client.Client;
import io.quorate.client.Delete;
import io.quorate.client.Interval;
import io.quorate.client.Put;
import io.quorate.client.Txn;
import io.quorate.client.blocking.BlockingClient;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The page keeps its place, its text and the focus, and follows the store. */
@Tag("console")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ViewStateIT {
  @AutoClose private Chromium chromium;
  @AutoClose private ServerProcess member;
  @AutoClose private Client client;
  @AutoClose private ConsoleProcess console;
  private BlockingClient store;
  private Tab tab;

  @BeforeAll
  void start(@TempDir Path folder) throws IOException {
    chromium = Chromium.start();
    member = ServerProcess.start(Servers.underTest(), folder, List.of());
    client = PageIT.clientOf(List.of(member));
    store = client.blocking();
    console = ConsoleProcess.start(List.of(member), folder, "--allow-writes");
    fill("/bulk/", 300);
  }

  @BeforeEach
  void openTab() {
    tab = chromium.tab(console).withToken();
  }

  @AfterEach
  void closeTab() {
    tab.close();
  }

  private void fill(String prefix, int keys) {
    IntStream.range(0, keys)
        .boxed()
        .gather(Gatherers.windowFixed(100))
        .map(some -> some.stream().map(i -> Put.of(prefix + "%05d".formatted(i), "v")))
        .forEach(puts -> store.txn(Txn.when().then(puts.toArray(Put[]::new))));
  }

  private Locator editor() {
    return tab.find(AriaRole.TEXTBOX, "New value");
  }

  @Test
  void keepsADraftUntilItIsSavedOrCancelled() {
    store.put("/draft/a", "old");
    store.put("/draft/b", "other");
    tab.open("keys?key=/draft/a");
    tab.button("Edit").click();
    editor().fill("mine");
    tab.item("b").click();
    assertThat(tab.value()).hasText("other");
    tab.link("Overview").click();
    tab.page.evaluate("location.reload()");
    tab.page.waitForCondition(() -> tab.questions == 1);

    tab.link("/draft/a").click();
    assertThat(editor()).hasValue("mine");
    tab.button("Cancel").click();
    tab.page.reload();
    assertThat(tab.value()).hasText("old");
    assertThat(tab.questions).isEqualTo(1);
  }

  @Test
  void showsAChangeAtTheEndOfALongLine() {
    store.put("/line", "x".repeat(5_000) + "before");
    store.put("/line", "x".repeat(5_000) + "after");
    tab.open("keys?key=/line&tab=history");
    assertThat(tab.page.locator(".diff .removed")).containsText("xbefore");
    assertThat(tab.page.locator(".diff .added")).containsText("xafter");
  }

  @Test
  void followsTheStoreOrSaysThatItHasChanged() {
    store.put("/follow/a", "1");
    tab.open("keys?key=/follow/a&tab=history");
    assertThat(tab.row("Selection", "current")).containsText("version 1");
    store.put("/follow/a", "2");
    store.put("/follow/b", "1");
    assertThat(tab.row("Selection", "current")).containsText("version 2");
    assertThat(tab.item("b")).isVisible();

    tab.open("undo?prefix=/follow/");
    tab.shows("No deletion was found");
    store.delete("/follow/a");
    tab.button("Read again").click();
    assertThat(tab.row("Recent deletions", "/follow/a")).isVisible();
    assertThat(tab.button("Read again")).hasCount(0);

    tab.page.route("**/api/deletions*", held -> {});
    tab.button("Reload").click();
    assertThat(tab.link("Preview undo")).hasCount(0);
  }

  @Test
  void followsTheSizeOfAPrefix() {
    fill("/sized/", 400);
    tab.open("keys?prefix=/sized/");
    assertThat(tab.card("Contents")).containsText("5.2 kB");
    store.delete(Delete.of(Interval.prefix("/sized/003")));
    assertThat(tab.card("Contents")).containsText("3.9 kB");
  }

  @Test
  void keepsTheWholeViewInTheAddress() {
    tab.open("keys");
    tab.link("Show all keys").click();
    tab.button("Key").click();
    tab.row("Contents", "").first().locator("a").click();
    tab.shows("Created at revision");
    tab.page.goBack();
    tab.link("Next page").click();
    tab.page.reload();
    assertThat(tab.link("First page")).isVisible();
    assertThat(tab.page.locator("th[aria-sort=descending]")).hasText("Key");

    store.put("/another/key", "v");
    tab.find(AriaRole.TEXTBOX, "Only under the prefix").fill("/another/");
    tab.press("Enter");
    assertThat(tab.row("Contents", "")).containsText(new String[] {"key"});
    assertThat(tab.link("First page")).hasCount(0);
  }

  @Test
  void previewsTheLastOfManyQuestions() {
    fill("/many/", 20_000);
    store.delete(Delete.of(Interval.prefix("/many/")));
    tab.open("undo?prefix=/many/");
    tab.link("Preview undo").click();
    for (int i = 0; i < 5; i++) {
      tab.page.waitForRequest(
          "**/api/revert-preview*", () -> tab.page.getByLabel("Overwrite keys").click());
    }
    tab.shows("20,000 keys: missing");
  }

  @Test
  void savesUnusualTextUnchanged() {
    String text = "a\u00a0b\r\n\ud83d\udc69\u200d\ud83d\udcbb\r\n";
    store.put("/text", text);
    tab.open("keys?key=/text");
    tab.button("Edit").click();
    editor().press("Control+End");
    tab.press("c", "Enter");
    tab.button("Save").click();
    tab.confirm("Save", "/text");
    assertThat(store.get("/text").orElseThrow().valueText()).isEqualTo(text + "c\r\n");
    assertThat(tab.page.locator(".detail:focus-within")).isVisible();
  }

  @Test
  void ignoresCaseInEveryScript() {
    store.put("/café/Élan-ΟΔΟΣ", "v");
    tab.open("keys?root=/caf");
    tab.find(AriaRole.SEARCHBOX, "Search keys").fill("élan-οδος");
    tab.press("Enter");
    assertThat(tab.item("/café/Élan-ΟΔΟΣ")).isVisible();
    assertThat(tab.card("Browse").locator(".note")).hasText("1 found in 1 key");
  }

  @Test
  void showsActionsInANarrowWindow() {
    String key = "/narrow/" + "k".repeat(80);
    store.put(key, "v");
    store.delete(key);
    tab.page.setViewportSize(390, 800);
    var whole = new LocatorAssertions.IsInViewportOptions().setRatio(1);
    tab.open("undo?prefix=/narrow/");
    assertThat(tab.link("Preview undo")).isInViewport(whole);
    tab.open("keys?tab=history&key=" + key);
    tab.page.locator(".changes").scrollIntoViewIfNeeded();
    assertThat(tab.button("Put back")).isInViewport(whole);
    assertThat(tab.page.locator(".changes .scroll")).hasJSProperty("scrollLeft", 0);
    assertThat(tab.page.locator(".changes td.actions").first()).hasCSS("position", "static");
  }

  @Test
  void showsWholeKeysInANarrowWindow() {
    String key = "/registry/deployments/checkout-production/payment-gateway";
    store.put(key, "v");
    store.delete(key);
    store.put(key, "v".repeat(2_000));
    tab.page.setViewportSize(390, 800);
    for (String view : List.of("undo?prefix=/registry/", "space?prefix=/registry/")) {
      tab.open(view);
      Locator cell = tab.page.locator("td.clip", new Page.LocatorOptions().setHasText(key));
      assertThat(cell.evaluate("it => it.scrollWidth - it.clientWidth")).as(view).isEqualTo(0);
      tab.fitsItsWidth();
    }
  }

  @Test
  void coversTheEditorOfAHiddenSecret() {
    store.put("/vault/password", "sesame");
    tab.open("keys?key=/vault/password");
    assertThat(tab.button("Edit")).hasAttribute("title", "Reveal the value to edit it");
    tab.button("Reveal").click();
    tab.button("Edit").click();
    editor().fill("open sesame");
    tab.button("Hide").click();
    tab.shows("Your text is kept");
    assertThat(editor()).hasCount(0);

    tab.button("Reveal").click();
    tab.link("Overview").click();
    tab.shows("Not saved yet");
    tab.page.goBack();
    tab.shows("Your text is kept");
    tab.button("Reveal").click();
    assertThat(editor()).hasValue("open sesame");
  }

  @Test
  void reportsAConflictAfterTheEditorIsGone() {
    store.put("/left", "first");
    tab.open("keys?key=/left");
    tab.button("Edit").click();
    editor().fill("mine");
    store.put("/left", "theirs");
    tab.button("Save").click();
    assertThat(tab.page.locator("dialog")).isVisible();
    tab.page.goBack();
    assertThat(editor()).hasCount(0);
    tab.answer("Save");
    assertThat(tab.page.locator("dialog")).containsText("nothing was written");
  }

  @Test
  void showsThatASaveWaits() {
    store.put("/waiting", "v");
    tab.page.route("**/api/preview", held -> {});
    tab.open("keys?key=/waiting");
    tab.button("Edit").click();
    tab.button("Save").click();
    assertThat(tab.button("Comparing…")).isVisible();
  }

  @Test
  void keepsTheSelectedLeaseInView() {
    for (long id = 1; id <= 60; id++) {
      BlockingClient.await(client.leases().grant(id, Duration.ofHours(1)));
    }
    for (int width : List.of(1280, 390)) {
      tab.page.setViewportSize(width, 600);
      tab.open("leases");
      tab.row("Leases", "").nth(width == 390 ? 1 : 45).locator("a").click();
      assertThat(tab.page.locator(".pinned dl")).isInViewport();
    }
  }

  @Test
  void keepsAComparisonAndTellsAnEmptyValueFromNone() {
    long empty = store.put("/compared", "").revision();
    long deleted = store.delete("/compared").revision();
    store.put("/compared", "v");
    tab.open("keys?key=/compared&tab=history&from=" + empty + "&to=" + deleted);
    tab.find(AriaRole.CHECKBOX, "Show deleted keys").check();
    assertThat(tab.page).hasURL(Pattern.compile("deleted=1"));
    tab.shows("From revision " + empty + " to " + deleted);
    tab.shows("empty at one revision, and missing at the other");
  }

  @Test
  void showsALinkedKeyBeyondTheLoadedPartOfTheTree() {
    tab.open("keys?key=/bulk/00250");
    assertThat(tab.item("00250")).hasAttribute("aria-selected", "true");
    assertThat(tab.item("00250")).isInViewport();
    tab.item("Show more").click();
    assertThat(tab.item("00251")).isAttached();
    assertThat(tab.item("00250")).hasCount(1);
  }

  @Test
  void keepsTheLoadPausedOverAReload() {
    tab.open("load");
    tab.button("Pause").click();
    assertThat(tab.button("Resume")).isVisible();
    tab.page.reload();
    assertThat(tab.button("Resume")).isVisible();
  }

  @Test
  void namesItsOwnControlsInAdvice() {
    tab.open("undo?prefix=shop");
    tab.shows("For a Kubernetes namespace, use the field Namespace.");
    tab.open("undo?deletion=1");
    tab.shows("choose one on the Undo page");
  }

  @Test
  void repeatsReadsAfterAPassingFailure() {
    store.put("/passing", "v");
    List.of("tree", "value").forEach(path -> tab.failNext(path, "unavailable"));
    tab.open("keys?key=/passing");
    assertThat(tab.value()).hasText("v");
    assertThat(tab.item("passing")).isVisible();
  }

  @Test
  void keepsTheFocusAndMakesAListOneStop() {
    tab.open("keys?prefix=/bulk/");
    tab.link("00000").focus();
    tab.press("ArrowDown");
    assertThat(tab.link("00001")).isFocused();
    tab.press("Tab");
    assertThat(tab.link("Next page")).isFocused();

    tab.open("undo");
    tab.find(AriaRole.TEXTBOX, "Prefix").fill("/none/");
    tab.button("Filter").press("Enter");
    assertThat(tab.page).hasURL(Pattern.compile("none"));
    tab.shows("No deletion was found");
    assertThat(tab.button("Filter")).isFocused();
  }

  @Test
  void laysOutOnlyTheVisiblePartOfALargeValue() {
    store.put("/large", "[" + "{\"name\":\"pod\"},".repeat(65_000) + "\"end\"]");
    tab.open("keys?key=/large");
    tab.button("Show all").click();
    assertThat(tab.value()).containsText("\"end\"");
    assertThat(tab.value().locator(".chunk").last()).hasCSS("content-visibility", "auto");
  }

  @Test
  void leavesItsOwnReadsOutOfTheLoad() {
    tab.open("load");
    tab.shows("By method");
    tab.open("keys?prefix=/bulk/");
    tab.shows("Next page");
    tab.link("Load").click();
    store.put("/loaded/key", "v");
    assertThat(tab.row("By prefix", "/loaded/")).isVisible();
    assertThat(tab.card("By method")).not().containsText(Pattern.compile("Children|Search|Top"));
  }

  @Test
  void answersWhileManyWindowsWatch() {
    store.put("/watched", "v");
    for (int i = 0; i < 6; i++) {
      Page other = tab.page.context().newPage();
      other.navigate(console.link("keys?key=/watched&tab=live"));
      assertThat(other.locator("main"))
          .containsText(i < 4 ? "Watching since" : "4 other windows are watching");
    }
    tab.open("keys?key=/watched");
    assertThat(tab.value()).hasText("v");
  }
}
