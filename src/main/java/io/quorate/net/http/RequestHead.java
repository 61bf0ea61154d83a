package io.quorate.net.http;

import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * What a request says before its body.
 *
 * @param isHttp2 whether it came over HTTP/2
 * @param method the method in capitals, for instance GET
 * @param target the path and the query, as the client sent them
 * @param headers the header fields
 * @param peer the client's address and port
 * @param tls the TLS session of its connection; null without TLS
 */
public record RequestHead(
    boolean isHttp2,
    String method,
    String target,
    Headers headers,
    String peer,
    @Nullable SSLSession tls) {
  /** Looks up header fields. */
  @FunctionalInterface
  public interface Headers {
    /** The first value of a field; {@code name} is in lower case. */
    @Nullable String first(String name);
  }

  /** The path, as the client sent it, without the query. */
  public String path() {
    int query = target.indexOf('?');
    return query < 0 ? target : target.substring(0, query);
  }

  /** The path without percent-encoding; empty if that is malformed. */
  public String decodedPath() {
    try {
      return new QueryStringDecoder(target, StandardCharsets.UTF_8).path();
    } catch (IllegalArgumentException e) {
      return "";
    }
  }

  /** The host that the request names, with its port if it has one; may be empty. */
  public String host() {
    return header(isHttp2 ? ":authority" : "host");
  }

  /** The first value of a header field, or an empty string; {@code name} is in lower case. */
  public String header(String name) {
    String value = headers.first(name);
    return value == null ? "" : value;
  }
}
