package io.quorate.client;

import io.quorate.base.Bytes;
import java.util.Optional;

/**
 * A change of one key. Source: {@code mvccpb.Event}.
 *
 * @param kind put or delete
 * @param kv the key after the change; for a delete only the key and its {@code modRevision}
 * @param previous the key before the change, if that was requested and is not compacted
 */
public record Change(Kind kind, KeyValue kv, Optional<KeyValue> previous) {
  /** The kinds of changes. */
  public enum Kind {
    PUT,
    DELETE
  }

  /** The key that was put or deleted. */
  public Bytes key() {
    return kv.key();
  }

  /** The revision of the change. */
  public long revision() {
    return kv.modRevision();
  }

  /** Whether the key was deleted. */
  public boolean isDelete() {
    return kind == Kind.DELETE;
  }
}
