package io.quorate.client.recipe.core;

import io.quorate.base.Bytes;
import io.quorate.client.KeyValue;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a counter has read from the store, and the transaction that follows from it.
 *
 * <p>Key {@code NAME} holds the number in decimal. {@code NAME/writers} holds the last write of
 * each recent writer, newest first: its id, and the revision of that key which the write replaced.
 *
 * @param value the number
 * @param revision the modification revision of the number
 * @param base the modification revision of the list of writers
 */
record CounterState(long value, long revision, long base, List<Write> writes) {
  static final int WRITERS_MAX = 64;
  static final CounterState ABSENT = new CounterState(0, 0, 0, List.of());

  record Write(long writer, long base) {}

  /** Whether a write whose response was lost has taken effect. */
  enum Outcome {
    COUNTED,
    NOT_COUNTED,
    UNKNOWN
  }

  static CounterState of(Optional<KeyValue> number, Optional<KeyValue> writers) {
    List<Write> writes = new ArrayList<>();
    ByteBuffer in = ByteBuffer.wrap(writers.map(KeyValue::value).orElse(Bytes.EMPTY).toArray());
    while (in.remaining() >= 2 * Long.BYTES) {
      writes.add(new Write(in.getLong(), in.getLong()));
    }
    return new CounterState(
        valueOf(number),
        number.map(KeyValue::modRevision).orElse(0L),
        writers.map(KeyValue::modRevision).orElse(0L),
        writes);
  }

  static long valueOf(Optional<KeyValue> number) {
    try {
      return number.map(kv -> Long.parseLong(kv.valueText())).orElse(0L);
    } catch (NumberFormatException e) {
      throw new IllegalStateException(
          "the value of key " + number.orElseThrow().key() + " is not a number");
    }
  }

  /** The state after {@code writer} has stored {@code sum} at revision {@code at}. */
  CounterState written(long writer, long sum, long at) {
    Stream<Write> others = writes.stream().filter(write -> write.writer() != writer);
    return new CounterState(
        sum,
        at,
        at,
        Stream.concat(Stream.of(new Write(writer, base)), others).limit(WRITERS_MAX).toList());
  }

  Bytes encodedWrites() {
    ByteBuffer out = ByteBuffer.allocate(writes.size() * 2 * Long.BYTES);
    writes.forEach(write -> out.putLong(write.writer()).putLong(write.base()));
    return Bytes.wrap(out.array());
  }

  /**
   * The outcome of the write of {@code writer} that was based on {@code earlier}, a former state.
   */
  Outcome outcomeOf(long writer, CounterState earlier) {
    if (writes.contains(new Write(writer, earlier.base))) {
      return Outcome.COUNTED;
    }
    // Only one write can replace a revision, and the list has dropped none that is newer than its
    // last.
    boolean isComplete =
        writes.stream().anyMatch(write -> write.base() <= earlier.base && write.base() != 0)
            || (writes.size() < WRITERS_MAX && earlier.writes.stream().allMatch(this::remembers));
    return isComplete ? Outcome.NOT_COUNTED : Outcome.UNKNOWN;
  }

  /** False if the list was deleted since it had {@code old}. */
  private boolean remembers(Write old) {
    return writes.stream().anyMatch(write -> write.writer() == old.writer());
  }
}
