package io.quorate.server.ops.audit;

import com.google.protobuf.ByteString;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.PutRequest;

/**
 * What a call does with a key or a range. It has no place for a value.
 *
 * @param rangeEnd empty for a single key
 * @param lease 0 for none
 * @param deleted the number of deleted keys; 0 for none, or if it is unknown
 */
record Operation(
    String name, boolean isWrite, ByteString key, ByteString rangeEnd, long lease, long deleted) {
  static Operation read(String name, ByteString key, ByteString rangeEnd) {
    return new Operation(name, false, key, rangeEnd, 0, 0);
  }

  static Operation write(String name, ByteString key, long lease) {
    return new Operation(name, true, key, ByteString.EMPTY, lease, 0);
  }

  static Operation put(PutRequest put) {
    return write("put", put.getKey(), put.getLease());
  }

  static Operation delete(DeleteRangeRequest delete, long deleted) {
    return new Operation("delete", true, delete.getKey(), delete.getRangeEnd(), 0, deleted);
  }

  /** Whether all keys that this operation can touch begin with {@code prefix}, which is UTF-8. */
  boolean isWithin(ByteString prefix) {
    return key.startsWith(prefix)
        && (rangeEnd.isEmpty() || rangeEnd.startsWith(prefix) || rangeEnd.equals(after(prefix)));
  }

  /** UTF-8 has no byte 0xff, so the last one does not overflow. */
  private static ByteString after(ByteString prefix) {
    byte[] end = prefix.toByteArray();
    end[end.length - 1]++;
    return ByteString.copyFrom(end);
  }
}
