package io.quorate.tools.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.WaitLimit;
import io.quorate.tools.cli.CommandException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Locale;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What a console refuses before it calls the cluster, which here is a socket that is silent. */
class GuardTest {
  private static final String HOST = "Host: 127.0.0.1";
  private static final String JSON = "Content-Type: application/json";

  private static ServerSocket silent;
  private static Console console;
  private static String token;

  @BeforeAll
  static void start() throws IOException {
    silent = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    console = startConsole("--port=0");
    token = "Authorization: Bearer " + console.token();
  }

  private static Console startConsole(String flag) {
    String endpoint = "--endpoints=127.0.0.1:" + silent.getLocalPort();
    return Console.start(endpoint, "--command-timeout=100ms", "--port=0", flag);
  }

  @AfterAll
  static void stop() throws IOException {
    console.close();
    silent.close();
  }

  private static String send(String request, String body, String... headers) throws IOException {
    try (Socket socket = new Socket(console.origin().getHost(), console.origin().getPort())) {
      socket.setSoTimeout((int) WaitLimit.MAX.toMillis());
      String head = request + " HTTP/1.1\r\nConnection: close\r\n" + String.join("\r\n", headers);
      String length = "\r\nContent-Length: " + body.getBytes(UTF_8).length + "\r\n\r\n";
      socket.getOutputStream().write((head + length + body).getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  private static void assertRefused(String response, int status, String code) {
    assertThat(response).startsWith("HTTP/1.1 " + status).contains("\"code\":\"" + code + "\"");
  }

  /** The HTTP server of newer JDK updates refuses such a request before the console sees it. */
  private static void assertInvalidHost(String response) {
    assertThat(response)
        .satisfiesAnyOf(
            byConsole -> assertRefused(byConsole, 403, "host"),
            byJdk -> assertThat(byJdk).startsWith("HTTP/1.1 400").contains("Host header"));
  }

  @Test
  void wantsTheTokenInItsHeader() throws IOException {
    String secret = console.token();
    assertThat(send("GET /api/session", "", HOST, token)).startsWith("HTTP/1.1 200");
    assertRefused(send("GET /api/session", "", HOST), 401, "token");
    assertRefused(send("GET /api/watch", "", HOST, "Authorization: Bearer "), 401, "token");
    assertRefused(send("GET /api/session", "", HOST, token + "x"), 401, "token");
    assertRefused(send("GET /api/session?token=" + secret, "", HOST), 401, "token");
    assertRefused(send("GET /api/session", "", HOST, "Cookie: token=" + secret), 401, "token");
    assertRefused(send("POST /api/login", "{}", HOST, JSON), 401, "token");
    try (Console other = startConsole("--allow-writes")) {
      String foreign = "Authorization: Bearer " + other.token();
      assertRefused(send("GET /api/session", "", HOST, foreign), 401, "token");
    }
    assertThat(console.url().getFragment()).matches("token=[\\w-]{43}");
  }

  @Test
  void refusesForeignHostsEvenWithTheToken() throws IOException {
    for (String host : new String[] {"a.example", "127.0.0.1.example:80", "localhost.test", ""}) {
      assertRefused(send("GET /api/session", "", "Host: " + host, token), 403, "host");
      assertRefused(send("GET /", "", "Host: " + host), 403, "host");
    }
    assertInvalidHost(send("GET /api/session", "", token));
    assertInvalidHost(send("GET /api/session", "", HOST, "Host: a.example", token));
    assertThat(send("GET /favicon.ico", "", "Host: localhost:8080")).startsWith("HTTP/1.1 204");
  }

  @Test
  void refusesForeignOriginsEvenWithTheToken() throws IOException {
    for (String origin : new String[] {"http://a.example", "http://127.0.0.1:1", "null"}) {
      assertRefused(send("GET /api/session", "", HOST, token, "Origin: " + origin), 403, "origin");
      String preflight = send("OPTIONS /api/put", "", HOST, "Origin: " + origin);
      assertRefused(preflight, 403, "origin");
      assertThat(preflight).doesNotContainIgnoringCase("access-control-");
    }
    assertThat(send("GET /favicon.ico", "", HOST, "Origin: http://127.0.0.1"))
        .startsWith("HTTP/1.1 204");
  }

  @Test
  void protectsEveryResponse() throws IOException {
    for (String request : new String[] {"GET /", "GET /api/session", "HEAD /"}) {
      assertThat(send(request, "", HOST).toLowerCase(Locale.ROOT))
          .contains("default-src 'none'; script-src 'self';", "frame-ancestors 'none'")
          .contains("x-content-type-options: nosniff", "cache-control: no-store")
          .doesNotContain("set-cookie", "access-control-");
    }
  }

  @Test
  void servesTheLibrariesAndNoOtherResource() throws IOException {
    assertThat(send("GET /lib/preact.js", "", HOST)).contains("text/javascript", "export");
    assertThat(send("GET /lib/uplot.js", "", HOST)).contains("text/javascript", "uPlot");
    assertThat(send("GET /lib/uplot.css", "", HOST)).contains("text/css", ".uplot");
    for (String path :
        new String[] {"/Guard.class", "/../console/app.js", "/%2e%2e/console/app.js", "/no.js"}) {
      assertRefused(send("GET " + path, "", HOST), 404, "no_route");
    }
  }

  @Test
  void refusesEveryWriteWithoutTheFlag() throws IOException {
    for (String route : "put delete restore compact defragment move-leader disarm".split(" ")) {
      assertRefused(send("POST /api/" + route, "{}", HOST, token, JSON), 403, "read_only");
      assertRefused(send("GET /api/" + route, "", HOST, token), 405, "method");
    }
    assertRefused(send("GET /api/login?user=a&password=b", "", HOST, token), 405, "method");
  }

  @Test
  void refusesMalformedRequests() throws IOException {
    for (String query :
        new String[] {"", "key=*", "key=YQ&key=Yg", "key=YQ&revision=-1", "key=YQ&revision=1e3"}) {
      assertRefused(send("GET /api/value?" + query, "", HOST, token), 400, "bad_request");
    }
    for (String body :
        new String[] {
          "",
          "[]",
          "{\"user\":1}",
          "{\"password\":hunter2}",
          "{\"user\":\"a\",\"password\":\"\\ud800\"}"
        }) {
      String response = send("POST /api/login", body, HOST, token, JSON);
      assertRefused(response, 400, "bad_request");
      assertThat(response).doesNotContain("hunter2");
    }
    assertRefused(
        send("POST /api/login", "{}", HOST, token, "Content-Type: text/plain"), 415, "media_type");
    assertRefused(
        send("POST /api/login", " ".repeat((8 << 20) + 1), HOST, token, JSON), 413, "too_large");
  }

  @Test
  void reportsAClusterThatDoesNotRespond() throws IOException {
    assertRefused(send("GET /api/tree", "", HOST, token), 200, "unavailable");
    assertThat(send("GET /api/overview", "", HOST, token))
        .contains("\"problem\":{\"code\":\"unavailable\"", "\"members\":[]");
  }

  @Test
  void listensOnlyOnLoopbackAndOnTheGivenPort() {
    for (String address : new String[] {"0.0.0.0", "::", "a.example", "127.0.0.1:80", ""}) {
      assertThatThrownBy(() -> startConsole("--listen=" + address))
          .isInstanceOf(CommandException.class)
          .hasMessageContaining("loopback");
    }
    assertThatThrownBy(() -> startConsole("--port=" + silent.getLocalPort()))
        .hasMessageStartingWith("cannot listen on 127.0.0.1:");
    assertThatThrownBy(() -> startConsole("--port=65536")).hasMessageContaining("between");
  }
}
