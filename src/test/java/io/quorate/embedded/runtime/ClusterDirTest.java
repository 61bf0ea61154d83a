package io.quorate.embedded.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.QuorateOptions;
import io.quorate.platform.files.LockingProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterDirTest {
  @TempDir Path dir;

  @Test
  void closeRemovesInMemoryFolder() throws Exception {
    ClusterDir clusterDir = ClusterDir.inMemory(dir);
    Files.createDirectories(clusterDir.path().resolve("a/b"));
    Files.writeString(clusterDir.path().resolve("a/b/c"), "data");
    assertThat(clusterDir.isInMemory()).isTrue();
    clusterDir.close();
    assertThat(clusterDir.path()).doesNotExist();
    assertThat(dir).isEmptyDirectory();
  }

  @Test
  void closeKeepsGivenFolder() throws Exception {
    ClusterDir clusterDir = ClusterDir.of(QuorateOptions.defaults().inFolder(dir.resolve("given")));
    assertThat(clusterDir.isInMemory()).isFalse();
    clusterDir.close();
    assertThat(dir.resolve("given")).isDirectory();
  }

  @Test
  void removesOnlyAbandonedFolders() throws Exception {
    Path left = Files.createTempDirectory(dir, ClusterDir.prefixOf(ProcessHandle.current()));
    Files.writeString(left.resolve("lock"), "");
    Path other = Files.createDirectories(dir.resolve("other"));
    try (ClusterDir used = ClusterDir.inMemory(dir)) {
      ClusterDir.removeAbandoned(dir, Instant.now().minusSeconds(60));
      assertThat(left).as("too young").exists();
      ClusterDir.removeAbandoned(dir, Instant.now().plusSeconds(60));
      assertThat(left).doesNotExist();
      assertThat(used.path()).exists();
      assertThat(LockingProcess.canLock(used.path().resolve("lock")))
          .as("another process takes the folder for abandoned")
          .isFalse();
      assertThat(other).exists();
    }
  }

  @Test
  void keepsFoldersThatOnlyHaveASimilarName() throws Exception {
    Path named = Files.createDirectory(dir.resolve(ClusterDir.PREFIX + "data"));
    Files.createFile(named.resolve("lock"));
    Path dated = Files.createDirectory(dir.resolve(ClusterDir.PREFIX + "2026-12"));
    ClusterDir.removeAbandoned(dir, Instant.MAX);
    assertThat(named).exists();
    assertThat(dated).isEmptyDirectory();
  }
}
