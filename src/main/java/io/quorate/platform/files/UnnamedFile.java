package io.quorate.platform.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A private file that vanishes with the process, however that ends. It needs {@code /proc};
 * elsewhere the file keeps its name, and the caller deletes it.
 *
 * @param path opens the file again while {@code channel} is open
 */
public record UnnamedFile(FileChannel channel, Path path) implements AutoCloseable {
  private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

  /** Creates {@code file}, and removes its name. */
  public static UnnamedFile create(Path file) throws IOException {
    FileChannel channel = DurableFile.createPrivate(file);
    Path real = file.toRealPath();
    try (Stream<Path> all =
        Files.isDirectory(DESCRIPTORS) ? Files.list(DESCRIPTORS) : Stream.empty()) {
      Optional<Path> link = all.filter(each -> leadsTo(each, real)).findAny();
      if (link.isPresent()) {
        Files.delete(file);
      }
      return new UnnamedFile(channel, link.orElse(file));
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  private static boolean leadsTo(Path link, Path file) {
    try {
      return Files.readSymbolicLink(link).equals(file);
    } catch (IOException closedMeanwhile) {
      return false;
    }
  }

  /** Frees the space gradually, so that the syncs of a member on the same disk do not wait. */
  @Override
  public void close() throws IOException {
    if (Thread.currentThread().isInterrupted() || !channel.isOpen()) {
      channel.close();
    } else {
      FileSpace.truncate(channel);
    }
  }
}
