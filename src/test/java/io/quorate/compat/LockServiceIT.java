package io.quorate.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.client.Interval;
import io.quorate.client.recipe.Mutex;
import io.quorate.client.recipe.Mutex.Held;
import io.quorate.testkit.Product;
import io.quorate.testkit.SingleServerFixture;
import io.quorate.testkit.Stages;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The lock and election services, in one queue with clients that bring their own recipes. */
@Tag("etcd")
class LockServiceIT extends SingleServerFixture {
  private static final Duration TTL = Duration.ofSeconds(60);
  private static final Pattern KEY = Pattern.compile("\"key\":\"([^\"]+)\"");
  private static final Pattern LEADER = Pattern.compile("\"leader\":(\\{[^}]*})");
  private static final Pattern VALUE = Pattern.compile("\"value\":\"([^\"]+)\"");

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  private static HttpRequest request(String path, String body) {
    return HttpRequest.newBuilder(URI.create(server.clientUrl() + path))
        .POST(HttpRequest.BodyPublishers.ofString(body))
        .version(HttpClient.Version.HTTP_1_1)
        .build();
  }

  /** Calls the service by JSON. A cancelled future closes the connection. */
  private static CompletableFuture<HttpResponse<String>> call(String path, String body) {
    return HttpClient.newHttpClient()
        .sendAsync(request(path, body), HttpResponse.BodyHandlers.ofString());
  }

  private static CompletableFuture<HttpResponse<String>> lock(String name) {
    return call("/v3/lock/lock", "{\"name\":\"" + base64(name) + "\"}");
  }

  private static void awaitKeys(String name, long count) {
    await().until(() -> Stages.get(client.count(Interval.prefix(name + "/"))) == count);
  }

  private static String key(CompletionStage<HttpResponse<String>> response) {
    return group(KEY, Stages.get(response).body());
  }

  private static void unlock(String key) {
    assertThat(Stages.get(call("/v3/lock/unlock", "{\"key\":\"" + key + "\"}")).statusCode())
        .isEqualTo(200);
  }

  @ParameterizedTest
  @EnumSource
  void waitsInOneQueueWithOtherClients(Product product) throws Exception {
    List<String> ctl = new ArrayList<>(product.tool("ctl"));
    ctl.addAll(List.of("--endpoints=" + server.endpoint(), "--dial-timeout=1m"));
    ctl.addAll(List.of("--command-timeout=1m", "lock", "mixed", "true"));
    String first = key(lock("mixed"));
    CompletionStage<Held> second = Mutex.of(client, "mixed", TTL).acquire();
    awaitKeys("mixed", 2);
    CompletableFuture<HttpResponse<String>> third = lock("mixed");
    awaitKeys("mixed", 3);
    Process fourth =
        new ProcessBuilder(ctl)
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("ctl.txt").toFile())
            .start();
    awaitKeys("mixed", 4);
    assertThat(second.toCompletableFuture()).isNotDone();
    unlock(first);
    Held held = Stages.get(second);
    assertThat(third).isNotDone();
    Stages.get(held.release());
    String key = key(third);
    assertThat(fourth.isAlive()).isTrue();
    unlock(key);
    assertThat(fourth.waitFor(WaitLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
    assertThat(fourth.exitValue()).isZero();
    awaitKeys("mixed", 0);
  }

  @Test
  void clientThatGivesUpLeavesNoKey() {
    String holder = key(lock("left"));
    CompletableFuture<HttpResponse<String>> waiting = lock("left");
    awaitKeys("left", 2);
    waiting.cancel(true);
    awaitKeys("left", 1);
    unlock(holder);
    awaitKeys("left", 0);
  }

  @Test
  void observerSeesEachLeaderAndWhatItProclaims() {
    String name = "\"name\":\"" + base64("e") + "\"";
    CompletableFuture<HttpResponse<Stream<String>>> observed =
        HttpClient.newHttpClient()
            .sendAsync(
                request("/v3/election/observe", "{" + name + "}"),
                HttpResponse.BodyHandlers.ofLines());
    String leader = leader(campaign(name, "1"));
    CompletableFuture<HttpResponse<String>> next = campaign(name, "3");
    awaitKeys("e", 2);
    assertThat(next).isNotDone();
    try (Stream<String> lines = Stages.get(observed).body()) {
      Iterator<String> values = lines.map(LockServiceIT::value).iterator();
      assertThat(values.next()).isEqualTo("1");
      String proclaim = "{\"leader\":" + leader + ",\"value\":\"" + base64("2") + "\"}";
      assertThat(Stages.get(call("/v3/election/proclaim", proclaim)).statusCode()).isEqualTo(200);
      assertThat(values.next()).isEqualTo("2");
      String resign = "{\"leader\":" + leader + "}";
      assertThat(Stages.get(call("/v3/election/resign", resign)).statusCode()).isEqualTo(200);
      assertThat(values.next()).isEqualTo("3");
      assertThat(Stages.get(next).statusCode()).isEqualTo(200);
    }
  }

  private static CompletableFuture<HttpResponse<String>> campaign(String name, String value) {
    return call("/v3/election/campaign", "{" + name + ",\"value\":\"" + base64(value) + "\"}");
  }

  private static String leader(CompletionStage<HttpResponse<String>> response) {
    return group(LEADER, Stages.get(response).body());
  }

  private static String value(String line) {
    byte[] value = Base64.getDecoder().decode(group(VALUE, line));
    return new String(value, StandardCharsets.UTF_8);
  }

  private static String group(Pattern pattern, String text) {
    Matcher found = pattern.matcher(text);
    assertThat(found.find()).as(text).isTrue();
    return found.group(1);
  }
}
