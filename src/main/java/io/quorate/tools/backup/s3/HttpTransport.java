package io.quorate.tools.backup.s3;

import io.quorate.net.x509.ReloadingFiles;
import io.quorate.tools.backup.BackupException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpResponse;

/**
 * Sends the SDK's requests with the JDK's HTTP client. The SDK's own synchronous clients block in
 * sockets that an interrupt does not wake, so that a signal could not abort an upload. Bodies are
 * small enough to be sent and received as a whole. Thread-safe.
 */
final class HttpTransport implements SdkHttpClient {
  /** The largest body of a response. */
  static final int BODY_BYTES_MAX = 32 << 20;

  private static final Duration CONNECT_MAX = Duration.ofSeconds(10);

  /** The longest time for a request and its response. */
  private static final Duration EXCHANGE_MAX = Duration.ofMinutes(2);

  /** How long an interrupted request may go on, so that the clean-up does not overtake it. */
  private static final Duration INTERRUPTED_MAX = Duration.ofSeconds(1);

  /** Headers that the HTTP client sets itself. */
  private static final Set<String> OWN_HEADERS =
      Set.of("connection", "content-length", "expect", "host");

  private static final String TUNNEL_SCHEMES = "jdk.http.auth.tunneling.disabledSchemes";

  private final Proxies proxies;
  private final Supplier<HttpClient> http;

  HttpTransport(Proxies proxies, Optional<Path> caFile) throws BackupException {
    // By default the JDK drops the password of a proxy from CONNECT.
    System.getProperties().putIfAbsent(TUNNEL_SCHEMES, "");
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT_MAX)
            .proxy(proxies);
    this.proxies = proxies;
    if (caFile.isPresent()) {
      this.http = reloading(builder, caFile.get());
    } else {
      HttpClient only = builder.build();
      this.http = () -> only;
    }
  }

  @Override
  public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
    return new ExecutableHttpRequest() {
      @Override
      public HttpExecuteResponse call() throws IOException {
        return exchange(convert(request));
      }

      @Override
      public void abort() {
        // Only the SDK's time-outs call this, and none is set.
      }
    };
  }

  @Override
  public void close() {
    // The connections end with their idle time.
  }

  private HttpRequest convert(HttpExecuteRequest request) throws IOException {
    byte[] body = new byte[0];
    if (request.contentStreamProvider().isPresent()) {
      body = request.contentStreamProvider().get().newStream().readAllBytes();
    }
    URI url = request.httpRequest().getUri();
    HttpRequest.Builder sent =
        HttpRequest.newBuilder(url)
            .method(request.httpRequest().method().name(), BodyPublishers.ofByteArray(body));
    request
        .httpRequest()
        .forEachHeader((name, values) -> {
          if (!OWN_HEADERS.contains(name.toLowerCase(Locale.ROOT))) {
            values.forEach(value -> sent.header(name, value));
          }
        });
    proxies
        .of(url)
        .map(URI::getUserInfo)
        .map(login -> Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)))
        .ifPresent(login -> sent.header("Proxy-Authorization", "Basic " + login));
    return sent.build();
  }

  private HttpExecuteResponse exchange(HttpRequest request) throws IOException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    HttpResponse<Void> response =
        await(
            http.get()
                .sendAsync(
                    request,
                    BodyHandlers.ofByteArrayConsumer(
                        chunk -> chunk.ifPresent(bytes -> append(bytes, body)))));
    return HttpExecuteResponse.builder()
        .response(
            SdkHttpResponse.builder()
                .statusCode(response.statusCode())
                .headers(response.headers().map())
                .build())
        .responseBody(AbortableInputStream.create(new ByteArrayInputStream(body.toByteArray())))
        .build();
  }

  private static void append(byte[] bytes, ByteArrayOutputStream body) {
    if (body.size() + bytes.length > BODY_BYTES_MAX) {
      throw new UncheckedIOException(
          new BackupException("the response has more than " + (BODY_BYTES_MAX >> 20) + " MiB"));
    }
    body.writeBytes(bytes);
  }

  private static <T> T await(CompletableFuture<T> response) throws IOException {
    try {
      return response.get(EXCHANGE_MAX.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      Optional<CertificateException> refusal = Failures.cause(e, CertificateException.class);
      if (refusal.isPresent()) {
        throw new BackupException(
            "the certificate of the server is not trusted (--s3-cacert names its CA): "
                + Failures.reason(refusal.get()),
            e);
      }
      throw new IOException(e.getCause());
    } catch (TimeoutException e) {
      throw new IOException("no response in " + EXCHANGE_MAX.toSeconds() + " s");
    } catch (InterruptedException e) {
      response
          .handle((result, failure) -> true)
          .completeOnTimeout(false, INTERRUPTED_MAX.toMillis(), TimeUnit.MILLISECONDS)
          .join();
      Thread.currentThread().interrupt();
      throw new BackupException("interrupted", e);
    } finally {
      response.cancel(true);
    }
  }

  /** A job may outlive the CAs that it began with, so each version of the file gets a client. */
  private static Supplier<HttpClient> reloading(HttpClient.Builder builder, Path caFile)
      throws BackupException {
    try {
      ReloadingFiles.Parser<HttpClient> parser =
          contents -> builder.sslContext(trusting(contents.get(0))).build();
      return ReloadingFiles.open(List.of(caFile), parser, (files, failure) -> {})::get;
    } catch (IOException e) {
      throw new BackupException("cannot read the CAs in " + caFile + ": " + Failures.reason(e), e);
    }
  }

  private static SSLContext trusting(String cas) throws GeneralSecurityException {
    try (InputStream in = new ByteArrayInputStream(cas.getBytes(StandardCharsets.ISO_8859_1))) {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (Certificate ca : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
        store.setCertificateEntry("ca" + store.size(), ca);
      }
      if (store.size() == 0) {
        throw new CertificateException("it has no certificate");
      }
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context;
    } catch (IOException e) {
      throw new CertificateException(e);
    }
  }
}
