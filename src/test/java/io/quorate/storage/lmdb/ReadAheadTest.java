package io.quorate.storage.lmdb;

import static io.quorate.storage.lmdb.ReadAhead.BLOCK_BYTES;
import static io.quorate.storage.lmdb.ReadAhead.MISSES_MAX;
import static io.quorate.storage.lmdb.ReadAhead.PAGE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.platform.files.Madvise;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class ReadAheadTest {
  private static final int BLOCKS = 8;
  private static final long DEVICE_NANOS = 100_000;

  private record Read(long offset, long bytes) {}

  private final ByteBuffer file =
      ByteBuffer.allocateDirect((BLOCKS + 1) * BLOCK_BYTES).alignedSlice(BLOCK_BYTES);
  private final List<Read> reads = new ArrayList<>();
  private long now;
  private final ReadAhead ahead =
      new ReadAhead(
          (address, bytes) -> reads.add(new Read(address - BufferProxies.address(file), bytes)),
          () -> now);

  @BeforeAll
  static void load(@TempDir Path dir) {
    NativeLibraries.load(dir);
  }

  private static Read block(long number) {
    return new Read(number * BLOCK_BYTES, BLOCK_BYTES);
  }

  private void scan(int block, int pages, long pageNanos) {
    for (int page = 0; page < pages; page++) {
      now += pageNanos;
      ahead.reached(
          file.slice(0, 8), file.slice(block * BLOCK_BYTES + page * PAGE_BYTES, PAGE_BYTES));
    }
  }

  @Test
  void readsABlockOnceThatAScanWaitsForAgainAndAgain() {
    scan(2, BLOCK_BYTES / PAGE_BYTES, DEVICE_NANOS);
    assertThat(reads).containsExactly(block(2));
  }

  @Test
  void readsTheNextBlockAtItsFirstPage() {
    scan(2, MISSES_MAX, DEVICE_NANOS);
    scan(3, 1, DEVICE_NANOS);
    scan(5, 1, DEVICE_NANOS);
    assertThat(reads).containsExactly(block(2), block(3));
  }

  @Test
  void readsNothingAheadOfScatteredPagesUntilTheScanComesBackToThem() {
    for (int block = 0; block < BLOCKS; block++) {
      scan(block, MISSES_MAX - 1, DEVICE_NANOS);
    }
    assertThat(reads).isEmpty();
    scan(1, 1, DEVICE_NANOS);
    assertThat(reads).containsExactly(block(1));
  }

  @Test
  void readsNothingAheadOfPagesInMemory() {
    scan(0, BLOCK_BYTES / PAGE_BYTES, 1_000);
    assertThat(reads).isEmpty();
  }

  @Test
  void readsALargeValueAtOnce() {
    ahead.reached(file.slice(0, 8), file.slice(16, 3 * BLOCK_BYTES));
    assertThat(reads).containsExactly(new Read(16, 3 * BLOCK_BYTES));
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux's madvise")
  void theKernelTakesAdviceWithinAPageButNotForUnmappedMemory() {
    await().until(() -> Madvise.willNeed(BufferProxies.address(file) + 17, BLOCK_BYTES));
    assertThat(Madvise.hasPagesOf((int) Madvise.pageBytes())).isTrue();
    assertThat(Madvise.hasPagesOf(2 * (int) Madvise.pageBytes())).isFalse();
    assertThat(Madvise.willNeed(0, PAGE_BYTES)).isFalse();
  }
}
