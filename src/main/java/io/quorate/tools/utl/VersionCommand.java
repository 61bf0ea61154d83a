package io.quorate.tools.utl;

import io.quorate.base.EtcdVersion;
import io.quorate.tools.utl.flags.ToolOptions;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code quorate utl version}, by which scripts find out whether there is an etcdutl. */
@Command(
    name = "version",
    mixinStandardHelpOptions = true,
    description = "Prints the version of etcdutl that these commands are compatible with.")
final class VersionCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @SuppressWarnings("UnusedVariable") // As in etcdutl, they are accepted without effect.
  @Mixin
  private ToolOptions options = new ToolOptions();

  @Override
  public void run() {
    PrintWriter out = spec.commandLine().getOut();
    out.println("etcdutl version: " + EtcdVersion.RELEASE);
    out.println("API version: " + EtcdVersion.API);
  }
}
