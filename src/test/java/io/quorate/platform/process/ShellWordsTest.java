package io.quorate.platform.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShellWordsTest {
  @Test
  void onlyQuotesAroundAWordAreSpecial() {
    assertThat(ShellWords.split(" /o'brien/q  C:\\o'hara -Da=\"b\" 'c d' \"e's f\" "))
        .containsExactly("/o'brien/q", "C:\\o'hara", "-Da=\"b\"", "c d", "e's f");
  }

  @Test
  void readsWhatItWrites() {
    List<String> words = List.of("a b", "", "'", "users' \"own\" \\", "'\\''", "x ".repeat(50_000));
    assertThat(ShellWords.split(ShellWords.join(words))).isEqualTo(words);
  }

  @Test
  void thePathOfAProgramNeedsNoQuotes(@TempDir Path dir) throws IOException {
    Path program = Files.createFile(dir.resolve("my etcd"));
    assertThat(program.toFile().setExecutable(true)).isTrue();
    assertThat(ShellWords.split(program.toString())).containsExactly(program.toString());
  }
}
