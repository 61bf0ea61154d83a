package io.quorate.tools.values;

import io.quorate.base.Bytes;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A field of a message of protobuf, as far as it can be read without its type.
 *
 * @param value a {@code Long}, or the {@code Bytes} of a field with a length
 */
record WireField(long number, Object value) {
  private static final int VARINT = 0;
  private static final int FIXED_64 = 1;
  static final int LENGTH = 2;
  private static final int FIXED_32 = 5;
  private static final long NUMBER_MAX = (1 << 29) - 1;

  /** The fields of {@code message} in their order; null if it is not a message. */
  static @Nullable List<WireField> of(Object message) {
    if (!(message instanceof Bytes bytes)) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(bytes.unsafeArray()).order(ByteOrder.LITTLE_ENDIAN);
    List<WireField> fields = new ArrayList<>();
    try {
      while (in.hasRemaining()) {
        long tag = varint(in);
        long number = tag >>> 3;
        Object value = value((int) tag & 7, in);
        if (value == null || number == 0 || number > NUMBER_MAX) {
          return null;
        }
        fields.add(new WireField(number, value));
      }
      return fields;
    } catch (BufferUnderflowException endsEarly) {
      return null;
    }
  }

  /** The last value of a field, or {@code absent}. */
  static Object last(List<WireField> fields, int number, Object absent) {
    Object last = absent;
    for (WireField field : fields) {
      last = field.number == number ? field.value : last;
    }
    return last;
  }

  private static @Nullable Object value(int wireType, ByteBuffer in) {
    return switch (wireType) {
      case VARINT -> varint(in);
      case FIXED_64 -> in.getLong();
      case FIXED_32 -> Integer.toUnsignedLong(in.getInt());
      case LENGTH -> bytes(varint(in), in);
      default -> null;
    };
  }

  private static @Nullable Bytes bytes(long length, ByteBuffer in) {
    if (length < 0 || length > in.remaining()) {
      return null;
    }
    byte[] bytes = new byte[(int) length];
    in.get(bytes);
    return Bytes.wrap(bytes);
  }

  private static long varint(ByteBuffer in) {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      byte b = in.get();
      value |= (b & 0x7fL) << shift;
      if (b >= 0) {
        return value;
      }
    }
    throw new BufferUnderflowException();
  }
}
