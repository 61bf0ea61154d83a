package io.quorate.tools.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.Client;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.blocking.BlockingClient;
import io.quorate.embedded.Quorate;
import io.quorate.embedded.QuorateOptions;
import io.quorate.testkit.Stages;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What commands conclude from an undo history that lacks keys. Each test has its own prefix. */
@Tag("slow")
class IncompleteUndoTest {
  private static Quorate server;
  private static String endpoint;
  private static BlockingClient client;

  @BeforeAll
  static void start() {
    server =
        Quorate.start(QuorateOptions.defaults().withFlags("--undo-exclude-keys=b/x/,c/x/,d/x/"));
    endpoint = server.endpoints().get(0).toString();
    client = Client.at(endpoint).open().blocking();
  }

  @AfterAll
  static void stop() {
    client.async().close();
    server.close();
  }

  private static CtlRun run(int exit, String line) {
    CtlRun result = CtlRun.of(endpoint, line.split(" ", -1));
    assertThat(result.exit()).as(result.out() + result.err()).isEqualTo(exit);
    return result;
  }

  private static void compact() {
    client.compact(client.put("other", "").revision(), true);
  }

  @Test
  void inventsNoVersionForAValueThatWasNotKept() {
    long lease = Stages.get(client.async().leases().grant(Duration.ofHours(1)));
    client.put(Put.of("a/1", "first").withLease(lease));
    long then = client.put(Put.of("a/1", "second").withLease(lease)).revision();
    Instant second = Instant.ofEpochSecond(Instant.now().getEpochSecond());
    await().until(() -> Instant.now().getEpochSecond() > second.getEpochSecond());
    client.put("a/1", "third");
    compact();

    String get = "get a/1 --keys-only --time=" + second;
    assertThat(run(0, get + " -w json").out())
        .contains("create_revision")
        .doesNotContain("mod_revision", "version");
    assertThat(run(0, "ls a/ -l --rev=" + then).out()).containsPattern("not kept .* a/1");
    assertThat(run(1, get + " --min-mod-rev=" + then).err()).contains("\"a/1\" was not kept");
    assertThat(run(1, get + " --sort-by=MODIFY").err()).contains("\"a/1\" was not kept");
  }

  @Test
  void revertsNoEarlierDeletionUnseenIfAnExcludedPrefixMayHideTheLatest() {
    client.put("b/obsolete", "v");
    client.delete("b/obsolete");
    client.put("b/x/1", "v");
    client.delete("b/x/1");
    compact();

    assertThat(run(1, "revert b/ --prefix --yes").err()).contains("--yes needs --time or --rev");
    assertThat(client.range(Range.prefix("b/")).kvs()).isEmpty();
  }

  @Test
  void namesTheExcludedPrefixesWhereItListsDeletions() {
    client.put("c/x/1", "v");
    client.delete("c/x/1");
    compact();

    for (String line :
        new String[] {"undo list c/", "ls c/ --deleted", "ls c/ --deleted -w json"}) {
      assertThat(run(0, line).err()).as(line).contains("excludes \"c/x/\"").doesNotContain("b/x/");
    }
    assertThat(run(1, "revert c/ --prefix").err()).contains("no deletion", "excludes \"c/x/\"");
  }

  @Test
  void leavesAKeyAloneThatMayHaveBeenDeletedSinceThePreview(@TempDir Path temp) {
    client.put("d/lost", "v");
    client.put("d/x/1", "v");
    run(0, "snapshot save " + temp.resolve("d.db"));
    client.delete("d/lost");
    String apply =
        run(0, "revert d/ --prefix --work-dir=%s --backup=%s/d.db".formatted(temp, temp))
            .proposed();
    client.delete("d/x/1");
    compact();

    assertThat(run(1, apply).err()).contains("excludes \"d/x/\"", "preview the revert again");
    assertThat(client.range(Range.prefix("d/")).kvs())
        .extracting(kv -> kv.keyText())
        .containsExactly("d/lost");
  }

  @Test
  void failsIfACompactionHasRemovedAPreviewedKeyWithALease() {
    long lease = Stages.get(client.async().leases().grant(Duration.ofHours(1)));
    long then = client.put(Put.of("e/gone", "v").withLease(lease)).revision();
    client.delete("e/gone");
    String apply = run(0, "revert e/ --prefix --rev=" + then).proposed();
    compact();

    assertThat(run(1, apply).err()).contains("had 1 key to write, but now has 0");
  }

  @Test
  void knowsWhichKeysHadALeaseAfterTheirCompaction() {
    long living = Stages.get(client.async().leases().grant(Duration.ofHours(1)));
    long ended = Stages.get(client.async().leases().grant(Duration.ofHours(1)));
    client.put(Put.of("g/again", "v").withLease(living));
    client.put(Put.of("g/gone", "v").withLease(living));
    client.put(Put.of("g/registered", "v").withLease(ended));
    long then = client.put(Put.of("g/expired", "v").withLease(ended)).revision();
    client.put(Put.of("g/gone", "w").withLease(ended));
    Stages.get(client.async().leases().revoke(ended));
    client.delete("g/again");
    client.put("g/again", "w");
    client.put(Put.of("g/registered", "w").withLease(living));
    client.put(Put.of("g/new", "v").withLease(living));
    compact();

    CtlRun exact = run(1, "revert g/ --prefix --exact --yes --rev=" + then);
    assertThat(exact.err()).contains("2 keys was not kept", ": g/again, g/gone");
    assertThat(exact.out()).contains("lease ended    g/expired", "lease ended    g/registered");
    assertThat(client.range(Range.prefix("g/")).kvs())
        .extracting(kv -> kv.keyText())
        .containsExactly("g/again", "g/registered");
    assertThat(run(1, "revert g/ --prefix --yes --rev=" + then).err()).contains(": g/gone");
    assertThat(run(0, "undo list g/ --all").out()).doesNotContain("g/gone");
  }

  @Test
  void leavesAKeyWithALeaseAloneThatWasDeletedSinceThePreview() {
    long lease = Stages.get(client.async().leases().grant(Duration.ofHours(1)));
    client.put("f/leased", "v");
    long then = client.put("f/lost", "v").revision();
    client.delete("f/lost");
    client.put(Put.of("f/leased", "w").withLease(lease));
    String apply = run(0, "revert f/ --prefix --rev=" + then).proposed();
    client.delete("f/leased");
    compact();

    run(0, apply);
    assertThat(client.range(Range.prefix("f/")).kvs())
        .extracting(kv -> kv.keyText())
        .containsExactly("f/lost");
  }
}
