package io.quorate.arch;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.WaitLimit;
import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the {@code console} blocks of the README against servers on free ports. The commands must
 * succeed and print the other lines of their block, where {@code ...} stands for omitted text.
 */
@Tag("tools")
class ReadmeIT {
  private static final Pattern PROMPT = Pattern.compile("^[$>] ");
  private static final Duration BLOCK_TIME_MAX = Duration.ofMinutes(10);

  @TempDir Path folder;

  @Test
  void deletionIsUndoneAndTheJavaProgramWatches() throws Exception {
    try (ServerProcess member = ServerProcess.start(Servers.underTest(), folder, List.of())) {
      // The default timeouts of a few seconds would test the speed of the machine.
      String flags = "--dial-timeout=1m --command-timeout=1m --endpoints=" + member.endpoint();
      run(replace(block("console", "revert"), " ctl ", " ctl " + flags + " "));
      runJava(member);
    }
  }

  @Test
  void dryRunAcceptsARunningEtcd() throws Exception {
    try (ServerProcess etcd = ServerProcess.start(Servers.etcd(), folder, List.of())) {
      run(replace(block("console", "--dry-run"), "$(pgrep -x etcd)", Long.toString(etcd.pid())));
    }
  }

  @Test
  void chaosRunKeepsEveryGuarantee() throws Exception {
    run(block("console", "chaos run"));
  }

  /** Uses the jar of the build, which {@code InstallIT} compares with the installed one. */
  private void runJava(ServerProcess member) throws Exception {
    String source = replace(block("java", "class Colors"), "localhost:2379", member.endpoint());
    Files.writeString(folder.resolve("Colors.java"), source);
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String jar = Path.of("target/client/quorate-client.jar").toAbsolutePath().toString();
    List<String> command = List.of(java, "-cp", jar, "Colors.java");

    var result = ProgramRunner.lines(command, folder, folder.resolve("java.txt"), 1, WaitLimit.MAX);

    assertThat(result.output() + "\n").matches(output(block("console", "Colors.java")));
  }

  private void run(String block) throws Exception {
    String script =
        block
            .lines()
            .filter(PROMPT.asPredicate())
            .map(line ->
                PROMPT
                    .matcher(line)
                    .replaceFirst("")
                    .replace("bin/quorate", "\"$0\"/bin/quorate")
                    .replace("$PWD", "$0"))
            .collect(joining("\n"));
    String checkout = Path.of("").toAbsolutePath().toString();
    List<String> command = List.of("bash", "-ec", script, checkout);

    var result = ProgramRunner.run(command, folder, folder.resolve("bash.txt"), "", BLOCK_TIME_MAX);

    assertThat(result.exit()).as(result.output()).isZero();
    assertThat(result.output()).matches(output(block));
  }

  /** A regular expression for the output that a block shows. */
  private static String output(String block) {
    return block
        .lines()
        .filter(PROMPT.asPredicate().negate())
        .map(line -> Pattern.quote(line).replace("...", "\\E(?s:.*)\\Q") + "\n")
        .collect(joining());
  }

  private static String block(String language, String text) throws IOException {
    List<String> blocks =
        Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
            .matcher(Files.readString(Path.of("README.md")))
            .results()
            .map(match -> match.group(1))
            .filter(block -> block.contains(text))
            .toList();
    assertThat(blocks).as("%s blocks with %s", language, text).hasSize(1);
    return blocks.get(0);
  }

  /** Fails without a match, since the block would then reach a server that is not the test's. */
  private static String replace(String block, String text, String replacement) {
    assertThat(block).contains(text);
    return block.replace(text, replacement);
  }
}
