package io.quorate.net.grpc;

import io.quorate.base.EtcdError;
import io.quorate.base.EtcdError.Code;
import io.quorate.base.EtcdException;
import io.quorate.net.http.HttpHandler;
import io.quorate.net.http.RequestHead;
import io.quorate.net.http.RequestReader;
import io.quorate.net.http.Responder;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The handler of all requests of a port; it dispatches RPCs to their methods and all else to the
 * {@link HttpRouter}. Errors have the codes and texts of grpc-go, as observed with etcd 3.7.3.
 */
final class RequestDispatcher implements HttpHandler {
  static final String DEADLINE_TEXT = "context deadline exceeded";
  static final EtcdError STOPPED = EtcdError.STOPPED;

  /** The state that all calls of a port share. */
  static final class ServerState {
    private final GrpcLimits limits;
    private final PendingCalls pending;
    private final Set<StreamingServerCall> streams = ConcurrentHashMap.newKeySet();
    private volatile boolean stopping;
    private volatile boolean stopped;
    volatile boolean isWithdrawn;
    volatile boolean isStarting;

    ServerState(GrpcLimits limits, PendingCalls pending) {
      this.limits = limits;
      this.pending = pending;
    }

    GrpcLimits limits() {
      return limits;
    }

    PendingCalls pending() {
      return pending;
    }

    /** The open streaming calls. */
    Set<StreamingServerCall> streams() {
      return streams;
    }

    boolean isStopping() {
      return stopping;
    }

    /** Ends every streaming call with a status, also those that begin later. */
    void stopStreams() {
      stopping = true;
      streams.forEach(StreamingServerCall::stop);
    }

    /** Ends every call with a status, and refuses new ones. */
    void stopCalls() {
      stopped = true;
      stopStreams();
      pending.stop();
    }
  }

  private final MethodTable methods;
  private final HttpRoutes routes;
  private final HttpRouter router;
  private final ServerState shared;

  RequestDispatcher(MethodTable methods, HttpRoutes routes, ServerState shared) {
    this.methods = methods;
    this.routes = routes;
    this.router = new HttpRouter(routes, shared.limits(), gateway(routes.gateway(), shared));
    this.shared = shared;
  }

  private static @Nullable HttpHandler gateway(@Nullable Gateway gateway, ServerState shared) {
    if (gateway == null) {
      return null;
    }
    HttpHandler calls = new RequestDispatcher(gateway.methods(), HttpRoutes.NONE, shared);
    return (head, out) -> gateway.handle(head, out, calls);
  }

  @Override
  public RequestReader handle(RequestHead head, Responder exchange) {
    String type = head.header("content-type").toLowerCase(Locale.ROOT);
    if (head.isHttp2() && isGrpc(type)) {
      return dispatchCall(head, responseType(type), exchange);
    }
    if (methods.hasServiceOf(head.path()) && !router.isForBrowsers(head)) {
      return refuse(
          exchange,
          GrpcResponses.GRPC,
          415,
          Code.INVALID_ARGUMENT,
          "invalid gRPC request content-type \"" + type + "\"");
    }
    return router.handle(head, exchange);
  }

  @Override
  public boolean acceptsWebSocket(RequestHead head) {
    return router.acceptsWebSocket(head);
  }

  @Override
  public int frameBytesMax() {
    return shared.limits().httpBodyBytesMax();
  }

  @Override
  public boolean isWithdrawn() {
    return shared.isWithdrawn;
  }

  @Override
  public boolean isStarting() {
    return shared.isStarting;
  }

  @Override
  public boolean isForOperators(RequestHead head) {
    return routes.find(head.decodedPath()) != null;
  }

  private static boolean isGrpc(String type) {
    int end = GrpcResponses.GRPC.length();
    return type.startsWith(GrpcResponses.GRPC)
        && (type.length() == end || type.charAt(end) == '+' || type.charAt(end) == ';');
  }

  /** The content type of the response: that of the request, so {@code +proto} stays. */
  private static String responseType(String type) {
    int parameters = type.indexOf(';');
    return parameters < 0 ? type : type.substring(0, parameters).trim();
  }

  private RequestReader dispatchCall(RequestHead head, String type, Responder exchange) {
    if (!head.method().equals("POST")) {
      return refuse(
          exchange,
          type,
          405,
          Code.INTERNAL,
          "Received a HEADERS frame with :method \"" + head.method() + "\" which should be POST");
    }
    if (shared.stopped) {
      return refuse(exchange, type, 200, STOPPED.code(), STOPPED.text());
    }
    MethodTable.Method method = methods.find(head.target());
    if (method == null) {
      return refuse(exchange, type, 200, Code.UNIMPLEMENTED, unimplementedText(head.target()));
    }
    RequestContext context;
    try {
      context = RequestContext.of(head, exchange, deadline(head.header(GrpcHeaders.TIMEOUT)));
    } catch (EtcdException e) {
      return refuse(exchange, type, 400, e.code(), e.text());
    }
    String encoding = head.header(GrpcHeaders.ENCODING);
    try {
      MessageDeframer.checkEncoding(encoding);
    } catch (EtcdException e) {
      exchange.respond(GrpcResponses.unsupportedEncoding(type, e), null, null);
      return RequestReader.IGNORE;
    }
    if (context.isExpired(System.nanoTime())) {
      countExpired(method);
      return refuse(exchange, type, 200, Code.DEADLINE_EXCEEDED, DEADLINE_TEXT);
    }
    int messageBytesMax = shared.limits().requestBytesMax();
    UnaryHandler unary = method.unary();
    if (unary != null) {
      UnaryServerCall call = new UnaryServerCall(shared, exchange, context, type, method);
      return new UnaryRequestReader(call, unary, exchange, messageBytesMax, encoding);
    }
    StreamingServerCall call =
        new StreamingServerCall(
            shared,
            exchange,
            context,
            method,
            new MessageDeframer(messageBytesMax, encoding, exchange.partialMessage()));
    exchange.stream(GrpcResponses.head(type), call.out());
    call.open();
    return call;
  }

  private static void countExpired(MethodTable.Method method) {
    method.metrics().started();
    if (method.unary() != null) {
      method.metrics().sent(0);
    }
    method.metrics().handled(Code.DEADLINE_EXCEEDED, System.nanoTime());
  }

  private static RequestReader refuse(
      Responder exchange, String type, int httpStatus, Code code, String text) {
    exchange.respond(GrpcResponses.trailersOnly(type, httpStatus, code, text), null, null);
    return RequestReader.IGNORE;
  }

  private String unimplementedText(String target) {
    int slash = target.lastIndexOf('/');
    if (slash <= 0) {
      return "malformed method name: \"" + target + "\"";
    }
    String service = target.substring(1, slash);
    return methods.hasService(service)
        ? "unknown method " + target.substring(slash + 1) + " for service " + service
        : "unknown service " + service;
  }

  private static long deadline(String timeout) {
    if (timeout.isEmpty()) {
      return RequestContext.NO_DEADLINE;
    }
    long at = System.nanoTime() + GrpcHeaders.timeoutNanos(timeout);
    return at == RequestContext.NO_DEADLINE ? at - 1 : at;
  }
}
