package io.quorate.net.grpc;

import io.quorate.base.Check;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.net.http.ConnectionPolicy;
import java.time.Duration;

/**
 * The limits of the gRPC transport.
 *
 * @param requestBytesMax the largest request message, compressed or not: etcd's {@code
 *     --max-request-bytes} plus its fixed overhead
 * @param httpBodyBytesMax the largest body of a plain HTTP request
 * @param outboundBytesMax the queued bytes at which a stream accepts no further message
 * @param unaryCallMax the longest duration of a unary call, unless its method may wait
 * @param connections what the port allows its connections
 */
public record GrpcLimits(
    int requestBytesMax,
    int httpBodyBytesMax,
    long outboundBytesMax,
    Duration unaryCallMax,
    ConnectionPolicy connections) {
  /** What etcd adds to {@code --max-request-bytes} for everything besides keys and values. */
  public static final int REQUEST_OVERHEAD_BYTES = 512 * 1024;

  /** etcd's default of {@code --max-request-bytes}. */
  public static final int DEFAULT_MAX_REQUEST_BYTES = 1536 * 1024;

  public GrpcLimits {
    Check.that(requestBytesMax > 0, "request limit of %d bytes", requestBytesMax);
    Check.that(outboundBytesMax > 0, "queue limit of %d bytes", outboundBytesMax);
  }

  /** The refusal of a request message above its limit, with the text of grpc-go. */
  public static EtcdException tooLarge(long bytes, long bytesMax) {
    return new EtcdException(
        EtcdError.Code.RESOURCE_EXHAUSTED,
        "grpc: received message larger than max (" + bytes + " vs. " + bytesMax + ")");
  }

  /** The limits that follow from etcd's {@code --max-request-bytes}. */
  public static GrpcLimits ofMaxRequestBytes(int maxRequestBytes) {
    int request =
        (int) Math.min(Integer.MAX_VALUE, (long) maxRequestBytes + REQUEST_OVERHEAD_BYTES);
    return new GrpcLimits(
        request,
        (int) Math.min(Integer.MAX_VALUE, 2L * request),
        4 << 20,
        Duration.ofMinutes(10),
        ConnectionPolicy.DEFAULT);
  }

  /** These limits with another policy for connections. */
  public GrpcLimits withConnections(ConnectionPolicy policy) {
    return new GrpcLimits(
        requestBytesMax, httpBodyBytesMax, outboundBytesMax, unaryCallMax, policy);
  }

  /** These limits with another largest body of plain HTTP requests. */
  GrpcLimits withHttpBodyMax(int bytes) {
    return new GrpcLimits(requestBytesMax, bytes, outboundBytesMax, unaryCallMax, connections);
  }

  /** The limits of a server without flags. */
  public static GrpcLimits defaults() {
    return ofMaxRequestBytes(DEFAULT_MAX_REQUEST_BYTES);
  }
}
