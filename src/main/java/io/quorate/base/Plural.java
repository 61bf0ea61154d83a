package io.quorate.base;

/** A number with its noun, for messages. */
public final class Plural {
  private Plural() {}

  /** Returns {@code 1 key} or {@code 2 keys}. */
  public static String of(long number, String noun) {
    return of(number, noun, noun + "s");
  }

  /** Returns the number, followed by the words for one or for any other number. */
  public static String of(long number, String one, String other) {
    return number + " " + (number == 1 ? one : other);
  }
}
