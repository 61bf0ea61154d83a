package io.quorate.server.gateway;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.regex.Pattern;

/**
 * Integers as JSON writes them, as numbers or in strings: {@code 12}, {@code 12.0}, {@code 1e3}.
 */
final class IntegerText {
  /** More characters than any 64-bit integer needs: longer ones would be slow to parse. */
  private static final int CHARS_MAX = 64;

  /** The most digits of a 64-bit integer. */
  private static final int DIGITS_MAX = 20;

  private static final Pattern NUMBER =
      Pattern.compile("-?(?:0|[1-9][0-9]*)(?:\\.[0-9]+)?(?:[eE][+-]?[0-9]{1,4})?");

  private IntegerText() {}

  /**
   * The integer that {@code text} stands for.
   *
   * @throws IllegalArgumentException if it is no number, or one of too many digits
   * @throws ArithmeticException if it has a fraction
   */
  static BigInteger parse(String text) {
    if (text.length() > CHARS_MAX || !NUMBER.matcher(text).matches()) {
      throw new IllegalArgumentException("no integer");
    }
    BigDecimal value = new BigDecimal(text);
    if (value.signum() != 0 && value.precision() - value.scale() > DIGITS_MAX) {
      throw new IllegalArgumentException("too many digits");
    }
    return value.toBigIntegerExact();
  }
}
