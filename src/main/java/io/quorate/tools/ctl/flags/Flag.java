package io.quorate.tools.ctl.flags;

import io.quorate.base.GoDuration;
import io.quorate.base.GoNumbers;

/**
 * The definition of a flag.
 *
 * @param name the name behind {@code --}
 * @param letter the letter behind {@code -}; empty for none
 * @param initial the value if it is not given
 * @param description one line for the help
 */
public record Flag(String name, String letter, Kind kind, String initial, String description) {
  /** The type of a value, and its name in the help. */
  public enum Kind {
    TEXT("string"),
    /** True or false; without a value it means true. */
    SWITCH(""),
    NUMBER("int"),
    UNSIGNED("uint"),
    DURATION("duration"),
    /** Texts, separated by commas; the flag may be repeated. */
    LIST("strings");

    private final String label;

    Kind(String label) {
      this.label = label;
    }

    String label() {
      return label;
    }
  }

  /** A text, empty by default. */
  public static Flag text(String name, String description) {
    return new Flag(name, "", Kind.TEXT, "", description);
  }

  /** A truth value, false by default. */
  public static Flag isSet(String name, String description) {
    return new Flag(name, "", Kind.SWITCH, "false", description);
  }

  /** A number, 0 by default. */
  public static Flag number(String name, String description) {
    return new Flag(name, "", Kind.NUMBER, "0", description);
  }

  /** A duration. */
  public static Flag duration(String name, String initial, String description) {
    return new Flag(name, "", Kind.DURATION, initial, description);
  }

  /** Returns a copy with a letter. */
  public Flag orLetter(String other) {
    return new Flag(name, other, kind, initial, description);
  }

  /** Returns a copy with another default. */
  public Flag by(String otherInitial) {
    return new Flag(name, letter, kind, otherInitial, description);
  }

  /**
   * Checks a value.
   *
   * @throws NumberFormatException with the text of Go
   */
  void check(String value) {
    switch (kind) {
      case SWITCH -> GoNumbers.parseBool(value);
      case NUMBER -> GoNumbers.parse(value, GoNumbers.BASE_BY_PREFIX);
      case UNSIGNED -> GoNumbers.parseUnsigned(value, GoNumbers.BASE_BY_PREFIX);
      case DURATION -> GoDuration.parse(value);
      case TEXT, LIST -> {}
    }
  }

  /** How messages name it. */
  String label() {
    return letter.isEmpty() ? "--" + name : "-" + letter + ", --" + name;
  }
}
