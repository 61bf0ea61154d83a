package io.quorate.tools.offline;

import static io.quorate.core.mvcc.KvOps.deleteOf;
import static io.quorate.core.mvcc.KvOps.putOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvStoreHarness;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.storage.lmdb.LmdbDisk;
import io.quorate.storage.lmdb.Tampering;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeadRowsTest {
  private static final long COMPACTED = 10;

  @TempDir Path dir;

  /** A store whose compaction has removed no row yet. */
  private LmdbDisk store(String name, String damagedRevisions) throws IOException {
    Path store = Files.createDirectory(dir.resolve(name));
    try (LmdbDisk disk = new LmdbDisk(store)) {
      KvStoreHarness harness = new KvStoreHarness(disk);
      harness.write(putOf("gone", "2"));
      harness.write(putOf("gone", "3"));
      harness.write(putOf("gone", "4"));
      harness.write(deleteOf("gone"));
      harness.write(putOf("live", "6"));
      harness.write(putOf("changed", "7"));
      harness.write(putOf("changed", "8"));
      harness.write(putOf("last", "9"));
      harness.write(putOf("last", "10"));
      harness.write(putOf("changed", "11"));
      harness.compact(COMPACTED);
    }
    for (String main : damagedRevisions.split(" ", -1)) {
      if (!main.isEmpty()) {
        Tampering.damageRevision(store, Revision.firstOf(Long.parseLong(main)));
      }
    }
    return new LmdbDisk(store);
  }

  private static List<RevisionRow> compacted(LmdbDisk disk) {
    assertThat(disk.compact(COMPACTED, 100)).isTrue();
    List<RevisionRow> rows = new ArrayList<>();
    try (DiskView view = disk.openView();
        DiskView.RevisionCursor cursor = view.revisions(Revision.firstOf(0))) {
      while (cursor.next()) {
        rows.add(cursor.row());
      }
    }
    return rows;
  }

  @ParameterizedTest
  @ValueSource(strings = {"2", "3", "4", "9", "2 4 7 9"})
  void theCompactionThenEndsAsWithoutDamage(String revisions) throws IOException {
    try (LmdbDisk intact = store("intact", "");
        LmdbDisk damaged = store("damaged", revisions)) {
      DeadRows dead = DeadRows.find(damaged.store()).orElseThrow();
      assertThat(dead.count()).isEqualTo(revisions.split(" ", -1).length);
      dead.drop(damaged.store());
      damaged.reopen();
      assertThat(compacted(damaged)).isEqualTo(compacted(intact));
      assertThat(damaged.bytes()).isEqualTo(intact.bytes());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"5", "6", "8", "10", "11", "3 4", "2 6"})
  void aRowThatIsNotKnownToBeDeadStays(String revisions) throws IOException {
    try (LmdbDisk disk = store("damaged", revisions)) {
      assertThat(DeadRows.find(disk.store())).isEmpty();
    }
  }

  @Test
  void anIntactStoreHasNone() throws IOException {
    try (LmdbDisk disk = store("intact", "")) {
      assertThat(DeadRows.find(disk.store())).isEmpty();
    }
  }
}
