package io.quorate.tools.utl.flags;

import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import java.util.List;
import picocli.CommandLine.Option;

/** The flags that etcdutl accepts for every command. */
public final class ToolOptions {
  private static final List<String> FORMATS =
      List.of("fields", "json", "protobuf", "simple", "table");

  @Option(
      names = {"-w", "--write-out"},
      paramLabel = "FORMAT",
      defaultValue = "simple",
      description = "simple, json, table or fields; default ${DEFAULT-VALUE}")
  private String format = "";

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      defaultValue = "10s",
      description = "accepted without effect: a running member is reported immediately")
  private String timeout = "";

  /** The output format; refuses flags that etcdutl refuses. */
  public String format() {
    Arguments.duration("timeout", timeout);
    if (!FORMATS.contains(format)) {
      throw unsupported(format);
    }
    return format;
  }

  /** The error for a format that a command cannot print. */
  public static CommandException unsupported(String format) {
    return new CommandException(
        Exit.BAD_FEATURE,
        format.equals("protobuf")
            ? "protobuf not supported as output format"
            : "unsupported output format");
  }
}
