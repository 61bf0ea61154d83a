package io.quorate.server.ops.tracing;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.quorate.base.EtcdError.Code;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.GrpcStatus;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.ObservedReply;
import io.quorate.net.grpc.ObservedStream;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.StreamMethod;
import io.quorate.net.grpc.UnaryHandler;
import io.quorate.server.rpc.Rpc;
import org.jspecify.annotations.Nullable;

/**
 * An interceptor that makes a span of each call, within the trace that its {@code traceparent}
 * names, and within that span one of what a unary call asks for.
 */
final class CallSpans implements MethodTable.Interceptor {
  /** The longest {@code tracestate} that W3C Trace Context asks to pass on. Spans keep it. */
  private static final int FIELD_CHARS_MAX = 512;

  private static final TextMapGetter<RequestContext> METADATA =
      (call, key) -> {
        String value = call == null ? null : call.metadata(key);
        return value == null || value.length() > FIELD_CHARS_MAX ? null : value;
      };

  private final Tracer tracer;

  CallSpans(Tracer tracer) {
    this.tracer = tracer;
  }

  @Override
  public UnaryHandler unary(String path, UnaryHandler next) {
    Rpc rpc = Rpc.of(path);
    return (context, array, offset, length, reply) -> {
      Span call = begin(path, context);
      if (!call.isRecording()) {
        next.call(context, array, offset, length, reply);
        return;
      }
      Context parent = Context.root().with(call);
      Span operation = Operation.of(rpc, array, offset, length).begin(tracer, parent);
      boolean hasOperation = operation.getSpanContext().isValid();
      ObservedReply traced =
          new ObservedReply(context, reply) {
            @Override
            protected void ended(GrpcStatus status, @Nullable FramedMessage response, long bytes) {
              operation.end();
              endSpan(call, status.code());
            }
          };
      // Proposals find the span in the context of this thread.
      try (Scope _ = (hasOperation ? parent.with(operation) : parent).makeCurrent()) {
        traced.serve(next, array, offset, length);
      }
    };
  }

  @Override
  public StreamMethod stream(String path, StreamMethod next) {
    return (context, out) -> {
      Span call = begin(path, context);
      if (!call.isRecording()) {
        return next.open(context, out);
      }
      return new ObservedStream(out) {
        @Override
        protected void received(byte[] message) {}

        @Override
        protected void sent(FramedMessage part) {}

        @Override
        protected void ended(GrpcStatus status) {
          endSpan(call, status.code());
        }
      }.serve(next, context);
    };
  }

  /** The attributes are those of otelgrpc, the instrumentation that etcd uses. */
  private Span begin(String path, RequestContext call) {
    String name = path.substring(1);
    return tracer
        .spanBuilder(name)
        .setSpanKind(SpanKind.SERVER)
        .setParent(W3CTraceContextPropagator.getInstance().extract(Context.root(), call, METADATA))
        .setAttribute("rpc.system.name", "grpc")
        .setAttribute("rpc.method", name)
        .startSpan();
  }

  private static void endSpan(Span call, Code code) {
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
