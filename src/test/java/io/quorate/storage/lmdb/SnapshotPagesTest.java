package io.quorate.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.core.mvcc.KvOp;
import io.quorate.platform.files.UncachedFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SnapshotPagesTest extends LmdbFixture {
  private static final int KEYS = 40;
  private static final int VALUE_BYTES = 100_000;

  @BeforeEach
  void fill() {
    write("first");
  }

  private void write(String value) {
    for (int i = 0; i < KEYS; i++) {
      Bytes large = Bytes.utf8(value + "x".repeat(VALUE_BYTES));
      harness.write(new KvOp.Put(Bytes.utf8("key" + i), large, 0, false, false, false));
    }
    harness.flush();
  }

  private SnapshotFile.SnapshotStatus status(SnapshotPages pages) throws IOException {
    Path file = SnapshotFixtures.withDigest(dir.resolve("s.db"), SnapshotFixtures.bytes(pages));
    try (SnapshotFile snapshot = SnapshotFile.open(file)) {
      snapshot.checkFormat();
      return snapshot.status(bytes -> {});
    }
  }

  @Test
  void laterCommitsDoNotChangeASnapshot() throws IOException {
    try (SnapshotPages read = disk.store().openSnapshot();
        SnapshotPages kept = disk.store().openSnapshot()) {
      SnapshotFile.SnapshotStatus before = status(read);
      assertThat(before.keys()).isEqualTo(KEYS);
      assertThat(before.bytes()).isGreaterThan(2 * UncachedFile.BLOCK_BYTES);
      for (String value : List.of("second", "third", "fourth")) {
        write(value);
        harness.compact(harness.store().revision());
        for (int steps = 1; !harness.removeRows(KEYS); steps++) {
          assertThat(steps).isLessThan(KEYS);
        }
      }
      assertThat(status(kept)).isEqualTo(before);
    }
  }

  @Test
  void aSnapshotSurvivesADefragmentation() throws IOException {
    try (SnapshotPages read = disk.store().openSnapshot();
        SnapshotPages kept = disk.store().openSnapshot()) {
      disk.defragment();
      write("second");
      assertThat(status(kept)).isEqualTo(status(read));
    }
  }

  @Test
  void refusesOneTooMany() throws IOException {
    List<SnapshotPages> opened = new ArrayList<>();
    for (int i = 0; i < LmdbGeneration.SNAPSHOTS_MAX; i++) {
      opened.add(disk.store().openSnapshot());
    }
    assertThatThrownBy(disk.store()::openSnapshot)
        .hasMessageContaining(EtcdError.REQUEST_TOO_MANY_REQUESTS.text());
    opened.remove(0).close();
    opened.add(disk.store().openSnapshot());
    opened.forEach(SnapshotPages::close);
  }
}
