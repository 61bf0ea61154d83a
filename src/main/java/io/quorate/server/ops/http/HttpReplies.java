package io.quorate.server.ops.http;

import io.quorate.net.grpc.HttpRoutes.Reply;
import io.quorate.net.grpc.HttpRoutes.Request;
import io.quorate.platform.threads.Failures;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Sends responses with the headers and texts of Go's {@code net/http}, which etcd uses. Stateless.
 */
final class HttpReplies {
  static final String JSON = "application/json";
  static final String TEXT = "text/plain; charset=utf-8";
  static final int OK = 200;
  static final int UNAVAILABLE = 503;
  private static final int METHOD_NOT_ALLOWED = 405;
  private static final String SNIFF = "X-Content-Type-Options";
  private static final Map<String, String> NO_SNIFF = Map.of(SNIFF, "nosniff");

  private HttpReplies() {}

  /** Runs {@code answer} if {@code call} is a GET, and refuses it otherwise. */
  static void get(Request call, Reply reply, Runnable answer) {
    if (call.method().equals("GET")) {
      answer.run();
    } else {
      reply.send(
          METHOD_NOT_ALLOWED,
          TEXT,
          Map.of("Allow", "GET", SNIFF, "nosniff"),
          utf8("Method Not Allowed\n"));
    }
  }

  /** Sends {@code body} with status 200. */
  static void send(Reply reply, String type, String body) {
    send(reply, type, Map.of(), body);
  }

  /** Sends {@code body} with status 200 and more headers. */
  static void send(Reply reply, String type, Map<String, String> headers, String body) {
    reply.send(OK, type, headers, utf8(body));
  }

  /** Sends plain text with status 200, and forbids browsers to guess another type. */
  static void text(Reply reply, String body) {
    reply.send(OK, TEXT, NO_SNIFF, utf8(body));
  }

  /** Sends plain text with status 503, and appends a line feed as Go does. */
  static void unavailable(Reply reply, String body) {
    error(reply, UNAVAILABLE, body);
  }

  /** Sends plain text with an error's status, and appends a line feed as Go does. */
  static void error(Reply reply, int status, String body) {
    reply.send(status, TEXT, NO_SNIFF, utf8(body + "\n"));
  }

  /** Sends the result of {@code stage} by {@code answer}, or the reason why it failed. */
  static <T> void answer(Reply reply, CompletionStage<T> stage, Consumer<T> answer) {
    stage.whenCompleteAsync(
        (result, failure) -> {
          if (failure == null) {
            answer.accept(result);
          } else if (Failures.unwrap(failure) instanceof Error error) {
            throw error;
          } else {
            unavailable(reply, String.valueOf(Failures.unwrap(failure).getMessage()));
          }
        },
        reply.guard());
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
