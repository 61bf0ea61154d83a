package io.quorate.platform.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A private file that vanishes with the process, however that ends. No directory has it, and a
 * symbolic link into {@code /proc} opens it for this process and for its children.
 */
public final class UnnamedFile implements AutoCloseable {
  private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

  private final FileChannel channel;

  private UnnamedFile(FileChannel channel) {
    this.channel = channel;
  }

  /**
   * Creates an empty file, and {@code link} to it, which the caller deletes and {@link
   * MappedFiles#create} accepts. Without {@code /proc}, it creates neither.
   */
  public static Optional<UnnamedFile> behindLink(Path link) throws IOException {
    if (!Files.isDirectory(DESCRIPTORS)) {
      return Optional.empty();
    }
    FileChannel channel = DurableFile.createPrivate(link);
    try (Stream<Path> all = Files.list(DESCRIPTORS.toRealPath())) {
      Path real = link.toRealPath();
      Optional<Path> descriptor = all.filter(each -> leadsTo(each, real)).findAny();
      Files.delete(link);
      Files.createSymbolicLink(
          link, descriptor.orElseThrow(() -> new IOException(DESCRIPTORS + " lacks the file")));
      return Optional.of(new UnnamedFile(channel));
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
  public void close() {
    if (channel.isOpen() && !Thread.currentThread().isInterrupted()) {
      FileSpace.truncate(channel);
      return;
    }
    try {
      channel.close();
    } catch (IOException e) {
      // Nobody needs its content.
    }
  }
}
