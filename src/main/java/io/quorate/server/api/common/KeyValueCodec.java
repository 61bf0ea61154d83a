package io.quorate.server.api.common;

import com.google.protobuf.CodedOutputStream;
import io.quorate.base.Bytes;
import io.quorate.core.mvcc.MvccKeyValue;
import java.io.IOException;

/** The encoder of etcd's {@code mvccpb.KeyValue}, for hand-written encoders of responses. */
public final class KeyValueCodec {
  private static final int DELIMITED = 2;

  private KeyValueCodec() {}

  /** The size of a pair as a field of a message, with its tag and length. */
  public static int size(int field, MvccKeyValue kv) {
    return delimitedSize(field, bodySize(kv));
  }

  /** The size of {@code kv} as a field of a message, if its value had {@code valueBytes}. */
  public static int size(int field, MvccKeyValue kv, int valueBytes) {
    return delimitedSize(field, bodySize(kv, valueBytes));
  }

  /** Writes a pair as a field of a message: the same bytes that protobuf writes. */
  public static void write(CodedOutputStream out, int field, MvccKeyValue kv) throws IOException {
    out.writeTag(field, DELIMITED);
    out.writeUInt32NoTag(bodySize(kv));
    write(out, 1, kv.key());
    ResponseHeaderCodec.write(out, 2, kv.createRevision());
    ResponseHeaderCodec.write(out, 3, kv.modRevision());
    ResponseHeaderCodec.write(out, 4, kv.version());
    write(out, 5, kv.value().bytes());
    ResponseHeaderCodec.write(out, 6, kv.lease());
  }

  /** The size of a length-delimited field with a body of {@code bytes}. */
  public static int delimitedSize(int field, int bytes) {
    return CodedOutputStream.computeTagSize(field)
        + CodedOutputStream.computeUInt32SizeNoTag(bytes)
        + bytes;
  }

  private static int bodySize(MvccKeyValue kv) {
    return bodySize(kv, kv.value().size());
  }

  private static int bodySize(MvccKeyValue kv, int valueBytes) {
    return size(1, kv.key())
        + ResponseHeaderCodec.size(2, kv.createRevision())
        + ResponseHeaderCodec.size(3, kv.modRevision())
        + ResponseHeaderCodec.size(4, kv.version())
        + (valueBytes == 0 ? 0 : delimitedSize(5, valueBytes))
        + ResponseHeaderCodec.size(6, kv.lease());
  }

  private static int size(int field, Bytes bytes) {
    return bytes.isEmpty() ? 0 : delimitedSize(field, bytes.size());
  }

  private static void write(CodedOutputStream out, int field, Bytes bytes) throws IOException {
    if (!bytes.isEmpty()) {
      out.writeByteArray(field, bytes.unsafeArray());
    }
  }
}
