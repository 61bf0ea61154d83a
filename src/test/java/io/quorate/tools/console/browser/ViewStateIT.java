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
