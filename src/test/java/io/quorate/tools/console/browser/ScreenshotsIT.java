package io.quorate.tools.console.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.quorate.client.blocking.BlockingClient.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.quorate.base.WaitLimit;
import io.quorate.chaos.ChaosMain;
import io.quorate.client.Auth;
import io.quorate.client.Client;
import io.quorate.client.Put;
import io.quorate.platform.process.ShellWords;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes the pictures of the manual into the folder that {@code console.screenshots} names. */
@Tag("console")
class ScreenshotsIT {
  private static final String FOLDER = System.getProperty("console.screenshots", "");

  /** How long the plots fill. */
  private static final Duration PLOTTED = Duration.ofSeconds(70);

  /** Opening the overview starts a checkup, whose logins take processor time from the calls. */
  private static final Duration SETTLED = Duration.ofSeconds(12);

  private static final String PASSWORD = "sesame";

  private static final String CONFIG =
      """
      {"service":"checkout","image":"shop/checkout:%s","replicas":%d,"regions":["eu-west",\
      "us-east"],"limits":{"requestsPerSecond":%d,"timeout":"2s"},"features":{"giftCards":%b,\
      "expressPay":true}}\
      """;

  private record Group(String pattern, int keys, int bytes) {}

  private static final List<Group> GROUPS =
      List.of(
          new Group("/shop/orders/%05d", 900, 2200),
          new Group("/shop/carts/%05d", 500, 1500),
          new Group("/shop/sessions/%05d", 700, 400),
          new Group("/jobs/queue/%05d", 300, 900),
          new Group("/jobs/reports/week-%02d", 12, 70_000),
          new Group("/gateway/routes/route-%03d", 120, 3000),
          new Group("/gateway/certificates/host-%02d", 40, 6000),
          new Group("/dns/zones/zone-%02d", 30, 5000));

  private final Random random = new Random(1);

  @BeforeEach
  void needsAFolder() {
    assumeTrue(!FOLDER.isEmpty(), "console.screenshots is not set");
  }

  @Test
  void writesThePictureOfAChaosReport(@TempDir Path folder) {
    Path run = folder.resolve("run");
    try (Chromium chromium = Chromium.start()) {
      String program = "--program=" + ShellWords.join(Servers.underTest());
      String faults = "--faults=kill-leader,pause-leader,one-way,two-way";
      int status =
          ChaosMain.execute("run", program, faults, "--rate=100", "--seed=4711", "--out=" + run);
      Assertions.assertThat(status).isEqualTo(ChaosMain.HELD);
      Page page = chromium.browser().newPage();
      page.navigate(run.resolve("report.html").toUri().toString());
      Path file = Path.of(FOLDER, "chaos-report.png");
      Locator figure = page.locator("#timeline figure");
      figure.evaluate("figure => figure.style.padding = '16px'");
      figure.screenshot(new Locator.ScreenshotOptions().setPath(file));
    }
  }

  @Test
  void writesThePicturesOfTheConsole(@TempDir Path folder) throws IOException {
    List<String> flags = List.of("--metrics=extensive", "--auto-compaction-retention=1h");
    List<ServerProcess> members = ServerProcess.cluster(3, Servers.underTest(), folder, flags);
    List<String> urls = members.stream().map(ServerProcess::clientUrl).toList();
    ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
    try (Chromium chromium = Chromium.start();
        Client client = Client.at(urls).user("root", PASSWORD).callTimeout(WaitLimit.MAX).open()) {
      ServerProcess.startAll(members);
      enableLogins(client.auth());
      fill(client);
      var unused = load.scheduleAtFixedRate(() -> call(client), 0, 50, TimeUnit.MILLISECONDS);
      try (ConsoleProcess console =
              ConsoleProcess.start(members, folder, "--allow-writes", "--user=root:" + PASSWORD);
          Tab tab = chromium.tab(console).withToken()) {
        shoot(tab);
      }
    } finally {
      load.shutdownNow();
      members.forEach(ServerProcess::close);
    }
  }

  private static void enableLogins(Auth auth) {
    await(auth.addUser("root", PASSWORD));
    await(auth.addRole("root"));
    await(auth.grantRole("root", "root"));
    await(auth.enable());
  }

  private Put put(Group group, int index) {
    int bytes = group.bytes() / 2 + random.nextInt(group.bytes());
    return Put.of(group.pattern().formatted(index), "{\"data\":\"" + "x".repeat(bytes) + "\"}");
  }

  private void fill(Client client) {
    for (Group group : GROUPS) {
      for (int i = 0; i < group.keys(); i++) {
        await(client.put(put(group, i)));
      }
    }
    for (String name : List.of("cart", "catalog", "payments", "search", "shipping")) {
      await(client.put("/shop/config/" + name, "{\"service\":\"" + name + "\"}"));
    }
    await(client.put("/shop/config/checkout", CONFIG.formatted("4.1.0", 3, 500, false)));
    await(client.put("/shop/config/checkout", CONFIG.formatted("4.1.2", 3, 500, false)));
    await(client.put("/shop/config/checkout", CONFIG.formatted("4.1.2", 4, 500, false)));
    await(client.put("/shop/config/checkout", CONFIG.formatted("4.2.0", 4, 800, true)));
  }

  /** A load that swells and ebbs. */
  private void call(Client client) {
    double wave = 1.5 + Math.sin(System.nanoTime() / 7e9);
    for (int i = 0; i < wave * 3; i++) {
      Group group = GROUPS.get(random.nextInt(4));
      int index = random.nextInt(group.keys());
      var unused =
          random.nextInt(5) == 0
              ? client.put(put(group, index))
              : client.get(group.pattern().formatted(index));
    }
  }

  private static void shoot(Tab tab) {
    tab.page.setViewportSize(1200, 892);
    tab.open("load");
    tab.page.waitForTimeout(PLOTTED.toMillis());
    tab.open("overview");
    tab.page.waitForTimeout(SETTLED.toMillis());
    shoot(tab, "overview", "No problem found", "overview", ColorScheme.DARK);
    tab.page.setViewportSize(1200, 760);
    shoot(tab, "load", "Slow calls", "load", ColorScheme.LIGHT);
    shoot(tab, "space", "Largest keys", "space", ColorScheme.LIGHT);
    shoot(tab, "keys?key=/shop/config/checkout&tab=history", "4.2.0", "keys", ColorScheme.LIGHT);
  }

  private static void shoot(Tab tab, String route, String text, String name, ColorScheme theme) {
    tab.page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(theme));
    tab.open(route);
    tab.shows(text);
    tab.page.mouse().move(0, 0);
    assertThat(tab.page.locator(".loading, .tree .more")).hasCount(0);
    Path file = Path.of(FOLDER, "console-" + name + ".png");
    tab.page.screenshot(new Page.ScreenshotOptions().setPath(file));
  }
}
