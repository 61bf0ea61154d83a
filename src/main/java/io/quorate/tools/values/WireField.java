package io.quorate.tools.values;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.quorate.base.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A field of a message of protobuf, as far as it can be read without its type.
 *
 * @param value a {@code Long}, or the {@code Bytes} of a field with a length
 */
record WireField(long number, Object value) {
  /** The fields of {@code message} in their order; null if it is not a message. */
  static @Nullable List<WireField> of(Object message) {
    if (!(message instanceof Bytes bytes)) {
      return null;
    }
    CodedInputStream in = CodedInputStream.newInstance(bytes.unsafeArray());
    List<WireField> fields = new ArrayList<>();
    try {
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        Object value =
            switch (WireFormat.getTagWireType(tag)) {
              case WireFormat.WIRETYPE_VARINT -> in.readInt64();
              case WireFormat.WIRETYPE_FIXED64 -> in.readFixed64();
              case WireFormat.WIRETYPE_FIXED32 -> Integer.toUnsignedLong(in.readFixed32());
              case WireFormat.WIRETYPE_LENGTH_DELIMITED -> Bytes.wrap(in.readByteArray());
              default -> throw new IOException("unknown wire type");
            };
        fields.add(new WireField(WireFormat.getTagFieldNumber(tag), value));
      }
      return fields;
    } catch (IOException noMessage) {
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
}
