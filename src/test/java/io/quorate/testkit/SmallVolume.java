package io.quorate.testkit;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A tmpfs in a mount namespace of its own. */
public final class SmallVolume implements AutoCloseable {
  private final Path dir;
  private final Process namespace;

  /** Mounts it on the new directory {@code dir}, or skips the test. */
  public SmallVolume(Path dir, int mib) throws IOException {
    Programs.require("unshare");
    Programs.require("nsenter");
    this.dir = Files.createDirectory(dir);
    String mount =
        "mount -t tmpfs -o size=%sm,mode=700 tmpfs \"$0\" && echo && exec cat".formatted(mib);
    namespace = new ProcessBuilder("unshare", "-rm", "sh", "-c", mount, dir.toString()).start();
    assumeTrue(namespace.getInputStream().read() >= 0, "missing namespaces: unshare failed");
  }

  /** The volume as seen from outside its namespace. */
  public Path path() {
    return Path.of("/proc/" + namespace.pid(), "root", dir.toString());
  }

  /** Returns a command that runs {@code command} in the namespace. */
  public List<String> enter(List<String> command) {
    return Stream.concat(
            Stream.of("nsenter", "-U", "-m", "--preserve-credentials", "-t", "" + namespace.pid()),
            command.stream())
        .toList();
  }

  @Override
  public void close() {
    namespace.destroy();
  }
}
