package io.quorate.tools.values;

/**
 * A number, a truth value or null, as it is written. The other parts of a decoded tree are strings,
 * lists, and maps by strings.
 */
record Literal(String text) {
  static final Literal NULL = new Literal("null");
}
