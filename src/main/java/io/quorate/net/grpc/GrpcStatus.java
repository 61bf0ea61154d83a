package io.quorate.net.grpc;

import io.quorate.base.EtcdError.Code;
import io.quorate.base.EtcdException;
import io.quorate.net.http.HeaderFields;
import io.quorate.net.http.RequestHead;
import java.util.Map;

/** The status at the end of a call, as gRPC's trailers carry it. */
public record GrpcStatus(Code code, String text) {
  /** The status in {@code fields}: trailers, or the headers of a response without messages. */
  public static GrpcStatus of(HeaderFields fields) {
    return of(fields::first);
  }

  /** The status in the fields that {@code fields} looks up. */
  public static GrpcStatus of(RequestHead.Headers fields) {
    String number = fields.first(GrpcHeaders.STATUS);
    String text = fields.first(GrpcHeaders.MESSAGE);
    return new GrpcStatus(
        number == null ? Code.UNKNOWN : Code.of(Integer.parseInt(number)),
        text == null ? "" : GrpcHeaders.decodeMessage(text));
  }

  /** The status of a call whose handler has thrown {@code error}. */
  public static GrpcStatus of(Throwable error, boolean unary) {
    EtcdException status = GrpcResponses.statusOf(error, unary);
    return new GrpcStatus(status.code(), status.text());
  }

  /**
   * The fields that tell a client of plain HTTP when to come back, if {@code refusal} tells that to
   * one of gRPC.
   */
  public static Map<String, String> retryAfter(HeaderFields refusal) {
    String millis = refusal.first(GrpcHeaders.PUSHBACK);
    return millis == null
        ? Map.of()
        : Map.of("retry-after", Long.toString(Long.parseLong(millis) / 1000 + 1));
  }

  /** The text in the percent-encoding of {@code grpc-message}. */
  public String encodedText() {
    return GrpcHeaders.encodeMessage(text);
  }

  /** The status as header lines, which gRPC-Web sends in its last frame. */
  public String lines() {
    return GrpcHeaders.STATUS
        + ":"
        + code.number()
        + "\r\n"
        + GrpcHeaders.MESSAGE
        + ":"
        + encodedText()
        + "\r\n";
  }

  /** Whether the call has succeeded. */
  public boolean isOk() {
    return code == Code.OK;
  }
}
