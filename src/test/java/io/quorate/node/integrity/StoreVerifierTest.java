package io.quorate.node.integrity;

import static io.quorate.core.mvcc.KvOps.putOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchRuntimeException;

import io.quorate.base.Bytes;
import io.quorate.base.FormatVersions;
import io.quorate.base.VerificationCursor;
import io.quorate.base.VerificationCursor.Position;
import io.quorate.core.mvcc.KvStoreHarness;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.storage.lmdb.LmdbDisk;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.SnapshotFixtures;
import io.quorate.storage.lmdb.Tampering;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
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

  /** Writes a short key for each revision from 2 on, and some long ones. */
  private static void fill(Path dir, int keys) {
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      KvStoreHarness harness = new KvStoreHarness(disk);
      for (int i = 0; i < keys; i++) {
        harness.write(putOf("k" + i + (i % 10 == 9 ? "l".repeat(600) : ""), "v"));
      }
      harness.flush();
    }
  }

  private static List<Position> positions(Path dir, Position from) {
    List<Position> reached = new ArrayList<>();
    PrintStream out = new PrintStream(OutputStream.nullOutputStream());
    assertThat(
            StoreVerifier.run(
                dir, MAP_BYTES, false, new VerificationCursor(from, reached::add), out))
        .isZero();
    return reached;
  }

  @Test
  void continuesAtEachPositionWithoutGoingBack(@TempDir Path dir) {
    fill(dir, 2 * ScrubStep.ROWS_MAX + 100);
    List<Position> all = positions(dir, Position.START);
    assertThat(all.stream().map(Position::scan).distinct()).containsExactly(0, 1, 2, 3, 4, 5);
    for (int i = 0; i < all.size(); i++) {
      List<Position> rest = positions(dir, Position.decode(all.get(i).encode()).orElseThrow());
      assertThat(rest.size()).isBetween(all.size() - i - 1, all.size() - i);
    }
  }

  /** The damage is invisible only to a verification that skips what an earlier one has read. */
  @Test
  void resumesUnlessTheStoreOrItsMarkHasChanged(@TempDir Path dir) throws IOException {
    fill(dir, 200);
    List<Position> all = positions(dir, Position.START);
    Position last = all.get(all.size() - 1);
    SuspectMark.saveProgress(dir, last);
    Tampering.damageRevision(dir, new Revision(5, 0));
    assertThat(StoreVerifier.resume(dir, MAP_BYTES)).isPresent();

    SuspectMark.saveProgress(dir, last);
    assertThat(StoreVerifier.resume(dir, MAP_BYTES)).isEmpty();

    SuspectMark.write(dir, "another crash");
    assertThat(SuspectMark.progress(dir)).isEqualTo(Position.START);
  }

  /** Prints a position at each of its first polls, and then ends or falls silent. */
  private static final class FakeProcess extends Process {
    private final PipedOutputStream out = new PipedOutputStream();
    private final PipedInputStream in = new PipedInputStream(out);
    private final boolean ends;
    private Duration left;

    FakeProcess(Duration works, boolean ends) throws IOException {
      this.left = works;
      this.ends = ends;
      out.write("verifying\n".getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public boolean waitFor(long timeout, TimeUnit unit) {
      left = left.minusNanos(unit.toNanos(timeout));
      PrintStream printer = new PrintStream(out);
      if (!left.isNegative()) {
        printer.println(Position.START.encode());
      } else if (ends) {
        printer.println("a finding");
        printer.close();
      }
      return left.isNegative() && ends;
    }

    @Override
    public int waitFor() {
      return exitValue();
    }

    @Override
    public OutputStream getOutputStream() {
      return OutputStream.nullOutputStream();
    }

    @Override
    public InputStream getInputStream() {
      return in;
    }

    @Override
    public InputStream getErrorStream() {
      return InputStream.nullInputStream();
    }

    @Override
    public int exitValue() {
      return 3;
    }

    @Override
    public void destroy() {}
  }

  @Test
  void waitsForAsLongAsTheProcessAdvances() throws Exception {
    assertThat(StoreVerifier.await(new FakeProcess(Duration.ofHours(4), true), at -> {}))
        .contains(new StoreVerifier.Damage(StoreVerifier.Kind.ROWS, "a finding"));
    assertThatThrownBy(
            () -> StoreVerifier.await(new FakeProcess(Duration.ofSeconds(1), false), at -> {}))
        .hasMessageEndingWith("no progress for 5 minutes");
  }
}
