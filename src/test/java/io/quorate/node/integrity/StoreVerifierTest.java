package io.quorate.node.integrity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchRuntimeException;

import io.quorate.base.Bytes;
import io.quorate.base.FormatVersions;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.SnapshotFixtures;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class StoreVerifierTest {
  private static final long MAP_BYTES = 1L << 30;

  @Test
  void namesACrashAsTheReason() throws IOException {
    StoreVerifier.Damage damage = StoreVerifier.damage(1, "verifying\n").orElseThrow();
    assertThat(damage.kind()).isEqualTo(StoreVerifier.Kind.CRASH);
    assertThat(damage.what()).contains("it crashes the process that reads it");
  }

  @Test
  void aProcessThatCannotStartOrIsKilledProvesNoDamage() {
    assertThatThrownBy(() -> StoreVerifier.damage(1, "Could not reserve enough space"))
        .hasMessage("the store cannot be verified: Could not reserve enough space");
    assertThatThrownBy(() -> StoreVerifier.damage(137, "verifying\n"))
        .hasMessageEndingWith("exited with status 137");
  }

  @Test
  void aStoreThatCannotBeOpenedProvesNoDamage(@TempDir Path dir) throws IOException {
    new LmdbStore(dir, MAP_BYTES).close();
    Path lock = LmdbStore.file(dir).resolveSibling("lock.mdb");
    Files.delete(lock);
    Files.createDirectory(lock);
    assertThatThrownBy(() -> StoreVerifier.verify(dir, MAP_BYTES))
        .hasMessageStartingWith("the store cannot be verified: ");
  }

  @Test
  void aTableWhoseNameIsDamagedProvesDamage(@TempDir Path dir) throws IOException {
    SnapshotFixtures.save(dir, dir.resolve("s.db"));
    Path file = LmdbStore.file(dir);
    String pages = Files.readString(file, StandardCharsets.ISO_8859_1);
    Files.writeString(file, pages.replace("revs", "bevs"), StandardCharsets.ISO_8859_1);
    assertThat(StoreVerifier.verify(dir, MAP_BYTES)).isPresent();
  }

  @Test
  void aBugOrALaterFormatProvesNoDamage() {
    assertThat(StoreVerifier.provesDamage(new NullPointerException())).isFalse();
    assertThat(StoreVerifier.provesDamage(new IllegalArgumentException("Unknown result code 1224")))
        .isFalse();
    RuntimeException later =
        catchRuntimeException(() -> StoreMeta.decode(Bytes.wrap(new byte[] {99, 0})));
    assertThat(StoreVerifier.provesDamage(later)).isFalse();
    RuntimeException cut =
        catchRuntimeException(
            () -> StoreMeta.decode(Bytes.wrap(new byte[] {FormatVersions.STORE})));
    assertThat(StoreVerifier.provesDamage(cut)).isTrue();
  }
}
