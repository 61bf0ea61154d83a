package io.quorate.server.config;

import static io.quorate.base.GoNumbers.BASE_BY_PREFIX;

import io.quorate.base.GoDuration;
import io.quorate.base.GoNumbers;
import java.time.Duration;

/** Go's notations for the values of flags, with the reasons that Go's flag package gives. */
public final class GoText {
  private GoText() {}

  static boolean parseBool(String text) throws BadValue {
    try {
      return GoNumbers.parseBool(text);
    } catch (NumberFormatException e) {
      throw shortened(e);
    }
  }

  /**
   * Parses an unsigned 64-bit number. Numbers above {@link Long#MAX_VALUE} become that value, since
   * users mean "no limit" by them.
   */
  static long parseUnsigned(String text) throws BadValue {
    try {
      long number = GoNumbers.parseUnsigned(text, BASE_BY_PREFIX);
      return number < 0 ? Long.MAX_VALUE : number;
    } catch (NumberFormatException e) {
      throw shortened(e);
    }
  }

  static long parseUnsigned32(String text) throws BadValue {
    try {
      return GoNumbers.parseUnsigned(text, BASE_BY_PREFIX, Integer.SIZE);
    } catch (NumberFormatException e) {
      throw new BadValue(String.valueOf(e.getMessage()));
    }
  }

  static long parseSigned(String text) throws BadValue {
    try {
      return GoNumbers.parse(text, BASE_BY_PREFIX);
    } catch (NumberFormatException e) {
      throw shortened(e);
    }
  }

  static Duration parseDuration(String text) throws BadValue {
    try {
      return GoDuration.parse(text);
    } catch (NumberFormatException e) {
      throw new BadValue(String.valueOf(e.getMessage()));
    }
  }

  /** {@code text} in double quotes, with Go's escapes. */
  public static String quote(String text) {
    return io.quorate.base.GoText.quote(text);
  }

  private static BadValue shortened(NumberFormatException e) {
    boolean isTooLarge = String.valueOf(e.getMessage()).endsWith(GoNumbers.OUT_OF_RANGE);
    return new BadValue(isTooLarge ? GoNumbers.OUT_OF_RANGE : "parse error");
  }

  /** A value cannot be parsed. The message gives the reason in the words of etcd. */
  public static final class BadValue extends Exception {
    private static final long serialVersionUID = 1;

    BadValue(String message) {
      super(message, null, false, false);
    }
  }
}
