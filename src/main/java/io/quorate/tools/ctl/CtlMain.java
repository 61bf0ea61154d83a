package io.quorate.tools.ctl;

import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.Slf4JLoggerFactory;
import io.quorate.platform.process.ProcessInput;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.ctl.command.Commands;
import io.quorate.tools.ctl.flags.Environment;
import io.quorate.tools.ctl.output.Output;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.CommandLine;
import io.quorate.tools.ctl.session.Help;
import io.quorate.tools.ctl.session.Session;
import io.quorate.tools.ctl.session.Session.Standard;
import io.quorate.tools.ctl.text.UserInput;
import java.io.BufferedInputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The command {@code quorate ctl}. */
public final class CtlMain {
  static {
    // Failures are reported by the commands. A logging library would take longer to start than most
    // commands take.
    System.setProperty("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
    System.setProperty("slf4j.internal.verbosity", "ERROR");
    InternalLoggerFactory.setDefaultFactory(Slf4JLoggerFactory.INSTANCE);
  }

  private CtlMain() {}

  /** Executes the command, and exits the process. */
  public static void main(String... args) {
    Locale.setDefault(Locale.ROOT);
    Output err = new Output(new FileOutputStream(FileDescriptor.err));
    List<String> arguments;
    Map<String, String> variables;
    try {
      arguments = ProcessInput.arguments(List.of(args));
      variables = ProcessInput.variables(Environment.VARIABLES.prefix());
    } catch (IllegalArgumentException e) {
      err.line("Error: " + e.getMessage()).flush();
      System.exit(Exit.BAD_ARGUMENTS);
      return;
    }
    Standard standard =
        new Standard(
            new BufferedInputStream(new FileInputStream(FileDescriptor.in)),
            new Output(new FileOutputStream(FileDescriptor.out)),
            err,
            variables);
    String training = System.getProperty("quorate.train");
    boolean isTraining = training != null && args.length == 0;
    System.exit(isTraining ? Training.run(Path.of(training)) : execute(standard, arguments));
  }

  /** Executes the command within another program, and returns its exit code. */
  public static int execute(Standard standard, String... args) {
    return execute(standard, List.of(args));
  }

  private static int execute(Standard standard, List<String> args) {
    int exit;
    try {
      exit = run(standard, args);
      standard.out().flush();
    } catch (CommandException e) {
      exit = refused(standard, e);
    } catch (RuntimeException e) {
      exit = refused(standard, new CommandException(Exit.ERROR, e.toString()));
    }
    standard.err().flush();
    return exit;
  }

  private static int refused(Standard standard, CommandException e) {
    standard.out().flush();
    if (!e.text().isEmpty()) {
      standard.err().line("Error: " + e.text());
    }
    return e.exit();
  }

  private static int run(Standard standard, List<String> args) {
    CommandLine line = CommandLine.find(Commands.root(), args);
    List<String> arguments;
    try {
      String unknown = line.unknownName();
      if (unknown != null) {
        refused(standard, Suggestions.unknown(unknown, line));
        standard.err().line("Run '" + line.path() + " --help' for usage.");
        return Exit.ERROR;
      }
      arguments = line.parse();
    } catch (CommandException e) {
      refused(standard, e);
      standard.err().line(Help.usage(line));
      return e.exit();
    }
    Command.Action action = line.command().action();
    if (arguments == null || action == null) {
      standard.out().print(Help.of(line));
    } else {
      if (!line.command().hasKeys()) {
        arguments.forEach(argument -> UserInput.text("an argument", argument));
      }
      Session session = new Session(line, standard);
      try {
        action.run(session, arguments);
      } finally {
        // At its exit, the JVM would wait for 300 ms for threads that wait for sockets.
        session.close();
      }
    }
    return Exit.SUCCESS;
  }
}
