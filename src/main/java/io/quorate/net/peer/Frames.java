package io.quorate.net.peer;

import io.quorate.base.ByteReader;
import io.quorate.base.Bytes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Framing;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.util.ByteString;

/**
 * The framing of peer connections: a length of four bytes, big-endian, and as many bytes of
 * payload. An empty frame is a keep-alive.
 */
final class Frames {
  /** The size of the length field. */
  static final int HEAD_BYTES = Integer.BYTES;

  /** The overhead that a protocol may add to its payloads, in bytes. */
  static final int FRAME_SLACK_BYTES = 64;

  /** The keep-alive frame. */
  static final ByteString KEEP_ALIVE = ByteString.fromArrayUnsafe(new byte[HEAD_BYTES]);

  private Frames() {}

  /**
   * Splits a byte stream into frames, which keep their length fields; fails if a payload is larger
   * than {@code payloadBytesMax}.
   */
  static Flow<ByteString, ByteString, NotUsed> split(int payloadBytesMax) {
    int max = HEAD_BYTES + payloadBytesMax + FRAME_SLACK_BYTES;
    return Framing.lengthField(HEAD_BYTES, 0, max, ByteOrder.BIG_ENDIAN);
  }

  /** A flow of one stage. */
  static Flow<ByteString, ByteString, NotUsed> through(
      GraphStage<FlowShape<ByteString, ByteString>> stage) {
    return Flow.fromGraph(stage);
  }

  /** Whether {@code frame}, with its length field, is a keep-alive. */
  static boolean isKeepAlive(ByteString frame) {
    return frame.size() == HEAD_BYTES;
  }

  /** A reader of the payload of {@code frame}. */
  static ByteReader reader(ByteString frame) {
    ByteReader reader = new ByteReader(Bytes.wrap(frame.toArrayUnsafe()));
    reader.getInt();
    return reader;
  }

  /** A frame with {@code payload}. */
  static ByteString of(Bytes payload) {
    ByteBuffer frame = ByteBuffer.allocate(HEAD_BYTES + payload.size());
    frame.putInt(payload.size()).put(payload.unsafeArray());
    return ByteString.fromArrayUnsafe(frame.array());
  }

  /** A frame with the byte {@code kind} and {@code payload}, which is not copied. */
  static ByteString of(int kind, Bytes payload) {
    ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES + 1);
    head.putInt(1 + payload.size()).put((byte) kind);
    return ByteString.fromArrayUnsafe(head.array())
        .concat(ByteString.fromArrayUnsafe(payload.unsafeArray()));
  }

  /** The payload of {@code frame} without its first {@code skipped} bytes. */
  static Bytes rest(ByteString frame, int skipped) {
    return Bytes.wrap(frame.drop(HEAD_BYTES + skipped).toArrayUnsafe());
  }
}
