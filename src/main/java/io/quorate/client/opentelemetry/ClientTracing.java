package io.quorate.client.opentelemetry;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.CallListener;
import io.quorate.client.ClientException;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/**
 * Records a client span for each call, by OpenTelemetry's semantic conventions for gRPC. Its parent
 * is the current span of the thread that makes the call. Thread-safe.
 *
 * <p>A span contains nothing of the request or the response. It has the text of an error only if
 * that is one of etcd's fixed texts, since others might quote the request.
 */
public final class ClientTracing implements CallListener {
  private static final AttributeKey<String> SYSTEM = AttributeKey.stringKey("rpc.system.name");
  private static final AttributeKey<String> METHOD = AttributeKey.stringKey("rpc.method");
  private static final AttributeKey<String> STATUS =
      AttributeKey.stringKey("rpc.response.status_code");
  private static final AttributeKey<String> SERVER = AttributeKey.stringKey("server.address");
  private static final AttributeKey<String> ERROR = AttributeKey.stringKey("error.type");
  private static final AttributeKey<String> ENDPOINT = AttributeKey.stringKey("quorate.endpoint");

  private final Tracer tracer;
  private final String serverAddress;

  /**
   * Creates a listener.
   *
   * @param serverAddress names the cluster in {@code server.address}, such as by its domain or its
   *     endpoints; a user and password in a URL are left out
   */
  public ClientTracing(OpenTelemetry openTelemetry, String serverAddress) {
    this.tracer = openTelemetry.getTracer("io.quorate.client");
    this.serverAddress = serverAddress.replaceAll("[^/,]*@", "");
  }

  @Override
  public Call onStart(String method) {
    return new TracedCall(
        tracer
            .spanBuilder(method)
            .setSpanKind(SpanKind.CLIENT)
            .setAttribute(SYSTEM, "grpc")
            .setAttribute(METHOD, method)
            .setAttribute(SERVER, serverAddress)
            .startSpan());
  }

  private record TracedCall(Span span) implements Call {
    @Override
    public void onRetry(String endpoint, String reason) {
      span.addEvent("retry", Attributes.of(ENDPOINT, endpoint));
    }

    @Override
    public void onEnd(@Nullable Throwable failure) {
      span.setAttribute(STATUS, code(failure).name());
      if (failure instanceof ClientException.Refused refused) {
        span.setAttribute(ERROR, refused.code().name());
        span.setStatus(StatusCode.ERROR, refused.error().map(EtcdError::text).orElse(""));
      } else if (failure != null) {
        span.setAttribute(ERROR, failure.getClass().getName());
        span.setStatus(StatusCode.ERROR);
      }
      span.end();
    }
  }

  private static Code code(@Nullable Throwable failure) {
    if (failure == null) {
      return Code.OK;
    } else if (failure instanceof ClientException.Refused refused) {
      return refused.code();
    } else if (failure instanceof ClientException.Unavailable) {
      return Code.UNAVAILABLE;
    }
    return failure instanceof CancellationException || failure instanceof ClientException.Closed
        ? Code.CANCELLED
        : Code.UNKNOWN;
  }
}
