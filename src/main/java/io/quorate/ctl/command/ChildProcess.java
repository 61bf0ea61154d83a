package io.quorate.ctl.command;

import io.quorate.base.GoText;
import io.quorate.ctl.text.CtlException;
import io.quorate.ctl.text.Exit;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;
import java.util.Map;

/** Runs a program of the user, with the standard output and error of this process. */
final class ChildProcess {
  private static final File NOTHING = new File("/dev/null");

  private ChildProcess() {}

  /**
   * Runs a program, and waits for its end.
   *
   * @param command the program and its arguments
   * @param variables more environment variables
   * @return its exit code
   * @throws CtlException if it cannot be started
   */
  static int run(List<String> command, Map<String, String> variables) {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().putAll(variables);
    builder.inheritIO().redirectInput(Redirect.from(NOTHING));
    try {
      return builder.start().waitFor();
    } catch (IOException e) {
      throw new CtlException(Exit.ERROR, reason(command.get(0)));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CtlException(Exit.INTERRUPTED, "interrupted");
    }
  }

  private static String reason(String program) {
    if (!program.contains("/")) {
      return "exec: " + GoText.quote(program) + ": executable file not found in $PATH";
    }
    boolean exists = new File(program).exists();
    return "fork/exec "
        + program
        + (exists ? ": permission denied" : ": no such file or directory");
  }
}
