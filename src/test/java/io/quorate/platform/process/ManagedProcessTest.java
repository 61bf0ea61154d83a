package io.quorate.platform.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.WaitLimit;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManagedProcessTest {
  private static final String READY = "echo " + ManagedProcess.READY;

  @TempDir Path folder;

  @Test
  void aMemberInheritsNoVariableOfEtcd() throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder("sh", "-c", "echo \"<$ETCD_CONFIG_FILE|$QUORATE_HEAP>\"; " + READY);
    builder.environment().put("ETCD_CONFIG_FILE", "real.yml");
    builder.environment().put("QUORATE_HEAP", "1g");
    ManagedProcess member = new ManagedProcess("m", folder.resolve("log"), WaitLimit.MAX);
    member.launch(builder);
    member.awaitReady(WaitLimit.MAX);
    assertThat(member.logTail()).contains("<|1g>");
  }

  @Test
  void stopKillsAMemberThatIgnoresSigterm() throws IOException {
    ManagedProcess member = new ManagedProcess("m", folder.resolve("log"), Duration.ofMillis(50));
    member.launch(new ProcessBuilder("sh", "-c", "trap '' TERM; " + READY + "; exec sleep 1000"));
    member.awaitReady(WaitLimit.MAX);
    assertThat(member.stop()).succeedsWithin(WaitLimit.MAX).returns(128 + 9, Process::exitValue);
  }
}
