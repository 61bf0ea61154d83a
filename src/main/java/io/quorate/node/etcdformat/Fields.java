package io.quorate.node.etcdformat;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.quorate.base.Bytes;
import java.io.IOException;

/**
 * The fields of a protobuf message that only etcd's files contain, one after the other. Not
 * thread-safe.
 */
final class Fields {
  private final CodedInputStream in;
  private int tag;

  Fields(Bytes message) {
    this.in = CodedInputStream.newInstance(message.unsafeArray());
  }

  /** The number in field {@code number} of {@code message}; 0 if it is absent. */
  static long varint(Bytes message, int number) throws InvalidProtocolBufferException {
    Fields fields = new Fields(message);
    return fields.find(number) ? fields.varint() : 0;
  }

  /** The string or message in field {@code number} of {@code message}; empty if it is absent. */
  static Bytes bytes(Bytes message, int number) throws InvalidProtocolBufferException {
    Fields fields = new Fields(message);
    return fields.find(number) ? fields.bytes() : Bytes.EMPTY;
  }

  private boolean find(int number) throws InvalidProtocolBufferException {
    while (next()) {
      if (number() == number) {
        return true;
      }
      skip();
    }
    return false;
  }

  /** Moves to the next field; false at the end. */
  boolean next() throws InvalidProtocolBufferException {
    try {
      tag = in.readTag();
      return tag != 0;
    } catch (IOException e) {
      throw malformed(e);
    }
  }

  /** The number of the present field. */
  int number() {
    return WireFormat.getTagFieldNumber(tag);
  }

  /** The value of a number, and 0 for another type. */
  long varint() throws InvalidProtocolBufferException {
    try {
      if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_VARINT) {
        return in.readInt64();
      }
      in.skipField(tag);
      return 0;
    } catch (IOException e) {
      throw malformed(e);
    }
  }

  /** The value of a string or message, and nothing for another type. */
  Bytes bytes() throws InvalidProtocolBufferException {
    try {
      if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        return Bytes.wrap(in.readByteArray());
      }
      in.skipField(tag);
      return Bytes.EMPTY;
    } catch (IOException e) {
      throw malformed(e);
    }
  }

  /** Skips the present field. */
  void skip() throws InvalidProtocolBufferException {
    try {
      in.skipField(tag);
    } catch (IOException e) {
      throw malformed(e);
    }
  }

  private static InvalidProtocolBufferException malformed(IOException e) {
    return e instanceof InvalidProtocolBufferException known
        ? known
        : new InvalidProtocolBufferException(e);
  }
}
