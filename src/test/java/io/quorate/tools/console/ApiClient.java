package io.quorate.tools.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.Bytes;
import io.quorate.base.WaitLimit;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A console, and the requests that its page would make. */
final class ApiClient implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  final Console console;

  /** Server-sent events. */
  static final class Events implements AutoCloseable {
    private final HttpURLConnection connection;
    private final BufferedReader lines;

    private Events(HttpURLConnection connection) throws IOException {
      this.connection = connection;
      this.lines = new BufferedReader(new InputStreamReader(connection.getInputStream(), UTF_8));
    }

    /** The data of the next event, which must have this name. */
    JsonNode next(String name) throws IOException {
      long deadline = System.nanoTime() + WaitLimit.MAX.toNanos();
      String line = lines.readLine();
      while ((line.isEmpty() || line.startsWith(":")) && System.nanoTime() < deadline) {
        line = lines.readLine();
      }
      assertThat(line).isEqualTo("event: " + name);
      return JSON.readTree(lines.readLine().substring("data: ".length()));
    }

    @Override
    public void close() {
      connection.disconnect();
    }
  }

  ApiClient(String endpoints, String... flags) {
    Stream<String> usual =
        Stream.of(
            "--endpoints=" + endpoints,
            "--port=0",
            "--command-timeout=" + WaitLimit.MAX.toSeconds() + "s");
    console = Console.start(Stream.concat(usual, Stream.of(flags)).toArray(String[]::new));
  }

  static String b64(String key) {
    return b64(Bytes.utf8(key));
  }

  static String b64(Bytes key) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(key.toArray());
  }

  /** The texts at {@code pointer} within each element of an array. */
  static List<String> texts(JsonNode array, String pointer) {
    return array.valueStream().map(each -> each.at(pointer).asString()).toList();
  }

  /** The code of the error; empty for a success. */
  static String error(JsonNode response) {
    return response.at("/error/code").asString();
  }

  /** Reads a route with names and values in turn. */
  JsonNode get(String route, Object... parameters) {
    try {
      return read(open(route + query(parameters)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  JsonNode post(String route, Object... parameters) {
    try {
      HttpURLConnection connection = open(route);
      connection.setRequestProperty("Content-Type", "application/json");
      connection.setDoOutput(true);
      JSON.writeValue(connection.getOutputStream(), pairs(parameters));
      return read(connection);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Events watch(Object... parameters) throws IOException {
    return new Events(open("watch" + query(parameters)));
  }

  /** Waits for an overview that satisfies a condition. */
  JsonNode overview(Predicate<JsonNode> condition) {
    return await().until(() -> get("overview"), condition);
  }

  private HttpURLConnection open(String target) throws IOException {
    URI uri = URI.create(console.origin() + "/api/" + target);
    HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
    connection.setReadTimeout((int) (2 * WaitLimit.MAX.toMillis()));
    connection.setRequestProperty("Authorization", "Bearer " + console.token());
    return connection;
  }

  private static JsonNode read(HttpURLConnection connection) throws IOException {
    assertThat(connection.getResponseCode()).as("no status that a browser logs").isEqualTo(200);
    try (InputStream body = connection.getInputStream()) {
      return JSON.readTree(body);
    }
  }

  private static String query(Object... parameters) {
    List<String> parts = new ArrayList<>();
    pairs(parameters).forEach((name, value) -> parts.add(name + "=" + value));
    return "?" + String.join("&", parts);
  }

  private static Map<String, String> pairs(Object... parameters) {
    Map<String, String> pairs = new LinkedHashMap<>();
    for (int at = 0; at < parameters.length; at += 2) {
      Object value = parameters[at + 1];
      pairs.put((String) parameters[at], value instanceof JsonNode n ? n.asString() : "" + value);
    }
    return pairs;
  }

  @Override
  public void close() {
    console.close();
  }
}
