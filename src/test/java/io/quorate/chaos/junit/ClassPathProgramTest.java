package io.quorate.chaos.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.platform.process.MemberProgram;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ClassPathProgramTest {
  @Test
  void identifiesItselfAsQuorate() throws IOException {
    assertThat(MemberProgram.of(ClassPathProgram.command()).kind())
        .isEqualTo(MemberProgram.Kind.QUORATE);
  }

  @Test
  void passesOnlyFlagsThatTheJvmSupports() {
    assertThat(ClassPathProgram.command("java", 21))
        .noneMatch(word -> word.contains("native-access") || word.contains("sun-misc-unsafe"));
    assertThat(ClassPathProgram.command("java", 22))
        .anyMatch(word -> word.contains("native-access"))
        .noneMatch(word -> word.contains("sun-misc-unsafe"));
    assertThat(ClassPathProgram.command("java", 23))
        .anyMatch(word -> word.contains("native-access"))
        .anyMatch(word -> word.contains("sun-misc-unsafe"));
  }

  @Test
  void endsWithTheClassPathAndTheServer() {
    assertThat(ClassPathProgram.command("java", 17))
        .startsWith("java")
        .endsWith("-cp", System.getProperty("java.class.path"), "io.quorate.server.Main");
  }
}
