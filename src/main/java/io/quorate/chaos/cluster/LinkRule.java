package io.quorate.chaos.cluster;

/**
 * The faults of a {@link DirectedLink}.
 *
 * @param isBlocked whether bytes are held back, and new connections wait
 * @param isLossy whether bytes are discarded, while connections still open and close
 * @param delayNanos the least delay of each chunk
 * @param jitterNanos the largest random addition to the delay; chunks stay in order
 * @param resetsPerMillion how many of a million chunks reset their connection
 */
record LinkRule(
    boolean isBlocked, boolean isLossy, long delayNanos, long jitterNanos, int resetsPerMillion) {
  static final LinkRule NONE = new LinkRule(false, false, 0, 0, 0);
  static final int MILLION = 1_000_000;

  LinkRule blocked() {
    return new LinkRule(true, isLossy, delayNanos, jitterNanos, resetsPerMillion);
  }

  LinkRule lossy() {
    return new LinkRule(isBlocked, true, delayNanos, jitterNanos, resetsPerMillion);
  }

  LinkRule delayed(long nanos, long jitter) {
    return new LinkRule(isBlocked, isLossy, nanos, jitter, resetsPerMillion);
  }

  LinkRule resetting(double chance) {
    int perMillion = (int) Math.round(chance * MILLION);
    return new LinkRule(isBlocked, isLossy, delayNanos, jitterNanos, perMillion);
  }

  boolean isDelayed() {
    return delayNanos > 0 || jitterNanos > 0;
  }
}
