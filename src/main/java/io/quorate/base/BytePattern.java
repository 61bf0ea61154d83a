package io.quorate.base;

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

  /**
   * @param ignoresCase whether ASCII letters match in either case
   */
  public BytePattern(Bytes pattern, boolean ignoresCase) {
    this.pattern = pattern;
    this.ignoresCase = ignoresCase;
    this.fallback = new int[pattern.size() + 1];
    for (int i = 1; i < pattern.size(); i++) {
      fallback[i + 1] = matchedAfter(fallback[i], pattern.at(i));
    }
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
