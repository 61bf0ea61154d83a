package io.quorate.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.client.Delete;
import io.quorate.client.Interval;
import io.quorate.client.Op;
import io.quorate.client.Put;
import io.quorate.client.Txn;
import io.quorate.core.auth.AuthState;
import io.quorate.core.auth.Role;
import io.quorate.core.mvcc.Fingerprint;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.embedded.Quorate;
import io.quorate.junit.QuorateTest;
import io.quorate.platform.log.Progress;
import io.quorate.server.TestMember;
import io.quorate.tools.cli.Exit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What ends a chain, and what a restore takes for the present. */
@QuorateTest
@Tag("slow")
class BackupHistoryTest extends BackupFixture {
  BackupHistoryTest(Quorate quorate, Client client) {
    super(quorate, client);
  }

  /** Adds a revision that the cluster has not written, with the fingerprint of {@code claimed}. */
  private BackupPart addLostWrite(String value, String claimed) throws IOException {
    BackupPart last = last();
    PartHead head = files().head(last).orElseThrow();
    BackupPart lost = last.next(last.revision() + 1, last.time().plusMillis(1));
    Function<String, MvccKeyValue> pair =
        text ->
            new MvccKeyValue(
                Bytes.utf8("lost"), lost.revision(), lost.revision(), 1, Bytes.utf8(text), 0);
    Fingerprint added = Fingerprint.of(pair.apply(claimed));
    Fingerprint end =
        new Fingerprint(head.end().high() + added.high(), head.end().low() + added.low());
    files()
        .write(
            lost,
            new PartHead(head.end(), end, -1, head.auth(), List.of(), 0),
            out -> PartReader.write(new HistoryRecord.Write(pair.apply(value)).encode(), out));
    return lost;
  }

  /** As after {@code --force-new-cluster}, when the last writes were on the lost members. */
  @Test
  void makesANewBaseIfTheClusterHasLostItsHistory() throws Exception {
    put("a", "1");
    backUp();
    BackupPart lost = addLostWrite("x", "x");
    put("a", "2");
    put("a", "3");
    backUp();
    assertThat(text.toString())
        .contains("starting a new base: the cluster does not have the keys of revision ")
        .contains(lost.name());
    assertThat(names()).filteredOn(name -> name.endsWith(".base")).hasSize(2);
    put("a", "4");
    backUp();
    assertThat(names()).filteredOn(name -> name.endsWith(".base")).hasSize(2);
    assertThat(run("backup", "verify", "--target=" + backups)).as("%s", text).isZero();
  }

  @Test
  void aScheduledBaseMarksALossAfterTheClusterHasPassedItsRevision() throws Exception {
    put("a", "1");
    backUp();
    BackupPart lost = addLostWrite("x", "x");
    put("a", "2");
    put("a", "3");
    backUp("--base-every=1ms", "--keep=1");
    assertThat(text.toString()).containsOnlyOnce("kept until you delete " + lost.markName());
    backUp("--base-every=1ms");
    assertThat(names()).hasSize(4).contains(lost.name(), lost.markName());
    assertThat(run("backup", "list", "--target=" + backups)).isZero();
    assertThat(text.toString()).contains(lost.markName());
  }

  @Test
  void findsARevisionByTheMomentsThatEarlierReleasesNoted() throws Exception {
    long revision = put("a", "1");
    backUp();
    BackupPart base = last();
    PartHead head = files().head(base).orElseThrow();
    Instant noted = base.time().truncatedTo(ChronoUnit.SECONDS).plusSeconds(2);
    Function<Instant, Bytes> moment =
        time ->
            new ByteWriter(32)
                .put(3)
                .putVarLong(time.toEpochMilli())
                .putVarLong(revision + 1)
                .toBytes();
    files()
        .write(
            base.next(revision + 2, noted.plusSeconds(3)),
            new PartHead(head.end(), head.end(), -1, head.auth(), List.of(), 0),
            out -> {
              PartReader.write(moment.apply(noted), out);
              PartReader.write(moment.apply(noted.plusSeconds(1)), out);
            });
    assertThat(pointAt(noted).revision()).isEqualTo(revision + 1);
    assertThatThrownBy(() -> pointAt(noted.minusSeconds(1))).hasMessageContaining("have no time");
    assertThatThrownBy(() -> pointAt(noted.plusSeconds(2))).hasMessageContaining("have no time");
  }

  @Test
  void verifyComparesTheKeysWithTheFingerprints() throws Exception {
    put("a", "1");
    backUp();
    BackupPart wrong = addLostWrite("x", "y");
    assertThat(run("backup", "verify", "--target=" + backups)).isEqualTo(1);
    assertThat(text.toString())
        .contains("not good: the restored keys differ from the fingerprint in " + wrong.name());
  }

  @Test
  void verifyComparesABaseWithItsFingerprint() throws Exception {
    long revision = put("a", "1");
    save(temp.resolve("snapshot.db"));
    BackupPart base = BackupPart.base(1, revision, Instant.now());
    files()
        .write(
            base,
            new PartHead(Fingerprint.EMPTY, Fingerprint.EMPTY, -1, AuthState.INITIAL, List.of(), 0),
            out -> Files.copy(temp.resolve("snapshot.db"), out));
    assertThat(run("backup", "verify", "--target=" + backups)).isEqualTo(1);
    assertThat(text.toString()).contains("differ from the fingerprint in " + base.name());
  }

  @Test
  void aMissingPartIsReportedAndEndsItsChain() throws Exception {
    backUp();
    BackupPart base = last();
    put("a", "1");
    backUp();
    BackupPart missing = last();
    put("a", "2");
    backUp();
    Files.delete(backups.resolve(missing.name()));
    String to = "--target=" + backups;
    String dir = "--data-dir=" + temp.resolve("data");
    assertThat(run("backup", "verify", to)).isEqualTo(1);
    assertThat(run("backup", "restore", to, dir)).isEqualTo(1);
    assertThat(text.toString()).contains("is missing", "--backup=" + base.name());
    assertThat(run("backup", "restore", to, dir, "--backup=" + base.name())).isZero();
    backUp();
    assertThat(text.toString()).startsWith("starting a new base: a part before ");
  }

  @Test
  void restoresTheNewestBaseAndNamesItForTheOtherMembers() throws Exception {
    put("a", "1");
    backUp();
    BackupPart older = last();
    backUp("--base-every=1ms");
    BackupPart newest = last();
    Files.write(backups.resolve(older.name()), new byte[100]);
    String to = "--target=" + backups;
    assertThat(run("backup", "restore", to, "--data-dir=" + temp.resolve("1"))).isZero();
    assertThat(text.toString())
        .contains("files:    " + newest.name(), "add --backup " + newest.name());
    String identity = Files.readString(temp.resolve("1/member/identity"));
    String bump =
        "--bump-revision=" + text.toString().replaceFirst("(?s).* --bump-revision (\\d+).*", "$1");

    client.auth().addRole("later").toCompletableFuture().join();
    backUp();
    assertThat(run("backup", "restore", to, bump, "--data-dir=" + temp.resolve("2"))).isZero();
    assertThat(temp.resolve("2/member/identity")).content().isNotEqualTo(identity);
    String named = "--backup=" + newest.name();
    assertThat(
            run(
                "backup",
                "restore",
                to,
                named,
                bump,
                "--users=earlier",
                "--data-dir=" + temp.resolve("3")))
        .isZero();
    assertThat(temp.resolve("3/member/identity")).content().isEqualTo(identity);
    assertThat(
            run(
                "backup",
                "restore",
                to,
                named,
                "--users=earlier",
                "--data-dir=" + temp.resolve("4")))
        .isZero();
    assertThat(temp.resolve("4/member/identity")).content().isNotEqualTo(identity);
  }

  @Test
  void doesNotTakeTheSnapshotOfALaggingMemberForThePresent() throws Exception {
    Path old = temp.resolve("old.db");
    save(old);
    // This changes no revision.
    client.auth().addRole("new").toCompletableFuture().join();
    assertThatThrownBy(backup(file -> Files.copy(old, file), Clock.systemUTC())::run)
        .hasMessageStartingWith("no current snapshot after 5 attempts: the member lags");
    assertThat(backups).isEmptyDirectory();

    Deque<Saving> members = new ArrayDeque<>(List.of(file -> Files.copy(old, file), this::save));
    BackupPart base = backup(file -> members.remove().save(file), Clock.systemUTC()).run();
    assertThat(files().head(base).orElseThrow().auth().roles())
        .extracting(Role::name)
        .contains("new");
  }

  @Test
  void reportsOnlyTheBytesThatItHasRead() throws Exception {
    put("a", "1");
    backUp();
    BackupPart base = last();
    Progress progress = new Progress();
    assertThat(progress.call(() -> files().head(base))).isPresent();
    assertThat(progress.sample().task().done())
        .isBetween(1L, Files.size(backups.resolve(base.name())));
  }

  @Test
  void makesANewBaseAfterAVeryLargeRevision() throws Exception {
    Bytes value = Bytes.wrap(new byte[128]);
    Op[] puts = new Op[100_000];
    Arrays.setAll(puts, i -> Put.of(Bytes.ofLong(i), value));
    try (TestMember member =
            TestMember.start(
                temp, "--max-request-bytes=" + (16 << 20), "--max-txn-ops=" + puts.length);
        Client own = member.client().open()) {
      String[] backup = {
        "backup", "--target=" + backups, "--endpoints=127.0.0.1:" + member.clients()
      };
      assertThat(run(backup)).isZero();
      // A busy machine may apply so large a transaction only after the call has timed out.
      var unused = own.txn(Txn.when().then(puts));
      await()
          .ignoreExceptions()
          .until(() -> own.get(Bytes.ofLong(0)).toCompletableFuture().join().isPresent());
      assertThat(run(backup)).isZero();
    }
    assertThat(text.toString())
        .startsWith("starting a new base: one revision has more than 24 MiB");
  }

  /** With the deleted values, such a revision could exceed any heap. */
  @Test
  void stopsFollowingInTheMiddleOfAVeryLargeRevision() throws Exception {
    long revision = 0;
    for (int i = 0; i < 8; i++) {
      revision = put("large" + i, "v".repeat(1 << 20));
    }
    try (ChangeSpool spool =
        ChangeSpool.follow(
            client, _ -> List.of(), new SpoolFiles(temp, revision), revision, 2 << 20)) {
      client.delete(Delete.of(Interval.prefix("large"))).toCompletableFuture().join();
      SpoolFiles.Reader reader = spool.files().read(revision);
      assertThatThrownBy(() -> reader.next(WaitLimit.MAX))
          .hasMessage("one revision has more than 2 MiB of changes")
          .hasStackTraceContaining("onPartialRevision");
    }
  }

  @Test
  void keysThatWereWrittenUnderAuthenticationAreNotRestoredWithoutIt() throws Exception {
    try (TestMember member = TestMember.start(temp, "--bcrypt-cost=4");
        Client root = member.client().user("root", "a").open();
        Client other = member.client().user("other", "b").open()) {
      String[] backup = {
        "backup",
        "--target=" + backups,
        "--endpoints=127.0.0.1:" + member.clients(),
        "--user=root:a"
      };
      assertThat(run(backup)).isZero();
      root.auth()
          .addUser("root", "a")
          .thenCompose(done -> root.auth().addUser("other", "b"))
          .thenCompose(done -> root.auth().grantRole("root", "root"))
          .thenCompose(done -> root.auth().enable())
          .thenCompose(done -> root.put("secret", "1"))
          .thenCompose(done -> root.put("secret", "2"))
          .toCompletableFuture()
          .join();
      assertThat(run(backup)).isZero();
      assertThatThrownBy(other.maintenance().proof(0, Bytes.EMPTY, 0).toCompletableFuture()::join)
          .hasMessageEndingWith("permission denied");
    }
    for (int revision = 1; revision <= 3; revision++) {
      String dir = "--data-dir=" + temp.resolve("at-" + revision);
      String at = "--revision=" + revision;
      if (revision < 3) {
        assertThat(run("backup", "restore", "--target=" + backups, dir, at)).isOne();
        assertThat(text.toString()).contains("--users=earlier", "--users=latest");
        assertThat(run("backup", "restore", "--target=" + backups, dir, at, "--users=latest"))
            .isZero();
      } else {
        assertThat(run("backup", "restore", "--target=" + backups, dir, at)).isZero();
      }
      assertThat(text.toString()).contains("authentication is enabled");
    }
  }

  @Test
  void doesNotContinueABaseThatCannotBeRead() throws Exception {
    backUp();
    BackupPart base = last();
    backUp();
    Files.write(backups.resolve(base.name()), new byte[0]);
    backUp();
    assertThat(text.toString()).startsWith("starting a new base: " + base.name());
  }

  @Test
  void aSlowBaseDoesNotHideTheBackupOfAnotherJob() throws Exception {
    Saving slow =
        file -> {
          save(file);
          put("a", "later");
          backUp();
        };
    backup(slow, Clock.offset(Clock.systemUTC(), Duration.ofSeconds(1))).run();
    assertThat(last().revision()).isEqualTo(put("a", "next") - 1);
  }

  /** A restored cluster has another id, so a client of the former one refuses it. */
  @Test
  void repeatedBackupsGoOnWithARestoredCluster() throws Exception {
    try (TestMember one = TestMember.start(temp, "--data-dir=one");
        TestMember other = TestMember.start(temp, "--data-dir=other");
        Client first = one.client().open()) {
      long id = first.cluster().id().toCompletableFuture().join();
      String both =
          "--endpoints=127.0.0.1:%d,127.0.0.1:%d".formatted(one.clients(), other.clients());
      Thread job =
          new Thread(() ->
              run("backup", "--target=" + backups, both, "--every=0.2s", "--command-timeout=3s"));
      job.start();
      try {
        await().until(() -> !files().list().isEmpty());
        long former = last().cluster();
        (former == id ? one : other).close();
        await().until(() -> last().cluster() != former);
      } finally {
        job.interrupt();
        job.join();
      }
    }
  }

  @Test
  void asksWhichOfSeveralClustersToRestore() throws Exception {
    backUp();
    BackupPart own = last();
    BackupPart other = BackupPart.base(own.cluster() + 1, 1, own.time().plusMillis(1));
    files().write(other, files().head(own).orElseThrow(), out -> {});
    long revision = put("a", "1");
    backUp();
    String dir = "--data-dir=" + temp.resolve("d");
    assertThat(run("backup", "restore", "--target=" + backups, dir)).isOne();
    assertThat(text.toString())
        .contains("--backup=" + own.clusterName(), "--backup=" + other.name());
    assertThat(restoreCluster(own, "d", "")).isZero();
    String said = text.toString();
    assertThat(said).endsWith("restored revision " + revision + "\n");

    String hint = said.split("for the other members, and add", 2)[1].lines().findFirst().get();
    assertThat(hint).contains("--backup");
    assertThat(restoreCluster(own, "second", hint)).as(text::toString).isZero();
    assertThat(restoreCluster(other, "third", hint)).isOne();
    assertThat(text.toString()).contains("was restored with other flags");
  }

  private int restoreCluster(BackupPart of, String dir, String flags) {
    List<String> line = new ArrayList<>(List.of("backup", "restore", "--target=" + backups));
    line.add("--data-dir=" + temp.resolve(dir));
    line.addAll(List.of(("--cluster-id=" + of.clusterText() + flags).split(" ")));
    return run(line.toArray(String[]::new));
  }

  @Test
  void twoJobsShareATarget() throws Exception {
    backUp();
    Callable<BackupPart> job =
        () -> {
          Backup backup = backup(this::save, Clock.systemUTC());
          Retention.Flags flags = new Retention.Flags(Optional.of(1), Optional.empty());
          for (int i = 0; i < 10; i++) {
            put("a", "1");
            backup.expire(flags, backup.backUp(flags));
          }
          return backup.backUp(flags);
        };
    FutureTask<BackupPart> other = new FutureTask<>(job);
    new Thread(other).start();
    long revision = Math.max(job.call().revision(), other.get().revision());
    assertThat(names()).filteredOn(name -> !name.endsWith(".changes")).hasSize(1);
    assertThat(last().revision()).isEqualTo(revision);
    assertThat(run("backup", "verify", "--target=" + backups)).as("%s", text).isZero();
  }

  @Test
  void addsNoPlainBaseToEncryptedBackups() throws Exception {
    backUp("--encryption-key-file=" + Files.writeString(temp.resolve("key"), "A".repeat(43)));
    assertThat(run("backup", "--target=" + backups, "--endpoints=" + endpoint, "--base-every=1ms"))
        .isEqualTo(1);
    assertThat(text.toString()).endsWith(" is encrypted; pass --encryption-key-file\n");
    assertThat(names()).hasSize(1);
  }

  @Test
  void aClockThatWentBackDoesNotHideTheNewestBackup() throws Exception {
    backup(this::save, Clock.offset(Clock.systemUTC(), Duration.ofDays(1))).run();
    backup(this::save, Clock.offset(Clock.systemUTC(), Duration.ofDays(2))).run();
    put("a", "1");
    long revision = put("a", "2");
    client.compact(revision, true).toCompletableFuture().join();
    assertThat(run("backup", "--target=" + backups, "--endpoints=" + endpoint))
        .isEqualTo(Exit.RETENTION_STOPPED);
    assertThat(text.toString()).contains("in the future; check the clocks");
    assertThat(last().revision()).isEqualTo(revision);
    assertThat(run("backup", "list", "--target=" + backups, "--max-age=1h")).isEqualTo(1);
  }

  @Test
  void recoversAfterOneRunWithAClockThatIsAhead() throws Exception {
    Backup ahead = backup(this::save, Clock.offset(Clock.systemUTC(), Duration.ofDays(365)));
    ahead.run();
    put("a", "1");
    backUp("--keep=7");
    assertThat(text.toString()).contains("by a wrong clock");
    long revision = put("a", "2");
    ahead.backUp(new Retention.Flags(Optional.empty(), Optional.empty()));
    assertThat(last().revision()).isEqualTo(revision);
    assertThat(run("backup", "list", "--target=" + backups, "--max-age=1h")).isZero();
    assertThat(run("backup", "verify", "--target=" + backups, "--work-dir=" + temp)).isZero();
  }
}
