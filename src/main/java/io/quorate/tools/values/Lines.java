package io.quorate.tools.values;

/** A text that stops growing at {@link Values#TEXT_CHARS_MAX}, and then says that it is cut. */
final class Lines {
  private static final String CUT = "\n... (cut)";

  private final StringBuilder text = new StringBuilder();
  private boolean isCut;

  /** Begins a line, indented by two spaces for each level. */
  Lines next(int level) {
    return isCut || text.isEmpty() ? this : add("\n").add("  ".repeat(level));
  }

  Lines add(String part) {
    if (isCut) {
      return this;
    }
    int room = Values.TEXT_CHARS_MAX - CUT.length() - text.length();
    if (part.length() <= room) {
      text.append(part);
    } else {
      boolean splitsPair = Character.isLowSurrogate(part.charAt(room));
      text.append(part, 0, splitsPair ? room - 1 : room);
      cut();
    }
    return this;
  }

  /** Ends the text before its end. */
  void cut() {
    isCut = true;
  }

  boolean isCut() {
    return isCut;
  }

  @Override
  public String toString() {
    return isCut ? text + CUT : text.toString();
  }
}
