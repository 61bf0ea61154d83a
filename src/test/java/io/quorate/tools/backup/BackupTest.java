package io.quorate.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.Delete;
import io.quorate.client.Interval;
import io.quorate.client.Put;
import io.quorate.client.Txn;
import io.quorate.core.auth.Role;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.embedded.Quorate;
import io.quorate.junit.QuorateTest;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.SnapshotFile;
import io.quorate.tools.cli.Exit;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@QuorateTest
@Tag("slow")
class BackupTest extends BackupFixture {
  private static final long MAP_BYTES = 1L << 30;

  BackupTest(Quorate quorate, Client client) {
    super(quorate, client);
  }

  private Path restore(long revision) {
    Path dir = temp.resolve("at-" + revision);
    assertThat(
            run(
                "backup",
                "restore",
                "--target=" + backups,
                "--revision=" + revision,
                "--bump-revision=0",
                "--data-dir=" + dir))
        .as("%s", text)
        .isZero();
    return dir.resolve("member/store");
  }

  private static List<RevisionRow> rows(Path store, long last) throws IOException {
    List<RevisionRow> rows = new ArrayList<>();
    try (LmdbStore disk = new LmdbStore(store, MAP_BYTES);
        DiskView view = disk.openView();
        DiskView.RevisionCursor cursor = view.revisions(0)) {
      while (cursor.next() && cursor.main() <= last) {
        rows.add(cursor.row());
      }
    }
    return rows;
  }

  private static List<String> table(Path store, SystemTable table) throws IOException {
    List<String> rows = new ArrayList<>();
    try (LmdbStore disk = new LmdbStore(store, MAP_BYTES);
        DiskView view = disk.openView()) {
      view.scan(table, Bytes.EMPTY, (key, value) -> rows.add(key + "=" + value));
    }
    return rows;
  }

  /** The store of the running member, as a snapshot has it. */
  private Path source() throws IOException {
    Path file = temp.resolve("source.db");
    assertThat(
            run("snapshot", "save", file.toString(), "--endpoints=" + endpoint, "--skip-row-check"))
        .isZero();
    Path store = Files.createDirectory(temp.resolve("source"));
    try (SnapshotFile snapshot = SnapshotFile.open(file)) {
      snapshot.copyTo(store, true, bytes -> {});
    }
    return store;
  }

  @Test
  void restoresEachRevisionFromTheBaseToTheLastBackup() throws Exception {
    long first = put("a", "1");
    backUp();
    long lease = client.leases().grant(Duration.ofHours(1)).toCompletableFuture().join();
    long held =
        client.put(Put.of("held", "x").withLease(lease)).toCompletableFuture().join().revision();
    put("a", "2");
    backUp();
    client
        .txn(Txn.when().then(Put.of("a", "3"), Put.of("b", "1"), Delete.of("held")))
        .toCompletableFuture()
        .join();
    long last = client.delete(Delete.of(Interval.all())).toCompletableFuture().join().revision();
    backUp();

    assertThat(names()).hasSize(3).satisfiesOnlyOnce(name -> assertThat(name).endsWith(".base"));
    Path source = source();
    for (long revision = first; revision <= last; revision++) {
      Path restored = restore(revision);
      assertThat(rows(restored, Long.MAX_VALUE)).isEqualTo(rows(source, revision)).isNotEmpty();
    }
    Path withLease = temp.resolve("at-" + held).resolve("member/store");
    assertThat(table(withLease, SystemTable.LEASE)).isEqualTo(table(source, SystemTable.LEASE));
    assertThat(table(withLease, SystemTable.LEASE_KEY)).hasSize(1);
    client.leases().revoke(lease).toCompletableFuture().join();
  }

  @Test
  void makesANewBaseIfChangesAreCompacted() throws Exception {
    put("a", "1");
    backUp();
    put("a", "2");
    long revision = put("a", "3");
    client.compact(revision, true).toCompletableFuture().join();
    backUp();
    assertThat(names()).hasSize(2).allSatisfy(name -> assertThat(name).endsWith(".base"));
    assertThat(rows(restore(revision), Long.MAX_VALUE)).isNotEmpty();
  }

  /** With all revisions since its base, a restored store could exceed the quota. */
  @Test
  void restoresTheCompaction() throws Exception {
    backUp();
    put("a", "1");
    long compacted = put("a", "2");
    backUp();
    client.compact(compacted, true).toCompletableFuture().join();
    long last = put("a", "3");
    backUp();
    try (LmdbStore disk = new LmdbStore(restore(last), MAP_BYTES)) {
      assertThat(disk.meta().compacted()).isEqualTo(compacted);
    }
  }

  @Test
  void doesNotReviveARevokedLease() throws Exception {
    long lease = client.leases().grant(Duration.ofHours(1)).toCompletableFuture().join();
    client.put(Put.of("held", "").withLease(lease)).toCompletableFuture().join();
    backUp();
    client.leases().revoke(lease).toCompletableFuture().join();
    long revision = put("a", "1");
    backUp();
    assertThat(table(restore(revision), SystemTable.LEASE)).isEmpty();
  }

  @Test
  void restoresALeaseWhoseIdWasGrantedAgainAndNoLaterOne() throws Exception {
    long id = 77;
    client.leases().grant(id, Duration.ofMinutes(30)).toCompletableFuture().join();
    backUp();
    client.leases().revoke(id).toCompletableFuture().join();
    client.leases().grant(id, Duration.ofDays(1)).toCompletableFuture().join();
    long revision =
        client.put(Put.of("held", "").withLease(id)).toCompletableFuture().join().revision();
    List<String> leases = table(source(), SystemTable.LEASE);
    long later = client.leases().grant(Duration.ofDays(1)).toCompletableFuture().join();
    client.put(Put.of("held", "").withLease(later)).toCompletableFuture().join();
    backUp();
    assertThat(table(restore(revision), SystemTable.LEASE)).isEqualTo(leases);
    client.leases().revoke(id).toCompletableFuture().join();
    client.leases().revoke(later).toCompletableFuture().join();
  }

  @Test
  void newBaseLeavesNoGap() throws Exception {
    put("a", "1");
    backUp();
    long between = put("a", "2");
    put("a", "3");
    backUp("--base-every=0.001s");
    assertThat(names()).filteredOn(name -> name.endsWith(".base")).hasSize(2);
    assertThat(rows(restore(between), Long.MAX_VALUE)).isEqualTo(rows(source(), between));
  }

  private void write(int round) {
    for (int i = 0; i < 4; i++) {
      put("k" + i, round + "v".repeat(400));
    }
    // This writes one key twice.
    client
        .txn(Txn.when().then(Delete.of(Interval.from(Bytes.utf8("k2"))), Put.of("k3", "twice")))
        .toCompletableFuture()
        .join();
  }

  /** The same history, whose followed changes are added to {@code followed}. */
  private static Backup.History noting(Backup.History cluster, List<Backup.Changes> followed) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          Object result = method.invoke(cluster, arguments);
          if (result instanceof Backup.Changes changes) {
            followed.add(changes);
          }
          return result;
        };
    return (Backup.History)
        Proxy.newProxyInstance(
            Backup.class.getClassLoader(), new Class<?>[] {Backup.History.class}, handler);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restoresTheRevisionsAndTimesThatWereCompactedDuringABase(boolean changesUsers)
      throws Exception {
    put("k0", "before");
    List<Backup.Changes> followed = new ArrayList<>();
    ClusterHistory cluster =
        new ClusterHistory(
            () -> client, after -> new SpoolFiles(temp, after, 1000, () -> MAP_BYTES));
    Map<Instant, Long> moments = new TreeMap<>();
    BaseSaver.Snapshots slow =
        (file, onData) -> {
          through(this::save).save(file, onData);
          onData.run();
          if (changesUsers) {
            client.auth().addRole("during").toCompletableFuture().join();
          }
          for (int round = 0; round < 3; round++) {
            write(round);
            long revision = put("last", "");
            moments.put(nextSecond(), revision);
            // Waits until the watch has this revision, and its time is known.
            followed.get(0).steps(revision - 1, revision);
            client.compact(revision, true).toCompletableFuture().join();
          }
        };
    List<String> notes = new ArrayList<>();
    new Backup(
            files(),
            noting(cluster, followed),
            new BaseSaver(cluster, slow, temp),
            Duration.ofHours(1),
            Clock.systemUTC(),
            notes::add)
        .run();
    put("k0", "after");
    backUp("--keep=7");

    List<Chain> chains = Chain.of(files().list());
    assertThat(notes).isEmpty();
    assertThat(chains).hasSize(1);
    List<BackupPart> changes = chains.get(0).changes();
    if (changesUsers) {
      assertThat(files().head(changes.getFirst()).orElseThrow().auth().roles())
          .extracting(Role::name)
          .contains("during");
    } else {
      assertThat(changes).hasSizeGreaterThan(4);
    }
    for (var moment : moments.entrySet()) {
      assertThat(pointAt(moment.getKey()).revision()).isEqualTo(moment.getValue());
      if (changesUsers) {
        assertThat(
                run(
                    "backup",
                    "restore",
                    "--target=" + backups,
                    "--time=" + moment.getKey(),
                    "--data-dir=" + temp.resolve("d")))
            .isOne();
        assertThat(text.toString()).contains("--users=earlier");
      } else {
        assertThat(restore(moment.getValue() - 2)).exists();
      }
    }
    assertThat(notes).isEmpty();
    assertThat(run("backup", "verify", "--target=" + backups)).as("%s", text).isZero();
  }

  @Test
  void refusesARestoreThatCannotFitAndSaysWhatItNeeds() throws Exception {
    backUp();
    try (RandomAccessFile sparse =
        new RandomAccessFile(backups.resolve(last().name()).toFile(), "rw")) {
      sparse.setLength(8_000_000_000_000L);
    }
    assertThat(run("backup", "restore", "--target=" + backups, "--data-dir=" + temp.resolve("d")))
        .isOne();
    assertThat(text.toString()).contains("Error: the restore needs 8.0 TB in ");
  }

  @Test
  void findsTheRevisionOfAMomentAndRestoresTheTimes() throws Exception {
    final long base = put("a", "1");
    backUp();
    final Instant first = nextSecond();
    final long second = put("a", "2");
    final Instant between = nextSecond();
    long third = put("a", "3");
    Instant last = nextSecond();
    backUp();

    assertThat(pointAt(first).revision()).isEqualTo(base);
    assertThat(pointAt(between).revision()).isEqualTo(second);
    assertThat(pointAt(last).revision()).isEqualTo(third);
    assertThat(pointAt(last).earlier().orElseThrow().isBase()).isTrue();
    assertThat(table(restore(third), SystemTable.TIME))
        .hasSizeGreaterThanOrEqualTo(3)
        .isEqualTo(table(source(), SystemTable.TIME));
    refusedRestore("no backup covers 2226-12-24T12:00:31Z", "--time=2226-12-24T12:00:31Z");
    assertThatThrownBy(() -> pointAt(Instant.EPOCH))
        .hasMessageStartingWith("no backup covers 1970-01-01T00:00:00Z");
  }

  @Test
  void repeatsEncryptedBackupsUntilItIsStopped() throws Exception {
    Path key = Files.writeString(temp.resolve("key"), "A".repeat(43) + "=\n");
    Path metrics = temp.resolve("backup.prom");
    Thread schedule =
        new Thread(() ->
            backUp(
                "--every=0.2s",
                "--base-every=0.5s",
                "--keep=1",
                "--encryption-key-file=" + key,
                "--metrics-file=" + metrics));
    schedule.start();
    await().until(() -> text.toString().lines().filter(line -> line.endsWith(".base")).count() > 2);
    schedule.interrupt();
    schedule.join();
    assertThat(text.toString()).containsPattern("(?m)^\\d{4}-\\S+Z backed up revision ");
    assertThat(metrics).content().contains("\nquorate_backup_last_success_timestamp_seconds 1");
    assertThat(names()).filteredOn(name -> name.endsWith(".base")).hasSizeLessThan(3);
    assertThat(run("backup", "verify", "--target=" + backups, "--encryption-key-file=" + key))
        .as("%s", text)
        .isZero();
    assertThat(text.toString()).matches("((restoring .*\n)*revisions .* are good\n)+");
  }

  @Test
  void reportsThatRetentionHasStopped() throws Exception {
    Path metrics = temp.resolve("backup.prom");
    String report = "--metrics-file=" + metrics;
    backUp();
    Files.delete(backups.resolve(RetentionFile.NAME));
    assertThat(run("backup", "--target=" + backups, "--endpoints=" + endpoint, report))
        .isEqualTo(Exit.RETENTION_STOPPED);
    assertThat(metrics).content().endsWith("\nquorate_backup_retention_stopped 1\n");
    backUp(report, "--keep-for=0");
    assertThat(metrics).content().endsWith("\nquorate_backup_retention_stopped 0\n");
    Files.writeString(backups.resolve(RetentionFile.NAME), "keep 1");
    long revision = put("a", "1");
    assertThat(run("backup", "--target=" + backups, "--endpoints=" + endpoint, report))
        .isEqualTo(Exit.RETENTION_STOPPED);
    assertThat(metrics).content().contains("_revision " + revision).endsWith("_stopped 1\n");
    assertThat(run("backup", "list", "--target=" + backups)).isZero();
    assertThat(restore(revision)).exists();
  }

  @Test
  void verifyFindsADamagedPart() throws Exception {
    put("a", "1");
    backUp();
    put("a", "2");
    backUp();
    assertThat(run("backup", "list", "--target=" + backups, "--max-age=1h")).isZero();
    assertThat(text.toString().lines())
        .hasSize(3)
        .endsWith("the retention policy of the target is --keep 7 --keep-for 0");
    String changes = names().stream().filter(name -> name.endsWith(".changes")).toList().get(0);
    byte[] damaged = Files.readAllBytes(backups.resolve(changes));
    damaged[30] ^= 1;
    Files.write(backups.resolve(changes), damaged);
    assertThat(run("backup", "verify", "--target=" + backups)).isEqualTo(1);
    assertThat(text.toString())
        .contains(" are not good: " + changes + " is damaged: chunk 0 has a wrong checksum\n")
        .endsWith("Error: 1 of 1 backup cannot be restored\n");
    Path dir = temp.resolve("data");
    assertThat(run("backup", "restore", "--target=" + backups, "--data-dir=" + dir)).isEqualTo(1);
    assertThat(dir).doesNotExist();
  }

  @Test
  void refusesBadInputInOneLine() {
    String to = "--target=" + backups;
    String dir = "--data-dir=" + temp.resolve("d");
    refused("--target is required: the directory or bucket of the backups", "backup");
    refused("%s/none does not exist; create it first".formatted(backups), "backup", to + "/none");
    refused("%s/none does not exist".formatted(backups), "backup", "restore", dir, to + "/none");
    refused("there is no backup", "backup", "restore", dir, to);
    refused("there is no backup", "backup", "verify", to);
    refused("--keep is 0, but must be at least 1", "backup", to, "--keep=0");
    refused(
        "--every is \"1x\", but must be a positive duration, such as 90s, 1h30m or 7d",
        "backup",
        to,
        "--every=1x");
    put("a", "1");
    backUp();
    refusedRestore("no backup has the users and roles of --users both", "--users=both");
    refusedRestore(
        "2026-12-24T02:00:00.500Z is neither a whole second nor the time of a backup",
        "--time=2026-12-24T02:00:00.5Z");
    refusedRestore("no backup contains revision 99999", "--revision=99999");
    refused(
        "--time is noon, but must be like 2026-12-24T02:00:00Z or 2026-12-24T03:00:00+01:00",
        "backup",
        "restore",
        to,
        dir,
        "--time=noon");
  }

  private void refusedRestore(String why, String flag) {
    assertThat(
            run(
                "backup",
                "restore",
                "--target=" + backups,
                "--data-dir=" + temp.resolve("d"),
                flag))
        .isOne();
    assertThat(text.toString())
        .endsWith("\nError: " + why + "; choose one of the commands above\n");
  }

  private void refused(String why, String... args) {
    assertThat(run(args)).isNotZero();
    assertThat(text).hasToString("Error: " + why + "\n");
  }
}
