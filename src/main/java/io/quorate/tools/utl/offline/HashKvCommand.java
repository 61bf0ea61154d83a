package io.quorate.tools.utl.offline;

import io.quorate.base.EtcdException;
import io.quorate.core.mvcc.KeyValueHash;
import io.quorate.node.datadir.DataDirException;
import io.quorate.node.etcdformat.BackendHash;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.offline.MemberFiles;
import io.quorate.tools.offline.StoreHash;
import io.quorate.tools.utl.flags.Arguments;
import io.quorate.tools.utl.flags.ToolOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate utl hashkv}. */
@Command(
    name = "hashkv",
    description = {
      "Prints the hash of all keys and their history.",
      "Reads a snapshot or the data of a stopped member. Members with the same data report the"
          + " same",
      "hash for the same revision.",
      ""
    })
public final class HashKvCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ToolOptions options = new ToolOptions();

  @Parameters(arity = "0..*", paramLabel = "FILE", description = "a snapshot or data directory")
  private List<String> files = new ArrayList<>();

  @Option(
      names = "--rev",
      paramLabel = "N",
      defaultValue = "0",
      description = "the last revision to hash; default is the latest one")
  private String revision = "";

  @Override
  public Integer call() throws IOException, DataDirException {
    long last = Arguments.signed("rev", revision);
    String format = options.format();
    Path path = Arguments.onlyPath(files);
    try {
      spec.commandLine().getOut().println(HashKvText.of(hash(path, last), format));
      return 0;
    } catch (EtcdException e) {
      throw new CommandException(Exit.ERROR, e.text().replaceFirst("^etcdserver: ", ""), e);
    }
  }

  private KeyValueHash hash(Path path, long revision) throws IOException, DataDirException {
    if (!Files.isDirectory(path)) {
      Optional<KeyValueHash> inPlace = BackendHash.of(path, revision);
      if (inPlace.isPresent()) {
        return inPlace.get();
      }
      try (NativeFile file = NativeFile.of(path)) {
        return StoreHash.of(file.path(), revision);
      }
    }
    try (MemberFiles member = MemberFiles.open(path)) {
      KeyValueHash hash = StoreHash.of(member.storeFile(), revision);
      if (revision == 0) {
        PrintWriter err = spec.commandLine().getErr();
        member.missingInStoreFile().ifPresent(line -> err.println("Warning: " + line));
      }
      return hash;
    }
  }
}
