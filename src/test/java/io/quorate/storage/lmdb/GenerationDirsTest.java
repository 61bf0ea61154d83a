package io.quorate.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.KvStoreHarness;
import io.quorate.net.peer.LogCapture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GenerationDirsTest {
  private static final Bytes KEY = Bytes.utf8("k");

  @TempDir Path dir;

  @BeforeEach
  void writeSecondGeneration() {
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      KvStoreHarness harness = new KvStoreHarness(disk);
      harness.write(new KvOp.Put(KEY, KEY, 0, false, false, false));
      harness.flush();
      disk.defragment();
    }
  }

  private static boolean hasKey(Path store) {
    try (LmdbDisk disk = new LmdbDisk(store);
        DiskView view = disk.openView()) {
      return view.newest(KEY) != null;
    }
  }

  @Test
  void removesNoGenerationWithoutACurrentOne() throws IOException {
    Files.writeString(dir.resolve("CURRENT"), "gen-3\n");
    assertThatThrownBy(() -> hasKey(dir)).isInstanceOf(CorruptStoreException.class);
    Files.delete(dir.resolve("CURRENT"));
    assertThatThrownBy(() -> hasKey(dir)).isInstanceOf(CorruptStoreException.class);
    Files.writeString(Files.createDirectory(dir.resolve("gen-3")).resolve("data.mdb"), "no store");
    Files.writeString(dir.resolve("CURRENT"), "gen-3\n");
    assertThatThrownBy(() -> hasKey(dir)).hasMessageContaining("not a valid LMDB file");
    Files.writeString(dir.resolve("CURRENT"), "gen-2\n");
    assertThat(hasKey(dir)).isTrue();
    assertThat(dir.resolve("gen-3")).doesNotExist();
  }

  @Test
  void syncsTheDirectoryOfANewGeneration(@TempDir Path work) throws IOException {
    try (LmdbDisk disk = new LmdbDisk(dir);
        Recording syncs = new Recording()) {
      syncs.enable("jdk.FileForce").withThreshold(Duration.ZERO);
      syncs.start();
      disk.defragment();
      syncs.dump(work.resolve("syncs.jfr"));
    }
    assertThat(RecordingFile.readAllEvents(work.resolve("syncs.jfr")))
        .extracting(event -> event.getString("path"))
        .contains(dir.resolve("gen-3").toString());
  }

  @Test
  void keepsAStoreAlsoAfterAnInterruptedMove() throws IOException {
    Path moving = Files.createDirectory(dir.resolve("quarantined.part"));
    Files.move(dir.resolve("gen-2"), moving.resolve("gen-2"));
    QuarantinedStore.keep(dir);
    assertThat(hasKey(dir)).isFalse();
    QuarantinedStore.keep(dir);
    assertThat(hasKey(QuarantinedStore.find(dir))).isTrue();
    QuarantinedStore.takeBack(dir);
    assertThat(hasKey(dir)).isTrue();
  }

  @Test
  void setsAsideTheLastReplacedStore() throws IOException {
    QuarantinedStore.keep(dir);
    assertThat(hasKey(QuarantinedStore.setAside(dir).orElseThrow())).isTrue();
    assertThat(QuarantinedStore.setAside(dir)).isEmpty();
    assertThat(hasKey(dir)).isFalse();
    QuarantinedStore.keep(dir);
    assertThat(hasKey(QuarantinedStore.setAside(dir).orElseThrow())).isFalse();
  }

  @Test
  void namesTheReplacedStoreThatItDeletes() throws IOException {
    try (LogCapture log = LogCapture.of(QuarantinedStore.class.getName())) {
      for (int repairs = 0; repairs < 2; repairs++) {
        QuarantinedStore.keep(dir);
        assertThat(QuarantinedStore.setAside(dir)).isPresent();
      }
      assertThat(log.withValues())
          .containsExactly(
              "deleting the data that an earlier repair set aside: " + dir.resolve("damaged"));
    }
  }

  @Test
  void startNamesTheGenerationsThatItDeletesAndKeepsAnOperatorsCopy() throws IOException {
    Path copy = Files.createDirectory(dir.resolve("gen-2.bak"));
    Path unfinished = Files.createDirectory(dir.resolve("gen-3"));
    try (LogCapture log = LogCapture.of(GenerationDirs.class.getName())) {
      assertThat(hasKey(dir)).isTrue();
      assertThat(copy).exists();
      assertThat(log.withValues())
          .containsExactly("deleting a store that is not the current one: " + unfinished);
    }
  }
}
