package io.quorate.platform.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PermissionsTest {
  @Test
  void fileSystemWithoutModesGetsNone(@TempDir Path dir) throws Exception {
    try (FileSystem zip = FileSystems.newFileSystem(dir.resolve("a.zip"), Map.of("create", true))) {
      Path file = Files.createFile(zip.getPath("file"));
      Permissions.restrict(file);
      assertThat(Permissions.privateFile(file)).isEmpty();
      assertThat(Permissions.privateDirectory(file)).isEmpty();
      assertThat(Permissions.sameAs(file)).isEmpty();
      assertThat(Permissions.isShared(file)).isFalse();
    }
  }
}
