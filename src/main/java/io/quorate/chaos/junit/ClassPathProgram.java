package io.quorate.chaos.junit;

import io.quorate.platform.isolation.Isolation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The command that starts this version of Quorate with the JVM and the class path of the caller.
 */
public final class ClassPathProgram {
  /** A name, not a reference, since the harness does not depend on classes of the server. */
  private static final String MAIN = "io.quorate.server.Main";

  private static final int HEAP_MEBIBYTES = 256;

  private ClassPathProgram() {}

  /** Returns the command, with the JVM flags of {@code bin/quorate}. */
  public static List<String> command() {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    List<String> words = new ArrayList<>(List.of(java, "-Xmx" + HEAP_MEBIBYTES + "m"));
    // Members restart often, and C2 would take the processors from the application.
    words.add("-XX:TieredStopAtLevel=1");
    words.add("-XX:-UsePerfData");
    words.add("-XX:+ExitOnOutOfMemoryError");
    words.add("-Dfile.encoding=UTF-8");
    words.add("--add-opens=java.base/java.nio=ALL-UNNAMED");
    words.add("--add-opens=java.base/sun.nio.ch=ALL-UNNAMED");
    words.add("--enable-native-access=ALL-UNNAMED");
    words.add("--sun-misc-unsafe-memory-access=allow");
    words.addAll(Isolation.javaArguments(MAIN));
    return words;
  }
}
