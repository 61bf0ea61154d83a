package io.quorate.tools.utl;

import java.util.List;
import picocli.CommandLine.Option;

/** The flags that etcdutl accepts for every command. */
final class ToolOptions {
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
      description = "accepted without effect: a member that runs is reported at once")
  private String timeout = "";

  /** The output format; refuses flags that etcdutl refuses. */
  String format() throws UtlException {
    Arguments.duration("timeout", timeout);
    if (!FORMATS.contains(format)) {
      throw new UtlException(UtlException.Exit.BAD_FEATURE, "unsupported output format");
    }
    return format;
  }
}
