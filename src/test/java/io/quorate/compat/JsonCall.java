package io.quorate.compat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A call to the JSON gateway, printed so that the responses of two servers can be compared. */
final class JsonCall {
  /** Go's protojson writes it in some programs and not in others, so that nobody relies on it. */
  private static final String SPACE_AFTER_COMMA = "(?<=[\\]}\"0-9e]), (?=[\"{])";

  /** Differences between servers, and what stands for them. */
  private static final Map<String, String> REPLACEMENTS =
      Map.of(
          "proto:\u00a0",
          "proto: ",
          "\"header\":\\{\"cluster_id\":\"\\d+\",\"member_id\":\"\\d+\",\"revision\":\"(\\d+)\","
              + "\"raft_term\":\"\\d+\"}",
          "\"header\":$1",
          "\"(dbSize|dbSizeInUse|leader|raftIndex|raftTerm|raftAppliedIndex|hash|member_?ID)\":"
              + "(\"?)\\d+\"?",
          "\"$1\":$2*$2");

  private JsonCall() {}

  /**
   * Sends a request, and prints the status, the headers that matter, and the body.
   *
   * @param text the path and the body, perhaps after {@code lines=N}, which reads so many lines of
   *     a stream and then cancels it, {@code textless}, which leaves out the text of an error, or
   *     {@code get}
   */
  static List<String> send(String server, String text, Duration timeout)
      throws IOException, InterruptedException {
    String[] words = text.split(" ", 2);
    int lines = Integer.MAX_VALUE;
    String verb = "POST";
    UnaryOperator<String> shown = UnaryOperator.identity();
    while (!words[0].startsWith("/")) {
      if (words[0].startsWith("lines=")) {
        lines = Integer.parseInt(words[0].substring("lines=".length()));
      } else if (words[0].equals("textless")) {
        shown = line -> line.replaceFirst(",\"message\":\".+\"}$", "}");
      } else {
        verb = words[0];
      }
      words = words[1].split(" ", 2);
    }
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(server + words[0]))
            .method(verb, HttpRequest.BodyPublishers.ofString(words.length > 1 ? words[1] : ""))
            .version(HttpClient.Version.HTTP_1_1)
            .timeout(timeout)
            .build();
    HttpResponse<Stream<String>> response =
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofLines());
    String head =
        response.statusCode()
            + " "
            + response.headers().firstValue("content-type").orElse("no type")
            + response.headers().firstValue("www-authenticate").map(" "::concat).orElse("");
    try (Stream<String> body = response.body()) {
      return Stream.concat(
              Stream.of(head),
              body.filter(line -> !line.isBlank())
                  .map(JsonCall::comparable)
                  .map(shown)
                  .limit(lines))
          .toList();
    }
  }

  private static String comparable(String line) {
    String text = line.replaceAll(SPACE_AFTER_COMMA, ",");
    for (Map.Entry<String, String> replacement : REPLACEMENTS.entrySet()) {
      text = text.replaceAll(replacement.getKey(), replacement.getValue());
    }
    return text;
  }
}
