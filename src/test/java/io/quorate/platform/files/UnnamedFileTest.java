package io.quorate.platform.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class UnnamedFileTest {
  @Test
  @EnabledOnOs(OS.LINUX)
  void canBeReadAlthoughNoDirectoryHasIt(@TempDir Path dir) throws IOException {
    Path link = dir.resolve("copy");
    try (UnnamedFile _ = UnnamedFile.behindLink(link).orElseThrow();
        FileChannel file = MappedFiles.create(link)) {
      file.write(ByteBuffer.wrap(new byte[] {1, 2}));
      assertThat(Files.readAllBytes(link)).containsExactly(1, 2);
      assertThat(Files.getAttribute(link, "unix:nlink")).isEqualTo(0);
    }
  }
}
