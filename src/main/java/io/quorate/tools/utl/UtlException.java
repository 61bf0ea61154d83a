package io.quorate.tools.utl;

/** A command has failed; the message is one line for the user. */
public final class UtlException extends Exception {
  private static final long serialVersionUID = 1;

  /** The exit codes, which are those of etcd. */
  enum Exit {
    /** The operation has failed. */
    ERROR(1),
    /** A flag has an unsupported value. */
    BAD_FEATURE(4),
    /** A request to a member has failed or was interrupted. */
    INTERRUPTED(5),
    /** The command line is invalid. */
    BAD_ARGS(128);

    private final int code;

    Exit(int code) {
      this.code = code;
    }

    int code() {
      return code;
    }
  }

  private final Exit exit;

  UtlException(Exit exit, String message) {
    super(message);
    this.exit = exit;
  }

  UtlException(Exit exit, String message, Throwable cause) {
    super(message, cause);
    this.exit = exit;
  }

  Exit exit() {
    return exit;
  }
}
