package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.core.mvcc.KvStore;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.storage.lmdb.LmdbStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class EmbeddedRepairTest {
  private static final long MAP_BYTES = 1L << 30;

  @TempDir Path dir;

  @Test
  void memberRepairsItsDamagedStore() throws IOException {
    QuorateOptions options = QuorateOptions.defaults().withMembers(3).inFolder(dir);
    try (Quorate quorate = Quorate.start(options);
        Keys keys = new Keys(quorate.endpoints().get(0))) {
      keys.put("k", "v");
      QuorateMember damaged = quorate.members().get(2);
      damaged.kill();
      Path store = dir.resolve(damaged.name()).resolve("member/store");
      tamper(store);
      damaged.start();
      keys.put("k", "w");
      // The file does not exist while the store is replaced.
      await()
          .ignoreExceptions()
          .until(() -> !Files.readString(store.resolve("CURRENT")).strip().equals("gen-1"));
      assertThat(damaged.isRunning()).isTrue();
      await()
          .ignoreExceptions()
          .untilAsserted(
              () -> {
                try (Keys repaired = new Keys(damaged.endpoint())) {
                  assertThat(repaired.get("k")).containsExactly("w");
                }
              });
    }
  }

  /** Changes the digest, as if an entry had had another effect than on the other members. */
  private static void tamper(Path store) throws IOException {
    try (LmdbStore disk = new LmdbStore(store, MAP_BYTES)) {
      StoreMeta meta = disk.meta();
      disk.writeCheckpoint(
          new KvStore(1, KvStore.NEVER_COMPACTED, 0).switchMemtable(),
          new StoreMeta(
              meta.appliedIndex(),
              meta.appliedTerm(),
              meta.revision(),
              meta.compacted(),
              meta.digest() + 1,
              meta.membership()));
    }
  }
}
