package io.quorate.server.bootstrap.kubernetes;

import static io.quorate.server.bootstrap.kubernetes.Helm.passed;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.platform.freeports.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.awaitility.Awaitility;

/** A real kube-apiserver on a given store, without controllers and nodes. */
final class ApiServer implements AutoCloseable {
  private static final String KUBECONFIG =
      """
      apiVersion: v1
      kind: Config
      clusters:
        - name: test
          cluster: {server: "https://127.0.0.1:%d", certificate-authority: apiserver.crt}
      users: [{name: test, user: {token: "%s"}}]
      contexts: [{name: test, context: {cluster: test, user: test}}]
      current-context: test
      """;

  private static final String DEFINITION =
      """
      ---
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata: {name: %1$s.%2$s}
      spec:
        group: %2$s
        scope: Namespaced
        names: {kind: %3$s, plural: %1$s}
        versions:
          - name: v1
            served: true
            storage: true
            schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
      """;

  private final Helm helm;
  private final String token = UUID.randomUUID().toString();
  private final int port = FreePorts.find(1).get(0);
  private final Process process;

  /** Starts the server, and makes it the cluster of {@code helm}. */
  ApiServer(Helm helm, String endpoints, String... flags)
      throws IOException, GeneralSecurityException {
    this.helm = helm;
    Path program = Helm.program("kube-apiserver");
    Path home = helm.home();
    Files.writeString(home.resolve("kubeconfig"), KUBECONFIG.formatted(port, token));
    Files.writeString(home.resolve("tokens"), token + ",admin,1,system:masters\n");
    byte[] key = KeyPairGenerator.getInstance("RSA").generateKeyPair().getPrivate().getEncoded();
    Files.writeString(
        home.resolve("accounts.key"),
        "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
            .formatted("PRIVATE KEY", Base64.getMimeEncoder().encodeToString(key)));
    List<String> command =
        new ArrayList<>(
            List.of(
                program.toString(),
                "--etcd-servers=" + endpoints,
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--secure-port=" + port,
                "--endpoint-reconciler-type=none",
                "--cert-dir=.",
                "--token-auth-file=tokens",
                "--authorization-mode=RBAC",
                // No controller creates the default account.
                "--disable-admission-plugins=ServiceAccount",
                "--service-cluster-ip-range=10.0.0.0/24",
                "--service-account-issuer=test",
                "--service-account-key-file=accounts.key",
                "--service-account-signing-key-file=accounts.key"));
    command.addAll(List.of(flags));
    process =
        new ProcessBuilder(command)
            .directory(home.toFile())
            .redirectErrorStream(true)
            .redirectOutput(home.resolve("apiserver.log").toFile())
            .start();
  }

  /** Waits for the server, and defines the kinds of cert-manager and the Prometheus operator. */
  void prepare() throws IOException {
    Awaitility.await("kube-apiserver")
        .atMost(Helm.WITHIN)
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> !process.isAlive() || helm.run("kubectl", "get", "--raw=/readyz").exit() == 0);
    assertThat(process.isAlive())
        .as(Files.readString(helm.home().resolve("apiserver.log")))
        .isTrue();
    StringBuilder all = new StringBuilder();
    for (String kind : List.of("Issuer", "Certificate", "ServiceMonitor", "PrometheusRule")) {
      String group =
          kind.matches("Issuer|Certificate") ? "cert-manager.io" : "monitoring.coreos.com";
      all.append(definition(kind, group));
    }
    Path file = Files.writeString(helm.home().resolve("definitions.yaml"), all);
    passed(helm.run("kubectl", "create", "-f", file.toString()));
    Awaitility.await("definitions")
        .atMost(Helm.WITHIN)
        .until(() ->
            helm.run("kubectl", "get", "issuers,certificates,servicemonitors,prometheusrules")
                    .exit()
                == 0);
  }

  /** A client that trusts the server's certificate. */
  HttpClient httpClient() throws IOException, GeneralSecurityException {
    KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
    trusted.load(null, null);
    try (InputStream pem = Files.newInputStream(helm.home().resolve("apiserver.crt"))) {
      for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
        trusted.setCertificateEntry("certificate-" + trusted.size(), each);
      }
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trusted);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, trust.getTrustManagers(), null);
    return HttpClient.newBuilder().sslContext(tls).build();
  }

  /** A request of the administrator. */
  HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path))
        .header("Authorization", "Bearer " + token);
  }

  /** A CustomResourceDefinition of the version v1. */
  static String definition(String kind, String group) {
    return DEFINITION.formatted(kind.toLowerCase(Locale.ROOT) + "s", group, kind);
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
