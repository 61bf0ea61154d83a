package io.quorate.server.ops.tracing;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.quorate.base.EtcdError.Code;

/**
 * Ends the spans of a call. Only the first end counts, since a span ignores what follows.
 *
 * @param call the span of the call
 * @param operation the span within it; may be invalid
 */
record CallEnd(Span call, Span operation) {
  /** The call has ended with {@code code}. */
  void end(Code code) {
    operation.end();
    call.setAttribute("rpc.response.status_code", code.name());
    if (isFaultOfServer(code)) {
      call.setStatus(StatusCode.ERROR);
    }
    call.end();
  }

  /** The other codes are answers to what a client has done. */
  private static boolean isFaultOfServer(Code code) {
    return switch (code) {
      case UNKNOWN, DEADLINE_EXCEEDED, UNIMPLEMENTED, INTERNAL, UNAVAILABLE, DATA_LOSS -> true;
      default -> false;
    };
  }
}
