package io.quorate.server.gateway;

import io.quorate.base.EtcdError.Code;
import io.quorate.base.EtcdException;
import io.quorate.net.http.RequestHead;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The head of a gRPC call for a JSON request. Its metadata are those that etcd's gateway sends. */
final class CallHead {
  private static final String TOKEN = "authorization";
  private static final String METADATA = "grpc-metadata-";
  private static final String TIMEOUT = "grpc-timeout";
  private static final long TIMEOUT_COUNT_MAX = 99_999_999;

  private static final Map<Character, TimeUnit> UNITS =
      Map.of(
          'H', TimeUnit.HOURS,
          'M', TimeUnit.MINUTES,
          'S', TimeUnit.SECONDS,
          'm', TimeUnit.MILLISECONDS,
          'u', TimeUnit.MICROSECONDS,
          'n', TimeUnit.NANOSECONDS);

  /** How a script in a browser sends a token when it opens a web socket. */
  private static final Pattern TOKEN_PROTOCOL = Pattern.compile("Bearer, *(.+)");

  private static final Pattern TOKEN_COOKIE = Pattern.compile("(?:^|; *)token=([^;]*)");

  private CallHead() {}

  /** Whether the request opens a web socket, which all methods accept. */
  static boolean isWebSocket(RequestHead head) {
    return !head.header("sec-websocket-key").isEmpty();
  }

  /**
   * The head of a call of {@code method}. It has no TLS session: as in etcd, the certificate of a
   * JSON request is no login (CVE-2018-16886).
   *
   * @throws EtcdException INVALID_ARGUMENT if its time-out is malformed
   */
  static RequestHead of(RequestHead head, String method) {
    String timeout = timeout(head.header(TIMEOUT));
    return new RequestHead(
        true,
        "POST",
        method,
        name -> name.equals(TIMEOUT) ? timeout : field(head, name),
        head.peer(),
        null);
  }

  private static @Nullable String field(RequestHead head, String name) {
    return switch (name) {
      case "content-type" -> "application/grpc";
      case TOKEN -> token(head);
      case "grpcgateway-accept" -> "application/json";
      // These belong to the transport of a call, not to its metadata.
      case "grpc-encoding", "te", "user-agent" -> null;
      default -> head.headers().first(METADATA + name);
    };
  }

  /** The gateway takes any 64-bit number, and 0 for no time-out; gRPC takes eight digits. */
  private static @Nullable String timeout(String text) {
    if (text.isEmpty()) {
      return null;
    }
    int last = text.length() - 1;
    TimeUnit unit = UNITS.get(text.charAt(last));
    long count;
    try {
      count = Long.parseLong(text.substring(0, last));
    } catch (NumberFormatException e) {
      throw invalidTimeout(text);
    }
    if (unit == null) {
      throw invalidTimeout(text);
    }
    if (count <= 0) {
      return count == 0 ? null : "0n";
    }
    if (count <= TIMEOUT_COUNT_MAX) {
      return Long.toString(count) + text.charAt(last);
    }
    long millis = unit.toMillis(count);
    return millis <= TIMEOUT_COUNT_MAX
        ? millis + "m"
        : Math.min(unit.toSeconds(count), TIMEOUT_COUNT_MAX) + "S";
  }

  private static EtcdException invalidTimeout(String text) {
    return new EtcdException(Code.INVALID_ARGUMENT, "invalid grpc-timeout: " + text);
  }

  private static @Nullable String token(RequestHead head) {
    if (isWebSocket(head)) {
      Matcher protocol = TOKEN_PROTOCOL.matcher(head.header("sec-websocket-protocol"));
      Matcher cookie = TOKEN_COOKIE.matcher(head.header("cookie"));
      if (cookie.find()) {
        return "Bearer " + cookie.group(1);
      }
      if (protocol.matches()) {
        return "Bearer " + protocol.group(1);
      }
    }
    String token = head.headers().first(TOKEN);
    return token == null ? head.headers().first(METADATA + TOKEN) : token;
  }
}
