package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.proto.own.Coverage;
import io.quorate.tools.inspect.PastReads;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The keys of a store at one revision. All methods block. */
public interface KeyState extends AutoCloseable {
  /** The version of a pair that stands for a key whose value was not kept. */
  long LOST = -1;

  /** The revision. */
  long revision();

  /** The pairs of {@code keys}, in key order. The caller closes the stream. */
  Stream<KeyValue> read(Interval keys, Range.Parts parts);

  /** Passes the pairs of {@code keys} to {@code action}, in key order. */
  default void forEach(Interval keys, Range.Parts parts, Consumer<KeyValue> action) {
    try (Stream<KeyValue> all = read(keys, parts)) {
      all.forEach(action);
    }
  }

  /** Some of {@code keys}, without values: at least those that contain {@code part}. */
  default Stream<KeyValue> search(Interval keys, String part) {
    return read(keys, Range.Parts.KEYS);
  }

  /** Whether it has only selected keys, and says nothing about the others. */
  default boolean isSubset() {
    return false;
  }

  /** What the reads so far may have missed. */
  default Coverage coverage() {
    return Coverage.getDefaultInstance();
  }

  /** Whether the reads so far may have missed {@code key}. */
  default boolean mayLack(Bytes key) {
    Coverage found = PastReads.narrow(coverage(), key::startsWith);
    return found.getGapsCount() + found.getExcludedCount() + found.getEvictionsCount() > 0;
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
