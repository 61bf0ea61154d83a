package io.quorate.platform.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UncachedFileTest {
  @TempDir Path dir;

  @Test
  void readsBlocksAndWhatIsLeft() throws IOException {
    byte[] bytes = new byte[2 * UncachedFile.BLOCK_BYTES + 4711];
    new Random(1).nextBytes(bytes);
    Path path = Files.write(dir.resolve("large"), bytes);
    try (UncachedFile file = UncachedFile.open(path)) {
      for (int at = 0; at < bytes.length; at += UncachedFile.BLOCK_BYTES) {
        int length = Math.min(UncachedFile.BLOCK_BYTES, bytes.length - at);
        assertThat(file.read(at)).isEqualTo(ByteBuffer.wrap(bytes, at, length));
      }
    }
  }

  @Test
  void seesWhatAnotherHasJustWritten() throws IOException {
    Path path = Files.write(dir.resolve("large"), new byte[UncachedFile.BLOCK_BYTES]);
    try (UncachedFile file = UncachedFile.open(path)) {
      Files.write(path, new byte[] {7}, StandardOpenOption.WRITE);
      assertThat(file.read(0).get()).isEqualTo((byte) 7);
    }
  }

  @Test
  void readsAFileThatGrows() throws IOException {
    for (int round = 0; round < 20; round++) {
      Path path = Files.write(dir.resolve("growing"), new byte[1]);
      try (UncachedFile file = UncachedFile.open(path)) {
        CompletableFuture<Void> growing = CompletableFuture.runAsync(() -> grow(path));
        while (!growing.isDone()) {
          assertThat(file.read(0).hasRemaining()).isTrue();
        }
        growing.join();
      }
    }
  }

  private static void grow(Path path) {
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.APPEND)) {
      for (int i = 0; i < 5_000; i++) {
        file.write(ByteBuffer.allocate(16));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void hasNothingBeyondTheEnd() throws IOException {
    Path path = Files.write(dir.resolve("small"), new byte[8192]);
    try (UncachedFile file = UncachedFile.open(path)) {
      assertThat(file.read(UncachedFile.BLOCK_BYTES).hasRemaining()).isFalse();
    }
  }
}
