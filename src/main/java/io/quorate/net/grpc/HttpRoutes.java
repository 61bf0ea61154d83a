package io.quorate.net.grpc;

import io.quorate.platform.threads.ConnectionGuard;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The paths that a port serves besides gRPC, over HTTP/1.1 and HTTP/2. */
@FunctionalInterface
public interface HttpRoutes {
  /** Answers 404 to every path, with the text of Go's {@code ServeMux}. */
  HttpRoutes NONE = path -> null;

  /** The handler of {@code path} (decoded, without the query), or null for a 404. */
  @Nullable Handler find(String path);

  /** What serves calls that are not gRPC, or null. */
  default @Nullable Gateway gateway() {
    return null;
  }

  /** Who may use the routes. */
  default HttpAccess access() {
    return HttpAccess.OPEN;
  }

  /** These routes for those whom {@code access} allows. */
  default HttpRoutes withAccess(HttpAccess access) {
    return new Combined(this, gateway(), access);
  }

  /** These routes, and {@code calls} for those that are not gRPC. */
  default HttpRoutes withGateway(Gateway calls) {
    return new Combined(this, calls, access());
  }

  /** The paths of other routes, with a gateway and an access of its own. */
  record Combined(HttpRoutes paths, @Nullable Gateway gateway, HttpAccess access)
      implements HttpRoutes {
    @Override
    public @Nullable Handler find(String path) {
      return paths.find(path);
    }
  }

  /** The handler of one route. It runs on the default dispatcher and must not block. */
  @FunctionalInterface
  interface Handler {
    /** Answers through {@code reply}, before it returns or later from any thread. */
    void handle(Request call, Reply reply) throws Exception;
  }

  /** An HTTP request. */
  interface Request {
    /** The method in capitals, for instance GET. */
    String method();

    /** The first value of a query parameter, which is empty if the parameter has no value. */
    @Nullable String query(String name);

    /** All values of a query parameter, in order. */
    List<String> queryAll(String name);
  }

  /** Takes the response. Only the first one is sent. Thread-safe. */
  interface Reply {
    /** Other threads run the code of this request through it. */
    default ConnectionGuard guard() {
      return ConnectionGuard.detached();
    }

    /** Sends a response. */
    default void send(int status, String contentType, byte[] body) {
      send(status, contentType, Map.of(), body);
    }

    /** Sends a response with additional headers. */
    void send(int status, String contentType, Map<String, String> headers, byte[] body);
  }
}
