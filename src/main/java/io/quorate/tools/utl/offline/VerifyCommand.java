package io.quorate.tools.utl.offline;

import io.quorate.node.datadir.DataDirException;
import io.quorate.platform.log.ProgressBar;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.offline.MemberFiles;
import io.quorate.tools.offline.Verification;
import io.quorate.tools.utl.flags.Arguments;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate utl verify}. */
@Command(
    name = "verify",
    mixinStandardHelpOptions = true,
    description = {
      "Verifies the data of a stopped member, or a snapshot.",
      "Reads everything, and fails if anything is damaged.",
      ""
    })
public final class VerifyCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(arity = "0..*", paramLabel = "PATH", description = "a data directory or snapshot")
  private List<String> paths = new ArrayList<>();

  @Override
  public Integer call() {
    try (ProgressBar bar = ProgressBar.inLines(spec.commandLine().getErr()::println, "verifying")) {
      return bar.progress().call(this::run);
    }
  }

  private int run() {
    Path path = Arguments.onlyPath(paths);
    try {
      Verification result = verify(path);
      PrintWriter out = spec.commandLine().getOut();
      result.found().forEach(out::println);
      if (!result.damage().isEmpty()) {
        throw new CommandException(Exit.ERROR, String.join("; ", result.damage()));
      }
      return 0;
    } catch (DataDirException | IOException e) {
      throw new CommandException(Exit.ERROR, String.valueOf(e.getMessage()), e);
    }
  }

  private static Verification verify(Path path) throws IOException, DataDirException {
    if (!Files.isDirectory(path)) {
      return Verification.ofSnapshot(path);
    }
    try (MemberFiles member = MemberFiles.open(path)) {
      return Verification.of(member);
    }
  }
}
