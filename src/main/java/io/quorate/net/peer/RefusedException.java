package io.quorate.net.peer;

/** A refused connection, with the reason. */
final class RefusedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final Preface.Refusal refusal;

  RefusedException(Preface.Refusal refusal, String text) {
    super(text, null, false, false);
    this.refusal = refusal;
  }

  /** Why the other member refused the connection. */
  Preface.Refusal refusal() {
    return refusal;
  }

  /** The text for the log, in one line. */
  String text() {
    return String.valueOf(getMessage());
  }
}
