package io.quorate.node.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.KvStoreHarness;
import io.quorate.core.mvcc.SpaceUsage;
import io.quorate.node.store.ReaderBudget;
import io.quorate.node.store.StoreReader;
import io.quorate.platform.files.DiskSpace;
import io.quorate.platform.time.Clock;
import io.quorate.storage.lmdb.LmdbDisk;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The test runs each slice itself, which takes a millisecond on its clock. */
class UsageScannerTest {
  /** Each of the keys fills a slice. */
  private static final int KEYS = 3;

  private final ArrayDeque<Runnable> pool = new ArrayDeque<>();
  private long millis;
  private boolean cancelled;
  @AutoClose private LmdbDisk disk;
  private UsageScanner scanner;

  @BeforeEach
  void fill(@TempDir Path dir) {
    disk = new LmdbDisk(dir);
    KvStoreHarness store = new KvStoreHarness(disk);
    Bytes value = Bytes.wrap(new byte[2 << 20]);
    for (int i = 0; i < KEYS; i++) {
      store.write(new KvOp.Put(Bytes.utf8("a/" + i), value, 0, false, false, false));
    }
    store.flush();
    StoreReader reader =
        new StoreReader(
            Clock.SYSTEM,
            disk.store(),
            new ReaderBudget(disk.store(), DiskSpace.withoutWaiting(dir)),
            store.store().memtables(),
            damage -> {});
    scanner = new UsageScanner(reader, pool::add, () -> TimeUnit.MILLISECONDS.toNanos(millis));
  }

  private static SpaceUsage.Query query(String prefix) {
    return new SpaceUsage.Query(Bytes.utf8(prefix), Bytes.utf8("/"), 1);
  }

  private CompletableFuture<UsageScanner.Result> usage(String prefix, long ageMillisMax) {
    return scanner.usage(query(prefix), ageMillisMax, () -> cancelled).toCompletableFuture();
  }

  private void slice() {
    assertThat(pool).as("tasks in the pool").hasSize(1);
    millis++;
    pool.remove().run();
    assertThat(disk.store().openViews()).isZero();
  }

  private void finish() {
    while (!pool.isEmpty()) {
      slice();
    }
  }

  @Test
  void aShortScanOvertakesALongOne() {
    var all = usage("", 0);
    var none = usage("b", 0);
    slice();
    slice();
    assertThat(none).isCompleted();
    assertThat(all).isNotDone();
    disk.defragment();
    finish();
    assertThat(all.join().usage().total().keys()).isEqualTo(KEYS);
  }

  @Test
  void refusesTooManyScansButNotThatOfTheMember() {
    List<CompletableFuture<?>> results = new ArrayList<>();
    for (int i = 0; i < UsageScanner.SCANS_MAX; i++) {
      results.add(usage("", 0));
    }
    assertThatThrownBy(() -> usage("", 0)).hasMessage(EtcdError.REQUEST_TOO_MANY_REQUESTS.text());
    results.add(scanner.scan(query(""), () -> false).toCompletableFuture());
    finish();
    results.add(usage("", 0));
    finish();
    assertThat(results).allSatisfy(result -> assertThat(result).isCompleted());
  }

  @Test
  void aCancelledScanStopsAndLeavesNoResult() {
    var result = usage("", 0);
    slice();
    cancelled = true;
    slice();
    assertThat(pool).isEmpty();
    assertThatThrownBy(result::join).hasRootCauseMessage(EtcdError.CANCELED.text());
    assertThat(usage("", Long.MAX_VALUE)).isNotDone();
  }

  @Test
  void scansEndWithTheMember() {
    var result = usage("", 0);
    scanner.stop();
    finish();
    assertThatThrownBy(result::join).hasRootCauseMessage(EtcdError.STOPPED.text());
  }

  @Test
  void reusesAResultThatIsYoungEnough() {
    var first = usage("", 0);
    finish();
    long took = millis;
    millis = 100;
    assertThat(usage("", 101))
        .isCompletedWithValue(new UsageScanner.Result(first.join().usage(), 100, took));
    assertThat(usage("", 99)).isNotDone();
    assertThat(usage("a", 101)).isNotDone();
  }

  @Test
  void forgetsTheOldestResults() {
    String large = "x".repeat((int) UsageScanner.CACHE_BYTES_MAX / 3);
    for (String prefix : List.of("1", "2", "2", "3")) {
      usage(large + prefix, 0);
      finish();
    }
    assertThat(usage(large + "2", Long.MAX_VALUE)).isCompleted();
    assertThat(usage(large + "1", Long.MAX_VALUE)).isNotDone();
  }
}
