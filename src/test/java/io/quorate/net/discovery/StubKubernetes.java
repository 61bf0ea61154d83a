package io.quorate.net.discovery;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import com.typesafe.config.ConfigFactory;
import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TlsContext;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/**
 * A fake Kubernetes API server with TLS, and the service account files that every pod has. Like
 * Kubernetes, it refuses requests without the token.
 */
public final class StubKubernetes implements AutoCloseable {
  /** The namespace of the pods. */
  public static final String NAMESPACE = "quorate-ns";

  private static final String TOKEN = "secret";

  private final Path folder;
  private final HttpsServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Map<String, Supplier<String>> answers = new ConcurrentHashMap<>();
  private final AtomicInteger asked = new AtomicInteger();

  /** Starts the server, and writes the service account files to {@code folder}. */
  public StubKubernetes(Path folder) throws Exception {
    this.folder = Files.createDirectories(folder);
    TestAuthority authority = new TestAuthority("cluster");
    authority.writeTo(folder.resolve("ca.crt"));
    Files.writeString(folder.resolve("token"), TOKEN);
    Files.writeString(folder.resolve("namespace"), NAMESPACE);
    server = listen(authority.issue(folder.resolve("api"), "api", "127.0.0.1"));
    server.createContext("/", this::answer);
    server.setExecutor(threads);
    server.start();
  }

  /** Sets the response for {@code path}, which includes the query. Null is a refusal. */
  public void answers(String path, Supplier<String> json) {
    answers.put(path, json);
  }

  /** Passes all requests below {@code path} to {@code handler}. */
  void handles(String path, HttpHandler handler) {
    server.createContext(path, handler);
  }

  /** The settings with the {@link #properties}. */
  DiscoverySettings settings() {
    Map<String, String> all =
        pairs(properties().stream().map(each -> each.substring("-D".length())).toList());
    return DiscoverySettings.of(
        ConfigFactory.parseMap(all).withFallback(DiscoverySettings.load().config()).resolve());
  }

  /** The {@link #variables}, by name. */
  Map<String, String> environment() {
    return pairs(variables());
  }

  private static Map<String, String> pairs(List<String> assignments) {
    return assignments.stream()
        .map(each -> each.split("=", 2))
        .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
  }

  /** The number of successful requests. */
  public int asked() {
    return asked.get();
  }

  /** The system properties that locate the service account files. */
  public List<String> properties() {
    String prefix = "-Dpekko.discovery.kubernetes-api.";
    return List.of(
        prefix + "api-ca-path=" + folder.resolve("ca.crt"),
        prefix + "api-token-path=" + folder.resolve("token"),
        prefix + "pod-namespace-path=" + folder.resolve("namespace"));
  }

  /** The environment variables that locate the API. */
  public List<String> variables() {
    return List.of(
        "KUBERNETES_SERVICE_HOST=127.0.0.1",
        "KUBERNETES_SERVICE_PORT=" + server.getAddress().getPort());
  }

  private void answer(HttpExchange call) throws IOException {
    try (call) {
      String token = call.getRequestHeaders().getFirst("Authorization");
      String json = answers.getOrDefault(call.getRequestURI().toString(), () -> null).get();
      if (!("Bearer " + TOKEN).equals(token)) {
        send(call, 401, "{\"kind\":\"Status\",\"message\":\"Unauthorized\"}");
      } else if (json == null) {
        send(call, 403, "{\"kind\":\"Status\",\"message\":\"forbidden\"}");
      } else {
        asked.incrementAndGet();
        send(call, 200, json);
      }
    }
  }

  static void send(HttpExchange call, int status, String json) throws IOException {
    byte[] body = json.getBytes(StandardCharsets.UTF_8);
    call.getResponseHeaders().set("Content-Type", "application/json");
    call.sendResponseHeaders(status, body.length);
    call.getResponseBody().write(body);
  }

  private static HttpsServer listen(TlsContext.KeyFiles files) throws Exception {
    Certificate[] chain;
    try (InputStream in = Files.newInputStream(files.certificate())) {
      chain =
          CertificateFactory.getInstance("X.509")
              .generateCertificates(in)
              .toArray(Certificate[]::new);
    }
    String pem = Files.readString(files.key()).replaceAll("-----[^-]*-----|\\s", "");
    PrivateKey key =
        KeyFactory.getInstance("EC")
            .generatePrivate(new PKCS8EncodedKeySpec(Base64.getDecoder().decode(pem)));
    char[] none = {};
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, none);
    store.setKeyEntry("api", key, none, chain);
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, none);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    HttpsServer server =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(context));
    return server;
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
