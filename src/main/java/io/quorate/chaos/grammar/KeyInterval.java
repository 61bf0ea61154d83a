package io.quorate.chaos.grammar;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a request names.
 *
 * @param from the first key
 * @param to the first key above the interval; null if its end is open
 */
record KeyInterval(Bytes from, @Nullable Bytes to) {
  static final KeyInterval ALL = new KeyInterval(Bytes.EMPTY, null);

  static KeyInterval of(ByteString key, ByteString rangeEnd) {
    if (rangeEnd.equals(Vocabulary.ZERO)) {
      return new KeyInterval(bytes(key), null);
    }
    return new KeyInterval(
        bytes(key), bytes(rangeEnd.isEmpty() ? key.concat(Vocabulary.ZERO) : rangeEnd));
  }

  static KeyInterval of(ByteString key) {
    return of(key, ByteString.EMPTY);
  }

  static Bytes bytes(ByteString text) {
    return Bytes.wrap(text.toByteArray());
  }

  boolean contains(Bytes key) {
    return key.compareTo(from) >= 0 && (to == null || key.compareTo(to) < 0);
  }

  boolean isEmpty() {
    return !contains(from);
  }
}
