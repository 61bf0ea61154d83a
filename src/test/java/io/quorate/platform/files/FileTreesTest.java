package io.quorate.platform.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.base.WaitLimit;
import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class FileTreesTest {
  private static final String MOUNTS =
      """
      mount -t tmpfs tmpfs "$0" && cd "$0" && mkdir -p lower/seeded upper work merged bound &&
      mount -t overlay -o lowerdir=lower,upperdir=upper,workdir=work,userxattr overlay merged &&
      mount --bind lower bound && mkdir merged/own && echo mounted &&
      "$@" "$0/merged/seeded" "$0/merged/own" "$0/bound" && ls merged
      """;

  @TempDir Path dir;

  /** Prints why each of its arguments cannot be renamed. */
  static final class Trial {
    public static void main(String[] dirs) throws IOException {
      for (String each : dirs) {
        System.out.println(FileTrees.whyImmovable(Path.of(each)).orElse("movable"));
      }
    }
  }

  @Test
  void trialOfAMovableDirectoryChangesNothing() throws IOException {
    Path file = Files.createFile(Files.createDirectory(dir.resolve("wal")).resolve("0.wal"));
    assertThat(FileTrees.whyImmovable(dir.resolve("wal"))).isEmpty();
    assertThat(file).exists();
    assertThat(dir.toFile().list()).containsExactly("wal");
  }

  @Test
  void findsThatALowerLayerAndAMountPointCannotBeRenamed() throws Exception {
    Programs.require("unshare");
    List<String> command =
        List.of(
            "unshare",
            "-rm",
            "env",
            "LC_ALL=C",
            "sh",
            "-c",
            MOUNTS,
            Files.createDirectory(dir.resolve("volume")).toString(),
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            System.getProperty("java.class.path"),
            Trial.class.getName());
    String output = ProgramRunner.run(command, dir, dir.resolve("out"), "", WaitLimit.MAX).output();
    assumeTrue(output.contains("mounted\n"), "missing namespaces: " + output);
    assertThat(output.lines())
        .endsWith(
            "invalid cross-device link", "movable", "device or resource busy", "own", "seeded");
  }
}
