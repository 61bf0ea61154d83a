package io.quorate.tools.ctl.text;

/** Ends a command with a message on standard error and an exit code. */
public final class CtlException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int exit;
  private final String text;

  /**
   * Creates an exception.
   *
   * @param exit one of {@link Exit}, or the exit code of another program
   * @param text the message
   */
  public CtlException(int exit, String text) {
    super(text);
    this.exit = exit;
    this.text = text;
  }

  /** A wrong number or form of arguments. */
  public static CtlException badArguments(String text) {
    return new CtlException(Exit.BAD_ARGUMENTS, text);
  }

  /** The exit code. */
  public int exit() {
    return exit;
  }

  /** The message, without a prefix. */
  public String text() {
    return text;
  }

  /** Returns the same message with another exit code. */
  public CtlException with(int otherExit) {
    CtlException changed = new CtlException(otherExit, text);
    changed.initCause(this);
    return changed;
  }
}
