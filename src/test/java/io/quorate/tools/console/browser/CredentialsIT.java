package io.quorate.tools.console.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.quorate.client.blocking.BlockingClient.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import io.quorate.base.WaitLimit;
import io.quorate.client.Auth;
import io.quorate.client.Auth.Permission;
import io.quorate.client.Auth.Permission.Access;
import io.quorate.client.Client;
import io.quorate.client.ClientException.Refused;
import io.quorate.client.Interval;
import io.quorate.client.Put;
import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TlsContext.KeyFiles;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The page with a client certificate, and with a login that expires or ends. */
@Tag("console")
class CredentialsIT {
  private static final String[] FOR_EVERYONE = {"Overview", "Keys", "Undo"};
  private static final Route.FulfillOptions NO_LEADER =
      new Route.FulfillOptions().setBody("{\"error\":{\"code\":\"no_leader\",\"message\":\"\"}}");

  @TempDir Path folder;
  @AutoClose private final Chromium chromium = Chromium.start();

  /** The user "app" may read /app/ and /shared/, and write /app/. */
  private static void enableAuth(Client client) {
    client.blocking().put("/app/own", "mine");
    client.blocking().put("/shared/key", "theirs");
    Auth auth = client.auth();
    for (String name : List.of("root", "app")) {
      await(auth.addUser(name, "sesame"));
      await(auth.addRole(name));
      await(auth.grantRole(name, name));
    }
    await(auth.permit("app", new Permission(Access.READ_WRITE, Interval.prefix("/app/"))));
    await(auth.permit("app", new Permission(Access.READ, Interval.prefix("/shared/"))));
    await(auth.enable());
  }

  @Test
  void actsAsTheUserOfItsCertificate() throws IOException {
    TestAuthority authority = new TestAuthority("ca");
    Path ca = authority.writeTo(folder.resolve("ca.pem"));
    KeyFiles server = authority.issue(folder.resolve("server"), "server", "127.0.0.1");
    KeyFiles app = authority.issue(folder.resolve("app"), "app");
    List<String> flags =
        List.of(
            "--cert-file",
            server.certificate().toString(),
            "--key-file=" + server.key(),
            "--trusted-ca-file=" + ca,
            "--client-cert-auth");
    String[] identity = {
      "--allow-writes", "--cacert=" + ca, "--cert=" + app.certificate(), "--key=" + app.key()
    };
    try (ServerProcess member = ServerProcess.start(Servers.underTest(), folder, flags);
        Client client =
            Client.at(member.clientUrl())
                .caCertificate(ca)
                .clientCertificate(app.certificate(), app.key())
                .callTimeout(WaitLimit.MAX)
                .open();
        ConsoleProcess console = ConsoleProcess.start(List.of(member), folder, identity);
        Tab tab = chromium.tab(console)) {
      enableAuth(client);
      tab.withToken().open("keys");
      assertThat(tab.button("app")).isVisible();
      tab.link("/app/").click();
      tab.item("own").click();
      assertThat(tab.button("Edit")).isVisible();
      tab.open("keys?key=/shared/key");
      assertThat(tab.value()).hasText("theirs");
      assertThat(tab.button("Edit")).hasCount(0);

      tab.button("Log out").click();
      tab.logIn("root", "sesame");
      assertThat(tab.button("Edit")).isVisible();
    }
  }

  @Test
  void offersOnlyWhatTheRolesAreKnownToAllow() throws IOException {
    try (ServerProcess member = ServerProcess.start(Servers.underTest(), folder, List.of());
        Client anonymous = PageIT.clientOf(List.of(member));
        Client root = rootOf(member);
        ConsoleProcess console = ConsoleProcess.start(List.of(member), folder, "--allow-writes");
        Tab tab = chromium.tab(console)) {
      enableAuth(anonymous);
      await(root.auth().grantRole("app", "root"));
      Locator tabs = tab.page.locator(".top .tabs a");
      tab.page.route("**/api/rights*", route -> route.fulfill(NO_LEADER));
      tab.withToken().logIn("app", "sesame");
      assertThat(tab.row("Members", "leader")).isVisible();
      assertThat(tabs).hasText(FOR_EVERYONE);
      assertThat(tab.button("Defragment")).hasCount(0);

      tab.page.unroute("**/api/rights*");
      assertThat(tab.button("Defragment")).isVisible();
      await(root.auth().revokeRole("app", "root"));
      assertThat(tabs).hasText(FOR_EVERYONE);
      assertThat(tab.button("Defragment")).hasCount(0);

      for (long lease = 1; lease <= 2; lease++) {
        await(root.leases().grant(lease, Duration.ofHours(1)));
        root.blocking().put(Put.of(lease == 1 ? "/app/own" : "/other", "v").withLease(lease));
      }
      tab.open("leases?id=1");
      assertThat(tab.card("Lease 1")).containsText("/app/own");
      assertThat(tab.card("Leases")).hasCount(0);
    }
  }

  @Test
  void saysThatALogoutHasFailedAndNeedsNoMemberForIt() throws IOException {
    try (ServerProcess member = ServerProcess.start(Servers.underTest(), folder, List.of());
        Client anonymous = PageIT.clientOf(List.of(member));
        ConsoleProcess console = ConsoleProcess.start(List.of(member), folder);
        Tab tab = chromium.tab(console)) {
      enableAuth(anonymous);
      tab.withToken().logIn("root", "sesame");
      tab.failNext("logout", "busy");
      tab.button("Log out").click();
      assertThat(tab.page.locator(".notice")).containsText("The logout has failed");

      member.kill();
      tab.button("Log out").click();
      assertThat(tab.button("Log in")).isVisible();
      assertThat(tab.page.locator(".notice")).hasCount(0);
    }
  }

  private static Client rootOf(ServerProcess member) {
    return Client.at(member.clientUrl()).user("root", "sesame").callTimeout(WaitLimit.MAX).open();
  }

  @Test
  void outlastsItsTokenAndKeepsADraftOverALogin() throws IOException {
    Path secret = Files.writeString(folder.resolve("secret"), "s".repeat(32));
    List<String> flags = List.of("--auth-token=jwt,sign-method=HS256,ttl=10s,priv-key=" + secret);
    try (ServerProcess member = ServerProcess.start(Servers.underTest(), folder, flags);
        Client anonymous = PageIT.clientOf(List.of(member));
        Client root = rootOf(member);
        ConsoleProcess console = ConsoleProcess.start(List.of(member), folder, "--allow-writes");
        Tab tab = chromium.tab(console)) {
      enableAuth(anonymous);
      tab.withToken().open("keys?root=/app/");
      tab.logIn("app", "sesame");
      tab.shows("Watching since");

      String later = await(anonymous.auth().authenticate("app", "sesame"));
      try (Client probe = Client.at(member.clientUrl()).token(later).open()) {
        Awaitility.await()
            .pollInterval(Duration.ofSeconds(1))
            .until(() -> await(probe.get("/app/own").handle((_, why) -> why instanceof Refused)));
      }
      root.blocking().put("/app/late", "v");
      assertThat(tab.row("Recent changes", "late")).isVisible();
      assertThat(tab.item("late")).isVisible();

      tab.item("own").click();
      tab.button("Edit").click();
      tab.find(AriaRole.TEXTBOX, "New value").fill("draft");
      await(root.auth().changePassword("app", "new"));
      tab.logIn("root", "sesame");
      assertThat(tab.value()).hasText("mine");
      tab.button("Log out").click();
      tab.logIn("app", "new");
      assertThat(tab.find(AriaRole.TEXTBOX, "New value")).hasValue("draft");
    }
  }
}
