package io.quorate.tools.utl;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code utl} in this JVM, and keeps the two output streams of the last run apart. */
abstract class UtlFixture {
  @TempDir Path dir;
  final StringWriter out = new StringWriter();
  final StringWriter err = new StringWriter();

  int run(String... args) {
    out.getBuffer().setLength(0);
    err.getBuffer().setLength(0);
    return UtlMain.execute(new PrintWriter(out), new PrintWriter(err), args);
  }
}
