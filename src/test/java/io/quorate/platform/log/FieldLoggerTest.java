package io.quorate.platform.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FieldLoggerTest {
  @Test
  void everyClassThatLogsFieldsUsesIt() throws IOException {
    List<Path> plain = new ArrayList<>();
    try (Stream<Path> all = Files.walk(Path.of("src/main/java"))) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        String text = Files.readString(file);
        if (text.contains(".addKeyValue(") && text.contains("LoggerFactory.getLogger(")) {
          plain.add(file.getFileName());
        }
      }
    }
    assertThat(plain).containsExactly(Path.of("FieldLogger.java"));
  }
}
