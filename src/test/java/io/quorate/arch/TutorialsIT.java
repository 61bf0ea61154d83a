package io.quorate.arch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the {@code sh} blocks of a tutorial as one Bash script. Every command must succeed, and each
 * {@code text} block must be the last output of the commands before it.
 *
 * <p>The tutorials use fixed ports and leave processes behind if they fail, so the script runs in
 * its own network and PID namespaces. The test is skipped where these are unavailable.
 */
@Tag("artifacts")
class TutorialsIT {
  private static final Pattern BLOCK = Pattern.compile("```(sh|text)\n(.*?)```", Pattern.DOTALL);
  private static final String ISOLATED =
      "exec unshare --map-root-user --net --pid --fork --kill-child --mount-proc"
          + " bash -e -o pipefail -c \"ip link set lo up; $0\"";
  private static final String DIVIDER = "--- the page shows the output up to here ---";

  /** The script enters the checkout, which is already built, instead. {@code InstallIT} runs it. */
  private static final String BUILD = "mvn install -DskipTests\n";

  /** The build has trained the archives, and {@code CdsArchiveIT} tests them. */
  private static final String TRAINING = "quorate archive\n";

  private static final int SCRIPT_MINUTES_MAX = 15;

  @TempDir Path folder;

  private record Result(boolean succeeded, String output) {}

  @ParameterizedTest
  @ValueSource(strings = {"docs/getting-started.md", "docs/operate/security.md"})
  @Timeout(value = SCRIPT_MINUTES_MAX + 1, unit = TimeUnit.MINUTES)
  void commandsPrintWhatThePageShows(Path page) throws Exception {
    Result probe = run("command -v openssl");
    assumeTrue(probe.succeeded(), "missing namespaces, ip or openssl: " + probe.output());
    StringBuilder script = new StringBuilder("PATH=$CHECKOUT/bin:$PATH\n");
    List<String> shown = new ArrayList<>();
    for (Matcher block = BLOCK.matcher(Files.readString(page)); block.find(); ) {
      if (block.group(1).equals("sh")) {
        script.append(block.group(2).replace(BUILD, "cd \"$CHECKOUT\"\n").replace(TRAINING, ""));
      } else {
        script.append("echo '" + DIVIDER + "'\n");
        shown.add(block.group(2));
      }
    }

    Result result = run(script.toString());

    assertThat(result.succeeded()).as(result.output()).isTrue();
    assertThat(shown).isNotEmpty();
    String[] printed = result.output().split(DIVIDER, -1);
    for (int i = 0; i < shown.size(); i++) {
      assertThat("\n" + printed[i]).endsWith("\n" + shown.get(i));
    }
  }

  private Result run(String script) throws IOException, InterruptedException {
    Path output = folder.resolve("output.txt");
    ProcessBuilder builder =
        new ProcessBuilder("sh", "-c", ISOLATED, script)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("ETCD"));
    // The default timeouts of a few seconds would test the speed of the machine.
    builder.environment().put("ETCDCTL_DIAL_TIMEOUT", "1m");
    builder.environment().put("ETCDCTL_COMMAND_TIMEOUT", "1m");
    builder.environment().put("CHECKOUT", Path.of("").toAbsolutePath().toString());
    builder.environment().put("TMPDIR", folder.toString());
    Path java = Path.of(System.getProperty("java.home"), "bin");
    builder.environment().merge("PATH", java.toString(), (path, first) -> first + ":" + path);
    Process process = builder.start();
    try {
      boolean exited = process.waitFor(SCRIPT_MINUTES_MAX, TimeUnit.MINUTES);
      String printed = Files.readString(output) + (exited ? "" : "(timed out)");
      return new Result(exited && process.exitValue() == 0, printed);
    } finally {
      process.destroyForcibly().waitFor();
    }
  }
}
