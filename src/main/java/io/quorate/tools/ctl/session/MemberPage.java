package io.quorate.tools.ctl.session;

import io.quorate.client.wire.ClientTls;
import io.quorate.client.wire.Endpoint;
import io.quorate.client.wire.TlsFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.HttpsURLConnection;

/** Reads what a member serves over HTTP on its client port, such as its metrics. */
public final class MemberPage {
  private static final int WITHIN_MILLIS = 5_000;
  private static final int PAGE_BYTES_MAX = 16 << 20;
  private static final int BUFFER_BYTES = 16 << 10;

  private MemberPage() {}

  /** Reads the page at {@code path}. Like the gRPC calls, it uses no proxy and no redirect. */
  public static String read(TlsFiles tls, Endpoint member, String path) throws IOException {
    if (member.isUnix()) {
      throw new IOException("it is a Unix socket");
    }
    // Unlike java.net.http, this takes a host name with an underscore.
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
      return text(connection.getInputStream());
    } finally {
      connection.disconnect();
    }
  }

  private static String text(InputStream in) throws IOException {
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
