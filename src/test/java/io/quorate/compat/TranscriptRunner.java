package io.quorate.compat;

import com.google.protobuf.DynamicMessage;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.GrpcMethods;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/**
 * Runs the cases of a {@link Transcript} on a new server.
 *
 * <p>A statement is the name of a method with its request in the text format of protobuf. Prefixes:
 * {@code code} prints only the status code, {@code gzip} compresses the request, {@code with K=V}
 * sends a header, {@code repeat N} repeats the call and prints the last response. <code>${i}</code>
 * is the number of the repetition with three digits, <code>${x*9}</code> a repeated text.
 *
 * <p>Other statements: {@code watch}, {@code await}, {@code drain}, {@code close} (half-close),
 * {@code cancel} and {@code fragmented} use a named stream; {@code raw} sends a {@link RawRequest};
 * {@code http GET /path}; {@code json /path {}} sends a {@link JsonCall}; {@code gone "key"} waits
 * until a key is deleted; {@code restart} and {@code kill} restart the server.
 *
 * <p>{@code login NAME PASSWORD} logs a user in, and {@code token NAME TOKEN} sets a token; both
 * make a client {@code NAME}. The prefix {@code as NAME} sends its token, and so does a stream with
 * the name {@code STREAM@NAME}. {@code each CALL} makes the call without a token and then as every
 * client, and prints a line for each. {@code expire NAME} waits until the token has expired.
 */
final class TranscriptRunner implements AutoCloseable {
  private static final long CALL_SECONDS_MAX = 20;

  /** Longer than the lifetime of the tokens in a transcript that waits for their end. */
  private static final Duration UNUSED = Duration.ofSeconds(7);

  private static final Pattern TOKEN = Pattern.compile("token=\"([^\"]+)\"");
  private static final Pattern REPEATED = Pattern.compile("\\$\\{(.+?)\\*(\\d+)}");

  private final TranscriptServer server;
  private final ResponsePrinter answers;
  private final Map<String, TranscriptWatch> streams = new TreeMap<>();
  private final Map<String, String> tokens = new LinkedHashMap<>();
  private ManagedChannel channel;

  TranscriptRunner(TranscriptServer server) {
    this.server = server;
    Map<String, String> replacements = new LinkedHashMap<>();
    replacements.put(server.clientUrl(), "$client");
    replacements.put(server.peerUrl(), "$peer");
    this.answers = new ResponsePrinter(replacements);
    this.channel = EtcdClient.channel(server.endpoint());
  }

  /** Runs a case; returns at least a line for each statement. */
  List<String> run(Transcript.Case testCase) throws Exception {
    List<String> lines = new ArrayList<>();
    for (String statement : testCase.statements()) {
      String[] words = statement.split(" ", 3);
      if (words[0].equals("repeat")) {
        lines.add(repeat(Integer.parseInt(words[1]), words[2]));
      } else {
        lines.addAll(statement(expanded(statement)));
      }
    }
    return lines;
  }

  private String repeat(int count, String statement) throws Exception {
    String last = "";
    for (int i = 0; i < count; i++) {
      String round = statement.replace("${i}", String.format("%03d", i));
      last = String.join(" | ", statement(expanded(round)));
    }
    return last;
  }

  /** The statement with each repeated text only once, which is far cheaper to parse. */
  static String withoutRepetitions(String statement) {
    return REPEATED.matcher(statement).replaceAll("$1");
  }

  /** The statement with its repeated texts. */
  private static String expanded(String statement) {
    return REPEATED
        .matcher(statement)
        .replaceAll(found ->
            Matcher.quoteReplacement(found.group(1).repeat(Integer.parseInt(found.group(2)))));
  }

  private List<String> statement(String statement) throws Exception {
    String verb = statement.split(" ", 2)[0];
    String rest = statement.substring(verb.length()).trim();
    String name = rest.split(" ", 2)[0];
    String tail = rest.substring(name.length()).trim();
    switch (verb) {
      case "watch" -> {
        stream(name).send(tail);
        return List.of();
      }
      case "await" -> {
        return stream(name).await(Integer.parseInt(tail));
      }
      case "drain" -> {
        return stream(name).drain();
      }
      case "fragmented" -> {
        return List.of("fragmented " + stream(name).sawFragment());
      }
      case "close" -> {
        stream(name).halfClose();
        return List.of();
      }
      case "cancel" -> {
        stream(name).cancel();
        return List.of();
      }
      case "raw" -> {
        return List.of(
            answers.replaceDifferences(RawRequest.parse(name, tail).send(server.clientPort())));
      }
      case "http" -> {
        return List.of(http(name, tail));
      }
      case "json" -> {
        return JsonCall.send(server.clientUrl(), rest, Duration.ofSeconds(CALL_SECONDS_MAX));
      }
      case "gone" -> {
        return List.of(awaitDeletion(rest));
      }
      case "until" -> {
        return List.of(until(name, tail));
      }
      case "login" -> {
        return List.of(login(name, tail));
      }
      case "token" -> {
        tokens.put(name, tail);
        return List.of();
      }
      case "each" -> {
        return each(rest);
      }
      case "expire" -> {
        return List.of(expire(name));
      }
      case "restart", "kill" -> {
        return List.of(restart(verb));
      }
      default -> {
        return List.of(call(statement));
      }
    }
  }

  private TranscriptWatch stream(String name) {
    return streams.computeIfAbsent(
        name,
        n -> {
          int at = n.indexOf('@');
          Metadata headers = at < 0 ? new Metadata() : tokenOf(n.substring(at + 1));
          return new TranscriptWatch(channel, headers, answers);
        });
  }

  private String login(String name, String password) throws Exception {
    String request = "name: \"" + name + "\" password: \"" + password + "\"";
    String answer = call("Authenticate " + request);
    Matcher token = TOKEN.matcher(answer);
    if (!token.find()) {
      return answer;
    }
    tokens.put(name, token.group(1));
    return "logged in";
  }

  private List<String> each(String statement) throws Exception {
    List<String> lines = new ArrayList<>();
    lines.add("nobody: " + answerTo(new Metadata(), statement));
    for (String client : tokens.keySet()) {
      lines.add(client + ": " + answerTo(tokenOf(client), statement));
    }
    return lines;
  }

  /** The response to a call, or the first one to a watch. */
  private String answerTo(Metadata headers, String statement) throws Exception {
    if (!statement.startsWith("Watch ")) {
      return call(statement, headers);
    }
    TranscriptWatch watch = new TranscriptWatch(channel, headers, answers);
    watch.send(statement.substring("Watch ".length()));
    String first = watch.await(1).get(0);
    watch.cancel();
    return first;
  }

  private Metadata tokenOf(String client) {
    String token = tokens.get(client);
    if (token == null) {
      throw new IllegalArgumentException("nobody has logged in as " + client);
    }
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    return headers;
  }

  /** Each use prolongs a token, so it is tried seldom. */
  private String expire(String client) {
    return Awaitility.await("end of the token of " + client)
        .pollDelay(UNUSED)
        .pollInterval(UNUSED)
        .until(() -> call("AuthStatus", tokenOf(client)), answer -> answer.startsWith("UNAUTH"));
  }

  private String restart(String verb) throws Exception {
    channel.shutdownNow();
    streams.clear();
    server.restart(verb.equals("kill"));
    channel = EtcdClient.channel(server.endpoint());
    return "started again";
  }

  private String awaitDeletion(String key) {
    String text = "Range count_only: true key: " + key;
    Awaitility.await("gone " + key)
        .pollInterval(Duration.ofMillis(50))
        .until(() -> !call(text).contains("count="));
    return "gone";
  }

  private String until(String code, String statement) {
    return Awaitility.await(statement)
        .pollInterval(Duration.ofMillis(20))
        .until(() -> call(statement), answer -> answer.startsWith(code));
  }

  private String http(String verb, String path) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(server.clientUrl() + path))
            .method(verb, HttpRequest.BodyPublishers.noBody())
            .timeout(Duration.ofSeconds(CALL_SECONDS_MAX))
            .version(HttpClient.Version.HTTP_1_1)
            .build();
    HttpResponse<String> response =
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    String type = response.headers().firstValue("content-type").orElse("no content-type");
    return response.statusCode() + " " + type + " " + response.body().trim();
  }

  private String call(String statement) throws Exception {
    return call(statement, new Metadata());
  }

  private String call(String statement, Metadata headers) throws Exception {
    String rest = statement;
    boolean codeOnly = false;
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS);
    while (true) {
      String[] words = rest.split(" ", 2);
      switch (words[0]) {
        case "code" -> codeOnly = true;
        case "as" -> {
          words = words[1].split(" ", 2);
          headers.merge(tokenOf(words[0]));
        }
        case "gzip" -> options = options.withCompression("gzip");
        case "with" -> {
          words = words[1].split(" ", 2);
          String[] pair = words[0].split("=", 2);
          headers.put(Metadata.Key.of(pair[0], Metadata.ASCII_STRING_MARSHALLER), pair[1]);
        }
        default -> {
          return call(words[0], words.length > 1 ? words[1] : "", options, headers, codeOnly);
        }
      }
      rest = words[1];
    }
  }

  private String call(
      String name, String request, CallOptions options, Metadata headers, boolean codeOnly)
      throws Exception {
    MethodDescriptor<DynamicMessage, DynamicMessage> method =
        GrpcMethods.exists(name) ? GrpcMethods.method(name) : GrpcMethods.unknown(name);
    List<DynamicMessage> messages = new ArrayList<>();
    CompletableFuture<Status> end = new CompletableFuture<>();
    ClientCall<DynamicMessage, DynamicMessage> call = channel.newCall(method, options);
    call.start(
        new ClientCall.Listener<DynamicMessage>() {
          @Override
          public void onMessage(DynamicMessage message) {
            messages.add(message);
            call.request(1);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            end.complete(status);
          }
        },
        headers);
    call.request(2);
    call.sendMessage(GrpcMethods.request(name, request));
    call.halfClose();
    Status status = end.get(CALL_SECONDS_MAX + 1, TimeUnit.SECONDS);
    if (codeOnly) {
      return status.getCode().toString();
    }
    if (!status.isOk()) {
      return answers.format(status);
    }
    return StreamResponsePrinter.format(name, messages, answers);
  }

  @Override
  public void close() {
    channel.shutdownNow();
    server.close();
  }
}
