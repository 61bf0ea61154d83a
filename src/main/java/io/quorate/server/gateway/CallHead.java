package io.quorate.server.gateway;

import io.quorate.server.transport.RequestHead;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The head of a gRPC call for a JSON request. Its metadata are those that etcd's gateway sends. */
final class CallHead {
  private static final String TOKEN = "authorization";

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
   */
  static RequestHead of(RequestHead head, String method) {
    return new RequestHead(true, "POST", method, name -> field(head, name), head.peer(), null);
  }

  private static @Nullable String field(RequestHead head, String name) {
    return switch (name) {
      case "content-type" -> "application/grpc";
      case TOKEN -> token(head);
      case "grpc-timeout" -> head.headers().first(name);
      case "grpcgateway-accept" -> "application/json";
      default -> head.headers().first("grpc-metadata-" + name);
    };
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
    return head.headers().first(TOKEN);
  }
}
