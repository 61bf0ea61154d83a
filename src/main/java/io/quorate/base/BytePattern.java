package io.quorate.base;

import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds bytes in keys. A client chooses both, and each may have a megabyte, so this takes linear
 * time, by the algorithm of Knuth, Morris and Pratt. Immutable.
 */
public final class BytePattern {
  /** The result of a search that finds nothing. */
  public static final int ABSENT = -1;

  private final Bytes pattern;
  private final boolean ignoresCase;
  // For each number of matched bytes, how many of them still match after a mismatch.
  private final int[] fallback;
  // Null unless case is ignored and the pattern is not ASCII.
  private final @Nullable BytePattern folded;

  /**
   * @param ignoresCase whether letters match in either case; in {@link #endIn}, only those of ASCII
   */
  public BytePattern(Bytes pattern, boolean ignoresCase) {
    this.pattern = pattern;
    this.ignoresCase = ignoresCase;
    this.fallback = new int[pattern.size() + 1];
    for (int i = 1; i < pattern.size(); i++) {
      fallback[i + 1] = matchedAfter(fallback[i], pattern.at(i));
    }
    boolean isAscii = IntStream.range(0, pattern.size()).allMatch(i -> pattern.at(i) >= 0);
    this.folded = ignoresCase && !isAscii ? new BytePattern(folded(pattern), false) : null;
  }

  /** Whether a match begins at {@code from} or later. */
  public boolean isIn(Bytes key, int from) {
    return endIn(key, from) != ABSENT
        || (folded != null && folded.isIn(folded(key.slice(from, key.size())), 0));
  }

  /** Unicode's simple case folding of the parts that are UTF-8. */
  private static Bytes folded(Bytes bytes) {
    int[] points =
        RawText.of(bytes.unsafeArray())
            .codePoints()
            .map(point -> Character.toLowerCase(Character.toUpperCase(point)))
            .toArray();
    return Bytes.wrap(RawText.bytes(new String(points, 0, points.length)));
  }

  /** The index after the first match that begins at {@code from} or later, or {@link #ABSENT}. */
  public int endIn(Bytes key, int from) {
    int at = from;
    for (int matched = 0; matched < pattern.size(); at++) {
      if (at >= key.size()) {
        return ABSENT;
      }
      matched = matchedAfter(matched, key.at(at));
    }
    return at;
  }

  private int matchedAfter(int before, byte next) {
    int matched = before;
    while (fold(pattern.at(matched)) != fold(next)) {
      if (matched == 0) {
        return 0;
      }
      matched = fallback[matched];
    }
    return matched + 1;
  }

  private int fold(byte b) {
    return ignoresCase && b >= 'A' && b <= 'Z' ? b - 'A' + 'a' : b;
  }
}
