package io.quorate.testkit;

/**
 * The size of randomized tests. {@code mvn verify} runs them with few seeds; profile {@code proof}
 * sets {@code -Dtest.full=true} and runs those with {@link #TAG} again at full size.
 */
public final class Scale {
  /** The JUnit tag of tests whose size depends on this class. */
  public static final String TAG = "scaled";

  /** Whether tests run at full size. */
  public static final boolean FULL = Boolean.getBoolean("test.full");

  private Scale() {}

  /** {@code quick} by default, {@code full} with {@code -Dtest.full=true}. */
  public static int of(int quick, int full) {
    return FULL ? full : quick;
  }
}
