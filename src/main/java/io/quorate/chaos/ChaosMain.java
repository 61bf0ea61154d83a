package io.quorate.chaos;

import io.quorate.platform.process.CommandRunner;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The command line of the chaos harness, {@code quorate chaos}. */
@Command(
    name = "quorate chaos",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "run | check | report | replay | availability",
    description = {
      "Runs clients and faults against a cluster, and checks whether its guarantees held.",
      ""
    },
    footer = {
      "",
      "The exit status is 0 if all guarantees held, 1 if one was violated, 3 if inconclusive,",
      "and 2 for a usage error."
    },
    subcommands = {
      RunCommand.class,
      CheckCommand.class,
      ReportCommand.class,
      ReplayCommand.class,
      AvailabilityCommand.class
    })
public final class ChaosMain {
  /** Every guarantee held. */
  public static final int HELD = 0;

  /** A guarantee was violated. */
  public static final int BROKEN = 1;

  /** The command line is wrong. */
  public static final int USAGE = 2;

  /** The checkers could not decide whether the guarantees held. */
  public static final int INCONCLUSIVE = 3;

  /** Runs a command and exits with its status. */
  public static void main(String... args) {
    System.exit(execute(args));
  }

  /** Runs a command and returns its exit status. */
  public static int execute(String... args) {
    CommandLine line = new CommandLine(new ChaosMain());
    line.setExecutionExceptionHandler((e, command, parsed) -> {
      command.getErr().println("quorate chaos: " + e.getMessage());
      return e instanceof IllegalArgumentException ? USAGE : INCONCLUSIVE;
    });
    return args.length == 0 ? usage(line) : CommandRunner.execute(line, args);
  }

  private static int usage(CommandLine line) {
    line.usage(line.getErr());
    return USAGE;
  }
}
