package io.quorate.server.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.platform.files.FileTrees;
import io.quorate.platform.process.ManagedProcess;
import io.quorate.testkit.Folders;
import io.quorate.testkit.Product;
import io.quorate.testkit.ProgramRunner;
import io.quorate.tools.backup.BackupPart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** One backup job that runs throughout. For one thread. */
final class Backups implements AutoCloseable {
  final Path home;
  final ManagedProcess job;
  private final Path target;
  private final Report report;
  private List<BackupPart> known = List.of();

  Backups(Path home, Duration baseEvery, Cluster cluster, Certificates tls, Report report)
      throws IOException {
    this.home = home;
    this.report = report;
    target = Files.createDirectories(home.resolve("target"));
    job =
        Jvm.launch(
            home,
            command(
                "--target=" + target,
                "--work-dir=tmp",
                "--every=10s",
                "--base-every=" + baseEvery.toSeconds() + "s",
                "--keep=2",
                "--command-timeout=60s",
                "--endpoints="
                    + String.join(",", cluster.permanent.stream().map(Member::clientUrl).toList()),
                "--user=root:" + Cluster.PASSWORD,
                "--cacert=" + tls.trusted,
                "--cert=" + tls.certificate,
                "--key=" + tls.key));
  }

  private static List<String> command(String... arguments) {
    List<String> line = new ArrayList<>(Product.QUORATE.tool("utl"));
    line.add("backup");
    line.addAll(List.of(arguments));
    return line;
  }

  private List<BackupPart> parts() throws IOException {
    return Folders.names(target).stream().flatMap(name -> BackupPart.parse(name).stream()).toList();
  }

  /** Waits for a new backup, and counts those that have come and gone. */
  void awaitNext() throws IOException {
    Cluster.until("a backup", () -> !known.containsAll(parts()));
    List<BackupPart> now = parts();
    now.stream()
        .filter(part -> !known.contains(part))
        .forEach(part -> report.add(part.isBase() ? Event.BASE_BACKUP : Event.INCREMENTAL_BACKUP));
    report.add(Event.EXPIRED_BACKUP, known.stream().filter(part -> !now.contains(part)).count());
    known = now;
  }

  /** Restores the newest chain, from links, since the job may delete it meanwhile. */
  void verify() throws IOException, InterruptedException {
    assertThat(Folders.names(target))
        .as("marks of lost writes")
        .noneMatch(name -> name.endsWith(".lost"));
    awaitNext();
    Path copy = Files.createTempDirectory(home.resolveSibling("."), "chain");
    List<BackupPart> parts = parts();
    for (BackupPart part : parts) {
      if (part.baseTime().equals(parts.get(parts.size() - 1).baseTime())) {
        Files.createLink(copy.resolve(part.name()), target.resolve(part.name()));
      }
    }
    ProgramRunner.Result result =
        ProgramRunner.run(
            command("verify", "--target=" + copy),
            copy,
            home.resolveSibling("verify.log"),
            "",
            Cluster.WAIT_MAX);
    assertThat(result.exit()).as(result.output()).isZero();
    FileTrees.delete(copy);
    report.add(Event.BACKUP_VERIFICATION);
  }

  @Override
  public void close() {
    job.process().destroyForcibly().onExit().join();
  }
}
