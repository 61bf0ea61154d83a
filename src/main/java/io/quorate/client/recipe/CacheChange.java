package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A change of one key in a cache.
 *
 * @param key the key that was put or deleted
 * @param previous the value before the change; empty if the key was created
 * @param current the value after the change; empty if the key was deleted
 */
public record CacheChange<V>(Bytes key, Optional<V> previous, Optional<V> current) {
  static <V> CacheChange<V> of(Bytes key, @Nullable V previous, @Nullable V current) {
    return new CacheChange<>(key, Optional.ofNullable(previous), Optional.ofNullable(current));
  }

  /** The key as UTF-8 text. */
  public String keyText() {
    return key.utf8();
  }
}
