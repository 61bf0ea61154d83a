package io.quorate.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Membership;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.testkit.SystemError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checkpoints after a failed sync. Skipped without the right to mount. */
@Tag("chaos")
class UnsyncedCheckpointIT {
  private static final long MAP_BYTES = 1 << 24;
  private static final int META_BYTES = 2 * 4096;

  @TempDir Path folder;
  private FaultyDisk disk;
  private Path dir;

  /** Writes a checkpoint, and returns the meta pages. */
  private byte[] checkpoint(long index) throws IOException {
    try (LmdbStore store = new LmdbStore(dir, MAP_BYTES)) {
      store.writeCheckpoint(
          new KvStore(1, KvStore.NEVER_COMPACTED, 0).switchMemtable(),
          new StoreMeta(index, 1, 1, KvStore.NEVER_COMPACTED, 0, Membership.of(Set.of(1L))));
    }
    return Arrays.copyOf(Files.readAllBytes(dataFile()), META_BYTES);
  }

  private Path dataFile() {
    return dir.resolve("gen-1").resolve("data.mdb");
  }

  private void write(byte[] bytes, long offset) throws IOException {
    try (FileChannel file = FileChannel.open(dataFile(), StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.wrap(bytes), offset);
      file.force(true);
    }
  }

  /** Writes without success; the page cache has the bytes nevertheless. */
  private void refuse(byte[] bytes, long offset) throws IOException {
    disk.failWrites();
    assertThatThrownBy(() -> write(bytes, offset)).hasMessage(SystemError.EIO.text());
    disk.repair();
  }

  private void cutPower() throws IOException {
    FaultyDisk.cutPower(List.of(disk));
    disk.restorePower();
  }

  private long appliedIndex() throws IOException {
    try (LmdbStore store = new LmdbStore(dir, MAP_BYTES)) {
      StoreMeta meta = store.meta();
      return meta == null ? 0 : meta.appliedIndex();
    }
  }

  @BeforeEach
  void mount() throws IOException {
    disk = TestDisk.mount(folder);
    dir = Files.createDirectory(disk.folder().resolve("store"));
  }

  @AfterEach
  void unmount() throws IOException {
    if (disk != null) {
      disk.close();
    }
  }

  @Test
  void aCheckpointThatAStartHasReadSurvivesAPowerCut() throws IOException {
    byte[] first = checkpoint(7);
    byte[] second = checkpoint(8);
    write(first, 0);
    refuse(second, 0);
    assertThat(appliedIndex()).isEqualTo(8);
    cutPower();
    assertThat(appliedIndex()).isEqualTo(8);
  }

  @Test
  void aCheckpointInPagesThatTheDiskHasRefusedSurvivesAPowerCut() throws IOException {
    checkpoint(7);
    refuse(new byte[META_BYTES * 8], Files.size(dataFile()));
    checkpoint(8);
    cutPower();
    assertThat(appliedIndex()).isEqualTo(8);
  }
}
