package io.quorate.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.Membership;
import io.quorate.base.SeededRandom;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.statemachine.StoreMeta;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SortedImportTest {
  @TempDir Path dir;

  /** The history of {@code pairs}, of which those of one revision are one transaction. */
  static SortedImport.History of(List<MvccKeyValue> pairs) {
    return sink -> {
      for (int i = 0, sub = 0; i < pairs.size(); i++) {
        sub = i > 0 && pairs.get(i - 1).modRevision() == pairs.get(i).modRevision() ? sub + 1 : 0;
        sink.add(pairs.get(i), sub);
      }
    };
  }

  private void build(List<MvccKeyValue> history, LongConsumer progress) throws IOException {
    long never = KvStore.NEVER_COMPACTED;
    long last = history.get(history.size() - 1).modRevision();
    try (StoreBuilder builder = new StoreBuilder(dir, LmdbDisk.MAP_BYTES)) {
      builder.addAll(of(history), true, progress);
      builder.finish(new StoreMeta(1, 1, last, never, 0, Membership.of(Set.of(1L))), never);
    }
  }

  /** Keys are prefixes of each other, or long, and have the bytes that the sorter escapes. */
  private static Bytes anyKey(SeededRandom random) {
    byte[] key = new byte[random.nextInt(8) == 0 ? 506 + random.nextInt(4) : 1 + random.nextInt(4)];
    for (int i = Math.max(0, key.length - 4); i < key.length; i++) {
      key[i] = (byte) (random.nextInt(3) - 1);
    }
    return Bytes.wrap(key);
  }

  @Test
  void linksEachRowToThePreviousOneOfItsKey() throws IOException {
    SeededRandom random = new SeededRandom(1);
    List<MvccKeyValue> history = new ArrayList<>();
    for (long main = 2; main < 3_000; main += random.nextInt(2)) {
      Bytes value = Bytes.wrap(new byte[List.of(0, 9, 512, 513, 5_000).get(random.nextInt(5))]);
      history.add(
          random.nextInt(5) == 0
              ? MvccKeyValue.tombstone(anyKey(random), main)
              : new MvccKeyValue(anyKey(random), 2, main, 7, value, random.nextInt(2)));
    }
    List<RevisionRow> rows = new ArrayList<>();
    Map<Bytes, RevisionRow> newest = new TreeMap<>();
    of(history)
        .read((kv, sub) -> {
          RevisionRow before = newest.get(kv.key());
          rows.add(new RevisionRow(kv, sub, before == null ? null : before.revision()));
          newest.put(kv.key(), rows.get(rows.size() - 1));
        });
    build(history, bytes -> {});
    try (LmdbStore store = new LmdbStore(dir, LmdbDisk.MAP_BYTES);
        DiskView view = store.openView();
        DiskView.KeyCursor keys = view.keys(Bytes.EMPTY, null)) {
      assertThat(store.diskBytes())
          .isEqualTo(rows.stream().mapToLong(RevisionRow::countedBytes).sum());
      rows.forEach(row -> assertThat(view.at(row.revision())).isEqualTo(row));
      for (RevisionRow row : newest.values()) {
        assertThat(keys.next()).isTrue();
        assertThat(keys.row(true)).isEqualTo(row);
      }
      assertThat(keys.next()).isFalse();
    }
  }

  /** Random inserts would leave pages a third empty, and replace most of them in each commit. */
  @Test
  void appendsKeysThatArriveInAnyOrderAndReportsEachStep() throws IOException {
    SeededRandom random = new SeededRandom(2);
    List<MvccKeyValue> history = new ArrayList<>();
    for (long main = 2; main < 20_002; main++) {
      Bytes key = Bytes.ofLong(random.nextInt(Integer.MAX_VALUE));
      history.add(new MvccKeyValue(key, main, main, 1, Bytes.wrap(new byte[92]), 0));
    }
    List<Long> progress = new ArrayList<>();
    build(history, progress::add);
    assertThat(Files.size(LmdbStore.file(dir))).isLessThan(history.size() * 2 * 170L);
    assertThat(progress).hasSize(3 * history.size()).isSorted().endsWith(100L * history.size());
  }
}
