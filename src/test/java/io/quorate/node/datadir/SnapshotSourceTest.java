package io.quorate.node.datadir;

import static io.quorate.core.mvcc.KvOps.putOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.mvcc.KvStoreHarness;
import io.quorate.storage.lmdb.LmdbDisk;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.Tampering;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SnapshotSourceTest {
  @TempDir Path dir;

  private void restore(byte[] copy) throws Exception {
    SnapshotRestore.restore(
        new SnapshotRestore.Request(
            new SnapshotSource(Files.write(dir.resolve("copy"), copy), true),
            dir.resolve("restored"),
            new SnapshotRestore.ClusterFlags("a", "a=http://h:1", "t", "http://h:1"),
            0),
        (bytes, total) -> {});
  }

  private static void put(KvStoreHarness harness, String value) {
    harness.write(putOf("key", value));
    harness.flush();
  }

  /** The page of the key is overwritten with a later version of itself, as when it is reused. */
  @Test
  void refusesACopyWithValidRowsOfALaterCommit() throws Exception {
    Path store = Files.createDirectory(dir.resolve("store"));
    byte[] early;
    byte[] late;
    try (LmdbDisk disk = new LmdbDisk(store)) {
      KvStoreHarness harness = new KvStoreHarness(disk);
      put(harness, "early");
      early = Files.readAllBytes(LmdbStore.file(store));
      put(harness, "later");
      late = Files.readAllBytes(LmdbStore.file(store));
    }
    int page = Tampering.pageBytes(store);
    byte[] mixed = early.clone();
    // The number of a page is in its first bytes.
    int from = pageOf(late, "later", page) + Long.BYTES;
    int to = pageOf(early, "early", page) + Long.BYTES;
    System.arraycopy(late, from, mixed, to, page - Long.BYTES);
    assertThatThrownBy(() -> restore(mixed))
        .hasMessageEndingWith(
            "at revision 3 is misplaced; it may have been copied while it changed");
    assertThat(dir.resolve("restored")).doesNotExist();
    restore(early);
  }

  /** The offset of the page of table {@code keys}, which has {@code value}. */
  private static int pageOf(byte[] file, String value, int pageBytes) {
    for (int at = 0; at < file.length; at += pageBytes) {
      String page = new String(file, at, pageBytes, StandardCharsets.ISO_8859_1);
      if (page.contains(value) && page.contains("\0\0\0\0key")) {
        return at;
      }
    }
    throw new AssertionError("no page has " + value);
  }
}
