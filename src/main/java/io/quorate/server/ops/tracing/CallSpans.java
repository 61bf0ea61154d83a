package io.quorate.server.ops.tracing;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.quorate.base.EtcdError.Code;
import io.quorate.base.EtcdException;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.StreamHandler;
import io.quorate.net.grpc.StreamMethod;
import io.quorate.net.grpc.UnaryHandler;
import io.quorate.server.rpc.Rpc;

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
      CallEnd end = new CallEnd(call, operation);
      try {
        // Proposals find the span in the context of this thread.
        (hasOperation ? parent.with(operation) : parent)
            .wrap(() -> {
              next.call(context, array, offset, length, new TracedReply(reply, end));
              return true;
            })
            .call();
      } catch (EtcdException e) {
        end.end(e.code());
        throw e;
      } catch (Exception e) {
        end.end(Code.INTERNAL);
        throw e;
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
      CallEnd end = new CallEnd(call, Span.getInvalid());
      try {
        ResponseStream traced = new TracedStream(out, end);
        return new TracedStreamHandler(next.open(context, traced), end);
      } catch (EtcdException e) {
        end.end(e.code());
        throw e;
      }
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

  /** Passes the messages of a client on, and hears when it leaves. */
  private record TracedStreamHandler(StreamHandler handler, CallEnd end) implements StreamHandler {
    @Override
    public void onMessage(byte[] message) throws Exception {
      handler.onMessage(message);
    }

    @Override
    public void onHalfClose() {
      handler.onHalfClose();
    }

    @Override
    public void onCancel() {
      end.end(Code.CANCELLED);
      handler.onCancel();
    }
  }
}
