package io.quorate.net.peer;

import io.quorate.base.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;

/**
 * Encodes the frames of one write to a connection. Large payloads are not copied, so the appends to
 * all followers share the bytes of the log's entries.
 */
final class FrameBatch {
  /** A smaller payload costs less as a copy than as a part of its own. */
  static final int SHARED_BYTES_MIN = 2048;

  private final ByteBuffer copied;
  private final ByteStringBuilder parts = new ByteStringBuilder();
  private int partStart;

  private FrameBatch(int copiedBytes) {
    copied = ByteBuffer.allocate(copiedBytes);
  }

  /** Encodes {@code frames}, which take {@code bytes} with their length fields. */
  static ByteString encode(List<SendQueue.Frame> frames, int bytes) {
    int copiedBytes = bytes;
    for (SendQueue.Frame frame : frames) {
      for (Bytes payload : frame.payloads()) {
        copiedBytes -= isShared(payload) ? payload.size() : 0;
      }
    }
    FrameBatch batch = new FrameBatch(copiedBytes);
    for (SendQueue.Frame frame : frames) {
      frame.write(batch.copied.putInt(frame.sizeBytes()), batch::put);
    }
    batch.endPart();
    return batch.parts.result();
  }

  private static boolean isShared(Bytes payload) {
    return payload.size() >= SHARED_BYTES_MIN;
  }

  private void put(Bytes payload) {
    if (isShared(payload)) {
      endPart();
      parts.append(ByteString.fromArrayUnsafe(payload.unsafeArray()));
    } else {
      copied.put(payload.unsafeArray());
    }
  }

  private void endPart() {
    int end = copied.position();
    parts.append(ByteString.fromArrayUnsafe(copied.array(), partStart, end - partStart));
    partStart = end;
  }
}
