package io.quorate.server.gateway;

import io.quorate.base.EtcdError.Code;
import io.quorate.base.EtcdException;
import io.quorate.net.grpc.Gateway;
import io.quorate.net.grpc.GrpcLimits;
import io.quorate.net.grpc.GrpcStatus;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.http.HttpHandler;
import io.quorate.net.http.RequestHead;
import io.quorate.net.http.RequestReader;
import io.quorate.net.http.Responder;

/**
 * The gateway for JSON: it turns each request into a gRPC call of the same port, and the response
 * back. So a JSON client meets the same interceptors, limits and errors as any other.
 */
public final class JsonGateway implements Gateway {
  private static final String ROOT = "/v3/";

  /** The paths of etcd 3.3, which its later versions still serve. */
  private static final String BETA_ROOT = "/v3beta/";

  private final MethodTable methods;
  private final GrpcLimits limits;

  /** The gateway to {@code methods}. */
  public JsonGateway(MethodTable methods, GrpcLimits limits) {
    this.methods = methods;
    this.limits = limits;
  }

  @Override
  public MethodTable methods() {
    return methods;
  }

  @Override
  public boolean serves(RequestHead head) {
    String path = head.decodedPath();
    return path.startsWith(ROOT) || path.startsWith(BETA_ROOT);
  }

  @Override
  public RequestReader handle(RequestHead head, Responder out, HttpHandler calls) {
    String path = head.decodedPath();
    GatewayRoutes.Route route =
        GatewayRoutes.find(
            path.startsWith(BETA_ROOT) ? ROOT + path.substring(BETA_ROOT.length()) : path);
    if (route == null) {
      return refuse(out, Code.NOT_FOUND, "Not Found");
    }
    if (!head.method().equals("POST") && !CallHead.isWebSocket(head)) {
      return refuse(out, Code.UNIMPLEMENTED, "Method Not Allowed");
    }
    RequestHead call;
    try {
      call = CallHead.of(head, route.call());
    } catch (EtcdException e) {
      return refuse(out, e.code(), e.text());
    }
    return new JsonRequest(
        route,
        limits.httpBodyBytesMax(),
        bodyBytes(head),
        () ->
            calls.handle(call, new JsonResponder(out, route.response(), route.streamsResponses())),
        out);
  }

  private static long bodyBytes(RequestHead head) {
    try {
      return Long.parseLong(head.header("content-length"));
    } catch (NumberFormatException unknown) {
      return -1;
    }
  }

  private static RequestReader refuse(Responder out, Code code, String text) {
    JsonResponder.refuse(out, new GrpcStatus(code, text));
    return RequestReader.IGNORE;
  }
}
