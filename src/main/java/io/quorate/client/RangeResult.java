package io.quorate.client;

import java.util.List;
import java.util.Optional;

/**
 * The result of a {@link Range}.
 *
 * @param revision the latest revision of the store at the time of the read, even if an older one
 *     was read
 * @param kvs the keys in the requested order
 * @param count the number of keys in the range, regardless of the limit
 * @param more whether more keys exist beyond the limit
 */
public record RangeResult(long revision, List<KeyValue> kvs, long count, boolean more)
    implements OpResult {
  /** The first key; convenient if one key was requested. */
  public Optional<KeyValue> first() {
    return kvs.isEmpty() ? Optional.empty() : Optional.of(kvs.get(0));
  }
}
