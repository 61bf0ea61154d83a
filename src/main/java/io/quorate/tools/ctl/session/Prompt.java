package io.quorate.tools.ctl.session;

import io.quorate.base.RawText;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.ctl.output.Output;
import io.quorate.tools.ctl.text.UserInput;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import org.jspecify.annotations.Nullable;

/**
 * Reads lines from standard input, and passwords without showing them. A password can come through
 * a pipe, too.
 */
public final class Prompt {
  private final InputStream in;
  private final Output out;

  Prompt(InputStream in, Output out) {
    this.in = in;
    this.out = out;
  }

  /**
   * Reads a {@link RawText} without its line feed; null at the end, even behind a line that is not
   * whole.
   */
  public @Nullable String line() {
    try {
      ByteArrayOutputStream line = new ByteArrayOutputStream();
      for (int b = in.read(); b >= 0; b = in.read()) {
        if (b == '\n') {
          return RawText.of(line.toByteArray());
        }
        line.write(b);
      }
      return null;
    } catch (IOException e) {
      throw new CommandException(Exit.INVALID_INPUT, "cannot read the input: " + e.getMessage());
    }
  }

  /** Reads everything that is left. */
  public byte[] all() {
    try {
      return in.readAllBytes();
    } catch (IOException e) {
      throw CommandException.badArguments("cannot read the input: " + e.getMessage());
    }
  }

  /** Asks for a password. */
  public String password(String question) {
    out.print(question).flush();
    Thread restore = new Thread(() -> stty("echo"));
    boolean isTerminal = stty("-echo");
    if (isTerminal) {
      Runtime.getRuntime().addShutdownHook(restore);
    }
    String line = line();
    if (isTerminal) {
      stty("echo");
      Runtime.getRuntime().removeShutdownHook(restore);
    }
    out.line("").flush();
    if (line == null) {
      throw CommandException.badArguments("failed to ask password: no input");
    }
    // As in etcdctl, spaces are part of the password.
    return UserInput.text("the password", line.replaceFirst("\r\\z", ""));
  }

  /** Asks twice for the new password of a user. */
  public String newPassword(String user) {
    String password = password("Password of " + user + ": ");
    if (password.isEmpty()) {
      throw CommandException.badArguments("empty password");
    }
    if (!password.equals(password("Type password of " + user + " again for confirmation: "))) {
      throw CommandException.badArguments("given passwords are different");
    }
    return password;
  }

  /** Changes the terminal; false if standard input is none. */
  private static boolean stty(String setting) {
    try {
      return new ProcessBuilder("stty", setting)
              .redirectInput(Redirect.INHERIT)
              .redirectOutput(Redirect.DISCARD)
              .redirectError(Redirect.DISCARD)
              .start()
              .waitFor()
          == 0;
    } catch (IOException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
