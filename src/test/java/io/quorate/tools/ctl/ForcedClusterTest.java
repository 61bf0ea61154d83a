package io.quorate.tools.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.Ancestry;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Interval;
import io.quorate.client.Watch;
import io.quorate.client.blocking.Cursor;
import io.quorate.server.TestMember;
import io.quorate.testkit.Stages;
import io.quorate.tools.utl.UtlRun;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What clients see after {@code utl force-new-cluster}. */
@Tag("slow")
class ForcedClusterTest {
  @TempDir Path dir;

  private TestMember start() throws Exception {
    return TestMember.start(dir, "--data-dir=" + dir);
  }

  private TestMember startWithTheFlag() throws Exception {
    return TestMember.start(dir, "--data-dir=" + dir, "--force-new-cluster");
  }

  private static String endpoint(TestMember member) {
    return "127.0.0.1:" + member.clients();
  }

  private static String ok(TestMember member, String line) {
    CtlRun result = CtlRun.of(endpoint(member), line.split(" ", -1));
    assertThat(result.exit()).as(result.err()).isZero();
    return result.out() + result.err();
  }

  @Test
  void cancelsAWatchThatHasSeenLostWrites() throws Exception {
    try (TestMember member = startWithTheFlag()) {
      ok(member, "put a 1");
    }
    try (TestMember member = startWithTheFlag()) {
      ok(member, "put a 2");
    }
    assertThat(dir.resolve("member/identity")).content().doesNotContain("0.8.0");
    UtlRun.ok("force-new-cluster", dir.toString());
    try (TestMember member = start();
        Client client = Client.at(endpoint(member)).open()) {
      assertThat(Stages.get(client.put("a", "3")).revision()).isGreaterThan(1_000_000_000);
      try (var watch = Cursor.of(client.watch(Watch.of(Interval.all()).at(5)))) {
        assertThatThrownBy(() -> watch.iterator().next())
            .isInstanceOf(ClientException.Compacted.class);
      }
    }
    assertThat(dir.resolve("member/identity")).content().contains("format=7", "0.8.0");
  }

  private List<Ancestry.Fork> forks(TestMember member) {
    try (Client client = Client.at(endpoint(member)).open()) {
      return Ancestry.decode(Stages.get(client.maintenance().ancestry())).forks();
    }
  }

  private List<Ancestry.Fork> forksAfterRestoring(Path snapshot) throws Exception {
    String data = "--data-dir=" + snapshot + ".restored";
    UtlRun.ok("snapshot", "restore", snapshot.toString(), data);
    try (TestMember member = TestMember.start(dir, data)) {
      return forks(member);
    }
  }

  @Test
  void aSnapshotInEtcdsFormatNamesItsTimeline(@TempDir Path files) throws Exception {
    long cluster;
    try (TestMember member = start();
        Client client = Client.at(endpoint(member)).open()) {
      cluster = Stages.get(client.cluster().id());
      ok(member, "snapshot save " + files.resolve("first"));
    }
    assertThat(forksAfterRestoring(files.resolve("first")))
        .extracting(Ancestry.Fork::parent)
        .containsExactly(cluster);
    UtlRun.ok("force-new-cluster", dir.toString());
    long forced;
    try (TestMember member = start()) {
      forced = forks(member).getFirst().timeline();
    }
    UtlRun.ok("export", dir.toString(), files.resolve("second").toString());
    assertThat(forksAfterRestoring(files.resolve("second")))
        .extracting(Ancestry.Fork::parent)
        .containsExactly(cluster, forced);
  }

  @Test
  void doesNotGuessTheRevisionOfATimeWhoseWritesMayBeLost() throws Exception {
    try (TestMember member = start()) {
      ok(member, "put a 1");
    }
    long now = Instant.now().getEpochSecond();
    await().until(() -> Instant.now().getEpochSecond() > now);
    UtlRun.ok("force-new-cluster", dir.toString());
    try (TestMember member = start()) {
      assertThat(
              CtlRun.of(endpoint(member), "get", "a", "--time=" + Instant.ofEpochSecond(now)).err())
          .contains("is unknown", "revert --backup");
    }
  }

  @Test
  void revertsWritesFromBeforeTwoForks() throws Exception {
    Instant second;
    try (TestMember member = start()) {
      ok(member, "put k/a 1");
      ok(member, "put k/b 1");
      long now = Instant.now().getEpochSecond();
      await().until(() -> Instant.now().getEpochSecond() > now);
      second = Instant.ofEpochSecond(now);
      ok(member, "del k/ --prefix");
    }
    UtlRun.ok("force-new-cluster", dir.toString());
    try (TestMember member = start()) {
      ok(member, "revert k/ --prefix --rev=2");
    }
    UtlRun.ok("force-new-cluster", dir.toString());
    try (TestMember member = start()) {
      ok(member, "revert k/a --rev=2 --yes");
      ok(member, "revert k/b --yes --time=" + second);
      assertThat(ok(member, "get k/ --prefix")).isEqualTo("k/a\n1\nk/b\n1\n");
    }
  }
}
