package io.quorate.base;

import java.math.BigInteger;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses numbers as Go's {@code strconv} does, with its error texts. Sizes are such numbers, in
 * bytes and without a unit, as in etcd.
 */
public final class GoNumbers {
  /**
   * The base that the prefix of the number decides: {@code 0x}, {@code 0b}, {@code 0o} or {@code
   * 0}, none. Underscores may separate digits. Flags are read this way.
   */
  public static final int BASE_BY_PREFIX = 0;

  /** How the message ends for a number that is too large. */
  public static final String OUT_OF_RANGE = "value out of range";

  private static final String INVALID = "invalid syntax";

  /** A group for each of {@link #BASES}. */
  private static final Pattern PREFIXED =
      Pattern.compile("0[xX]([_\\p{XDigit}]+)|0[bB]([_01]+)|0[oO]?([_0-7]+)|(0|[1-9][_0-9]*)");

  private static final int[] BASES = {16, 2, 8, 10};

  private GoNumbers() {}

  /**
   * Parses a signed number of 64 bits.
   *
   * @throws NumberFormatException with Go's text
   */
  public static long parse(String text, int base) {
    boolean isSigned = text.startsWith("-") || text.startsWith("+");
    BigInteger magnitude = magnitude(text.substring(isSigned ? 1 : 0), base, "ParseInt", text);
    BigInteger number = text.startsWith("-") ? magnitude.negate() : magnitude;
    if (number.bitLength() >= Long.SIZE) {
      throw refused("ParseInt", text, OUT_OF_RANGE);
    }
    return number.longValueExact();
  }

  /**
   * Parses an unsigned number of 64 bits.
   *
   * @throws NumberFormatException with Go's text
   */
  public static long parseUnsigned(String text, int base) {
    return parseUnsigned(text, base, Long.SIZE);
  }

  /**
   * Parses an unsigned number of at most 64 {@code bits}.
   *
   * @throws NumberFormatException with Go's text
   */
  public static long parseUnsigned(String text, int base, int bits) {
    BigInteger number = magnitude(text, base, "ParseUint", text);
    if (number.bitLength() > bits) {
      throw refused("ParseUint", text, OUT_OF_RANGE);
    }
    return number.longValue();
  }

  private static BigInteger magnitude(String digits, int base, String function, String text) {
    if (base != BASE_BY_PREFIX) {
      if (digits.isEmpty() || digits.chars().anyMatch(c -> !isDigit(c, base))) {
        throw refused(function, text, INVALID);
      }
      return new BigInteger(digits, base);
    }
    Matcher matcher = PREFIXED.matcher(digits);
    if (matcher.matches() && !digits.endsWith("_") && !digits.contains("__")) {
      for (int i = 0; i < BASES.length; i++) {
        if (matcher.group(i + 1) != null) {
          return new BigInteger(matcher.group(i + 1).replace("_", ""), BASES[i]);
        }
      }
    }
    throw refused(function, text, INVALID);
  }

  /** Java also knows the digits of other scripts. */
  private static boolean isDigit(int c, int base) {
    return c < 0x80 && Character.digit(c, base) >= 0;
  }

  private static NumberFormatException refused(String function, String text, String why) {
    return new NumberFormatException(
        "strconv." + function + ": parsing " + GoText.quote(text) + ": " + why);
  }

  /**
   * Parses a truth value.
   *
   * @throws NumberFormatException with Go's text
   */
  public static boolean parseBool(String text) {
    return switch (text) {
      case "1", "t", "T", "true", "TRUE", "True" -> true;
      case "0", "f", "F", "false", "FALSE", "False" -> false;
      default -> throw refused("ParseBool", text, INVALID);
    };
  }

  /** The id with 16 hexadecimal digits, as leases are printed. */
  public static String paddedHex(long id) {
    return HexFormat.of().toHexDigits(id);
  }
}
