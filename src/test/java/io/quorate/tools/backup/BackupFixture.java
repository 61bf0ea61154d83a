package io.quorate.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.Client;
import io.quorate.embedded.Quorate;
import io.quorate.testkit.Folders;
import io.quorate.tools.backup.plan.Planner;
import io.quorate.tools.backup.plan.Request;
import io.quorate.tools.utl.UtlMain;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A member, and a folder for its backups. */
abstract class BackupFixture {
  /** The lines that a command prints only if it takes long, and so only on a slow machine. */
  private static final Pattern PROGRESS = Pattern.compile("(?m)^.*(, \\d+ s so far| MiB/s)\\R");

  @TempDir Path temp;
  final StringWriter text = new StringWriter();
  final Client client;
  final String endpoint;
  Path backups;

  BackupFixture(Quorate quorate, Client client) {
    this.client = client;
    this.endpoint = quorate.endpoints().get(0).toString();
  }

  @BeforeEach
  void createFolder() throws IOException {
    backups = Files.createDirectory(temp.resolve("backups"));
  }

  int run(String... args) {
    text.getBuffer().setLength(0);
    PrintWriter both = new PrintWriter(text);
    int status = UtlMain.execute(both, both, args);
    String printed = PROGRESS.matcher(text.toString()).replaceAll("");
    text.getBuffer().replace(0, text.getBuffer().length(), printed);
    return status;
  }

  void backUp(String... more) {
    List<String> args = new ArrayList<>(List.of("backup", "--target=" + backups));
    args.add("--endpoints=" + endpoint);
    args.addAll(List.of(more));
    assertThat(run(args.toArray(String[]::new))).as("%s", text).isZero();
  }

  long put(String key, String value) {
    return client.put(key, value).toCompletableFuture().join().revision();
  }

  /** All files but the policy. */
  List<String> names() throws IOException {
    return Folders.names(backups).stream()
        .filter(name -> !name.startsWith(RetentionFile.NAME))
        .toList();
  }

  BackupFiles files() throws IOException {
    return new BackupFiles(new FolderTarget(backups), Optional.empty());
  }

  BackupPart last() throws IOException {
    List<Chain> chains = Chain.of(files().list());
    return chains.get(chains.size() - 1).last();
  }

  /** The point of a moment in a chain. */
  RestorePoint pointAt(Instant moment) throws IOException {
    Request request =
        new Request(
            new Request.Time(moment),
            Optional.empty(),
            Optional.empty(),
            Optional.of(Request.ANY),
            Optional.empty());
    return new Planner(
            files().catalog(files().listing(), List.of()),
            new PartContents(files(), temp),
            Instant.now())
        .plan(request)
        .point();
  }

  /** Returns the beginning of a second in which nothing has been written yet. */
  static Instant nextSecond() {
    Instant next = Instant.now().truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
    await().until(() -> !Instant.now().isBefore(next));
    return next;
  }

  /** Saves a snapshot to a file. */
  interface Saving {
    void save(Path file) throws IOException;
  }

  /** Saves to a file of its own, and passes its content on. */
  BaseSaver.Snapshots through(Saving saving) {
    return (to, onData) -> {
      Path file = temp.resolve("saved-" + UUID.randomUUID());
      try {
        saving.save(file);
        Files.copy(file, Channels.newOutputStream(to));
      } finally {
        Files.deleteIfExists(file);
      }
    };
  }

  Backup backup(Saving saving, Clock clock) throws IOException {
    ClusterHistory cluster = new ClusterHistory(() -> client, temp);
    BaseSaver.Snapshots snapshots = through(saving);
    return new Backup(
        files(),
        cluster,
        new BaseSaver(cluster, snapshots, temp),
        Duration.ofHours(1),
        clock,
        note -> {});
  }

  /** Saves the native format, which a base has. */
  void save(Path file) {
    assertThat(
            run("snapshot", "save", file.toString(), "--endpoints=" + endpoint, "--skip-row-check"))
        .isZero();
  }
}
