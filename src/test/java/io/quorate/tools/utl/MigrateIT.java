package io.quorate.tools.utl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.Client;
import io.quorate.client.Maintenance.Hash;
import io.quorate.client.Put;
import io.quorate.testkit.Product;
import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import io.quorate.testkit.Stages;
import io.quorate.tools.utl.migrate.UnusualRevisions;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Moves a cluster to another one while a client writes: from etcd, and back to it. */
@Tag("etcd")
class MigrateIT {
  private static final Duration WITHIN = Duration.ofSeconds(60);
  private static final int WRITES = 100;
  private static final long LEASE = 7;

  @TempDir Path folder;

  private final List<ServerProcess> running = new ArrayList<>();

  @AfterEach
  void stopAll() {
    running.forEach(ServerProcess::close);
  }

  /** Makes the data directory of a server from a snapshot of another one. */
  private interface Copying {
    void copy(MigrateIT test, Path snapshot, ServerProcess copy) throws Exception;
  }

  static Stream<Arguments> directions() {
    List<String> ours = Servers.underTest();
    Copying restore = (test, file, copy) -> test.utl(copy, "snapshot", "restore", file);
    Copying bring = (test, file, copy) -> test.utl(copy, "import", file);
    Copying export =
        (test, file, copy) -> {
          Path exported = test.folder.resolve("exported.db");
          test.run(List.of(ours.get(0), "utl", "export", file.toString(), exported.toString()));
          test.run(
              test.withFlags(
                  copy,
                  Servers.etcdProgram("etcdutl").toString(),
                  "snapshot",
                  "restore",
                  exported.toString()));
        };
    return Stream.of(
        Arguments.of(Product.QUORATE, Product.QUORATE, restore),
        Arguments.of(Product.ETCD, Product.QUORATE, bring),
        Arguments.of(Product.QUORATE, Product.ETCD, export));
  }

  private void utl(ServerProcess copy, String first, Object... rest) throws Exception {
    List<String> command = new ArrayList<>(List.of(Servers.underTest().get(0), "utl", first));
    for (Object part : rest) {
      command.add(part.toString());
    }
    run(withFlags(copy, command.toArray(String[]::new)));
  }

  private List<String> withFlags(ServerProcess copy, String... command) {
    List<String> all = new ArrayList<>(List.of(command));
    all.addAll(
        List.of(
            "--name",
            copy.name(),
            "--data-dir",
            copy.dataDir().toString(),
            "--initial-cluster",
            copy.initialCluster(),
            "--initial-advertise-peer-urls",
            copy.peerUrl()));
    return all;
  }

  private void run(List<String> command) throws Exception {
    Path output = Files.createTempFile(folder, "out", "");
    ProgramRunner.Result result = ProgramRunner.run(command, folder, output, "", WITHIN);
    assertThat(result.exit()).as(result.output()).isZero();
  }

  private ServerProcess server(String name, List<String> command) throws IOException {
    ServerProcess server =
        ServerProcess.cluster(1, command, Files.createDirectory(folder.resolve(name)), List.of())
            .get(0);
    running.add(server);
    return server;
  }

  private void write(Client client) {
    for (int i = 0; i < WRITES; i++) {
      String key = "k" + i % 50;
      Stages.get(client.put(Put.of(key, "v" + i).withLease(i % 5 == 0 ? LEASE : 0)));
      if (i % 7 == 0) {
        Stages.get(client.delete("k" + i % 11));
      }
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("directions")
  void followsWritesUntilBothAreEqual(Product from, Product to, Copying copying) throws Exception {
    List<String> copyCommand = to.server();
    ServerProcess source = server("source", from.server());
    source.start();
    ServerProcess copy = server("copy", copyCommand);
    try (Client client = client(source)) {
      Stages.get(client.leases().grant(LEASE, Duration.ofHours(1)));
      write(client);
      Path snapshot = folder.resolve("s.db");
      run(
          List.of(
              Servers.underTest().get(0),
              "utl",
              "snapshot",
              "save",
              snapshot.toString(),
              "--endpoints",
              source.endpoint()));
      write(client);
      copying.copy(this, snapshot, copy);
      copy.start();
      String last =
          migrate(
              source,
              copy,
              () -> {
                UnusualRevisions.write(client, 2);
                write(client);
              });
      source.start();
      try (Client copied = client(copy)) {
        Hash before = Stages.get(client.maintenance().hashKv(0));
        assertThat(Stages.get(copied.maintenance().hashKv(before.revision())).hash())
            .isEqualTo(before.hash());
        assertThat(last)
            .isEqualTo(
                "equal at revision %d, hash %08x: point the clients to %s"
                    .formatted(before.revision(), before.hash(), copy.clientUrl()));
        assertThat(Stages.get(copied.leases().list())).containsExactly(LEASE);
      }
      assertThatThrownBy(() -> Stages.get(client.delete("k1"))).hasMessageContaining("corrupt");
      String quorate = Servers.underTest().get(0);
      run(List.of(quorate, "utl", "migrate", "--from", source.clientUrl(), "--lift-fence"));
      write(client);
    }
  }

  private static Client client(ServerProcess server) {
    return Client.at(server.clientUrl()).withoutMemberSync().callTimeout(WITHIN).open();
  }

  /** Migrates while {@code writes} are executed, and stops the source; returns the last line. */
  private String migrate(ServerProcess source, ServerProcess copy, Runnable writes)
      throws Exception {
    Path output = folder.resolve("migrate.log");
    Path errors = folder.resolve("migrate.err");
    Process migration =
        new ProcessBuilder(
                Servers.underTest().get(0),
                "utl",
                "migrate",
                "--from",
                source.clientUrl(),
                "--to",
                copy.clientUrl())
            .redirectError(errors.toFile())
            .redirectOutput(output.toFile())
            .start();
    try (OutputStream input = migration.getOutputStream()) {
      Awaitility.await("the copy has begun")
          .atMost(WITHIN)
          .until(() -> Files.readString(output).contains("copying from revision"));
      writes.run();
      input.write('\n');
      input.flush();
      Awaitility.await("the cutover")
          .atMost(WITHIN)
          .until(() -> !migration.isAlive() || Files.readString(errors).contains("renewing 1 "));
      assertThat(migration.isAlive()).as(Files.readString(errors)).isTrue();
      source.terminate();
      input.write('\n');
      input.flush();
      boolean ended = migration.waitFor(WITHIN.toSeconds(), TimeUnit.SECONDS);
      assertThat(ended).as(Files.readString(output)).isTrue();
    } finally {
      migration.destroyForcibly();
    }
    List<String> lines = Files.readAllLines(output);
    assertThat(migration.exitValue()).as(Files.readString(errors)).isZero();
    return lines.get(lines.size() - 1);
  }
}
