package io.quorate.base;

import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Follows a verification, which scans the tables of a store in a fixed order. It may continue one
 * that was interrupted, if the store has not changed since. One thread.
 */
public final class VerificationCursor {
  /** The longest key that a position keeps when it is encoded, in bytes. */
  private static final int KEY_BYTES_MAX = 511;

  /**
   * Where a verification continues.
   *
   * @param scan how many scans are complete
   * @param done how far the next one is, in its own unit
   * @param total where it will end; 0 if that is unknown
   * @param next the key at which it continues; empty for the first one
   */
  public record Position(int scan, long done, long total, Bytes next) {
    public static final Position START = new Position(0, 0, 0, Bytes.EMPTY);

    private static final Pattern TEXT =
        Pattern.compile("at:(\\d):(\\d{1,18}):(\\d{1,18}):((?:[0-9a-f]{2})*+)");

    /** The position in one word. A long key is cut, so that its scan continues a little earlier. */
    public String encode() {
      byte[] key = next.slice(0, Math.min(next.size(), KEY_BYTES_MAX)).unsafeArray();
      return "at:" + scan + ":" + done + ":" + total + ":" + HexFormat.of().formatHex(key);
    }

    /** The inverse of {@link #encode}; empty for any other text. */
    public static Optional<Position> decode(String text) {
      return Optional.of(TEXT.matcher(text)).filter(Matcher::matches).map(Position::of);
    }

    private static Position of(Matcher text) {
      return new Position(
          Integer.parseInt(text.group(1)),
          Long.parseLong(text.group(2)),
          Long.parseLong(text.group(3)),
          Bytes.wrap(HexFormat.of().parseHex(text.group(4))));
    }

    /** How much of {@code whole} is done, if there are so many {@code scans} of equal length. */
    public long shareOf(long whole, int scans) {
      return (long) (whole * (scan + (total > 0 ? (double) done / total : 0)) / scans);
    }
  }

  private final Position from;
  private final Consumer<Position> listener;
  private int scan = -1;

  /**
   * @param listener hears of positions before which everything is intact
   */
  public VerificationCursor(Position from, Consumer<Position> listener) {
    this.from = from;
    this.listener = listener;
  }

  /** Follows a verification from its start. */
  public static VerificationCursor of(Consumer<Position> listener) {
    return new VerificationCursor(Position.START, listener);
  }

  /** Begins the next scan; returns where, or null if it is already complete. */
  public @Nullable Position beginScan() {
    scan++;
    return scan < from.scan() ? null : scan == from.scan() ? from : Position.START;
  }

  /** The present scan has come so far; see {@link Position}. */
  public void reached(long done, long total, Bytes next) {
    listener.accept(new Position(scan, done, total, next));
  }
}
