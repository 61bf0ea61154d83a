package io.quorate.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.platform.files.FileTrees;
import io.quorate.server.TestMember;
import io.quorate.testkit.BulkData;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands for backups as processes that are stopped in the middle. */
@Tag("tools")
class BackupSignalIT {
  private static final int VALUES = 24;
  private static final int SIGTERM_STATUS = 143;

  @TempDir Path temp;
  @TempDir Path target;
  @TempDir Path work;

  @Test
  void leaveNoHalfPartAndNoUnencryptedCopy() throws Exception {
    try (TestMember member = TestMember.start(temp);
        Client client = member.client().open()) {
      Bytes value = Bytes.wrap(BulkData.incompressible(1 << 20).toByteArray());
      for (int i = 0; i < VALUES; i++) {
        client.put(Bytes.ofLong(i), value).toCompletableFuture().join();
      }
      String endpoint = "--endpoints=127.0.0.1:" + member.clients();
      terminate(start(endpoint), this::hasSnapshot);
      // This job never exits, also if the test has missed its half part.
      terminate(start(endpoint, "--every=1h"), () -> !halfParts().isEmpty() || hasBase());

      Process killed = start(endpoint, "--base-every=1ms");
      waitFor(killed, this::hasSnapshot);
      killed.destroyForcibly().waitFor();
      for (File left : list(work.toFile()).toList()) {
        assertThat(WorkDirTest.namedBytes(left.toPath())).isZero();
        FileTrees.delete(left.toPath());
      }
      assertThat(start(endpoint, "--base-every=1ms").waitFor()).isZero();
      for (File part : halfParts()) {
        Files.delete(part.toPath());
      }
    }
    terminate(start("verify"), this::hasSnapshot);
    terminate(start("restore", "--data-dir=" + temp.resolve("restored")), this::hasSnapshot);
    assertThat(temp.resolve("restored/member.part")).doesNotExist();
  }

  private Process start(String... more) throws IOException {
    List<String> command = new ArrayList<>(List.of("bin/quorate", "utl", "backup"));
    command.addAll(List.of(more));
    command.addAll(List.of("--target=" + target, "--work-dir=" + work));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(temp.resolve("output").toFile())
        .start();
  }

  /** A process may also finish before the test has seen {@code busy}. */
  private static void waitFor(Process process, BooleanSupplier busy) {
    await()
        .pollInterval(Duration.ofMillis(2))
        .until(() -> busy.getAsBoolean() || !process.isAlive());
  }

  private void terminate(Process process, BooleanSupplier busy) throws Exception {
    try {
      waitFor(process, busy);
    } finally {
      process.destroy();
    }
    int status = process.waitFor();
    assertThat(status).as(Files.readString(temp.resolve("output"))).isIn(0, 1, SIGTERM_STATUS);
    assertThat(work).isEmptyDirectory();
    assertThat(halfParts()).isEmpty();
  }

  private boolean hasBase() {
    return list(target.toFile()).anyMatch(file -> file.getName().endsWith(".base"));
  }

  private boolean hasSnapshot() {
    return list(work.toFile())
        .flatMap(BackupSignalIT::list)
        .anyMatch(file -> file.getName().startsWith("snapshot.db"));
  }

  private List<File> halfParts() {
    return list(target.toFile()).filter(file -> file.getName().endsWith(".part")).toList();
  }

  private static Stream<File> list(File folder) {
    return Stream.of(Objects.requireNonNullElse(folder.listFiles(), new File[0]));
  }
}
