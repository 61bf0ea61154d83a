package io.quorate.storage.lmdb;

import static io.quorate.core.mvcc.KvOps.putOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.VerificationCursor;
import io.quorate.core.mvcc.KvStoreHarness;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChecksumVerifierTest {
  private static final String NEEDLE = "needle-in-the-store";

  @TempDir Path dir;

  /** Writes a short key, a long one, and a value that takes several pages. */
  @BeforeEach
  void write() {
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      KvStoreHarness harness = new KvStoreHarness(disk);
      harness.write(putOf("short", NEEDLE));
      harness.write(putOf("k".repeat(600), "long"));
      harness.write(putOf("large", "v".repeat(100_000)));
      harness.flush();
    }
  }

  @Test
  void readsEveryRowOfEveryTable() {
    try (LmdbDisk disk = new LmdbDisk(dir);
        LmdbView view = (LmdbView) disk.openView()) {
      // Three revisions, two short keys, a long one, and the metadata.
      assertThat(
              ChecksumVerifier.rows(
                  disk.store().generation(), view, VerificationCursor.of(at -> {})))
          .isGreaterThanOrEqualTo(3 + 2 + 1 + 2);
    }
  }

  @Test
  void aChangedValueIsFound() throws IOException {
    flipIn(NEEDLE);
    assertDamaged();
  }

  @Test
  void aChangedPageOfALargeValueIsFound() throws IOException {
    flipIn("v".repeat(5_000));
    assertDamaged();
  }

  private void assertDamaged() {
    assertThatThrownBy(() ->
            ChecksumVerifier.verify(
                dir, LmdbDisk.MAP_BYTES, VerificationCursor.of(at -> {}), view -> Optional.empty()))
        .isInstanceOf(CorruptStoreException.class)
        .hasMessageContaining("checksum");
  }

  private void flipIn(String text) throws IOException {
    Path file = dir.resolve("gen-1/data.mdb");
    byte[] bytes = Files.readAllBytes(file);
    int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(text);
    assertThat(at).isPositive();
    bytes[at + text.length() / 2] ^= 1;
    Files.write(file, bytes);
  }
}
