package io.quorate.storage.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.undo.Shrinkage;
import io.quorate.core.undo.UndoSegment;
import io.quorate.net.peer.LogCapture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class UndoDirectoryTest {
  @TempDir Path dir;

  private UndoDirectory load(long cluster, long compacted) throws IOException {
    UndoDirectory directory = new UndoDirectory(dir, cluster, () -> {});
    directory.load(compacted);
    return directory;
  }

  /** Writes the history of cluster 1 up to revision 9. */
  private Path write() throws IOException {
    UndoDirectory directory = load(1, 9);
    directory.append(
        new UndoSegment.Span(
            Revision.firstOf(2),
            Revision.firstOf(10),
            Bytes.EMPTY,
            List.of(),
            Map.of(),
            Shrinkage.NONE,
            true),
        List.of(),
        0);
    return directory.files().get(0).path();
  }

  @Test
  @EnabledOnOs(
      value = {OS.LINUX, OS.MAC},
      disabledReason = "needs a symbolic link")
  void keepsAFileThatCannotBeOpenedUnlessTheStoreIsOlder(@TempDir Path other) throws IOException {
    Path file = write();
    Path away = Files.move(file, other.resolve("a name that gives its directory a size"));
    // Reading a directory fails, even for root.
    Files.createSymbolicLink(file, other);
    assertThat(load(1, 9).files()).isEmpty();
    assertThat(file).exists();

    load(1, 8);
    assertThat(away).exists();
    assertThat(dir).isEmptyDirectory();
  }

  @Test
  void startDeletesOnlyItsOwnFiles() throws IOException {
    Path file = write();
    Path copy = Files.copy(file, dir.resolve("saved"));
    Path part = Files.copy(file, dir.resolve("10.0-11.0.undo.part"));
    Files.writeString(file, "damaged");
    load(1, 9);
    assertThat(copy).exists();
    assertThat(part).doesNotExist();
    assertThat(file).doesNotExist();
  }

  @Test
  void namesTheFilesOfAnotherHistoryThatItDeletes() throws IOException {
    Path file = write();
    try (LogCapture log = LogCapture.of(UndoDirectory.class.getName())) {
      load(2, 9);
      assertThat(log.withValues())
          .containsExactly("deleting undo history that does not belong to this store: " + file);
    }
    assertThat(file).doesNotExist();
  }

  @Test
  void logsAPurgeOnlyIfItDeletesSomething() throws IOException {
    write();
    UndoDirectory unloaded = new UndoDirectory(dir, 1, () -> {});
    try (LogCapture log = LogCapture.of(UndoDirectory.class.getName())) {
      unloaded.purge();
      unloaded.purge();
      assertThat(log.withValues()).containsExactly("deleted the undo history: 1");
    }
  }
}
