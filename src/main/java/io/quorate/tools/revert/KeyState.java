package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The keys of a store at one revision. All methods block. */
public interface KeyState extends AutoCloseable {
  /** The version of a pair that stands for a key whose value was not kept. */
  long LOST = -1;

  /** The revision. */
  long revision();

  /** The pairs of {@code keys}, in key order. The caller closes the stream. */
  Stream<KeyValue> read(Interval keys, Range.Parts parts);

  /**
   * Some of {@code keys}, without values: at least those that contain {@code part}.
   *
   * @param matters whether an excluded prefix is a {@linkplain #omissions doubt}
   */
  default Stream<KeyValue> search(Interval keys, String part, Predicate<Bytes> matters) {
    return read(keys, Range.Parts.KEYS);
  }

  /** Why the reads so far may have missed keys, one line each. */
  default List<String> omissions() {
    return List.of();
  }

  /** Whether one of the {@linkplain #omissions omissions} concerns {@code key}. */
  default boolean mayLack(Bytes key) {
    return false;
  }

  /** Whether the reads so far may have missed keys with a lease. */
  default boolean lacksLeases() {
    return false;
  }

  /** One pair. */
  default Optional<KeyValue> get(Bytes key) {
    try (Stream<KeyValue> found = read(Interval.of(key), Range.Parts.ALL)) {
      return found.findFirst();
    }
  }

  @Override
  default void close() {}
}
