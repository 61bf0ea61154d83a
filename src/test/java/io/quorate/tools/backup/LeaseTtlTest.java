package io.quorate.tools.backup;

import static io.quorate.testkit.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.client.KeyValue;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.node.store.StoppedStore;
import io.quorate.server.TestMember;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.tools.utl.UtlRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restored lease has the TTL that it had at the restored revision. */
@Tag("slow")
class LeaseTtlTest {
  private static final long ID = 77;

  @TempDir Path temp;
  private Path target;
  private TestMember member;
  private Client client;
  private int serial;

  @BeforeEach
  void start() throws Exception {
    target = Files.createDirectory(temp.resolve("backups"));
    member = TestMember.start(temp, "--data-dir=" + dir());
    client = member.client().open();
    get(client.put("a", "1"));
    backUp();
  }

  @AfterEach
  void stop() {
    client.close();
    member.close();
  }

  private Path dir() {
    return temp.resolve("data" + serial);
  }

  private void backUp() {
    UtlRun.ok("backup", "--target=" + target, "--endpoints=127.0.0.1:" + member.clients());
  }

  /** Returns a revision at which the lease had a key. */
  private long holdAndRevoke(long seconds) {
    get(client.leases().grant(ID, Duration.ofSeconds(seconds)));
    long held = get(client.put(Put.of("held", "").withLease(ID))).revision();
    get(client.leases().revoke(ID));
    return held;
  }

  private String[] restore(long revision, String... flags) {
    serial++;
    Stream<String> command =
        Stream.of(
            "backup",
            "restore",
            "--target=" + target,
            "--data-dir=" + dir(),
            "--revision=" + revision);
    return Stream.concat(command, Stream.of(flags)).toArray(String[]::new);
  }

  private long restoredTtl(long revision, String... flags) throws Exception {
    UtlRun.ok(restore(revision, flags));
    try (TestMember restored = TestMember.start(temp, "--data-dir=" + dir());
        Client reader = restored.client().open()) {
      return get(reader.leases().timeToLive(ID, false)).granted().toSeconds();
    }
  }

  @Test
  void restoresEachGrantOfALeaseThatNoBackupHasSeenAlive() throws Exception {
    long first = holdAndRevoke(86_400);
    long second = holdAndRevoke(3_600);
    backUp();
    assertThat(restoredTtl(first)).isEqualTo(86_400);
    assertThat(restoredTtl(second, "--lease-ttl=99")).isEqualTo(3_600);
  }

  @Test
  void takesItFromTheBaseForARevisionInsideThat() throws Exception {
    long compacted = get(client.put("a", "2")).revision();
    get(client.put("a", "3"));
    get(client.compact(compacted + 1, true));
    long held = holdAndRevoke(86_400);
    get(client.leases().grant(ID, Duration.ofHours(1)));
    backUp();
    assertThat(restoredTtl(held)).isEqualTo(86_400);
  }

  @Test
  void theSpoolKeepsItWhileTheMemberCompacts() throws Exception {
    ChangeSpool.Ttls ttls = pairs -> get(client.maintenance().grantedTtls(pairs));
    SpoolFiles files = new SpoolFiles(temp, 2);
    try (var _ = ChangeSpool.follow(client, ttls, files, ChangeSpool.NEVER, 1 << 20)) {
      long held = holdAndRevoke(86_400);
      assertThat(files.await(held, WaitLimit.MAX)).isTrue();
      KeyValue pair = get(client.range(Range.of("held").at(held))).kvs().getFirst();
      List<KeyValue> many = Collections.nCopies(10_001, pair);
      assertThat(ttls.of(many)).hasSameSizeAs(many).containsOnly(86_400L);
      for (int i = 0; i < 2; i++) {
        get(client.compact(get(client.put("a", "2")).revision(), false));
      }
      assertThat(ttls.of(many)).containsOnly(0L);
      assertThat(files.read(2).nextEntry(Duration.ZERO).orElseThrow().leases())
          .containsExactly(new HistoryRecord.Lease(ID, 86_400));
    }
  }

  @Test
  void asksForATtlThatAnEarlierReleaseHasNotKept() throws Exception {
    long held = holdAndRevoke(86_400);
    stop();
    try (LmdbStore store = new LmdbStore(dir().resolve("member/store"), 1 << 30)) {
      StoppedStore.catchUp(store, dir().resolve("member/journal"));
      store.clear(SystemTable.ENDED_LEASE);
    }
    member = member.startAgain(temp, "--data-dir=" + dir());
    client = member.client().open();
    backUp();
    UtlRun.ok("backup", "verify", "--target=" + target);
    UtlRun.ok(restore(held + 1));
    assertThat(UtlRun.of(restore(held)).text()).contains("Error: ", "--lease-ttl SECONDS");
    assertThat(dir()).doesNotExist();
    assertThat(UtlRun.of(restore(held, "--lease-ttl=0")).text()).contains("must be from 1");
    assertThat(restoredTtl(held, "--lease-ttl=99")).isEqualTo(99);
  }
}
