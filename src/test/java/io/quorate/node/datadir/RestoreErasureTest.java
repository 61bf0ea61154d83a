package io.quorate.node.datadir;

import static io.quorate.core.mvcc.KvOps.deleteOf;
import static io.quorate.core.mvcc.KvOps.putOf;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Membership;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.KvStoreHarness;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.storage.lmdb.LmdbDisk;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.SnapshotFixtures;
import io.quorate.storage.lmdb.SnapshotPages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which values the files of a restored member hold. */
class RestoreErasureTest {
  private static final long DELETED_AT = 7;
  private static final long REVISION = 9;

  @TempDir Path temp;

  /** Three values die up to {@link #DELETED_AT}, and one after it. */
  private Path save(long compacted, boolean removesRows) throws IOException {
    try (LmdbDisk disk = new LmdbDisk(Files.createDirectory(temp.resolve("store")))) {
      KvStoreHarness harness = new KvStoreHarness(disk);
      harness.write(putOf("small", "DEAD"));
      harness.write(putOf(SnapshotFixtures.LONG_KEY, "DEAD"));
      harness.write(putOf("large", "DEAD".repeat(20_000)));
      harness.flush();
      harness.write(putOf("small", "HISTORY"));
      harness.write(deleteOf(SnapshotFixtures.LONG_KEY));
      harness.write(deleteOf("large"));
      harness.write(putOf("small", "LIVE"));
      harness.write(putOf("other", "x".repeat(100)));
      harness.flush();
      LmdbStore store = disk.store();
      store.writeCheckpoint(
          new KvStore(REVISION, compacted, 0).switchMemtable(),
          new StoreMeta(9, 2, REVISION, compacted, 0, Membership.of(Set.of(1L))));
      while (removesRows && !store.compact(compacted, 100).finished()) {
        // Each step removes some rows.
      }
      try (SnapshotPages pages = store.openSnapshot()) {
        byte[] all = new byte[Math.toIntExact(pages.remaining())];
        pages.read(all);
        assertThat(new String(all, ISO_8859_1)).contains("DEAD");
        return SnapshotFixtures.withDigest(temp.resolve("s.db"), all);
      }
    }
  }

  /** The content of all files of the member. */
  private String restore(StoreSource source, long bump) throws Exception {
    Path dir = temp.resolve("restored");
    var cluster = new SnapshotRestore.ClusterFlags("a", "a=http://h:1", "t", "http://h:1");
    SnapshotRestore.restore(new SnapshotRestore.Request(source, dir, cluster, bump), (_, _) -> {});
    StringBuilder content = new StringBuilder();
    try (Stream<Path> all = Files.walk(dir)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        content.append(Files.readString(file, ISO_8859_1));
      }
    }
    return content.toString();
  }

  @Test
  void aBumpLeavesOnlyLiveValues() throws Exception {
    Path file = save(KvStore.NEVER_COMPACTED, false);
    assertThat(restore(new SnapshotSource(file, false), 100))
        .contains("LIVE")
        .doesNotContain("DEAD", "HISTORY");
  }

  @Test
  void finishesACompactionAndKeepsTheHistoryAboveIt() throws Exception {
    assertThat(restore(new SnapshotSource(save(DELETED_AT, false), false), 0))
        .contains("LIVE", "HISTORY")
        .doesNotContain("DEAD");
  }

  @Test
  void dropsTheFreePagesOfAnEarlierCompaction() throws Exception {
    assertThat(restore(new SnapshotSource(save(DELETED_AT, true), false), 0))
        .contains("LIVE", "HISTORY")
        .doesNotContain("DEAD");
  }

  @Test
  void makesNoCopyIfNothingIsCompacted() throws Exception {
    restore(new SnapshotSource(save(KvStore.NEVER_COMPACTED, false), false), 0);
    assertThat(temp.resolve("restored/member/store/gen-1")).exists();
  }

  @Test
  void aSalvageCompactsNoDamagedRow() throws Exception {
    byte[] intact = Files.readAllBytes(save(DELETED_AT, false));
    String damaged = new String(intact, 0, intact.length - 32, ISO_8859_1).replace("DEAD", "DEAF");
    Path file = SnapshotFixtures.withDigest(temp.resolve("bad.db"), damaged.getBytes(ISO_8859_1));
    assertThat(restore(new SnapshotSource(file, false, true), 0)).contains("LIVE");
  }
}
