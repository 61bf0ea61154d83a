package io.quorate.platform.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SteadyOutputTest {
  @TempDir Path dir;

  @Test
  void writesEverything() throws IOException {
    byte[] bytes = new byte[(5 << 20) + 7];
    new Random(1).nextBytes(bytes);
    Path path = dir.resolve("large");
    try (FileChannel file =
        FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      SteadyOutput out = new SteadyOutput(file);
      out.write(bytes[0]);
      out.write(bytes, 1, 1 << 21);
      for (int at = 1 + (1 << 21); at < bytes.length; at += 100_000) {
        out.write(bytes, at, Math.min(100_000, bytes.length - at));
      }
    }
    assertThat(Files.readAllBytes(path)).isEqualTo(bytes);
  }
}
