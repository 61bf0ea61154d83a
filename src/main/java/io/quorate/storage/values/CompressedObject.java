package io.quorate.storage.values;

import io.quorate.base.ByteReader;
import io.quorate.base.Bytes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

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
    if (!value.startsWith(MAGIC) || value.size() < BODY_AT || !isIntact(value.unsafeArray())) {
      return value;
    }
    Bytes body = value.slice(BODY_AT, value.size());
    try {
      return switch (value.at(MAGIC.size())) {
        case STORED -> body;
        case DEFLATE -> inflate(body);
        default -> value;
      };
    } catch (DataFormatException | IllegalArgumentException malformed) {
      return value;
    }
  }

  private static boolean isIntact(byte[] frame) {
    CRC32C checksum = new CRC32C();
    checksum.update(frame, 0, CHECKSUM_AT);
    checksum.update(frame, BODY_AT, frame.length - BODY_AT);
    return (int) checksum.getValue()
        == ByteBuffer.wrap(frame).order(ByteOrder.LITTLE_ENDIAN).getInt(CHECKSUM_AT);
  }

  private static Bytes inflate(Bytes body) throws DataFormatException {
    int size = new ByteReader(body).getVarInt();
    if (size > OBJECT_BYTES_MAX) {
      throw new DataFormatException("too large");
    }
    int streamAt = 1;
    while (body.at(streamAt - 1) < 0) {
      streamAt++;
    }
    Inflater inflater = new Inflater(true);
    try {
      inflater.setInput(body.unsafeArray(), streamAt, body.size() - streamAt);
      byte[] object = new byte[size];
      if (inflater.inflate(object) < size
          || inflater.inflate(new byte[1]) > 0
          || !inflater.finished()) {
        throw new DataFormatException("not of the declared size");
      }
      return Bytes.wrap(object);
    } finally {
      inflater.end();
    }
  }
}
