package io.quorate.tools.console;

import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.Slf4JLoggerFactory;
import io.quorate.platform.process.ProcessInput;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.ctl.flags.Environment;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.flags.FlagUsage;
import io.quorate.tools.ctl.output.Output;
import io.quorate.tools.ctl.session.CommandLine;
import io.quorate.tools.ctl.session.GlobalFlags;
import io.quorate.tools.ctl.session.Session.Standard;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The command {@code quorate console}. */
public final class ConsoleMain {
  /** The flags of {@code ctl} that the console accepts without effect. */
  private static final String IGNORED = "hex|write-out|dial-timeout|keepalive-.*|max-.*";

  static {
    // Failures are shown on the page.
    System.setProperty("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
    System.setProperty("slf4j.internal.verbosity", "ERROR");
    InternalLoggerFactory.setDefaultFactory(Slf4JLoggerFactory.INSTANCE);
  }

  private ConsoleMain() {}

  /** Starts the console, whose server keeps the process running until a signal ends it. */
  public static void main(String... args) {
    Locale.setDefault(Locale.ROOT);
    Output out = new Output(new FileOutputStream(FileDescriptor.out));
    Output err = new Output(new FileOutputStream(FileDescriptor.err));
    try {
      run(
          ProcessInput.arguments(List.of(args)),
          ProcessInput.variables(Environment.VARIABLES.prefix()),
          out,
          err);
    } catch (CommandException | IllegalArgumentException e) {
      err.line("Error: " + e.getMessage()).flush();
      System.exit(e instanceof CommandException known ? known.exit() : Exit.BAD_ARGUMENTS);
    }
  }

  private static void run(
      List<String> args, Map<String, String> variables, Output out, Output err) {
    CommandLine line = Console.commandLine(args);
    List<String> others = line.parse();
    if (others == null) {
      out.print(help()).flush();
      return;
    }
    if (!others.isEmpty()) {
      throw CommandException.badArguments("the console takes only flags, see --help");
    }
    // Standard output has only the URL, so a password is asked for on standard error.
    Console console = Console.start(line, new Standard(System.in, err, err, variables));
    String mode = line.flags().isSet("allow-writes") ? "allows writes" : "is read-only";
    err.line("The console " + mode + ". Anyone on this machine with this URL has your rights.");
    err.line("Open it in a browser, and press Ctrl-C to stop.").flush();
    out.line(console.url().toString()).flush();
  }

  private static String help() {
    List<Flag> connection =
        GlobalFlags.ALL.stream().filter(flag -> !flag.name().matches(IGNORED)).toList();
    return "Serves a page on loopback that shows a cluster of Quorate or etcd, and prints its URL."
        + "\n\nUsage:\n  quorate console [flags]\n\nFlags:\n"
        + FlagUsage.of(Console.FLAGS)
        + "\nFlags of quorate ctl, each with its variable, such as ETCDCTL_ENDPOINTS:\n"
        + FlagUsage.of(connection);
  }
}
