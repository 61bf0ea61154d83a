package io.quorate.tools.ctl.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompletionTest {
  @TempDir Path folder;

  /** What bash offers for the last of these words. */
  private List<String> offered(String... words) throws Exception {
    Path script = Files.writeString(folder.resolve("completion"), Completion.bash(false));
    String test =
        "source \"$0\"; COMP_WORDS=(\"$@\"); COMP_CWORD=$(($# - 1)); _quorate_ctl;"
            + " printf '%s\\n' \"${COMPREPLY[@]}\"";
    List<String> command = new ArrayList<>(List.of("bash", "-c", test, script.toString()));
    command.addAll(List.of(words));
    Process bash = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return output.lines().toList();
  }

  @Test
  void bashCompletesCommandsFlagsAndValues() throws Exception {
    assertThat(offered("quorate", "c")).containsExactly("ctl");
    assertThat(offered("quorate", "ctl", "me")).containsExactly("member");
    assertThat(offered("/usr/bin/etcdctl", "lease", "")).contains("grant", "keep-alive");
    assertThat(offered("etcdctl", "get", "a", "--pre")).containsExactly("--prefix");
    assertThat(offered("etcdctl", "endpoint", "health", "--cl")).containsExactly("--cluster");
    assertThat(offered("etcdctl", "get", "-w", "j")).containsExactly("json");
    assertThat(offered("etcdctl", "--end")).containsExactly("--endpoints");
  }
}
