package io.quorate.server.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.WaitLimit;
import io.quorate.testkit.Folders;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the launcher in a copy of the source tree whose path contains a space, with fakes of java
 * and mvn that record their arguments.
 */
abstract class LauncherTree {
  static final String PATH = "/usr/bin:/bin";

  /** Prints its arguments, one per line, and creates the requested archive. */
  private static final String FAKE_JAVA =
      """
      #!/bin/sh
      echo "pid=$$"
      echo "LC_ALL=$LC_ALL"
      echo "CLASSPATH=$CLASSPATH"
      for arg in "$@"; do
        echo "$arg"
        case $arg in
          -XX:AOTCacheOutput=*) echo classes > "${arg#*=}" ;;
        esac
      done
      """;

  @TempDir Path temp;
  Path home;
  Path launcher;
  Path tools;

  record Run(int exitCode, String out, String err) {}

  @BeforeEach
  void copyTree() throws IOException {
    home = temp.resolve("a tree");
    tools = Files.createDirectories(temp.resolve("tools"));
    Files.createDirectories(home.resolve("bin"));
    Files.createDirectories(home.resolve("conf"));
    launcher = home.resolve("bin/quorate");
    Files.copy(Path.of("bin/quorate"), launcher, StandardCopyOption.COPY_ATTRIBUTES);
    for (String file : List.of("bin/build.sh", "conf/jvm.options")) {
      Files.copy(Path.of(file), home.resolve(file));
    }
  }

  void makeJar() throws IOException {
    Files.createDirectories(home.resolve("target/dist"));
    Files.writeString(home.resolve("target/dist/quorate.jar"), "jar");
  }

  /** The names in the directory of the archives, except for the record of their jars. */
  List<String> archives() throws IOException {
    return Folders.names(home.resolve("target/dist/archive")).stream()
        .filter(name -> !name.startsWith(".jars-"))
        .toList();
  }

  static void script(Path path, String text) throws IOException {
    Files.createDirectories(path.getParent());
    Files.writeString(path, text);
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  Path jdk(String name, String version) throws IOException {
    Path jdk = temp.resolve(name);
    script(jdk.resolve("bin/java"), FAKE_JAVA);
    Files.writeString(
        jdk.resolve("release"),
        "IMPLEMENTOR=\"x\"\nJAVA_RUNTIME_VERSION=\""
            + version
            + "+1\"\nJAVA_VERSION=\""
            + version
            + "\"\n");
    return jdk;
  }

  Process start(Map<String, String> env, List<String> command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).directory(temp.toFile());
    builder.environment().clear();
    builder.environment().put("PATH", PATH);
    builder.environment().putAll(env);
    builder.redirectOutput(Files.createTempFile(temp, "out", "").toFile());
    builder.redirectError(Files.createTempFile(temp, "err", "").toFile());
    builder.redirectInput(new File("/dev/null"));
    Process process = builder.start();
    outputs.add(builder);
    return process;
  }

  final List<ProcessBuilder> outputs = new ArrayList<>();

  Run run(Map<String, String> env, String... command) throws Exception {
    Process process = start(env, Arrays.asList(command));
    assertThat(process.waitFor(WaitLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
    return result(process, outputs.get(outputs.size() - 1));
  }

  static Run result(Process process, ProcessBuilder builder) throws IOException {
    return new Run(
        process.exitValue(),
        Files.readString(builder.redirectOutput().file().toPath()),
        Files.readString(builder.redirectError().file().toPath()));
  }
}
