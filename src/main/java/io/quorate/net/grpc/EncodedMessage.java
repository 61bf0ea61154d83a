package io.quorate.net.grpc;

import com.google.protobuf.WireFormat;
import io.quorate.base.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A cursor over the fields of an encoded protobuf message, for those who need a key or a revision
 * but no copy of the values. It never fails: a malformed or incomplete message has only the fields
 * before the defect. It does not merge repeated occurrences of a field as a parser does, so it must
 * not decide what a request means. Not thread-safe.
 */
public final class EncodedMessage {
  private static final int VARINT_BITS_MAX = 64;

  private final byte[] array;
  private final int end;
  private int at;
  // The current field: its number, its value if it is a varint, and where its bytes begin.
  private int field;
  private long number;
  private int from;
  private boolean isCut;

  /** A cursor before the first field of the {@code length} bytes from {@code offset}. */
  public EncodedMessage(byte[] array, int offset, int length) {
    this.array = array;
    this.end = offset + length;
    this.at = offset;
    this.from = offset;
  }

  /**
   * The first message in {@code part}, as far as the part contains it. A part without a prefix must
   * begin with a field.
   */
  public static EncodedMessage of(FramedMessage part) {
    byte[] array = part.unsafeArray();
    // No tag is 0, as the first byte of a prefix is.
    if (part.length() < FramedMessage.PREFIX_BYTES || array[0] != 0) {
      return new EncodedMessage(array, 0, part.length());
    }
    int size = ByteBuffer.wrap(array).getInt(1);
    int present = part.length() - FramedMessage.PREFIX_BYTES;
    return new EncodedMessage(array, FramedMessage.PREFIX_BYTES, Math.min(size, present));
  }

  /** Moves to the next field; false at the end, where the current field is empty. */
  public boolean next() {
    int tag = (int) varint();
    field = WireFormat.getTagFieldNumber(tag);
    int type = WireFormat.getTagWireType(tag);
    number = type == WireFormat.WIRETYPE_VARINT ? varint() : 0;
    long length =
        switch (type) {
          case WireFormat.WIRETYPE_VARINT -> 0;
          case WireFormat.WIRETYPE_LENGTH_DELIMITED -> varint();
          case WireFormat.WIRETYPE_FIXED64 -> Long.BYTES;
          case WireFormat.WIRETYPE_FIXED32 -> Integer.BYTES;
          default -> -1;
        };
    if (isCut || field == 0 || length < 0 || length > end - at) {
      field = 0;
      number = 0;
      from = end;
      at = end;
      return false;
    }
    from = at;
    at += (int) length;
    return true;
  }

  /** Moves to the next field with the number {@code wanted}, or to the end. */
  public EncodedMessage seek(int wanted) {
    boolean more = next();
    while (more && field != wanted) {
      more = next();
    }
    return this;
  }

  /** Moves to the end; returns the offset after the last field that is complete. */
  public int endOfWholeFields() {
    int whole = at;
    while (next()) {
      whole = at;
    }
    return whole;
  }

  /** The number of the current field; 0 before the first one and at the end. */
  public int field() {
    return field;
  }

  /** The current field as an integer or a boolean. */
  public long number() {
    return number;
  }

  /** The current field as a message. */
  public EncodedMessage message() {
    return new EncodedMessage(array, from, at - from);
  }

  /** A copy of the current field, or of its first {@code bytesMax} bytes. */
  public Bytes bytes(int bytesMax) {
    int length = Math.min(at - from, bytesMax);
    return length == 0 ? Bytes.EMPTY : Bytes.wrap(Arrays.copyOfRange(array, from, from + length));
  }

  private long varint() {
    long value = 0;
    for (int shift = 0; shift < VARINT_BITS_MAX && at < end; shift += 7) {
      byte next = array[at++];
      value |= (long) (next & 0x7f) << shift;
      if (next >= 0) {
        return value;
      }
    }
    isCut = true;
    return 0;
  }
}
