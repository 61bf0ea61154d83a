package io.quorate.base;

/**
 * A small generator of pseudo-random numbers (SplitMix64; Steele, Lea and Flood, "Fast Splittable
 * Pseudorandom Number Generators"). Equal seeds give equal sequences on every machine, so
 * deterministic code uses it instead of the runtime's generator. Not thread-safe, and not for
 * secrets.
 */
public final class SeededRandom {
  private static final long GAMMA = 0x9E3779B97F4A7C15L;

  private long state;

  /** A generator whose sequence depends on {@code seed} alone. */
  public SeededRandom(long seed) {
    this.state = seed;
  }

  /** The next number; all 64 bits are uniform. */
  public long nextLong() {
    state += GAMMA;
    long z = state;
    z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
    z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
    return z ^ (z >>> 31);
  }

  /** A number from 0, inclusive, to {@code bound}, exclusive; {@code bound} is at least 1. */
  public int nextInt(int bound) {
    Check.that(bound > 0, "bound %d is not positive", bound);
    // The bias is below bound / 2^63, which does not matter to tests and elections.
    return (int) ((nextLong() >>> 1) % bound);
  }

  /** True with a probability of {@code perMille} in a thousand. */
  public boolean chance(int perMille) {
    return nextInt(1000) < perMille;
  }

  /** The next {@code size} bytes, which cannot be compressed. */
  public byte[] nextBytes(int size) {
    byte[] bytes = new byte[size];
    for (int i = 0; i < size; i++) {
      bytes[i] = (byte) nextLong();
    }
    return bytes;
  }
}
