package io.quorate.core.mvcc;

import io.quorate.base.Bytes;
import java.util.List;

/** Writes without options, for tests. */
public final class KvOps {
  private KvOps() {}

  public static KvOp.Put putOf(String key, String value) {
    return putOf(key, value, 0);
  }

  public static KvOp.Put putOf(String key, String value, long lease) {
    return new KvOp.Put(Bytes.utf8(key), Bytes.utf8(value), lease, false, false, false);
  }

  public static KvOp.DeleteRange deleteOf(String key) {
    return new KvOp.DeleteRange(KeyRange.single(Bytes.utf8(key)), false);
  }

  public static KvOp.Txn txnOf(KvOp... ops) {
    return new KvOp.Txn(List.of(), List.of(ops), List.of());
  }
}
