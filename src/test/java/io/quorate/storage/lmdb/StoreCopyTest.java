package io.quorate.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.DiskRows;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.testkit.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StoreCopyTest extends LmdbFixture {
  private static final int VALUE_BYTES = 100_000;
  private static final int KEYS = 40;

  @BeforeEach
  void fill() {
    writeInOneRevision(KEYS);
  }

  private void writeInOneRevision(int keys) {
    List<KvOp> puts = IntStream.range(0, keys).mapToObj(StoreCopyTest::put).toList();
    harness.write(new KvOp.Txn(List.of(), puts, List.of()));
    harness.flush();
  }

  private static KvOp put(int key) {
    return new KvOp.Put(
        Bytes.utf8("key" + key), Bytes.wrap(new byte[VALUE_BYTES]), 0, false, false, false);
  }

  private static List<RevisionRow> rows(Path copy) {
    try (DiskView view = new LmdbGeneration(copy, LmdbDisk.MAP_BYTES).view()) {
      return DiskRows.of(view);
    }
  }

  private long generations() throws IOException {
    return Folders.names(dir).stream().filter(name -> name.startsWith("gen-")).count();
  }

  @Test
  void copiesInSmallSteps() throws IOException {
    StoreCopy copy = disk.store().beginDefragmentation();
    int steps = 1;
    while (copy.next()) {
      steps++;
    }
    copy.close();
    assertThat(steps).isBetween(KEYS * VALUE_BYTES >> 20, 2 + (KEYS * VALUE_BYTES >> 19));
    assertThat(Files.size(copy.dir().resolve("data.mdb"))).isGreaterThan(KEYS * VALUE_BYTES);
  }

  @Test
  void catchesUpWithTheRowsThatAreWrittenMeanwhile() throws IOException {
    StoreCopy copy = disk.store().beginDefragmentation();
    writeInOneRevision(KEYS / 2);
    writeInOneRevision(KEYS / 2);
    assertThat(rows(copy.run())).hasSize(2 * KEYS).isEqualTo(DiskRows.of(disk));
  }

  @Test
  void leavesTheRestToTheWriterIfRowsComeFasterThanItCopies() throws IOException {
    StoreCopy copy = disk.store().beginDefragmentation();
    writeInOneRevision(3 * KEYS);
    Path copied = copy.run();
    assertThat(rows(copied)).hasSizeBetween(KEYS + 1, 3 * KEYS);

    List<RevisionRow> all = DiskRows.of(disk);
    disk.store().finishDefragmentation(copied);
    assertThat(DiskRows.of(disk)).hasSize(4 * KEYS).isEqualTo(all);
  }

  @Test
  void deletesItselfIfItEndsTooEarly() throws IOException {
    StoreCopy copy = disk.store().beginDefragmentation();
    assertThat(copy.next()).isTrue();
    assertThat(generations()).isEqualTo(2);
    copy.close();
    copy.close();
    assertThat(generations()).isOne();
  }
}
