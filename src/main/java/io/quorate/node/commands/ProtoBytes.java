package io.quorate.node.commands;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.quorate.base.Bytes;

/** The conversions between {@link Bytes} and the byte strings of protobuf messages. */
public final class ProtoBytes {
  private ProtoBytes() {}

  /** Copies {@code string}, so that the result does not retain its message. */
  public static Bytes bytes(ByteString string) {
    return Bytes.wrap(string.toByteArray());
  }

  /** Wraps {@code bytes} without a copy, since they are immutable. */
  public static ByteString string(Bytes bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes.unsafeArray());
  }
}
