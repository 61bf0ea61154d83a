package io.quorate.node.etcdformat.bbolt;

import java.io.IOException;

/** A file is not one of bbolt, or is damaged; the message is one line for the user. */
public final class BoltException extends IOException {
  private static final long serialVersionUID = 1;

  /** An exception with one line that says what is wrong. */
  public BoltException(String message) {
    super(message);
  }
}
