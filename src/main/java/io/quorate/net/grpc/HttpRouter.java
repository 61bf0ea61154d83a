package io.quorate.net.grpc;

import io.netty.handler.codec.http.QueryStringDecoder;
import io.quorate.base.SafeText;
import io.quorate.net.http.BodyPart;
import io.quorate.net.http.ForwardingResponder;
import io.quorate.net.http.HeaderFields;
import io.quorate.net.http.HttpHandler;
import io.quorate.net.http.RequestHead;
import io.quorate.net.http.RequestReader;
import io.quorate.net.http.Responder;
import io.quorate.net.http.ResponseBody;
import io.quorate.platform.heap.HeapUse;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.threads.ConnectionGuard;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The router that dispatches plain HTTP requests to the handlers of {@link HttpRoutes}. */
final class HttpRouter {
  private static final Logger LOG = FieldLogger.of(HttpRouter.class);
  private static final String TEXT = "text/plain; charset=utf-8";

  private static final Map<String, String> NO_SNIFF = Map.of("x-content-type-options", "nosniff");

  private static final Pattern HOST_AND_PORT = Pattern.compile("(?:\\[([^]]*)]|([^:\\[]*)):[^:]*");

  /** The date format of HTTP (RFC 9110, section 5.6.7). */
  private static final DateTimeFormatter IMF_FIXDATE =
      DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
          .withZone(ZoneOffset.UTC);

  private static final int PARAMETERS_MAX = 1024;

  /** How much of a host is quoted in the log or in a refusal. */
  private static final int QUOTED_CHARS_MAX = 256;

  private record RoutedRequest(RequestHead head, QueryStringDecoder target)
      implements HttpRoutes.Request {
    @Override
    public String method() {
      return head.method();
    }

    @Override
    public @Nullable String query(String name) {
      List<String> all = queryAll(name);
      return all.isEmpty() ? null : all.get(0);
    }

    @Override
    public List<String> queryAll(String name) {
      return Arrays.stream(target.rawQuery().split("&", PARAMETERS_MAX))
          .flatMap(pair -> values(pair, name).stream())
          .toList();
    }

    /** As in etcd, a malformed pair is ignored. */
    private static List<String> values(String pair, String name) {
      try {
        return new QueryStringDecoder(pair, false).parameters().getOrDefault(name, List.of());
      } catch (IllegalArgumentException e) {
        return List.of();
      }
    }
  }

  private static final class RoutedReply implements HttpRoutes.Reply {
    private final Responder exchange;
    private final Map<String, String> crossOrigin;
    private volatile Runnable release = () -> {};

    /**
     * @param crossOrigin what the response tells browsers
     */
    RoutedReply(Responder exchange, Map<String, String> crossOrigin) {
      this.exchange = exchange;
      this.crossOrigin = crossOrigin;
    }

    /** Counts the request until its route has answered, even if the client leaves. */
    void claim() {
      release = exchange.memory().claim(HeapUse.CALLS)::close;
    }

    @Override
    public void send(int status, String contentType, Map<String, String> headers, byte[] body) {
      release.run();
      if (!exchange.memory().reserve(body.length)) {
        send(503, TEXT, utf8("too many unread responses\n"));
        return;
      }
      exchange.respond(
          head(status, contentType, headers),
          body.length == 0 ? null : FramedMessage.raw(body),
          null);
    }

    @Override
    public ConnectionGuard guard() {
      return exchange.guard();
    }

    private HeaderFields head(int status, String type, Map<String, String> more) {
      Map<String, String> fields = new LinkedHashMap<>(crossOrigin);
      more.forEach((name, value) -> fields.put(name.toLowerCase(Locale.ROOT), value));
      if (!type.isEmpty()) {
        fields.put("content-type", type);
      }
      fields.put("date", IMF_FIXDATE.format(Instant.now()));
      return HeaderFields.response(status, fields);
    }
  }

  /**
   * Drops the body, which no route needs, and passes the request on at its end: if the server
   * answered while the client still writes, the client would not see the response.
   */
  private final class BodyReader implements RequestReader {
    private final RequestHead head;
    private final RoutedReply reply;
    private final @Nullable String refusedHost;
    private long bodyBytes;

    /**
     * @param refusedHost the host that the request names, if it is refused for it
     */
    BodyReader(RequestHead head, RoutedReply reply, @Nullable String refusedHost) {
      this.head = head;
      this.reply = reply;
      this.refusedHost = refusedHost;
    }

    @Override
    public void onData(byte[] array, int offset, int length) {
      bodyBytes += length;
    }

    @Override
    public void onEnd() {
      if (refusedHost != null) {
        reply.send(
            421,
            TEXT,
            NO_SNIFF,
            utf8("host " + refusedHost + " is not in --host-whitelist; add it, or use TLS\n"));
      } else if (bodyBytes > limits.httpBodyBytesMax()) {
        reply.send(413, TEXT, utf8("http: request body too large\n"));
      } else {
        HttpRouter.this.handle(head, reply);
      }
    }

    @Override
    public void onCancel() {
      // A route that has begun still answers, which releases its claim.
    }
  }

  /** Adds the fields that all responses have. */
  private record GatewayResponder(Responder out, Map<String, String> fields)
      implements ForwardingResponder {
    @Override
    public boolean respond(
        HeaderFields head, @Nullable BodyPart body, @Nullable HeaderFields trailers) {
      return out.respond(head.with(head.status(), fields), body, trailers);
    }

    @Override
    public boolean stream(HeaderFields head, ResponseBody body) {
      return out.stream(head.with(head.status(), fields), body);
    }
  }

  private final HttpRoutes routes;
  private final GrpcLimits limits;
  private final @Nullable HttpHandler gateway;

  /**
   * Serves {@code routes}.
   *
   * @param gateway makes calls of the requests that the gateway of {@code routes} serves; null for
   *     none
   */
  HttpRouter(HttpRoutes routes, GrpcLimits limits, @Nullable HttpHandler gateway) {
    this.routes = routes;
    this.limits = limits;
    this.gateway = gateway;
  }

  boolean acceptsWebSocket(RequestHead head) {
    return gatewayOf(head) != null && allowsHost(head);
  }

  /** Whether a request may name its host. As in etcd, any host may be named with TLS. */
  private boolean allowsHost(RequestHead head) {
    return head.tls() != null || routes.access().allowsHost(hostName(head.host()));
  }

  /** Whether a request calls a method by gRPC-Web, or is the preflight of such a call. */
  boolean isForBrowsers(RequestHead head) {
    Gateway calls = routes.gateway();
    return calls != null
        && calls.methods().hasServiceOf(head.path())
        && (head.method().equals("OPTIONS") || calls.serves(head));
  }

  /** The gateway if it serves a request. */
  private @Nullable HttpHandler gatewayOf(RequestHead head) {
    Gateway calls = routes.gateway();
    return calls != null
            && calls.serves(head)
            && !head.method().equals("OPTIONS")
            && CleanPath.of(head.path()).equals(head.path())
        ? gateway
        : null;
  }

  RequestReader handle(RequestHead head, Responder exchange) {
    HttpAccess access = routes.access();
    if (!allowsHost(head)) {
      String host = SafeText.truncate(hostName(head.host()), QUOTED_CHARS_MAX);
      LOG.atWarn().addKeyValue("host", host).log("refused HTTP request for an unknown host");
      return new BodyReader(head, new RoutedReply(exchange, Map.of()), host);
    }
    Map<String, String> crossOrigin = access.headers(head.header("origin"), isForBrowsers(head));
    HttpHandler calls = gatewayOf(head);
    if (calls != null) {
      Map<String, String> fields = new LinkedHashMap<>(crossOrigin);
      fields.put("date", IMF_FIXDATE.format(Instant.now()));
      return calls.handle(head, new GatewayResponder(exchange, fields));
    }
    return new BodyReader(head, new RoutedReply(exchange, crossOrigin), null);
  }

  /** The host without its port. */
  private static String hostName(String host) {
    Matcher split = HOST_AND_PORT.matcher(host);
    if (!split.matches()) {
      return host;
    }
    String bracketed = split.group(1);
    return bracketed == null ? split.group(2) : bracketed;
  }

  private void handle(RequestHead head, RoutedReply reply) {
    if (head.method().equals("OPTIONS")) {
      reply.send(200, "", new byte[0]);
      return;
    }
    String clean = CleanPath.of(head.path());
    if (!clean.equals(head.path())) {
      String query = head.target().substring(head.path().length());
      reply.send(307, "", Map.of("location", clean + query), new byte[0]);
      return;
    }
    QueryStringDecoder target = new QueryStringDecoder(head.target(), StandardCharsets.UTF_8);
    HttpRoutes.Handler route;
    try {
      route = routes.find(target.path());
    } catch (IllegalArgumentException e) {
      reply.send(400, TEXT, utf8("400 Bad Request"));
      return;
    }
    if (route == null) {
      reply.send(404, TEXT, NO_SNIFF, utf8("404 page not found\n"));
      return;
    }
    try {
      reply.claim();
      route.handle(new RoutedRequest(head, target), reply);
    } catch (Exception e) {
      reply.guard().report(e);
      reply.send(500, TEXT, utf8("Internal Server Error\n"));
    }
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
