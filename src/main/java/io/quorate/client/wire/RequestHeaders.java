package io.quorate.client.wire;

import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The request headers for one endpoint, cached for each method and auth token. Not thread-safe.
 * Source: "Request-Headers" in the gRPC protocol over HTTP/2.
 */
final class RequestHeaders {
  private static final AsciiString POST = AsciiString.cached("POST");

  private final AsciiString scheme;
  private final AsciiString authority;
  private final String userAgent;
  private final Map<String, Http2Headers> cached = new HashMap<>();
  private @Nullable String token;

  RequestHeaders(Endpoint endpoint, String userAgent) {
    this.userAgent = userAgent;
    this.scheme = AsciiString.of(endpoint.isTls() ? "https" : "http");
    this.authority = AsciiString.of(endpoint.authority());
  }

  Http2Headers of(RpcMethod<?, ?> method, @Nullable String authToken) {
    if (!Objects.equals(token, authToken)) {
      token = authToken;
      cached.clear();
    }
    if (!method.metadata().isEmpty()) {
      return make(method);
    }
    Http2Headers known = cached.get(method.name());
    if (known == null) {
      known = make(method);
      cached.put(method.name(), known);
    }
    return known;
  }

  private Http2Headers make(RpcMethod<?, ?> method) {
    List<String> more =
        new ArrayList<>(
            List.of("content-type", "application/grpc", "te", "trailers", "user-agent", userAgent));
    more.addAll(method.metadata());
    if (token != null && !token.equals(AuthTokens.NONE)) {
      more.addAll(List.of("token", token));
    }
    return ReadOnlyHttp2Headers.clientHeaders(
        false,
        POST,
        AsciiString.of("/" + method.name()),
        scheme,
        authority,
        more.stream().map(AsciiString::of).toArray(AsciiString[]::new));
  }
}
