package io.quorate.testkit;

/**
 * The size of randomized tests. {@code mvn verify} runs them with few seeds, and the suites and
 * {@code .ci/run full unit} at full size.
 */
public final class Scale {
  /** Whether tests run at full size. */
  public static final boolean FULL = Boolean.getBoolean("test.full");

  private Scale() {}

  /** {@code quick} by default, {@code full} with {@code -Dtest.full=true}. */
  public static int of(int quick, int full) {
    return FULL ? full : quick;
  }
}
