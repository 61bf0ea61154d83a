package io.quorate.server.api;

import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.UnaryReply;

/** A helper that sends a complete response and tracks its memory until it is sent. */
final class LargeResponse {
  /** A response up to this size is sent without a queue and not tracked. */
  static final int UNTRACKED_BYTES_MAX = 64 * 1024;

  /** More than the size of a response without its pairs. */
  private static final int OVERHEAD_BYTES = 256;

  private LargeResponse() {}

  /** Whether a response with pairs of {@code bytes} may be large enough to be tracked. */
  static boolean isTracked(long bytes) {
    return bytes > UNTRACKED_BYTES_MAX - OVERHEAD_BYTES;
  }

  /** Sends {@code message}, and closes {@code reservation} when it is sent. */
  static void send(
      UnaryReply reply, FramedMessage message, ResponseBudget.Reservation reservation) {
    if (message.length() <= UNTRACKED_BYTES_MAX) {
      reservation.close();
      reply.ok(message);
      return;
    }
    ResponseStream out = reply.stream(reservation::close);
    out.offer(message);
    out.close();
  }
}
