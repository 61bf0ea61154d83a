package io.quorate.tools.console.browser;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import io.quorate.base.WaitLimit;
import io.quorate.testkit.Programs;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The system's browser, from {@code QUORATE_BROWSER} or {@code PATH}. */
record Chromium(Playwright playwright, Browser browser) implements AutoCloseable {
  /** Keeps the browser's own services off the network. */
  private static final String LOOPBACK_ONLY =
      "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1";

  /** Skips the test if there is no browser. */
  static Chromium start() {
    Path program = Programs.browser();
    PlaywrightAssertions.setDefaultAssertionTimeout(WaitLimit.MAX.toMillis());
    Playwright playwright =
        Playwright.create(
            new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
    var options =
        new BrowserType.LaunchOptions().setExecutablePath(program).setArgs(List.of(LOOPBACK_ONLY));
    return new Chromium(playwright, playwright.chromium().launch(options));
  }

  Tab tab(ConsoleProcess console) {
    return new Tab(browser, console);
  }

  @Override
  public void close() {
    playwright.close();
  }
}
