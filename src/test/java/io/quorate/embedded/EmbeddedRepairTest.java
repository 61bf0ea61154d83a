package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.storage.lmdb.Tampering;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class EmbeddedRepairTest {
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
      Tampering.changeDigest(store);
      damaged.start();
      keys.put("k", "w");
      // The file does not exist while the store is replaced.
      await()
          .ignoreExceptions()
          .until(() -> !Files.readString(store.resolve("CURRENT")).strip().equals("gen-1"));
      assertThat(damaged.isRunning()).isTrue();
      await()
          .ignoreExceptions()
          .untilAsserted(() -> {
            try (Keys repaired = new Keys(damaged.endpoint())) {
              assertThat(repaired.get("k")).containsExactly("w");
            }
          });
    }
  }
}
