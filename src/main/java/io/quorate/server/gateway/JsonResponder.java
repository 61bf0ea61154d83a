package io.quorate.server.gateway;

import io.quorate.base.EtcdError.Code;
import io.quorate.net.grpc.GrpcStatus;
import io.quorate.net.http.BodyPart;
import io.quorate.net.http.ForwardingResponder;
import io.quorate.net.http.HeaderFields;
import io.quorate.net.http.Responder;
import io.quorate.net.http.ResponseBody;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Takes the gRPC response to a call, and sends it as JSON.
 *
 * @param type the type of the response's messages
 * @param isStream whether it is a stream of them
 */
record JsonResponder(Responder out, MessageType type, boolean isStream)
    implements ForwardingResponder {
  @Override
  public boolean respond(
      HeaderFields head, @Nullable BodyPart body, @Nullable HeaderFields trailers) {
    if (body != null) {
      return out.respond(JsonHead.OK, new LazyDocument(type, body, memory()), null);
    }
    GrpcStatus status = GrpcStatus.of(head);
    return isStream
        ? respond(out, JsonHead.refused(JsonHead.OPEN, status), MessagePrinter.error(status))
        : refuse(out, JsonHead.OPEN.with(200, GrpcStatus.retryAfter(head)), status);
  }

  @Override
  public boolean stream(HeaderFields head, ResponseBody body) {
    return out.stream(
        isStream ? JsonHead.OPEN : JsonHead.OK, new JsonBody(type, isStream, body, memory()));
  }

  /** Refuses a request. */
  static boolean refuse(Responder out, GrpcStatus status) {
    return refuse(out, JsonHead.OPEN, status);
  }

  private static boolean refuse(Responder out, HeaderFields open, GrpcStatus status) {
    HeaderFields head = JsonHead.refused(open, status);
    if (status.code() == Code.UNAUTHENTICATED) {
      head = head.with(head.status(), Map.of("www-authenticate", status.text()));
    }
    return respond(out, head, MessagePrinter.status(status));
  }

  private static boolean respond(Responder out, HeaderFields head, BodyPart body) {
    out.memory().add(body.length());
    return out.respond(head, body, null);
  }
}
