package io.quorate.client;

import io.quorate.base.Bytes;

/**
 * A key at some revision. Source: {@code mvccpb.KeyValue}.
 *
 * @param key the key
 * @param value its value; empty in a delete, or if only keys were requested
 * @param createRevision the revision at which it was created; 0 in a delete
 * @param modRevision the revision at which it was last written; it only increases, and can be used
 *     in a {@link Compare}
 * @param version the number of writes since it was created; 0 in a delete
 * @param lease the id of its lease; 0 for none
 */
public record KeyValue(
    Bytes key, Bytes value, long createRevision, long modRevision, long version, long lease) {

  /** The key as UTF-8 text. */
  public String keyText() {
    return key.utf8();
  }

  /** The value as UTF-8 text. */
  public String valueText() {
    return value.utf8();
  }
}
