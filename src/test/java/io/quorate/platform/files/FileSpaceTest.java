package io.quorate.platform.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileSpaceTest {
  private static final long BYTES = 64L << 20;

  @TempDir Path dir;

  @Test
  void deletesAtOnceAndFreesTheSpaceInParts() throws IOException {
    Path file = dir.resolve("large");
    try (RandomAccessFile created = new RandomAccessFile(file.toFile(), "rw");
        FileChannel open = FileChannel.open(file)) {
      created.setLength(BYTES);
      FileSpace.delete(file);
      assertThat(file).doesNotExist();
      // Closing the last user of the file frees the rest; this test is one.
      Awaitility.await("one part is left").until(() -> open.size() == BYTES / 4);
    }
  }

  @Test
  void keepsTheContentThatALinkShares() throws IOException {
    Path kept = dir.resolve("kept");
    try (RandomAccessFile created = new RandomAccessFile(kept.toFile(), "rw")) {
      created.setLength(BYTES);
    }
    FileSpace.delete(Files.createSymbolicLink(dir.resolve("symbolic"), kept));
    FileSpace.delete(Files.createLink(dir.resolve("hard"), kept));
    assertThat(kept).hasSize(BYTES);
    assertThat(dir.toFile().list()).containsExactly("kept");
  }
}
