package io.quorate.testkit;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A tmpfs in a mount namespace of its own, or for root the file system {@code -Dtest.fs}. */
public final class SmallVolume implements AutoCloseable {
  private static final String TYPE = System.getProperty("test.fs", "tmpfs");
  private static final boolean IS_IMAGE = !TYPE.equals("tmpfs");

  private final Path dir;
  private final Process namespace;

  /** Mounts it on the new directory {@code dir}, or skips the test. */
  public SmallVolume(Path dir, int mib) throws IOException {
    Programs.require("unshare");
    Programs.require("nsenter");
    this.dir = Files.createDirectory(dir);
    String script = mount(mib) + " && chmod 700 \"$0\" && echo && exec cat";
    namespace =
        new ProcessBuilder("unshare", IS_IMAGE ? "-m" : "-rm", "sh", "-c", script, dir.toString())
            .start();
    assumeTrue(namespace.getInputStream().read() >= 0, "missing namespaces: unshare failed");
  }

  private static String mount(int mib) {
    String image =
        "truncate -s %dM \"$0.img\" && %s \"$0.img\" >&2 && mount -o loop \"$0.img\" \"$0\"";
    return switch (TYPE) {
      // Its journal takes 64 MiB, and it refuses less than 300.
      case "xfs" -> image.formatted(Math.max(300, mib + 80), "mkfs.xfs -q");
      case "btrfs" -> image.formatted(mib + 16, "mkfs.btrfs -q --mixed");
      default -> "mount -t %s -o size=%dm none \"$0\"".formatted(TYPE, mib);
    };
  }

  /** The volume as seen from outside its namespace. */
  public Path path() {
    return Path.of("/proc/" + namespace.pid(), "root", dir.toString());
  }

  /** Returns a command that runs {@code command} in the namespace. */
  public List<String> enter(List<String> command) {
    String flags = (IS_IMAGE ? "" : "-U ") + "-m --preserve-credentials -t " + namespace.pid();
    return Stream.concat(Stream.of(("nsenter " + flags).split(" ")), command.stream()).toList();
  }

  @Override
  public void close() {
    namespace.destroy();
  }
}
