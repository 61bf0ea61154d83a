package io.quorate.server.gateway;

import io.quorate.base.EtcdError.Code;
import io.quorate.base.EtcdException;

/**
 * Finds where a JSON object ends, in bytes that arrive piece by piece. It only counts brackets
 * outside strings, and leaves the syntax to {@link MessageParser}. Jackson's non-blocking parser
 * would hold an object for each open bracket and a copy of the current string, which no account
 * covers, for as long as a client waits. Not thread-safe.
 */
final class DocumentScanner {
  /** How deep arrays and objects may be nested. */
  static final int DEPTH_MAX = 10_000;

  private int depth;
  private boolean isInString;
  private boolean isEscaped;

  /** Whether a document has begun and is not complete. */
  boolean isBegun() {
    return depth > 0;
  }

  /**
   * Reads on from {@code from}. Returns the end of the document, after which the next one may
   * follow, or -1 if it goes on after {@code to}.
   *
   * @throws EtcdException INVALID_ARGUMENT if the document is no object, is nested too deep, or has
   *     a control character that JSON forbids
   */
  int scan(byte[] array, int from, int to) {
    for (int at = from; at < to; at++) {
      int c = array[at] & 0xff;
      if (c < ' ' && (isInString || !isSpace(c))) {
        throw malformed("unescaped control character");
      } else if (isEscaped) {
        isEscaped = false;
      } else if (isInString) {
        isEscaped = c == '\\';
        isInString = c != '"';
      } else if (depth == 0 && c != '{' && !isSpace(c)) {
        throw malformed("the request is not an object");
      } else if (c == '"') {
        isInString = true;
      } else if ((c == '{' || c == '[') && ++depth > DEPTH_MAX) {
        throw malformed("exceeded max depth");
      } else if ((c == '}' || c == ']') && --depth == 0) {
        return at + 1;
      }
    }
    return -1;
  }

  private static boolean isSpace(int c) {
    return c == ' ' || c == '\n' || c == '\r' || c == '\t';
  }

  /** The refusal of a document that is not JSON, or cannot be a message. */
  static EtcdException malformed(String why) {
    return new EtcdException(Code.INVALID_ARGUMENT, "malformed JSON: " + why);
  }
}
