package io.quorate.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.DiskView.KeyCursor;
import io.quorate.core.mvcc.DiskView.RevisionCursor;
import io.quorate.core.mvcc.DiskView.RowHead;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.KvStoreHarness;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lmdbjava.Cursor;
import org.lmdbjava.Txn;

/** Scans a real store, with a kernel that notes what it is asked for. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "models the page cache of Linux")
class ValuePrefetchTest {
  /** With values of 1 KiB, table {@code revs} has two levels of branch pages. */
  private static final int KEYS = 1500;

  private static final int STRIDE = 577;
  private static final long DEVICE_NANOS = 100_000;

  @TempDir Path dir;

  private final Set<Long> askedPages = new HashSet<>();
  private final LmdbKeys keys = new LmdbKeys();
  private LmdbGeneration generation;
  private Txn<ByteBuffer> txn;
  private long stepNanos = DEVICE_NANOS;
  private long now;
  private int calls;

  private void fill(int valueBytes) throws IOException {
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      KvStoreHarness harness = new KvStoreHarness(disk);
      Bytes value = Bytes.wrap(new byte[valueBytes]);
      for (int i = 0; i < KEYS; i++) {
        harness.write(new KvOp.Put(key(i * STRIDE % KEYS), value, 0, false, false, false));
      }
      harness.flush();
    }
    generation = new LmdbGeneration(GenerationDirs.openCurrent(dir), LmdbDisk.MAP_BYTES);
    txn = generation.env().txnRead();
  }

  @AfterEach
  void close() {
    txn.close();
    generation.release();
  }

  private static Bytes key(int i) {
    return Bytes.utf8(String.format(Locale.ROOT, "key-%05d", i));
  }

  private List<Long> pages(long address, long bytes) {
    List<Long> pages = new ArrayList<>();
    int pageBytes = generation.pageBytes();
    for (long page = address / pageBytes; page <= (address + bytes - 1) / pageBytes; page++) {
      pages.add(page);
    }
    return pages;
  }

  private void willNeed(long address, long bytes) {
    calls++;
    // Whole blocks are the read-ahead of table keys.
    if (bytes != ReadAhead.BLOCK_BYTES) {
      askedPages.addAll(pages(address, bytes));
    }
  }

  private List<Long> pagesOf(RevisionRow row) {
    ByteBuffer found = generation.revs().get(txn, keys.ofRevision(row.revision()));
    return pages(BufferProxies.address(found), found.remaining());
  }

  private ByteBuffer firstKey() {
    try (Cursor<ByteBuffer> cursor = generation.keys().openCursor(txn)) {
      cursor.first();
      return cursor.key().duplicate();
    }
  }

  /** Reads {@code limit} keys below {@code to}; returns for how many values nobody had asked. */
  private int scan(int to, int limit) {
    LmdbView view = new LmdbView(generation, this::willNeed, () -> now += stepNanos);
    int waits = 0;
    try (KeyCursor cursor = view.keys(key(0), key(to))) {
      for (int i = 0; i < limit && cursor.next(); i++) {
        waits += askedPages.containsAll(pagesOf(cursor.row(false))) ? 0 : 1;
        assertThat(cursor.row(true).key()).isEqualTo(key(i));
      }
    } finally {
      view.dispose();
    }
    return waits;
  }

  @ParameterizedTest
  @ValueSource(ints = {1024, 2100, 10_240})
  void aScanFromTheDeviceWaitsForFewValuesByThemselves(int valueBytes) throws IOException {
    fill(valueBytes);
    assertThat(scan(KEYS, KEYS)).isBetween(1, KEYS / 20);
  }

  @Test
  void aScanInMemoryAsksForNothing() throws IOException {
    fill(1024);
    stepNanos = 1_000;
    scan(KEYS, KEYS);
    assertThat(askedPages).isEmpty();
  }

  @Test
  void theTimeToCopyALargeValueIsNoWait() throws IOException {
    fill(32 << 10);
    stepNanos = 2 * ReadAhead.PAGE_NANOS_MAX;
    assertThat(scan(KEYS, 100)).isEqualTo(100);
  }

  @Test
  void aCorruptRowAheadFailsOnlyTheScanThatReachesIt() throws IOException {
    fill(1024);
    txn.close();
    generation.keys().put(keys.ofKey(key(12)), ByteBuffer.allocateDirect(0));
    txn = generation.env().txnRead();
    assertThat(scan(KEYS, 12)).isLessThan(12);
    assertThatThrownBy(() -> scan(KEYS, 13)).isInstanceOf(CorruptStoreException.class);
  }

  @Test
  void noBranchPageIsReadIfAPageHasAWrongNumber() throws IOException {
    fill(1024);
    ByteBuffer key = firstKey();
    int pageBytes = generation.pageBytes();
    long page = BufferProxies.address(key) & -pageBytes;
    long number = BufferProxies.at(page, pageBytes).order(ByteOrder.LITTLE_ENDIAN).getLong(0);
    try (RandomAccessFile file = new RandomAccessFile(generation.file().toFile(), "rw")) {
      file.seek(number * pageBytes + 4);
      file.write(1);
    }
    assertThat(BranchPages.of(generation, txn, key)).isNull();
  }

  @Test
  void aShortScanAsksForAtMostTwiceWhatItReads() throws IOException {
    fill(1024);
    scan(KEYS, 12);
    assertThat(askedPages).hasSizeBetween(1, 24);
  }

  @Test
  void asksForNothingBeyondTheEndOfTheRange() throws IOException {
    fill(1024);
    int waits = scan(50, KEYS);
    assertThat(askedPages).hasSizeBetween(1, 50 - waits);
  }

  @Test
  void asksForOneBlockOfLargeValuesAtATime() throws IOException {
    fill(64 << 10);
    int valuesOfABlock = ReadAhead.BLOCK_BYTES / (64 << 10);
    assertThat(scan(KEYS, 100)).isGreaterThanOrEqualTo(100 / (valuesOfABlock + 1));
  }

  @ParameterizedTest
  @ValueSource(ints = {2100, 10_240})
  void aScanOfRevisionsAsksForLargeRowsBeforeItReachesThem(int valueBytes) throws IOException {
    fill(valueBytes);
    Set<Long> read = new HashSet<>();
    int waits = 0;
    try (RevisionCursor rows = revisions()) {
      for (Set<Long> before = Set.of(); rows.next(); before = Set.copyOf(askedPages)) {
        List<Long> pages = pagesOf(rows.row(false));
        waits += before.containsAll(pages) ? 0 : 1;
        read.addAll(pages);
        assertThat(askedPages.size()).isLessThanOrEqualTo(3 * read.size());
      }
    }
    assertThat(waits).isEqualTo(2);
    assertThat(askedPages).isEqualTo(read);
    assertThat(calls).isLessThan(KEYS / 10);
  }

  @Test
  void aScanOfHeadsAsksForOnePageOfEachRowAndSkimmingForNone() throws IOException {
    fill(10_240);
    try (RevisionCursor rows = revisions()) {
      while (rows.skim()) {
        assertThat(askedPages).isEmpty();
      }
    }
    Set<Long> firstPages = new HashSet<>();
    try (RevisionCursor rows = revisions()) {
      for (RowHead head = rows.nextHead(); head != null; head = rows.nextHead()) {
        firstPages.add(pagesOf(head.row()).get(0));
      }
    }
    assertThat(askedPages).hasSize(KEYS).isEqualTo(firstPages);
  }

  private RevisionCursor revisions() {
    return new LmdbView(generation, this::willNeed, () -> now, txn).revisions(0);
  }

  @Test
  void theBranchPagesLeadToTheLeafInWhichLmdbFindsARow() throws IOException {
    fill(1024);
    assertThat(generation.revs().stat(txn).depth)
        .isGreaterThan(generation.pageBytes() > 4096 ? 1 : 2);
    BranchPages branches = BranchPages.of(generation, txn, firstKey());
    for (long main = 2; main < 2 + KEYS; main++) {
      ByteBuffer key = keys.ofRevision(new Revision(main, 0));
      long row = BufferProxies.address(generation.revs().get(txn, key));
      assertThat(branches.leafOf(key)).isEqualTo(row & -generation.pageBytes());
    }
  }

  @ParameterizedTest
  @ValueSource(bytes = {0, -1})
  void aCorruptBranchPageLeadsNowhere(byte filling) throws IOException {
    fill(1024);
    ByteBuffer page = ByteBuffer.allocate(4096).order(ByteOrder.LITTLE_ENDIAN);
    Arrays.fill(page.array(), filling);
    assertThat(BranchPages.childOf(page, keys.ofRevision(new Revision(2, 0)))).isNegative();
  }
}
