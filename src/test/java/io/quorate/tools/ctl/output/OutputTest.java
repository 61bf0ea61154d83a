package io.quorate.tools.ctl.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tools.cli.CommandException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutputTest {
  /** Prints what a broken pipe and a closed one are reported as. */
  public static void main(String[] args) throws IOException {
    Pipe pipe = Pipe.open();
    pipe.source().close();
    try (OutputStream broken = Channels.newOutputStream(pipe.sink())) {
      System.out.print(failureOf(broken) + "|");
    }
    System.out.print(failureOf(Channels.newOutputStream(pipe.sink())));
  }

  private static String failureOf(OutputStream stream) {
    try {
      new Output(stream).line("a").flush();
      return "none";
    } catch (CommandException e) {
      return e.getMessage();
    }
  }

  /** The C library translates its messages if it has the language. */
  @Test
  void aBrokenPipeIsNoErrorInAnyLanguage() throws Exception {
    ProcessBuilder java =
        new ProcessBuilder(
            List.of(
                System.getProperty("java.home") + "/bin/java",
                "-cp",
                System.getProperty("java.class.path"),
                OutputTest.class.getName()));
    java.environment().put("LC_ALL", "C.UTF-8");
    java.environment().put("LANGUAGE", "de");
    assertThat(new String(java.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8))
        .startsWith("|cannot write the output: ");
  }
}
