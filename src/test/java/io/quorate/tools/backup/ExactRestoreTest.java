package io.quorate.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.Delete;
import io.quorate.client.Interval;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.RangeResult;
import io.quorate.core.mvcc.Fingerprint;
import io.quorate.server.TestMember;
import io.quorate.testkit.Folders;
import io.quorate.tools.backup.plan.Manifest;
import io.quorate.tools.utl.UtlRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restore with no optional flags gives what was asked for, or fails and says how to go on. */
@Tag("slow")
class ExactRestoreTest {
  @TempDir Path temp;
  private Path target;
  private TestMember member;
  private Client client;
  private int serial;

  @BeforeEach
  void start() throws Exception {
    target = Files.createDirectory(temp.resolve("backups"));
    member = TestMember.start(temp, "--data-dir=" + dir(), "--bcrypt-cost=4");
    client = member.client().open();
  }

  @AfterEach
  void stop() {
    client.close();
    member.close();
  }

  private Path dir() {
    return temp.resolve("data" + serial);
  }

  /** Replaces the member by one with the last restored directory, or else with an empty one. */
  private void replaceMember() throws Exception {
    stop();
    member = member.startAgain(temp, "--data-dir=" + dir());
    client = member.client().open();
  }

  private void backUp() {
    UtlRun.ok("backup", "--target=" + target, "--work-dir=" + temp, endpoints());
  }

  private String endpoints() {
    return "--endpoints=127.0.0.1:" + member.clients();
  }

  private String[] restore(Path from, String... flags) {
    serial++;
    return Stream.concat(
            Stream.of(
                "backup",
                "restore",
                "--target=" + from,
                "--work-dir=" + temp,
                "--data-dir=" + dir()),
            Stream.of(flags))
        .toArray(String[]::new);
  }

  private String restored(String... flags) {
    return UtlRun.ok(restore(target, flags));
  }

  private String refused(String... flags) {
    String text = UtlRun.of(restore(target, flags)).text();
    assertThat(dir()).as(text).doesNotExist();
    assertThat(text.lines().toList().getLast()).startsWith("Error: ");
    return text;
  }

  /** The flags that choose a state, in each command that a refusal offers. */
  private static List<String> choices(String refusal) {
    return refusal
        .lines()
        .filter(line -> line.startsWith("quorate utl backup restore "))
        .map(line -> line.replaceFirst(".* --data-dir=\\S+ ", ""))
        .toList();
  }

  private long put(String key) {
    return get(client.put(key, "v" + key)).revision();
  }

  private RangeResult all() {
    return get(client.range(Range.of(Interval.all())));
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  @Test
  void asksWhichUsersIfTheyChangedWithinARevision() {
    get(client.auth().addUser("app", "pw"));
    String revision = "--revision=" + put("a");
    backUp();
    get(client.auth().deleteUser("app"));
    backUp();
    assertThat(choices(refused(revision)))
        .containsExactly(revision + " --users=earlier", revision + " --users=latest");
    assertThat(restored(revision, "--users=earlier")).contains("restored revision 2");
  }

  @Test
  void takesASecondBetweenTwoChainsFromTheHistoryOfTheNextBase() throws Exception {
    String longKey = "k".repeat(600);
    put("again");
    put("late");
    backUp();
    get(client.delete("again"));
    get(client.delete("late"));
    long compacted = put(longKey);
    long lease = get(client.leases().grant(Duration.ofHours(1)));
    get(client.put(Put.of("held", "x").withLease(lease)));
    RangeResult wanted = all();
    Instant moment = BackupFixture.nextSecond();
    put("again");
    get(client.compact(compacted, true));
    put("late");
    get(client.leases().revoke(lease));
    BackupFixture.nextSecond();
    get(client.delete(Delete.of(Interval.all())));
    backUp();

    assertThat(restored("--revision=" + wanted.revision()))
        .endsWith(" " + wanted.revision() + "\n");
    assertThat(refused("--revision=" + (compacted - 1))).contains("no backup contains");
    restored("--time=" + moment, "--bump-revision=0");
    replaceMember();
    assertThat(all().kvs()).isEqualTo(wanted.kvs());
    assertThat(all().revision()).isEqualTo(wanted.revision());
    assertThat(get(client.leases().timeToLive(lease, true)).keys())
        .containsExactly(Bytes.utf8("held"));

    // The next revisions do not inherit the times of the removed ones.
    Instant later = BackupFixture.nextSecond();
    put("new");
    get(client.maintenance().defragment());
    stop();
    UtlRun.ok("verify", dir().toString());
    replaceMember();
    assertThat(get(client.maintenance().revisionAt(later.minusSeconds(1))))
        .isEqualTo(wanted.revision());
  }

  @Test
  void refusesASecondThatWasCompactedBeforeTheNextBaseAndNamesTheOthers() {
    put("a");
    backUp();
    put("b");
    Instant moment = BackupFixture.nextSecond();
    get(client.compact(put("c"), true));
    backUp();
    String text = refused("--time=" + moment);
    assertThat(text).contains("Error: no backup covers " + moment);
    assertThat(restored(choices(text).getLast())).endsWith("restored revision 4\n");
    assertThat(restored(choices(text).getFirst())).endsWith("restored revision 2\n");
  }

  @Test
  void asksWhichBackupToUseAfterAVolumeWasLost() throws Exception {
    put("a");
    backUp();
    Instant moment = BackupFixture.nextSecond();
    serial++;
    replaceMember();
    backUp();
    // Neither the revisions nor the neighbour of the newest chain show the loss any longer.
    put("b");
    get(client.compact(put("c"), true));
    backUp();

    assertThat(refused("--time=" + moment)).contains("no backup covers");
    assertThat(refused("--revision=2")).contains("revision 2 may have been used twice");
    restored(choices(refused()).getLast());
    replaceMember();
    assertThat(all().kvs()).singleElement().returns("va", kv -> kv.valueText());
  }

  @Test
  void noticesALostVolumeAfterItsRevisionsWereReusedAndCompacted() throws Exception {
    put("a");
    backUp();
    serial++;
    replaceMember();
    put("b");
    get(client.compact(put("c"), true));
    backUp();
    assertThat(refused()).contains("writes that the cluster has lost");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anEmptyStoreLosesNothingWithItsVolume(boolean isContinued) throws Exception {
    backUp();
    serial++;
    replaceMember();
    put("a");
    if (isContinued) {
      backUp();
    }
    put("b");
    long last = put("c");
    get(client.compact(last, true));
    backUp();
    assertThat(restored()).endsWith(" " + last + "\n");
  }

  @Test
  void listFailsTheCheckOfAgeIfTheLastBackupCannotBeRestored() throws Exception {
    String[] list = {"backup", "list", "--target=" + target, "--max-age=1h"};
    backUp();
    put("a");
    backUp();
    Path missing = target.resolve(lastPart().name());
    put("b");
    backUp();
    UtlRun.ok(list);
    Files.delete(missing);
    assertThat(UtlRun.of(list).text()).containsPattern("Error: a part before \\S+ is missing");
  }

  @Test
  void noticesTheLossOfWritesAfterAMissingPart() throws Exception {
    backUp();
    put("a");
    backUp();
    Path missing = target.resolve(lastPart().name());
    put("b");
    backUp();
    Files.delete(missing);
    serial++;
    replaceMember();
    backUp();
    assertThat(refused()).contains("writes that the cluster has lost");
  }

  private BackupPart lastPart() throws IOException {
    return Chain.of(Listing.of(new FolderTarget(target).names()).parts()).getLast().last();
  }

  @Test
  void doesNotGuessWhenAPasswordWasChanged() throws Exception {
    get(client.auth().addUser("app", "leaked"));
    backUp();
    Instant before = lastPart().time();
    get(client.auth().changePassword("app", "changed"));
    put("secret");
    Instant moment = BackupFixture.nextSecond();
    backUp();
    String time = "--time=" + moment;
    assertThat(choices(refused(time)))
        .containsExactly(time + " --users=earlier", time + " --users=latest");
    assertThat(restored(time, "--users=earlier")).contains("those of " + before);
    assertThat(restored(time, "--users=later")).contains("those of " + lastPart().time());
  }

  @Test
  void asksWhichUsersIfAPasswordWasChangedLongAfterThePoint() throws Exception {
    get(client.auth().addUser("app", "leaked"));
    backUp();
    String time = "--time=" + BackupFixture.nextSecond();
    backUp();
    get(client.auth().changePassword("app", "changed"));
    backUp();

    assertThat(choices(refused(time)))
        .containsExactly(time + " --users=earlier", time + " --users=latest");
    assertThat(restored(time, "--users=latest")).contains("those of " + lastPart().time());
  }

  @Test
  void aDryRunPrintsThePlanAndWritesNothing() throws Exception {
    put("a");
    backUp();
    put("b");
    put("c");
    backUp();
    List<String> before = Folders.names(target);

    assertThat(restored("--revision=2", "--dry-run"))
        .contains(
            "point:    revision 2 ", "discards: revisions 3 to 4 ", "users: ", "space:    about ");
    assertThat(dir()).doesNotExist();
    assertThat(Folders.names(target)).isEqualTo(before);
  }

  @Test
  void aLateMemberGetsTheStateOfTheFirstWhateverHasHappenedSince() throws Exception {
    String members = "--initial-cluster=a=http://a:2380,b=http://b:2380";
    put("a");
    backUp();
    // This attempt is abandoned.
    restored(members, "--name=a");
    String first = restored(members, "--name=a");
    String id = first.replaceFirst("(?s).* --manifest (\\w+).*", "$1");
    String printed = first.replaceFirst("(?s).*, and add ([^\n]*).*", "$1");
    assertThat(refused(members, "--name=b")).contains("add --manifest " + id + " to join it");
    assertThat(restored(members, "--name=b", "--manifest=new")).doesNotContain(id);
    restored();
    replaceMember();
    get(client.auth().addRole("later"));
    backUp();

    assertThat(restored("--manifest=" + id, "--name=b")).contains(" of cluster " + id);
    assertThat(refused("--manifest=" + id, "--name=b", "--revision=1"))
        .contains("with other flags");
    assertThat(
            UtlRun.of(restore(target, "--manifest=" + id, "--name=b", members + ",c=http://c:2380"))
                .text())
        .contains("the flags or the files differ");
    assertThat(dir().resolve("member")).doesNotExist();

    // A copy of the target from before the restore has no manifest.
    Files.delete(manifestOf(first));
    assertThat(restored((members + " --name=b --users=earlier " + printed).split(" ")))
        .contains(" of cluster " + id);
  }

  @Test
  void aManifestDoesNotRepeatTheRevisionsOfItsCluster() throws Exception {
    backUp();
    String again = restored().replaceFirst("(?s).* --manifest (\\w+).*", "--manifest=$1");
    replaceMember();
    put("a");
    backUp();

    assertThat(refused(again)).contains("this member was restored before");
  }

  @Test
  void aSoleMemberWithTwoUrlsIsNotRestoredTwiceFromACopyOfTheTarget() throws Exception {
    backUp();
    String members = "--initial-cluster=default=http://127.0.0.1:1,default=http://127.0.0.1:2";
    String first = restored(members);
    Files.delete(manifestOf(first));
    replaceMember();
    backUp();

    String printed = first.replaceFirst("(?s).*, and add ([^\n]*).*", "$1");
    assertThat(refused((members + " " + printed).split(" "))).contains("was restored before");
  }

  private Path manifestOf(String restoreOutput) {
    String id = restoreOutput.replaceFirst("(?s).* --manifest (\\w+).*", "$1");
    return target.resolve(Manifest.name(Long.parseUnsignedLong(id, 16)));
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "sets the owner and the mode of files")
  void aLabelledRequestFailsIfItCannotBeRecorded() throws Exception {
    backUp();
    // The owner cannot write, and root does not add to another user's backups in such a folder.
    Files.setPosixFilePermissions(target, PosixFilePermissions.fromString("r-x----w-"));
    if (Files.getAttribute(target, "unix:uid").equals(0)) {
      Files.setAttribute(target.resolve(lastPart().name()), "unix:uid", 12345);
    }
    assertThat(restored()).contains("Warning: the manifest is not saved");

    UtlRun run = UtlRun.of(restore(target, "--once=a", "--manifest=new"));
    assertThat(run.text().lines().toList().getLast()).startsWith("Error: ");
    assertThat(dir().resolve("member")).doesNotExist();
  }

  @Test
  void aForcedClusterTellsAnEarlierJobThatItLacksARevision() throws Exception {
    long last = put("a");
    stop();
    UtlRun.ok("force-new-cluster", dir().toString());
    replaceMember();

    assertThatThrownBy(
            () -> get(client.maintenance().proof(last + 1, Fingerprint.EMPTY.encode(), 0)))
        .hasMessageContaining("future revision");
  }

  @Test
  void oneCommandRestoresAllMembers() throws Exception {
    put("a");
    backUp();
    String text = restored("--all-members", "--initial-cluster=a=http://a:2380,b=http://b:2380");

    assertThat(Folders.names(dir())).containsExactlyInAnyOrder("a", "b");
    assertThat(
            Pattern.compile("restored member \\w+ of cluster (\\w+)")
                .matcher(text)
                .results()
                .map(found -> found.group(1))
                .toList())
        .hasSize(2)
        .satisfies(ids -> assertThat(ids.getFirst()).isEqualTo(ids.getLast()));
    assertThat(refused("--all-members", "--initial-cluster=../a=http://a:2380"))
        .contains("cannot name a directory");
    assertThat(refused("--all-members", "--initial-cluster=")).contains("names no member");
  }

  @Test
  void aLabelledRequestIsServedOnce() {
    put("a");
    backUp();
    restored("--once=release");

    String refusal = refused("--once=release");
    restored("--once=release", "--revision=1");
    restored("--once=release", refusal.strip().replaceFirst(".* add ", ""));
  }

  @Test
  void damageInsideAFileLeadsToTheChoices() throws Exception {
    put("a");
    backUp();
    String intact = "--backup=" + lastPart().name();
    put("b");
    backUp();
    Path file = target.resolve(lastPart().name());
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length - 1] ^= 1;
    Files.write(file, bytes);

    String refusal = refused();
    assertThat(refusal).contains("has a wrong checksum");
    assertThat(choices(refusal)).containsExactly(intact);
  }

  @Test
  void aBumpMustCancelTheWatchOfAClientThatHasSeenTheLastRevision() {
    put("a");
    backUp();
    put("b");
    backUp();

    assertThat(refused("--revision=2", "--bump-revision=2")).contains("were already used");
    restored("--revision=2", "--bump-revision=3");
  }

  @Test
  void eachRestoreStartsAboveAllRevisionsBeforeIt() throws Exception {
    Path snapshot = temp.resolve("snapshot.db");
    put("a");
    backUp();
    UtlRun.ok("snapshot", "save", snapshot.toString(), endpoints());
    for (Path from : new Path[] {target, target, snapshot, snapshot}) {
      long used = put("token");
      assertThat(UtlRun.ok(restore(from))).endsWith("restored revision 2\n");
      replaceMember();
      assertThat(all().revision()).isGreaterThan(used);
      assertThat(all().kvs()).hasSize(1);
      assertThat(client.range(Range.of(Interval.all()).at(used)).toCompletableFuture())
          .failsWithin(Duration.ofMinutes(1))
          .withThrowableThat()
          .withMessageContaining("compacted");
    }
    assertThat(refused("--mark-compacted=false")).contains("--mark-compacted required");
    assertThat(UtlRun.of(restore(snapshot, "--revision=2")).text()).contains("not for a snapshot");
  }

  @Test
  void refusesToStartBelowTheRevisionsOfABackup() throws Exception {
    backUp();
    String first = "--backup=" + lastPart().name();
    restored("--bump-revision=" + (1L << 60) / 1000);
    replaceMember();
    backUp();
    assertThat(refused(first)).contains("were already used; correct the clock");
    assertThat(refused(first, "--bump-revision=1000000000")).contains("were already used");
    restored(first, "--bump-revision=0");
  }
}
