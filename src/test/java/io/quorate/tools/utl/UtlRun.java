package io.quorate.tools.utl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;

/** A run of {@code utl} in this JVM, with both of its output streams in {@code text}. */
public record UtlRun(int exit, String text) {
  public static UtlRun of(String... args) {
    StringWriter text = new StringWriter();
    PrintWriter both = new PrintWriter(text);
    int exit = UtlMain.execute(both, both, args);
    return new UtlRun(exit, text.toString());
  }

  /** Returns the output of a command that must succeed. */
  public static String ok(String... args) {
    UtlRun run = of(args);
    assertThat(run.exit()).as("%s", run.text()).isZero();
    return run.text();
  }
}
