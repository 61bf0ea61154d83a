package io.quorate.server.ops.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.Quorate;
import io.quorate.embedded.QuorateOptions;
import io.quorate.testkit.ArabicDigits;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Debugs one member over HTTP. */
@Tag("slow")
class DebugPagesTest {
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  @AutoClose private static Quorate quorate;

  @BeforeAll
  static void start() {
    quorate = Quorate.start(QuorateOptions.defaults().withFlags("--enable-pprof"));
  }

  private static CompletableFuture<HttpResponse<byte[]>> ask(String path) {
    URI url = quorate.member().endpoint().resolve(path);
    return HTTP.sendAsync(
        HttpRequest.newBuilder(url).build(), HttpResponse.BodyHandlers.ofByteArray());
  }

  private static String get(int status, String path) {
    HttpResponse<byte[]> response = ask(path).join();
    assertThat(response.statusCode()).as(path).isEqualTo(status);
    return new String(response.body(), StandardCharsets.UTF_8);
  }

  @Test
  @ExtendWith(ArabicDigits.class)
  void varsHaveTheNamesOfEtcd() throws Exception {
    JsonNode vars = new ObjectMapper().readTree(get(200, "/debug/vars"));
    assertThat(vars.propertyNames())
        .containsExactly("cmdline", "file_descriptor_limit", "memstats", "raft.status");
    assertThat(vars.get("cmdline").get(0).asString()).contains("java");
    assertThat(vars.get("file_descriptor_limit").asLong()).isPositive();
    assertThat(vars.get("memstats").get("HeapInuse").asLong()).isPositive();
    JsonNode raft = vars.get("raft.status");
    String member = raft.get("id").asString();
    assertThat(raft.get("raftState").asString()).isEqualTo("StateLeader");
    assertThat(raft.get("lead").asString()).isEqualTo(member);
    assertThat(raft.get("vote").asString()).isEqualTo(member);
    JsonNode progress = raft.get("progress").get(member);
    assertThat(progress.get("match").asLong()).isPositive();
    assertThat(progress.get("state").asString()).startsWith("State");
  }

  @Test
  void threadsHaveStackTracesAndLocks() {
    assertThat(get(200, "/debug/pprof/goroutine?debug=2"))
        .contains("Full thread dump", "Locked ownable synchronizers")
        .contains("at io.quorate.");
  }

  @Test
  void heapHasTheSizeOfEachClass() {
    assertThat(get(200, "/debug/pprof/heap")).contains("#instances", "java.lang.String");
    assertThat(get(200, "/debug/pprof/heap?gc=1")).contains("java.lang.String");
  }

  @Test
  void profileIsAFlightRecordingAndThereIsOneAtATime(@TempDir Path dir) throws Exception {
    CompletableFuture<HttpResponse<byte[]>> first = ask("/debug/pprof/profile?seconds=0.5");
    CompletableFuture<HttpResponse<byte[]>> second = ask("/debug/pprof/trace?seconds=0.5");
    CompletableFuture.allOf(first, second).join();
    boolean firstWins = first.join().statusCode() == 200;
    HttpResponse<byte[]> recorded = (firstWins ? first : second).join();
    HttpResponse<byte[]> refused = (firstWins ? second : first).join();
    assertThat(refused.statusCode()).isEqualTo(503);
    assertThat(new String(refused.body(), StandardCharsets.UTF_8))
        .isEqualTo("a flight recording is already running\n");
    assertThat(recorded.headers().firstValue("content-disposition").orElse("")).contains(".jfr");
    Path file = Files.write(dir.resolve("recorded.jfr"), recorded.body());
    assertThat(RecordingFile.readAllEvents(file)).isNotEmpty();
  }

  @Test
  void refusesWhatItDoesNotHave() {
    assertThat(get(400, "/debug/pprof/profile?seconds=301"))
        .isEqualTo("seconds is 301, but a recording is limited to 300\n");
    assertThat(get(404, "/debug/pprof/nothing")).isEqualTo("Unknown profile\n");
    assertThat(get(404, "/debug/requests")).isEqualTo("404 page not found\n");
  }

  @Test
  void indexNamesThePages() {
    assertThat(get(200, "/debug/pprof/")).contains("href=\"goroutine\"", "href=\"profile\"");
    assertThat(get(307, "/debug/pprof")).isEmpty();
    assertThat(get(200, "/debug/pprof/cmdline")).contains("\0");
    assertThat(get(200, "/debug/pprof/symbol")).isEqualTo("num_symbols: 0\n");
  }
}
