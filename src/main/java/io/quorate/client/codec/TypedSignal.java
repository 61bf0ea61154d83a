package io.quorate.client.codec;

import io.quorate.client.Change;
import io.quorate.client.KeyValue;
import io.quorate.client.WatchSignal;
import java.util.List;
import java.util.Optional;

/**
 * A signal of a watch, with typed values.
 *
 * @param signal the signal, for its kind and revision, and for the beginning and end of a list
 * @param codec the codec of its values
 */
public record TypedSignal<T>(WatchSignal signal, Codec<T> codec) {
  /** The keys of a {@link WatchSignal.Listing}; empty for any other signal. */
  public List<TypedValue<T>> listed() {
    return signal instanceof WatchSignal.Listing listing
        ? listing.kvs().stream().map(this::typed).toList()
        : List.of();
  }

  /** The changes of a {@link WatchSignal.Changes}; empty for any other signal. */
  public List<TypedChange<T>> changes() {
    return signal.changes().stream().map(this::typedChange).toList();
  }

  private TypedValue<T> typed(KeyValue kv) {
    return new TypedValue<>(kv, codec);
  }

  private TypedChange<T> typedChange(Change change) {
    return new TypedChange<>(
        change.key(),
        change.revision(),
        change.isDelete() ? Optional.empty() : Optional.of(typed(change.kv())),
        change.previous().map(this::typed));
  }
}
