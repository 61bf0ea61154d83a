package io.quorate.tools.cli;

/** A command has failed: it prints the message, which is one line, and exits with the code. */
public final class CommandException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int exit;
  private final String text;

  /**
   * Creates an exception.
   *
   * @param exit one of {@link Exit}, or the exit code of another program
   * @param text the message
   */
  public CommandException(int exit, String text) {
    super(text);
    this.exit = exit;
    this.text = text;
  }

  /** The same with its {@code cause}. */
  public CommandException(int exit, String text, Throwable cause) {
    this(exit, text);
    initCause(cause);
  }

  /** A wrong number or form of arguments. */
  public static CommandException badArguments(String text) {
    return new CommandException(Exit.BAD_ARGUMENTS, text);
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
  public CommandException with(int otherExit) {
    return new CommandException(otherExit, text, this);
  }
}
