package io.quorate.server.load;

import io.quorate.base.SeededRandom;
import java.util.List;

/** Choices that depend on a seed alone. An option that is listed twice is twice as likely. */
final class Dice {
  private final SeededRandom random;

  Dice(long seed) {
    random = new SeededRandom(seed);
  }

  <T> T among(List<T> options) {
    return options.get(random.nextInt(options.size()));
  }

  @SafeVarargs
  final <T> T oneOf(T... options) {
    return options[random.nextInt(options.length)];
  }

  boolean percent(int chance) {
    return random.chance(10 * chance);
  }

  /** A number from {@code from} to {@code to}, both inclusive. */
  int between(int from, int to) {
    return from + random.nextInt(to - from + 1);
  }

  /** A number from 1 to {@code max}, of which every order of magnitude is equally likely. */
  int logarithmic(int max) {
    return logarithmic(1, max);
  }

  /** The same from {@code min} on. */
  int logarithmic(int min, int max) {
    double exponent = random.nextInt(1 << 20) / (double) (1 << 20);
    return (int) Math.round(min * StrictMath.pow((double) max / min, exponent));
  }

  long seed() {
    return random.nextLong();
  }
}
