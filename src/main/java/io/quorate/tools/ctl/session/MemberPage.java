package io.quorate.tools.ctl.session;

import io.quorate.client.wire.ClientTls;
import io.quorate.client.wire.Endpoint;
import io.quorate.client.wire.TlsFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * What a member serves over HTTP on its client port, such as its metrics.
 *
 * @param text the body
 * @param dateMillis the {@code Date} header, since 1970; 0 if there is none
 */
public record MemberPage(String text, long dateMillis) {
  private static final int WITHIN_MILLIS = 5_000;
  private static final int PAGE_BYTES_MAX = 16 << 20;
  private static final int BUFFER_BYTES = 16 << 10;

  /** Reads the text of the page at {@code path}. */
  public static String read(TlsFiles tls, Endpoint member, String path) throws IOException {
    return fetch(tls, member, path).text();
  }

  /** Reads the page at {@code path}. Like the gRPC calls, it uses no proxy and no redirect. */
  public static MemberPage fetch(TlsFiles tls, Endpoint member, String path) throws IOException {
    if (member.isUnix()) {
      throw new IOException("it is a Unix socket");
    }
    // Unlike URI and java.net.http, this takes a host name with an underscore.
    @SuppressWarnings("deprecation")
    URL url = new URL(member.isTls() ? "https" : "http", member.host(), member.port(), path);
    HttpURLConnection connection = (HttpURLConnection) url.openConnection(Proxy.NO_PROXY);
    connection.setConnectTimeout(WITHIN_MILLIS);
    connection.setReadTimeout(WITHIN_MILLIS);
    connection.setInstanceFollowRedirects(false);
    connection.setRequestProperty("Connection", "close");
    if (connection instanceof HttpsURLConnection https) {
      https.setSSLSocketFactory(
          new ClientTls(tls.settings()).context(member.host()).getSocketFactory());
    }
    try {
      if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) {
        throw new IOException("HTTP status " + connection.getResponseCode());
      }
      return new MemberPage(body(connection.getInputStream()), connection.getDate());
    } finally {
      connection.disconnect();
    }
  }

  /**
   * The chain that a member shows in a TLS handshake; empty without TLS. It is not verified, so
   * that an expired one is returned, too. Nothing is sent over that connection.
   */
  public static List<X509Certificate> certificates(TlsFiles tls, Endpoint member)
      throws IOException {
    if (!member.isTls() || member.isUnix()) {
      return List.of();
    }
    TlsFiles any = new TlsFiles(Optional.empty(), tls.identity(), tls.serverName(), false);
    SSLSocketFactory sockets =
        new ClientTls(any.settings()).context(member.host()).getSocketFactory();
    try (Socket plain = new Socket(Proxy.NO_PROXY)) {
      plain.connect(new InetSocketAddress(member.host(), member.port()), WITHIN_MILLIS);
      plain.setSoTimeout(WITHIN_MILLIS);
      try (SSLSocket socket =
          (SSLSocket) sockets.createSocket(plain, member.host(), member.port(), true)) {
        return Stream.of(socket.getSession().getPeerCertificates())
            .map(X509Certificate.class::cast)
            .toList();
      }
    }
  }

  private static String body(InputStream in) throws IOException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WITHIN_MILLIS);
    ByteArrayOutputStream page = new ByteArrayOutputStream();
    byte[] buffer = new byte[BUFFER_BYTES];
    for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
      page.write(buffer, 0, count);
      if (page.size() > PAGE_BYTES_MAX || System.nanoTime() - deadline > 0) {
        throw new IOException("the page is too large or too slow");
      }
    }
    return page.toString(StandardCharsets.UTF_8);
  }
}
