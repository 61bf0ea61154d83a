package io.quorate.tools.console.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.options.AriaRole;
import io.quorate.client.Client;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The page while its member or its console is down, and afterwards. */
@Tag("console")
class OutageIT {
  @TempDir Path folder;
  @AutoClose private final Chromium chromium = Chromium.start();
  @AutoClose private ServerProcess member;
  @AutoClose private Client client;

  @BeforeEach
  void start() {
    member = ServerProcess.start(Servers.underTest(), folder, List.of("--metrics=extensive"));
    client = PageIT.clientOf(List.of(member));
    client.blocking().put("/key", "before");
  }

  @Test
  void resumesItsLiveViewWhenTheMemberIsBack() throws IOException {
    try (ConsoleProcess console =
            ConsoleProcess.start(List.of(member), folder, "--command-timeout=5s");
        Tab tab = chromium.tab(console).withToken()) {
      tab.shows("Read latency");
      member.kill();
      assertThat(tab.link("Unreachable")).isVisible();
      assertThat(tab.page.locator("main")).not().containsText("--metrics=extensive");
      tab.open("keys?key=/key&tab=live");
      assertThat(tab.card("Selection")).containsText("No member answers");

      member.start();
      tab.shows("Watching since");
      client.blocking().put("/key", "after");
      assertThat(tab.row("Selection", "after")).isVisible();
      assertThat(tab.item("key")).isVisible();
    }
  }

  @Test
  void keepsADraftWhenTheConsoleRestarts() throws IOException {
    ConsoleProcess first = ConsoleProcess.start(List.of(member), folder, "--allow-writes");
    try (Tab tab = chromium.tab(first)) {
      try (first) {
        tab.withToken().open("keys?key=/key");
        tab.button("Edit").click();
        tab.find(AriaRole.TEXTBOX, "New value").fill("unsaved");
        tab.link("Overview").click();
        tab.shows("Members");
      }
      assertThat(tab.page.locator(".stat").first()).containsText("Disconnected");

      String port = "--port=" + URI.create(first.url()).getPort();
      try (var _ = ConsoleProcess.start(List.of(member), folder, port)) {
        tab.shows("no valid token");
        assertThat(tab.card("Not saved: /key").locator("pre")).hasText("unsaved");
        tab.page.close();
        tab.forgetsFailedRequests();
      }
    }
  }

  @Test
  void leavesTheReadsOfItsCheckupOutOfTheLoad() throws IOException {
    try (ConsoleProcess console = ConsoleProcess.start(List.of(member), folder);
        Tab tab = chromium.tab(console)) {
      tab.page.navigate(console.url().replaceAll("#.*", "icon.svg"));
      tab.page.evaluate("it => localStorage.setItem('token', it)", console.url().split("=", 2)[1]);
      tab.open("load");
      tab.shows("By method");
      tab.link("Overview").click();
      assertThat(tab.card("Findings")).containsText("authentication is off");
      tab.link("Load").click();
      client.blocking().put("/loaded/key", "v");
      assertThat(tab.row("By prefix", "/loaded/")).isVisible();
      assertThat(tab.card("By prefix")).not().containsText(Pattern.compile("/registry|health"));
    }
  }
}
