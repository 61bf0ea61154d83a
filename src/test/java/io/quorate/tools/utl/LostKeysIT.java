package io.quorate.tools.utl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.testkit.Product;
import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual's two ways to recover a deleted prefix, with the launcher and default flags. */
@Tag("tools")
class LostKeysIT {
  private static final String LIMIT = WaitLimit.MAX.toSeconds() + "s";

  @TempDir Path folder;

  private ServerProcess member;

  @BeforeEach
  void start() throws Exception {
    member = ServerProcess.start(Servers.underTest(), folder, List.of());
    ctl("put", "/app/a", "1");
    ctl("put", "/app/b", "2");
  }

  @AfterEach
  void stop() {
    member.close();
  }

  @Test
  void theListedCommandUndoesADeletionAfterACompactionAndACrash() throws Exception {
    ctl("del", "--prefix", "/app/");
    ctl("put", "/other", "3");
    ctl("compact", "--physical", "5");
    member.kill();
    member.start();

    String list = ctl("undo", "list");
    Matcher command = Pattern.compile("quorate ctl .*revert (--deletion=\\S+)").matcher(list);
    assertThat(command.find()).as(list).isTrue();
    ctl("revert", command.group(1));
    assertThat(keysAndValues()).containsExactly("/other", "3");

    ctl("revert", command.group(1), "--yes");
    assertThat(keysAndValues()).containsExactly("/app/a", "1", "/app/b", "2", "/other", "3");
  }

  @Test
  void aBackupRestoresTheSecondBeforeADeletion() throws Exception {
    String target = "--target=" + Files.createDirectory(folder.resolve("backups"));
    List<String> backup =
        List.of("backup", target, "--endpoints=" + member.endpoint(), "--command-timeout=" + LIMIT);
    run("utl", backup);
    ctl("put", "/app/b", "3");
    Instant second = Instant.now().plusSeconds(1).truncatedTo(ChronoUnit.SECONDS);
    await().until(() -> Instant.now().isAfter(second));
    ctl("del", "--prefix", "/app/");
    run("utl", backup);
    member.kill();
    Files.move(member.dataDir(), folder.resolve("lost"));

    run(
        "utl",
        List.of(
            "backup",
            "restore",
            target,
            "--time=" + second,
            "--name=" + member.name(),
            "--data-dir=" + member.dataDir(),
            "--initial-cluster=" + member.initialCluster(),
            "--initial-advertise-peer-urls=" + member.peerUrl()));
    member.start();

    assertThat(keysAndValues()).containsExactly("/app/a", "1", "/app/b", "3");
  }

  private List<String> keysAndValues() throws Exception {
    return ctl("get", "--prefix", "/").lines().toList();
  }

  private String ctl(String... arguments) throws Exception {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.add("--endpoints=" + member.endpoint());
    all.addAll(List.of("--dial-timeout=" + LIMIT, "--command-timeout=" + LIMIT));
    return run("ctl", all);
  }

  /** Returns the output of a command that succeeds. */
  private String run(String tool, List<String> arguments) throws Exception {
    List<String> command = new ArrayList<>(Product.QUORATE.tool(tool));
    command.addAll(arguments);
    ProgramRunner.Result result =
        ProgramRunner.run(command, folder, folder.resolve("output"), "", WaitLimit.MAX);
    assertThat(result.exit()).as(result.output()).isZero();
    return result.output();
  }
}
