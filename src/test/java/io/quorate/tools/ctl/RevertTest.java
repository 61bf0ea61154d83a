package io.quorate.tools.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.Client;
import io.quorate.client.Delete;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.blocking.BlockingClient;
import io.quorate.embedded.Quorate;
import io.quorate.embedded.QuorateOptions;
import io.quorate.testkit.Stages;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.undo.RevertCommand;
import io.quorate.tools.utl.UtlRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code revert} and {@code --time}, at a member with low limits. Each test has its own prefix. */
@Tag("slow")
class RevertTest {
  private static final int REQUEST_BYTES_MAX = 10_000;

  private static Quorate server;
  private static String endpoint;
  private static BlockingClient client;

  @TempDir Path temp;

  @BeforeAll
  static void start() {
    server =
        Quorate.start(
            QuorateOptions.defaults()
                .withFlags("--max-txn-ops=12", "--max-request-bytes=" + REQUEST_BYTES_MAX));
    endpoint = server.endpoints().get(0).toString();
    client = Client.at(endpoint).open().blocking();
  }

  @AfterAll
  static void stop() {
    client.async().close();
    server.close();
  }

  private static CtlRun ok(String line) {
    CtlRun result = CtlRun.of(endpoint, line.split(" ", -1));
    assertThat(result.exit()).as(result.err()).isZero();
    return result;
  }

  private static String refusal(String line) {
    CtlRun result = CtlRun.of(endpoint, line.split(" ", -1));
    assertThat(result.exit()).as(result.out()).isNotZero();
    return result.err();
  }

  /** Writes pairs of the form {@code key=value}; returns the last revision. */
  private static long put(String... pairs) {
    long revision = 0;
    for (String pair : pairs) {
      String[] parts = pair.split("=", 2);
      revision = client.put(parts[0], parts[1]).revision();
    }
    return revision;
  }

  private static long delete(String prefix) {
    return client.delete(Delete.of(Interval.prefix(prefix))).revision();
  }

  private static List<KeyValue> read(String prefix) {
    return client.range(Range.prefix(prefix)).kvs();
  }

  private static List<String> pairs(String prefix) {
    return read(prefix).stream().map(kv -> kv.keyText() + "=" + kv.valueText()).toList();
  }

  /** Returns a second that ends after all writes so far, and before all later ones. */
  private static Instant endSecond() {
    Instant second = Instant.ofEpochSecond(Instant.now().getEpochSecond());
    await().until(() -> Instant.now().getEpochSecond() > second.getEpochSecond());
    return second;
  }

  @Test
  void refusesAPreviewThatHasChangedWithALease() {
    long lease = Stages.get(client.async().leases().grant(Duration.ofHours(1)));
    put("expect/plain=v");
    long then = client.put(Put.of("expect/leased", "v").withLease(lease)).revision();
    long now = delete("expect/");
    String revert = "revert expect/ --prefix --rev=" + then;
    String apply = revert + " --unchanged-since=" + now + " --expect-writes=2 --yes";
    assertThat(ok(revert).out()).contains(apply);

    Stages.get(client.async().leases().revoke(lease));
    assertThat(refusal(apply)).contains("2 keys to write, but now has 1");
    assertThat(pairs("expect/")).isEmpty();
  }

  @Test
  void previewsThenRestoresOnlyMissingKeysAndCanBeUndone() {
    long then = put("a/1=old", "a/2=old", "a/3=old");
    client.delete("a/1");
    long now = put("a/2=hotfix", "a/4=new");

    CtlRun preview = ok("revert a/ --prefix --diff --rev=" + then);
    assertThat(preview.out())
        .isEqualTo(
            """
            restore    missing        a/1
                + old
            keep       changed since  a/2
                - hotfix
                + old
            keep       created since  a/4
                - new

            Revision %1$d compared with revision %2$d:
                    1  restore    missing
                    1  keep       changed since
                    1  keep       created since
            --exact also reverts the keys that were changed or created since.
            Nothing was written. To apply this preview:
              quorate ctl revert a/ --prefix --rev=%1$d --unchanged-since=%2$d --yes
            """
                .formatted(then, now));
    assertThat(client.range(Range.of("a")).revision()).isEqualTo(now);

    CtlRun applied = ok(preview.proposed());
    assertThat(pairs("a/")).containsExactly("a/1=old", "a/2=hotfix", "a/3=old", "a/4=new");
    put("a/5=later");
    ok(ok(applied.proposed()).proposed());
    assertThat(pairs("a/")).containsExactly("a/2=hotfix", "a/3=old", "a/4=new", "a/5=later");
  }

  @Test
  void exactLeavesAloneWhatWasWrittenSinceThePreview() {
    long then = put("b/1=old", "b/2=old", "b/3=old", "b/4=old");
    client.delete("b/1");
    put("b/2=bad", "b/3=bad", "b/4=bad", "b/5=bad", "b/6=bad");
    String command = ok("revert b/ --prefix --exact --rev=" + then).proposed();
    put("b/1=new", "b/2=new", "b/5=new");
    client.delete("b/3");

    CtlRun partial = CtlRun.of(endpoint, command.split(" ", -1));
    assertThat(partial.exit()).isOne();
    assertThat(partial.out()).contains("Wrote 2 of 6 keys.", "written since the preview  b/3");
    assertThat(pairs("b/")).containsExactly("b/1=new", "b/2=new", "b/4=old", "b/5=new");
  }

  @Test
  void doesNotTakeAnOlderDeletionForThatOfAKeyWithALease() {
    long lease = Stages.get(client.async().leases().grant(Duration.ofHours(1)));
    client.put(Put.of("later/leased", "1").withLease(lease));
    put("later/old=1");
    client.delete("later/old");
    client.delete("later/leased");

    assertThat(refusal("revert later/ --prefix --yes")).contains("--yes needs --time or --rev");
    assertThat(read("later/")).isEmpty();
  }

  @Test
  void choosesNeitherOfTwoInterleavedDeletions() {
    put("mixed/b=1", "mixed/c=1");
    client.delete("mixed/b");
    put("mixed/b=2");
    client.delete("mixed/b");
    client.delete("mixed/c");

    assertThat(refusal("revert mixed/ --prefix --yes")).contains("several deletions fit");
    assertThat(read("mixed/")).isEmpty();
  }

  @Test
  void keepsALivingLeaseAndOmitsKeysOfAnEndedOne() {
    long living = Stages.get(client.async().leases().grant(Duration.ofHours(1)));
    long ended = Stages.get(client.async().leases().grant(Duration.ofHours(1)));
    client.put(Put.of("c/living", "1").withLease(living));
    long then = client.put(Put.of("c/ended", "1").withLease(ended)).revision();
    delete("c/");
    Stages.get(client.async().leases().revoke(ended));

    assertThat(ok("revert c/ --prefix --yes --rev=" + then).out())
        .contains("skip       lease ended    c/ended", "Wrote 1 of 1 key.");
    assertThat(read("c/")).extracting(KeyValue::lease).containsExactly(living);
  }

  @Test
  void neitherRestoresAReleasedLockNorDeletesAHeldOne() {
    long first = Stages.get(client.async().leases().grant(Duration.ofHours(1)));
    long second = Stages.get(client.async().leases().grant(Duration.ofHours(1)));
    String released = "l/lock/" + Long.toHexString(first);
    String held = "l/lock/" + Long.toHexString(second);
    client.put(Put.of(released, "").withLease(first));
    long then = put("l/config=good");
    delete("l/");
    client.put(Put.of(held, "").withLease(second));

    assertThat(ok("revert l/ --prefix --exact --yes --rev=" + then).out())
        .contains("key of a lock  " + released, "key of a lock  " + held, "Wrote 1 of 1 key.");
    assertThat(pairs("l/")).containsExactly("l/config=good", held + "=");
  }

  @Test
  void adaptsToTheLimitsOfTheClusterAndWritesNothingTwice() {
    put(
        IntStream.range(100, 300)
            .mapToObj(i -> "d/" + i + "=" + "v".repeat(i))
            .toArray(String[]::new));
    long then = put("d/large=" + "v".repeat(REQUEST_BYTES_MAX - 40));
    List<String> before = pairs("d/");
    delete("d/");
    String command = ok("revert d/ --prefix --rev=" + then).proposed();

    for (int run = 0; run < 2; run++) {
      assertThat(refusal(command)).endsWith("raise --max-request-bytes\n");
      assertThat(pairs("d/")).isEqualTo(before.subList(0, 200));
    }
    assertThat(read("d/")).extracting(KeyValue::version).containsOnly(1L);
  }

  @Test
  void takesATimeWhereverItTakesARevision() {
    long then = put("e/1=old");
    String time = " --time=" + endSecond();
    long deletion = delete("e/");

    assertThat(ok("get e/1" + time).out()).isEqualTo("e/1\nold\n");
    assertThat(ok("ls e/" + time).out()).isEqualTo("e/1\n");
    assertThat(ok("history e/1" + time).out()).doesNotContain("deleted");
    assertThat(ok("endpoint hashkv" + time)).isEqualTo(ok("endpoint hashkv --rev=" + then));
    assertThat(ok("ls e/").out()).isEmpty();
    assertThat(ok("ls e --deleted").out())
        .startsWith("e/1 (deleted at revision " + deletion + ", 2");
    assertThat(CtlRun.of(endpoint, "get", "e/1", "--time", "0s ago"))
        .isEqualTo(new CtlRun(0, "", ""));
    assertThat(refusal("get e/1 --time=2226-01-01T00:00:00Z")).hasLineCount(1).contains("future");
    assertThat(refusal("get e/1 --rev=2" + time)).contains("choose one");
    assertThat(refusal("revert e/" + time)).contains("no such key existed", "--prefix");
    ok("revert e/1 --yes" + time);
    assertThat(pairs("e/")).containsExactly("e/1=old");
  }

  @Test
  void readsACompactedStateFromBackups() throws IOException {
    Path backups = Files.createDirectory(temp.resolve("backups"));
    Path work = Files.createDirectory(temp.resolve("work"));
    Path key = Files.writeString(temp.resolve("key"), "A".repeat(43) + "=\n");
    String flags = " --encryption-key-file=" + key + " --work-dir=" + work;
    put("f/1=base");
    utl("backup --endpoints=" + endpoint + " --target=" + backups + flags);
    put(
        IntStream.range(0, 150)
            .mapToObj(i -> "f/k" + i + "=" + "v".repeat(9_000))
            .toArray(String[]::new));
    List<String> before = pairs("f/");
    String command = "revert f/ --prefix --time=" + endSecond();
    long deletion = delete("f/");
    utl("backup --endpoints=" + endpoint + " --target=" + backups + flags);
    client.compact(deletion, true);
    ok("undo purge");

    assertThat(refusal(command)).hasLineCount(1).contains("is compacted", "--backup");
    assertThat(refusal(command + flags)).contains("is only for --backup");
    assertThat(refusal("revert f --time=2020-01-01T00:00Z --backup=" + backups + flags))
        .contains("no backup covers", " --rev=", "--backup-name=");
    assertThat(refusal(command + " --backup=" + backups + "/none"))
        .endsWith("none does not exist\n");
    ok(ok(command + " --backup=" + backups + flags).proposed());
    assertThat(pairs("f/")).isEqualTo(before);
    assertThat(work).isEmptyDirectory();
  }

  @Test
  void doesNotGuessWhichStateOfABackupIsWanted(@TempDir Path backups) {
    String backUp = "backup --endpoints=%s --target=%s".formatted(endpoint, backups);
    String revert = "revert guess/ --prefix --yes --backup=" + backups;
    long before = put("guess/1=a", "guess/2=b");
    utl(backUp);
    delete("guess/");
    long last = put("guess/heartbeat=1");
    utl(backUp);
    assertThat(refusal(revert)).contains("--rev " + before, "--rev " + last);

    // The next base has no trace of the deletion.
    put("unrelated=1");
    client.compact(put("unrelated=2"), true);
    utl(backUp);
    assertThat(refusal(revert)).contains("nothing to put back");
    assertThat(refusal(revert + " --cluster-id=1")).contains("there is no backup of cluster 1");
    ok(revert + " --rev=" + before);
    assertThat(pairs("guess/")).containsExactly("guess/1=a", "guess/2=b", "guess/heartbeat=1");
  }

  @Test
  void writesTheLastBackupOnlyAfterAPreview(@TempDir Path backups) {
    String revert = "revert stale/ --prefix --backup=" + backups;
    put("stale/1=old");
    utl("backup --endpoints=%s --target=%s".formatted(endpoint, backups));
    put("stale/1=new");
    delete("stale/");
    assertThat(refusal(revert + " --yes")).contains("--yes needs --time or --rev here;");
    assertThat(pairs("stale/")).isEmpty();
    ok(ok(revert).proposed());
    assertThat(pairs("stale/")).containsExactly("stale/1=old");
  }

  private static String utl(String line) {
    return UtlRun.ok(line.split(" ", -1));
  }

  @Test
  void hasTheFlagsOfBackupsThatUtlHas() {
    List<String> flags =
        Pattern.compile("(?<=--)(s3-[a-z0-9-]+|encryption-key-file|work-dir|cluster-id)")
            .matcher(utl("backup restore --help"))
            .results()
            .map(MatchResult::group)
            .toList();
    assertThat(RevertCommand.command().flags()).extracting(Flag::name).containsAll(flags);
  }

  @Test
  void selectsANamespaceWithOwnersFirst() {
    List<String> inside =
        List.of(
            "/k/namespaces/shop",
            "/k/example.com/parcels/shop/p",
            "/k/deployments/shop/web",
            "/k/services/specs/shop/web",
            "/k/replicasets/shop/web-1",
            "/k/pods/shop/web-1-a",
            "/k/secrets/shop/s",
            "/k/services/endpoints/shop/web");
    inside.forEach(key -> put(key + "={}"));
    long then =
        put(
            "/k/events/shop/e=",
            "/k/namespaces/shop2=",
            "/k/pods/shop2/p=",
            "/k/pods/other/shop=",
            "/k/clusterroles/shop=",
            "/k/example.com/shop/clusterwide=",
            "/k/example.com/parcels/shop=");
    String command = "revert /k --namespace=shop --settle=0s --rev=";
    long terminating = put("/k/namespaces/shop={\"metadata\":{\"deletionTimestamp\":\"x\"}}");
    assertThat(ok(command + then).out()).contains("is still being deleted");
    long gone = delete("/k/");
    assertThat(refusal(command + terminating)).contains("was already being deleted");
    assertThat(refusal(command + gone)).contains("did not exist");
    assertThat(refusal("revert --namespace=a/b --rev=1")).contains("not a valid name");

    assertThat(ok(command + then + " --yes").out().lines().takeWhile(line -> !line.isEmpty()))
        .map(line -> line.substring(line.indexOf('/')))
        .isEqualTo(inside);
    assertThat(read("/k/"))
        .hasSameSizeAs(inside)
        .allMatch(kv ->
            kv.modRevision() == gone + (kv.keyText().matches(".*/(pods|namespaces)/.*") ? 2 : 1));
  }

  @Test
  void proposesCommandsForAShellAndWithoutPasswords() {
    long then = put("-g it's/1=1", "g\n/1=1");
    delete("-g");
    delete("g");
    assertThat(
            CtlRun.of(
                    endpoint,
                    "revert",
                    "--prefix",
                    "--rev=" + then,
                    "--user=me:secret",
                    "--",
                    "-g it's")
                .proposed())
        .startsWith("--user=me revert --prefix")
        .endsWith(" --yes -- '-g it'\\''s'");
    assertThat(CtlRun.of(endpoint, "revert", "g\n", "--prefix", "--rev=" + then).out())
        .contains("  g\\n/1\n", "revert $'\\x67\\x0a' --prefix");
  }

  @Test
  void findsTheLatestDeletionBeyondACompaction() {
    put("h/old=1");
    client.delete("h/old");
    long then = put("h/1=first", "h/1=second", "h/2=v", "h/sub/3=v");
    String time = " --time=" + endSecond();
    delete("h/");
    long lease = Stages.get(client.async().leases().grant(Duration.ofHours(1)));
    client.put(Put.of("h/lock", "").withLease(lease));
    Stages.get(client.async().leases().revoke(lease));
    String before = ok("revert h/ --prefix").proposed();
    assertThat(before).contains("--deletion=" + (then + 1));
    client.compact(put("other=1"), true);

    assertThat(refusal("get h/1 --rev=" + then)).contains("has been compacted");
    assertThat(ok("get h/ --prefix --order=DESCEND --limit=2" + time).out())
        .isEqualTo("h/sub/3\nv\nh/2\nv\n");
    assertThat(ok("ls h/" + time).out()).isEqualTo("h/1\nh/2\nh/sub/\n");
    assertThat(ok("history h/1").out())
        .containsSubsequence("(deleted)", "second", "first")
        .doesNotContain("unknown");
    assertThat(ok("ls h/ --deleted").out()).hasLineCount(5).doesNotContain("unknown");
    assertThat(ok("undo list h/s").out()).containsPattern(then + " +1 +h/sub/3");
    assertThat(ok("revert h/ --prefix").proposed()).contains("--deletion=" + (then + 1));
    assertThat(refusal("revert h/never")).contains("no deletion");
    ok(before);
    assertThat(pairs("h/")).containsExactly("h/1=second", "h/2=v", "h/sub/3=v");
  }

  @Test
  void readsTheHistoryInABaseAndInSnapshots() throws IOException {
    long then = put("i/1=v");
    Instant time = endSecond();
    ok("snapshot save " + temp.resolve("before.db"));
    utl("export " + temp.resolve("before.db") + " " + temp.resolve("etcd.db"));
    long deletion = delete("i/");
    ok("snapshot save " + temp.resolve("after.db"));
    utl(
        "backup --endpoints=%s --work-dir=%s --target=%s"
            .formatted(endpoint, temp, Files.createDirectory(temp.resolve("base"))));
    client.compact(deletion, true);
    ok("undo purge");
    for (String source :
        List.of(
            "before.db",
            "etcd.db",
            "after.db",
            "after.db --time=" + time,
            "base",
            "base --time=" + time,
            "base --rev=" + then)) {
      ok(
          ok("revert i/ --prefix --work-dir=%s --backup=%s/%s".formatted(temp, temp, source))
              .proposed());
      assertThat(pairs("i/")).as(source).containsExactly("i/1=v");
      delete("i/");
    }
  }

  @Test
  void writesNothingIfSeveralDeletionsFitAndListsTheirCommands() {
    put("m/config/1=v", "m/config/2=v");
    delete("m/");
    put("m/tasks/1=pay");
    client.delete("m/tasks/1");

    CtlRun refused = CtlRun.of(endpoint, "revert", "m/", "--prefix", "--yes");
    assertThat(refused.exit()).isOne();
    assertThat(refused.out()).containsSubsequence("m/tasks/1", "m/config/*");
    assertThat(pairs("m/")).isEmpty();
    assertThat(ok("undo list m/").proposed()).isEqualTo(refused.proposed());

    put("m/config/1=default");
    assertThat(refusal(refused.proposed() + " --yes")).contains("created again (1)");
    ok(refused.proposed() + " --exact --yes");
    assertThat(pairs("m/")).containsExactly("m/config/1=v", "m/config/2=v");
    assertThat(ok("undo list m/").out()).contains("m/config/* (exists again)");
  }

  @Test
  void failsIfAnotherKeyHasTakenThePlaceOfADeletedOne() {
    long then = put("again/k=good");
    delete("again/");
    put("again/k=placeholder");

    for (String keys : List.of("again/k", "again/k --rev=" + then, "again/ --prefix")) {
      assertThat(refusal("revert " + keys + " --yes")).contains("created again (1)");
    }
    ok("revert again/k --exact --yes --rev=" + then);
    assertThat(pairs("again/")).containsExactly("again/k=good");
  }

  @Test
  void failsForAPrefixThatHasNoKeyThenOrNow() {
    long then = put("p/app/1=v");
    delete("p/");

    assertThat(refusal("revert p/ap/ --prefix --yes --rev=" + then)).contains("no such key");
    // The second run has nothing to write.
    IntStream.range(0, 2).forEach(i -> ok("revert p/app/ --prefix --yes --rev=" + then));
  }

  @Test
  void namesWhatElseWasOverwrittenOrDeletedEvenAfterThePreview() {
    long then = put("q/mounts=app");
    put("q/app/1=v", "q/app/2=v", "r/user=v", "q/mounts=none");
    CtlRun preview = ok("revert --deletion=" + delete("q/app/"));
    String overwrite = "revert q/mounts --rev=" + then + " --exact";
    assertThat(preview.out()).contains("also overwritten", overwrite).doesNotContain("r/user");
    String later = "revert --deletion=" + delete("r/");

    assertThat(ok(preview.proposed() + " --limit=0").out())
        .containsSubsequence("Wrote 2 of 2", "r/user\n  quorate ctl " + later, overwrite);
    assertThat(ok(preview.proposed() + " -w json").out())
        .contains("{\"remaining\":\"deleted\",\"keys\":1,\"names\":[\"ci91c2Vy\"],\"command\":");
    Stream.of(overwrite, later).forEach(it -> ok(it + " --yes"));
    assertThat(ok(preview.proposed() + " --limit=0").out()).doesNotContain("q/mounts", "r/user");
  }

  @Test
  void undoesTheDeletionsOfASpanOfTime() {
    put("n/before=1", "n/a=1", "o/b=1", "n/after=1");
    client.delete("n/before");
    Instant since = endSecond().plusSeconds(1);
    client.delete("n/a");
    put("o/b=2");
    client.delete("o/b");
    String span = " --since=" + since + " --until=" + endSecond();
    client.delete("n/after");

    assertThat(ok("undo list o/" + span).out()).contains("o/b");
    assertThat(ok("undo list o/ --until=" + since.minusSeconds(1)).out()).isEmpty();
    assertThat(ok(ok("revert" + span).proposed()).out()).doesNotContain("--exact");
    assertThat(pairs("n/")).containsExactly("n/a=1");
    assertThat(pairs("o/")).containsExactly("o/b=2");
    assertThat(refusal("revert --rev=2" + span)).contains("cannot be combined");
    assertThat(refusal("revert --deletion=1")).contains("no deletion 1");
  }

  @Test
  void takesNoRevisionThatWouldUndoMoreThanWasAskedFor() {
    put("j/config=old", "j/temporary=1");
    client.delete("j/temporary");
    long good = put("j/config=good");
    ok("snapshot save " + temp.resolve("j.db"));
    put("j/config=bad");
    assertThat(refusal("revert j/ --prefix --exact --yes")).contains("--yes needs --time or --rev");
    assertThat(pairs("j/")).containsExactly("j/config=bad");
    String revert = "revert j/ --prefix --exact --yes --work-dir=%1$s --backup=%1$s/j.db";
    assertThat(refusal(revert.formatted(temp))).contains("--rev " + good + " for the end");
    ok(revert.formatted(temp) + " --rev=" + good);
    assertThat(pairs("j/")).containsExactly("j/config=good");
  }
}
