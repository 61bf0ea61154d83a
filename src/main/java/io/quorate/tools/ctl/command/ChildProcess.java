package io.quorate.tools.ctl.command;

import io.quorate.base.GoText;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.ctl.text.UserInput;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;
import java.util.Map;

/** Runs a program of the user, with the standard output and error of this process. */
final class ChildProcess {
  private static final File NOTHING = new File("/dev/null");

  /** The launcher sets LC_ALL for the JVM, and passes its former value in this property. */
  private static final String USER_LOCALE = "quorate.locale";

  private ChildProcess() {}

  /**
   * Runs a program, and waits for its end.
   *
   * @param command the program and its arguments
   * @param variables more environment variables
   * @return its exit code
   * @throws CommandException if it cannot be started
   */
  static int run(List<String> command, Map<String, String> variables) {
    command.forEach(word -> UserInput.word("an argument of the program", word));
    ProcessBuilder builder = new ProcessBuilder(command);
    variables.forEach(
        (name, value) -> builder.environment().put(name, UserInput.word(name, value)));
    restoreLocale(builder.environment());
    restoreJavaOptions(builder.environment());
    builder.inheritIO().redirectInput(Redirect.from(NOTHING));
    try {
      return builder.start().waitFor();
    } catch (IOException e) {
      throw new CommandException(Exit.ERROR, reason(command.get(0)));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandException(Exit.INTERRUPTED, "interrupted");
    }
  }

  private static void restoreLocale(Map<String, String> environment) {
    String locale = System.getProperty(USER_LOCALE);
    if (locale != null && locale.isEmpty()) {
      environment.remove("LC_ALL");
    } else if (locale != null) {
      environment.put("LC_ALL", locale);
    }
  }

  /** The launcher removes flags from these variables, and keeps their former values. */
  private static void restoreJavaOptions(Map<String, String> environment) {
    for (String name : List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")) {
      String former = environment.remove("_QUORATE_" + name);
      if (former != null) {
        environment.put(name, former);
      }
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
