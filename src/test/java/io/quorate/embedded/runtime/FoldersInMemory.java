package io.quorate.embedded.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Finds the folders of clusters in memory. Other processes may create some at any time. */
public final class FoldersInMemory {
  /** The beginning of their names. */
  public static final String PREFIX = ClusterDir.PREFIX;

  private FoldersInMemory() {}

  /** Those that {@code process} has created and not deleted. */
  public static List<Path> of(ProcessHandle process) throws IOException {
    List<Path> folders = new ArrayList<>();
    for (String parent : List.of("/dev/shm", System.getProperty("java.io.tmpdir"))) {
      if (Files.isDirectory(Path.of(parent))) {
        try (Stream<Path> files = Files.list(Path.of(parent))) {
          files
              .filter(
                  file -> file.getFileName().toString().startsWith(ClusterDir.prefixOf(process)))
              .forEach(folders::add);
        }
      }
    }
    return folders;
  }
}
