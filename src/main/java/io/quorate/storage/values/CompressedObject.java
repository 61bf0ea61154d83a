package io.quorate.storage.values;

import io.quorate.base.ByteReader;
import io.quorate.base.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;

/**
 * The frame in which Kubernetes 1.38 stores a compressed object (KEP-6264): the magic, one byte for
 * the algorithm, a little-endian CRC-32C of all other bytes, and the body.
 */
public final class CompressedObject {
  /** How a frame begins. */
  public static final Bytes MAGIC = Bytes.utf8("\0k8s");

  /** The largest object that is inflated, in bytes. */
  public static final int OBJECT_BYTES_MAX = 4 * 1024 * 1024;

  /** The body is the object. */
  private static final int STORED = 0;

  /** The body is the object's size as a varint, and a raw DEFLATE stream. */
  private static final int DEFLATE = 1;

  private static final int CHECKSUM_AT = 5;
  private static final int BODY_AT = 9;

  private CompressedObject() {}

  /**
   * The object in {@code value}; the value itself if it is not a frame, is damaged, has an unknown
   * algorithm, or would exceed {@link #OBJECT_BYTES_MAX}.
   */
  public static Bytes unwrap(Bytes value) {
    if (!value.startsWith(MAGIC)) {
      return value;
    }
    try (InputStream object = open(value)) {
      int size = value.at(MAGIC.size()) == DEFLATE ? declaredSize(value) : value.size() - BODY_AT;
      byte[] bytes = object.readNBytes(size);
      return bytes.length == size && object.read() < 0 ? Bytes.wrap(bytes) : value;
    } catch (IOException malformed) {
      return value;
    }
  }

  /**
   * The object in {@code value}, which is inflated only as far as it is read; the value itself if
   * it is not a frame. The caller closes the stream.
   *
   * @throws IOException if the frame is damaged, has an unknown algorithm, or declares more than
   *     {@link #OBJECT_BYTES_MAX}
   */
  static InputStream open(Bytes value) throws IOException {
    if (!value.startsWith(MAGIC)) {
      return from(value, 0);
    }
    if (value.size() < BODY_AT || !isIntact(value.unsafeArray())) {
      throw new IOException("the frame is damaged");
    }
    return switch (value.at(MAGIC.size())) {
      case STORED -> from(value, BODY_AT);
      case DEFLATE -> inflating(value);
      default -> throw new IOException("the algorithm is unknown");
    };
  }

  private static InputStream from(Bytes value, int offset) {
    return new ByteArrayInputStream(value.unsafeArray(), offset, value.size() - offset);
  }

  private static boolean isIntact(byte[] frame) {
    CRC32C checksum = new CRC32C();
    checksum.update(frame, 0, CHECKSUM_AT);
    checksum.update(frame, BODY_AT, frame.length - BODY_AT);
    return (int) checksum.getValue()
        == ByteBuffer.wrap(frame).order(ByteOrder.LITTLE_ENDIAN).getInt(CHECKSUM_AT);
  }

  private static int declaredSize(Bytes frame) throws IOException {
    ByteReader size = new ByteReader(frame);
    try {
      size.getRaw(BODY_AT);
      return size.getVarInt();
    } catch (IllegalArgumentException malformed) {
      throw new IOException("the size is malformed", malformed);
    }
  }

  private static InputStream inflating(Bytes frame) throws IOException {
    if (declaredSize(frame) > OBJECT_BYTES_MAX) {
      throw new IOException("the object is too large");
    }
    int streamAt = BODY_AT + 1;
    while (frame.at(streamAt - 1) < 0) {
      streamAt++;
    }
    return new InflaterInputStream(from(frame, streamAt), new Inflater(true)) {
      @Override
      public void close() {
        inf.end();
      }
    };
  }
}
