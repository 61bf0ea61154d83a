package io.quorate.tools.console.browser;

import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code quorate console} in a child process, with the URL that it printed. */
record ConsoleProcess(Process process, String url) implements AutoCloseable {
  static ConsoleProcess start(List<ServerProcess> members, Path folder, String... flags)
      throws IOException {
    String endpoints =
        members.stream().map(ServerProcess::clientUrl).collect(Collectors.joining(","));
    List<String> command = new ArrayList<>(List.of("bin/quorate", "console"));
    Stream.of("--port=0", "--endpoints=" + endpoints, "--command-timeout=60s")
        .filter(usual -> Stream.of(flags).noneMatch(it -> it.startsWith(usual.split("=", 2)[0])))
        .forEach(command::add);
    command.addAll(List.of(flags));
    Path output = Files.createTempFile(folder, "console", ".txt");
    Process process =
        new ProcessBuilder(command)
            .redirectOutput(output.toFile())
            .redirectError(folder.resolve("console.log").toFile())
            .start();
    try {
      await()
          .atMost(WaitLimit.MAX)
          .until(() -> Files.readString(output).endsWith("\n") || !process.isAlive());
      if (!process.isAlive()) {
        throw new IOException(Files.readString(folder.resolve("console.log")));
      }
      return new ConsoleProcess(process, Files.readString(output).strip());
    } catch (IOException | RuntimeException e) {
      process.destroyForcibly();
      throw e;
    }
  }

  /** The link to a view, such as {@code keys?key=/a}, without the token. */
  String link(String route) {
    return url.substring(0, url.indexOf('#')) + "#/" + route;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
