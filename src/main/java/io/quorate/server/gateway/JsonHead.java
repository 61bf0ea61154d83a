package io.quorate.server.gateway;

import io.quorate.base.EtcdError.Code;
import io.quorate.net.grpc.GrpcStatus;
import io.quorate.net.http.HeaderFields;
import java.util.Map;

/** The heads of responses. */
final class JsonHead {
  /** The head of a response whose outcome is still open. */
  static final HeaderFields OPEN =
      HeaderFields.response(200, Map.of("content-type", "application/json"));

  /** What etcd's gateway adds when a call has answered. */
  private static final Map<String, String> ANSWERED =
      Map.of("grpc-metadata-content-type", "application/grpc");

  /** The head of a successful response. */
  static final HeaderFields OK = answered(OPEN);

  private JsonHead() {}

  /** {@code open} for a call that has answered. */
  static HeaderFields answered(HeaderFields open) {
    return open.with(200, ANSWERED);
  }

  /** {@code open} for a call that was refused. */
  static HeaderFields refused(HeaderFields open, GrpcStatus status) {
    return open.with(httpStatus(status.code()), Map.of());
  }

  /** The HTTP status that stands for a gRPC code, as google/rpc/code.proto describes it. */
  private static int httpStatus(Code code) {
    return switch (code) {
      case OK -> 200;
      case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
      case UNAUTHENTICATED -> 401;
      case PERMISSION_DENIED -> 403;
      case NOT_FOUND -> 404;
      case ALREADY_EXISTS, ABORTED -> 409;
      case RESOURCE_EXHAUSTED -> 429;
      case CANCELLED -> 499;
      case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
      case UNIMPLEMENTED -> 501;
      case UNAVAILABLE -> 503;
      case DEADLINE_EXCEEDED -> 504;
    };
  }
}
