package io.quorate.storage.lmdb;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A process that opens a store, defragments it and ends as if killed. */
final class StoreProcess {
  private StoreProcess() {}

  /**
   * Runs such a process.
   *
   * @param wrapper the command that starts it; empty for none
   * @param temporary the folder for temporary files
   * @return its output, with {@code done} at the end unless it failed
   */
  static String run(List<String> wrapper, Path temporary, Path store, long mapBytes)
      throws Exception {
    List<String> command = new ArrayList<>(wrapper);
    command.addAll(
        List.of(
            System.getProperty("java.home") + "/bin/java",
            "-Xmx64m",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UsePerfData",
            "-Djava.io.tmpdir=" + temporary,
            "-cp",
            System.getProperty("java.class.path"),
            StoreProcess.class.getName(),
            store.toString(),
            Long.toString(mapBytes)));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    process.waitFor();
    return output;
  }

  /** The arguments are the folder of the store and the address space for it. */
  public static void main(String[] args) throws IOException {
    LmdbStore store = new LmdbStore(Path.of(args[0]), Long.parseLong(args[1]));
    store.finishDefragmentation(store.beginDefragmentation().run());
    System.out.println("done");
    System.out.flush();
    Runtime.getRuntime().halt(0);
  }
}
