package io.quorate.net.grpc;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.zip.GZIPOutputStream;

/** Frames and compresses messages that are plain bytes. */
public final class TestMessages {
  private TestMessages() {}

  public static FramedMessage framed(byte[] message) {
    return framed(message, 0, message.length);
  }

  public static FramedMessage framed(byte[] array, int offset, int length) {
    byte[] frame = new byte[FramedMessage.PREFIX_BYTES + length];
    System.arraycopy(array, offset, frame, FramedMessage.PREFIX_BYTES, length);
    return FramedMessage.ofEncoded(frame, frame.length);
  }

  public static byte[] gzip(byte[] plain) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
      out.write(plain);
    }
    return packed.toByteArray();
  }
}
