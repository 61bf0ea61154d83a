package io.quorate.chaos.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.platform.process.MemberProgram;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ClassPathProgramTest {
  @Test
  void identifiesItselfAsQuorate() throws IOException {
    assertThat(MemberProgram.of(ClassPathProgram.command()).kind())
        .isEqualTo(MemberProgram.Kind.QUORATE);
  }

  @Test
  void allowsWhatTheJvmWouldWarnAbout() {
    assertThat(ClassPathProgram.command())
        .contains("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow");
  }

  @Test
  void endsWithTheClassPathAndTheServer() {
    assertThat(ClassPathProgram.command())
        .startsWith(Path.of(System.getProperty("java.home"), "bin", "java").toString())
        .endsWith("-cp", System.getProperty("java.class.path"), "io.quorate.server.Main");
  }
}
