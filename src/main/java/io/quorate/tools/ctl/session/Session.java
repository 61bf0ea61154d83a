package io.quorate.tools.ctl.session;

import io.quorate.tools.ctl.flags.Environment;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.flags.Flags;
import io.quorate.tools.ctl.output.Cells;
import io.quorate.tools.ctl.output.Format;
import io.quorate.tools.ctl.output.KeyValueText;
import io.quorate.tools.ctl.output.Output;
import io.quorate.tools.ctl.output.Report;
import java.io.InputStream;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One run of a command: its flags, what it reads and where it prints. The variables are read when
 * the first connection is opened, so that commands without one ignore them.
 */
public final class Session {
  /** The variables that {@code watch} reads: the key and the end of the range. */
  public static final String WATCH_KEY = "ETCDCTL_WATCH_KEY";

  public static final String WATCH_RANGE_END = "ETCDCTL_WATCH_RANGE_END";

  private final CommandLine line;
  private final Standard standard;
  private final Prompt prompt;
  private final Connector connector;
  private @Nullable Format format;

  /**
   * The surroundings of the process.
   *
   * @param in standard input
   * @param out standard output
   * @param err standard error
   * @param variables the environment variables
   */
  public record Standard(InputStream in, Output out, Output err, Map<String, String> variables) {}

  /** Creates a session. */
  public Session(CommandLine line, Standard standard) {
    this.line = line;
    this.standard = standard;
    this.prompt = new Prompt(standard.in(), standard.out());
    this.connector = new Connector(line.flags(), prompt, standard.err());
  }

  /** The command line, of which the flags are parsed. */
  public CommandLine commandLine() {
    return line;
  }

  /** The flags. */
  public Flags flags() {
    return line.flags();
  }

  /** Standard output. */
  public Output out() {
    return standard.out();
  }

  /** Standard error. */
  public Output err() {
    return standard.err();
  }

  /** Standard input. */
  public Prompt stdin() {
    return prompt;
  }

  /** The environment variables. */
  public Map<String, String> variables() {
    return standard.variables();
  }

  /** Prints a report in the requested format. */
  public void print(Report report) {
    report.print(format(), flags().isSet("hex"), out());
  }

  /** How keys are printed for people. */
  public KeyValueText keyValueText() {
    return new KeyValueText(flags().isSet("hex"), false, false);
  }

  /** How keys are printed in columns. */
  public Cells cells() {
    return new Cells(flags().isSet("hex"));
  }

  /** The output format. Applies the variables at the first call. */
  public synchronized Format format() {
    Format known = format;
    if (known == null) {
      Environment.apply(
          flags(),
          GlobalFlags.ALL,
          variables(),
          Set.of(WATCH_KEY, WATCH_RANGE_END),
          (message, variable) -> new Log(err()).warn(message, "environment-variable", variable));
      if (flags().isSet("debug")) {
        printSettings();
      }
      known = Format.named(flags().text("write-out"));
      format = known;
    }
    return known;
  }

  private void printSettings() {
    for (Flag flag : GlobalFlags.ALL) {
      String value = flags().text(flag.name());
      boolean isList = flag.kind() == Flag.Kind.LIST;
      err()
          .line(
              Environment.VARIABLES.name(flag.name()) + "=" + (isList ? "[" + value + "]" : value));
    }
    err().flush();
  }

  /** The way to the cluster. Applies the variables at the first call. */
  public Connector connector() {
    format();
    return connector;
  }

  /** Connects to all endpoints. */
  public Connection connect() {
    return connector().connect();
  }

  /** Closes all connections. */
  public void close() {
    connector.close();
  }
}
