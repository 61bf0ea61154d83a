package io.quorate.tools.console.browser;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import io.quorate.base.WaitLimit;
import io.quorate.testkit.Servers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The system's browser, from {@code QUORATE_BROWSER} or {@code PATH}. */
record Chromium(Playwright playwright, Browser browser) implements AutoCloseable {
  /** Keeps the browser's own services off the network. */
  private static final String LOOPBACK_ONLY =
      "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1";

  /** Skips the test if there is no browser. */
  static Chromium start() {
    Optional<Path> program =
        Stream.concat(
                Stream.ofNullable(System.getenv("QUORATE_BROWSER")).map(Path::of),
                Stream.of("chromium", "chromium-browser", "google-chrome")
                    .flatMap(name -> Servers.onPath(name).stream()))
            .findFirst();
    if (program.isEmpty()) {
      Servers.printSkipped("the console's page", "no Chromium on PATH or in QUORATE_BROWSER");
    }
    assumeTrue(program.isPresent());
    PlaywrightAssertions.setDefaultAssertionTimeout(WaitLimit.MAX.toMillis());
    Playwright playwright =
        Playwright.create(
            new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
    var options =
        new BrowserType.LaunchOptions()
            .setExecutablePath(program.get())
            .setArgs(List.of(LOOPBACK_ONLY));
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
