package io.quorate.chaos.grammar;

import com.google.protobuf.ByteString;
import io.quorate.base.SeededRandom;
import io.quorate.client.Interval;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The terminals of the grammar: the keys, values and leases of one seed. They are few, so that
 * requests meet, and lie at the limits at which a store changes its layout.
 */
final class Vocabulary {
  /** The range end that stands for all keys from the key on, and the lowest key. */
  static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private static final int KEYS_MIN = 4;
  private static final int KEYS_MAX = 40;
  private static final int VALUES = 12;
  private static final int KEY_BYTES_MAX = 9000;
  private static final int VALUE_BYTES_MAX = 9000;

  /** The longest key that LMDB holds as it is, and the longest in the table of attached keys. */
  private static final int[] KEY_LIMITS_BYTES = {507, 400};

  /** The largest value that is stored beside its key. */
  private static final int VALUE_LIMIT_BYTES = 512;

  private static final byte[] LETTERS = {0, '/', 'a', 'b', 0x7f, (byte) 0x80, (byte) 0xff};
  private static final long[] LEASES = {1, 2, 3, 256, -1, Long.MAX_VALUE, Long.MIN_VALUE};

  private final SeededRandom random;
  private final ByteString prefix;
  private final List<ByteString> keys = new ArrayList<>();
  private final List<ByteString> values = new ArrayList<>();

  Vocabulary(SeededRandom random, ByteString prefix) {
    this.random = random;
    this.prefix = prefix;
    int longPerMille = 100 + random.nextInt(700);
    for (int i = KEYS_MIN + random.nextInt(KEYS_MAX - KEYS_MIN + 1); i > 0; i--) {
      keys.add(
          prefix.concat(random.chance(longPerMille) ? longKey() : word(1 + random.nextInt(3))));
    }
    for (int i = 0; i < VALUES; i++) {
      values.add(random.chance(600) ? word(random.nextInt(3)) : longValue());
    }
  }

  /** A key; rarely the empty one, which is invalid. */
  ByteString key() {
    return random.chance(4) ? ByteString.EMPTY : keys.get(random.nextInt(keys.size()));
  }

  /** The lowest key that a request may name. */
  ByteString lowestKey() {
    return prefix.isEmpty() ? ZERO : prefix;
  }

  /** An end for a range from {@code key}: open, of a prefix, adjacent, equal, or any other key. */
  ByteString rangeEnd(ByteString key) {
    return switch (random.nextInt(10)) {
      case 0, 1, 2 -> ZERO;
      case 3, 4 -> prefixEnd(key);
      case 5 -> random.chance(500) ? key : key.concat(ZERO);
      case 6 -> key().concat(ZERO);
      default -> key();
    };
  }

  ByteString value() {
    return values.get(random.nextInt(values.size()));
  }

  long lease() {
    return LEASES[random.nextInt(LEASES.length)];
  }

  private static ByteString prefixEnd(ByteString key) {
    return ByteString.copyFrom(Interval.prefix(KeyInterval.bytes(key)).end().unsafeArray());
  }

  private ByteString word(int size) {
    byte[] bytes = new byte[size];
    for (int i = 0; i < size; i++) {
      bytes[i] = letter();
    }
    return ByteString.copyFrom(bytes);
  }

  private byte letter() {
    return LETTERS[random.nextInt(LETTERS.length)];
  }

  private ByteString longKey() {
    int limit = KEY_LIMITS_BYTES[random.nextInt(KEY_LIMITS_BYTES.length)];
    int size =
        switch (random.nextInt(10)) {
          case 0 -> limit + random.nextInt(KEY_BYTES_MAX - limit);
          case 1, 2, 3 -> around(limit, 40);
          default -> around(limit, 2);
        };
    return run('k', Math.max(1, size - prefix.size()));
  }

  private ByteString longValue() {
    boolean any = random.chance(200);
    int size = any ? 1 + random.nextInt(VALUE_BYTES_MAX) : around(VALUE_LIMIT_BYTES, 2);
    ByteString run = run('v', size);
    // Half of the large values cannot be compressed.
    return any && size % 2 == 1 ? ByteString.copyFrom(new SeededRandom(size).nextBytes(size)) : run;
  }

  private int around(int size, int distance) {
    return size - distance + random.nextInt(2 * distance + 1);
  }

  /** Equal bytes but for at most one, so that runs share long prefixes or begin with each other. */
  private ByteString run(char filler, int size) {
    byte[] bytes = new byte[size];
    Arrays.fill(bytes, (byte) filler);
    if (random.chance(700)) {
      int fromEnd = random.nextInt(random.chance(700) ? Math.min(size, 4) : size);
      bytes[size - 1 - fromEnd] = letter();
    }
    return ByteString.copyFrom(bytes);
  }
}
