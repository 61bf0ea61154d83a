package io.quorate.tools.console.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.WaitLimit;
import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TlsContext.KeyFiles;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.platform.process.ManagedProcess;
import io.quorate.testkit.Programs;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The page shows what a real kube-apiserver has stored. */
@Tag("console")
class ApiServerIT {
  private static final String ENCRYPTION =
      """
      apiVersion: apiserver.config.k8s.io/v1
      kind: EncryptionConfiguration
      resources:
        - {resources: [secrets], providers: [{aesgcm: {keys: [{name: first, secret: %s}]}}]}
      """
          .formatted(Base64.getEncoder().encodeToString(new byte[32]));

  @TempDir Path folder;
  @AutoClose private final Chromium chromium = Chromium.start();
  private final Path program = Programs.require("kube-apiserver", "QUORATE_KUBERNETES");
  private int port;

  private void launch(ManagedProcess server, ServerProcess member) throws IOException {
    port = FreePorts.find(1).getFirst();
    KeyFiles accounts = new TestAuthority("ca").issue(folder, "accounts");
    Path tokens = Files.writeString(folder.resolve("tokens"), "admin,admin,admin,system:masters");
    server.launch(
        new ProcessBuilder(
            program.toString(),
            "--etcd-servers=" + member.clientUrl(),
            "--bind-address=127.0.0.1",
            "--advertise-address=127.0.0.1",
            "--endpoint-reconciler-type=none",
            "--secure-port=" + port,
            "--cert-dir=" + folder,
            "--token-auth-file=" + tokens,
            "--service-account-issuer=test",
            "--service-account-key-file=" + accounts.certificate(),
            "--service-account-signing-key-file=" + accounts.key(),
            "--encryption-provider-config=" + Files.writeString(folder.resolve("e"), ENCRYPTION)));
    server.await("ready", WaitLimit.MAX, () -> kubectl("get", "namespace", "default"));
  }

  private boolean kubectl(String... arguments) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                program.resolveSibling("kubectl").toString(),
                "--kubeconfig=/dev/null",
                "--cache-dir=" + folder,
                "--server=https://127.0.0.1:" + port,
                "--insecure-skip-tls-verify",
                "--token=admin"));
    command.addAll(List.of(arguments));
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("kubectl.log").toFile())
            .start();
    return process.onExit().join().exitValue() == 0;
  }

  @Test
  void showsProtobufAndEncryptedObjects() throws IOException {
    ManagedProcess server =
        new ManagedProcess("kube-apiserver", folder.resolve("api.log"), WaitLimit.MAX);
    try (ServerProcess member = ServerProcess.start(Servers.underTest(), folder, List.of());
        ConsoleProcess console = ConsoleProcess.start(List.of(member), folder, "--allow-writes");
        Tab tab = chromium.tab(console)) {
      launch(server, member);
      assertThat(kubectl("create", "deployment", "web", "--image=shop:1")).isTrue();
      assertThat(kubectl("set", "image", "deployment/web", "shop=shop:2")).isTrue();
      assertThat(kubectl("create", "secret", "generic", "db", "--from-literal=a=sesame")).isTrue();

      tab.withToken().open("keys?key=/registry/deployments/default/web");
      assertThat(tab.value()).containsText("kind: Deployment");
      assertThat(tab.value()).containsText("shop:2");
      assertThat(tab.button("Edit")).isDisabled();
      tab.link("History").click();
      assertThat(tab.page.locator(".diff .removed")).containsText(new String[] {"shop:1"});
      assertThat(tab.page.locator(".diff .added")).containsText(new String[] {"shop:2"});

      tab.open("keys?key=/registry/secrets/default/db");
      tab.shows("encrypted by aesgcm v1 with first");
      assertThat(tab.button("Edit")).isDisabled();
    } finally {
      server.kill();
    }
  }
}
