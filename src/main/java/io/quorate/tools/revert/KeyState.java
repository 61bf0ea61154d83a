package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import java.util.Optional;
import java.util.stream.Stream;

/** The keys of a store at one revision. All methods block. */
public interface KeyState extends AutoCloseable {
  /** The revision. */
  long revision();

  /** The pairs of {@code keys}, in key order. The caller closes the stream. */
  Stream<KeyValue> read(Interval keys, Range.Parts parts);

  /** One pair. */
  default Optional<KeyValue> get(Bytes key) {
    try (Stream<KeyValue> found = read(Interval.of(key), Range.Parts.ALL)) {
      return found.findFirst();
    }
  }

  @Override
  default void close() {}

  /** The history of a cluster at {@code revision}, which is positive. */
  record InHistory(Client client, long revision) implements KeyState {
    /** The present state, for a client that may read {@code keys}. */
    public static InHistory present(Client client, Interval keys) {
      Range first = Range.of(keys.key()).only(Range.Parts.COUNT);
      return new InHistory(client, Retries.call(() -> client.blocking().range(first)).revision());
    }

    @Override
    public Stream<KeyValue> read(Interval keys, Range.Parts parts) {
      return client.blocking().stream(Range.of(keys).at(revision).only(parts)).stream();
    }
  }
}
