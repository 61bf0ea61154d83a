package io.quorate.net.grpc;

import io.quorate.base.EtcdError.Code;
import io.quorate.net.http.HeaderFields;
import java.util.Map;

/** The status at the end of a call, as gRPC's trailers carry it. */
public record GrpcStatus(Code code, String text) {
  /** The status in {@code fields}: trailers, or the headers of a response without messages. */
  public static GrpcStatus of(HeaderFields fields) {
    String number = fields.first(GrpcHeaders.STATUS);
    String text = fields.first(GrpcHeaders.MESSAGE);
    return new GrpcStatus(
        number == null ? Code.UNKNOWN : Code.of(Integer.parseInt(number)),
        text == null ? "" : GrpcHeaders.decodeMessage(text));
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

  /** Whether the call has succeeded. */
  public boolean isOk() {
    return code == Code.OK;
  }
}
