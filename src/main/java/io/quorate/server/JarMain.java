package io.quorate.server;

import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Answers {@code java -jar}, which lacks the libraries and JVM flags, with the command to run. */
public final class JarMain {
  private JarMain() {}

  /** Prints one line, and exits with status 2. */
  public static void main(String[] args) {
    advise(System.err);
    System.exit(2);
  }

  private static void advise(PrintStream err) {
    Path jar = Path.of(System.getProperty("java.class.path")).toAbsolutePath();
    Path installed = jar.resolveSibling("bin/quorate");
    Path launcher = Files.exists(installed) ? installed : jar.resolveSibling("../../bin/quorate");
    String command = Files.exists(launcher) ? launcher.normalize().toString() : "bin/quorate";
    err.println(
        "quorate: java -jar does not start a member; run this with the same flags: "
            + command
            + " serve");
  }
}
