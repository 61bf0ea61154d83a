package io.quorate.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdException;
import io.quorate.base.WaitLimit;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.EventReader;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KeyValueHash;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.KvOpResult;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.LeaseIndex;
import io.quorate.core.mvcc.Memtable;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.RangeReader;
import io.quorate.core.mvcc.StoreView;
import io.quorate.core.mvcc.WriteExecution;
import io.quorate.core.mvcc.WriteLimits;
import io.quorate.core.mvcc.WriteTxn;
import io.quorate.core.mvcc.value.Value;
import io.quorate.platform.files.DiskSpace;
import io.quorate.platform.heap.CopyBudget;
import io.quorate.platform.time.Clock;
import io.quorate.storage.lmdb.LmdbDisk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests readers beside a writer that rotates memtables, writes checkpoints, compacts and
 * defragments continuously.
 */
class StoreReaderTest {
  private static final int KEYS = 12;
  private static final int READERS = 3;
  private static final int CHECKPOINTS = 40;
  private static final int WRITES_PER_CHECKPOINT = 5;
  private static final Bytes TOGGLE = Bytes.utf8("toggle");
  private static final Bytes LARGE = Bytes.utf8("large");
  private static final KvOp.Range ALL = KvOp.Range.of(new KeyRange(Bytes.EMPTY, null));

  @TempDir Path dir;

  private final AtomicBoolean stopped = new AtomicBoolean();
  private final AtomicInteger reads = new AtomicInteger();
  private final ExecutorService readers = Executors.newFixedThreadPool(READERS);
  private final ExecutorService checkpoints = Executors.newSingleThreadExecutor();
  private final KvStore keys = new KvStore(KvStore.FIRST_REVISION, KvStore.NEVER_COMPACTED, 0);
  private LmdbDisk disk;
  private StoreReader reader;

  @BeforeEach
  void open() {
    disk = new LmdbDisk(dir);
    reader =
        new StoreReader(
            Clock.SYSTEM,
            disk.store(),
            new ReaderBudget(disk.store(), DiskSpace.withoutWaiting(dir)),
            keys.memtables(),
            damage -> {
              throw damage;
            });
  }

  @AfterEach
  void close() throws InterruptedException {
    stopped.set(true);
    readers.shutdown();
    checkpoints.shutdown();
    assertThat(readers.awaitTermination(WaitLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
    assertThat(checkpoints.awaitTermination(WaitLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
    disk.close();
  }

  @Test
  void returnsNullWhileTheStoreIsReplaced() {
    assertThat(reader.tryRead(StoreView::revision)).isNotNull();
    reader.replacing();
    assertThat(reader.tryRead(StoreView::revision)).isNull();
    reader.replaced(keys.memtables());
    assertThat(reader.tryRead(StoreView::revision)).isEqualTo(reader.revision());
  }

  @Test
  void aLargeValueIsReadOnlyWithRoomForItsPlainBytes() throws Exception {
    Value zeros = Value.of(Bytes.wrap(new byte[1 << 20])).compressed();
    try (DiskView view = disk.openView()) {
      write(view, List.of(new KvOp.Put(LARGE, zeros, 0, false, false, false)));
    }
    assertReadsNeedRoom();
    writeAndCheckpoint();
    assertReadsNeedRoom();
  }

  private void assertReadsNeedRoom() throws Exception {
    List<Function<StoreView, ?>> readsOfValue =
        List.of(
            view -> view.get(LARGE, view.revision()),
            view -> RangeReader.execute(view, ALL),
            view -> KeyValueHash.of(view, view.compacted(), view.revision()));
    for (Function<StoreView, ?> read : readsOfValue) {
      try (CopyBudget.Room all = CopyBudget.OF_PROCESS.open()) {
        all.fit(Integer.MAX_VALUE);
        assertThat(readers.submit(() -> reader.tryRead(read) == null).get()).isTrue();
        assertThat(
                readers
                    .submit(
                        () -> reader.tryRead(view -> view.getWithoutValue(LARGE, view.revision())))
                    .get())
            .isNotNull();
        Future<?> waiting = readers.submit(() -> reader.readRestartable(read));
        Awaitility.await().until(() -> CopyBudget.OF_PROCESS.waiting() > 0);
        all.release();
        assertThat(waiting.get(WaitLimit.SECONDS, TimeUnit.SECONDS)).isNotNull();
      }
    }
  }

  @Test
  void waitsForASecondReplacement() {
    reader.replacing();
    reader.replacing();
    reader.replaced(keys.memtables());
    assertThat(reader.tryRead(StoreView::revision)).isNull();
    reader.replaced(keys.memtables());
    assertThat(reader.tryRead(StoreView::revision)).isNotNull();
  }

  @Test
  void isNotCurrentUntilABatchIsPublished() {
    assertThat(reader.isCurrent()).isTrue();
    reader.beginBatch();
    assertThat(reader.isCurrent()).isFalse();
    reader.publish(keys.memtables());
    assertThat(reader.isCurrent()).isTrue();
  }

  @Test
  void aReadThatOutlivesItsMemtablesStartsAgainOnTheCheckpoint() {
    for (int i = 0; i < 50; i++) {
      writeAll();
    }
    List<Long> revisions = new ArrayList<>();
    KeyValueHash hash =
        reader.readRestartable(view -> {
          revisions.add(view.revision());
          // Neither attempt sees these writes.
          writeAndCheckpoint();
          writeAndCheckpoint();
          return KeyValueHash.of(view, view.compacted(), 51);
        });
    assertThat(revisions).containsExactly(51L, 53L);
    assertThat(hash).isEqualTo(reader.read(view -> KeyValueHash.of(view, view.compacted(), 51)));
  }

  private void writeAndCheckpoint() {
    writeAll();
    Memtable memtable = keys.switchMemtable();
    disk.write(memtable, keys.revision(), keys.compacted());
    keys.dropImmutableMemtable(disk.bytes());
    reader.publish(keys.memtables());
  }

  @Test
  void neverShowsATornState() throws Exception {
    writeAll();
    List<Future<?>> running = new ArrayList<>();
    for (int i = 0; i < READERS; i++) {
      running.add(readers.submit(this::readUntilStopped));
    }
    for (int number = 0; number < CHECKPOINTS; number++) {
      Future<?> checkpoint = beginCheckpoint(number);
      for (int i = 0; i < WRITES_PER_CHECKPOINT || reads.get() < 2 * number; i++) {
        writeAll();
        failWithAReader(running);
      }
      checkpoint.get(WaitLimit.SECONDS, TimeUnit.SECONDS);
      keys.dropImmutableMemtable(disk.bytes());
      reader.publish(keys.memtables());
      writeAll();
    }
    stopped.set(true);
    for (Future<?> each : running) {
      each.get();
    }
  }

  private static void failWithAReader(List<Future<?>> running) throws Exception {
    for (Future<?> each : running) {
      if (each.isDone()) {
        each.get();
      }
    }
  }

  private void writeAll() {
    try (DiskView view = disk.openView()) {
      writeAll(view);
    }
  }

  /** Writes every key in one transaction, and deletes the toggle at each odd revision. */
  private void writeAll(DiskView view) {
    long next = keys.revision() + 1;
    List<KvOp> ops = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      Bytes key = Bytes.utf8(i % 4 == 0 ? "k".repeat(520 + i) : "key" + i);
      Bytes value = Bytes.utf8(i == 1 ? next + "-" + "x".repeat(600) : "" + next);
      ops.add(new KvOp.Put(key, value, 0, false, false, false));
    }
    ops.add(
        next % 2 == 0
            ? new KvOp.Put(TOGGLE, Bytes.EMPTY, 0, false, false, false)
            : new KvOp.DeleteRange(KeyRange.single(TOGGLE), false));
    write(view, ops);
  }

  private void write(DiskView view, List<KvOp> ops) {
    keys.beginBatch(view);
    WriteTxn txn = keys.beginTxn(new NoLeases(), WriteLimits.DEFAULT, kv -> {});
    new WriteExecution(txn, new KvOp.Txn(List.of(), ops, List.of()), null).proceed();
    txn.end();
    reader.publish(keys.endBatch());
  }

  /**
   * Publishes the immutable memtable and then writes it, as the actors do; compacts at some of the
   * checkpoints.
   */
  private Future<?> beginCheckpoint(int number) {
    long compactAt = number % 3 == 2 ? Math.max(1, keys.revision() - 3) : 0;
    if (compactAt > keys.compacted()) {
      keys.compact(compactAt);
    }
    long revision = keys.revision();
    long compacted = keys.compacted();
    Memtable memtable = keys.switchMemtable();
    reader.publish(keys.memtables());
    return checkpoints.submit(() -> {
      disk.write(memtable, revision, compacted);
      if (compactAt > 0) {
        disk.compact(compacted, 1000);
      }
      if (number % 8 == 7) {
        disk.defragment();
      }
    });
  }

  private void readUntilStopped() {
    long seen = 0;
    while (!stopped.get()) {
      long atLeast = Math.max(seen, reader.revision());
      seen = reader.read(view -> check(view, atLeast));
      reads.incrementAndGet();
    }
  }

  private static long check(StoreView view, long atLeast) {
    long revision = view.revision();
    assertThat(revision).isGreaterThanOrEqualTo(atLeast);
    checkComplete(RangeReader.execute(view, ALL), revision);
    long before = revision - 1;
    if (before > Math.max(KvStore.FIRST_REVISION, view.compacted())) {
      checkComplete(RangeReader.execute(view, at(before)), before);
    }
    long from = Math.max(2, Math.max(view.compacted() + 1, revision - 3));
    if (from <= revision) {
      EventReader.Slice slice =
          EventReader.read(
              view,
              view.compacted(),
              from,
              revision,
              Long.MAX_VALUE,
              Long.MAX_VALUE,
              new EventReader.Wanted(_ -> true, _ -> true));
      long writes = (revision - from + 1) * (KEYS + 1);
      assertThat(slice.events()).hasSize((int) writes);
      assertThat(slice.next()).isEqualTo(revision + 1);
    }
    return revision;
  }

  private static void checkComplete(KvOpResult.Range range, long revision) {
    boolean toggled = revision % 2 == 0;
    assertThat(range.count()).isEqualTo(KEYS + (toggled ? 1 : 0));
    for (MvccKeyValue kv : range.kvs()) {
      assertThat(kv.modRevision()).as("key %s at %d", kv.key(), revision).isEqualTo(revision);
      if (!kv.key().equals(TOGGLE)) {
        assertThat(kv.value().bytes().utf8().split("-")[0]).isEqualTo("" + revision);
      }
    }
  }

  private static KvOp.Range at(long revision) {
    return new KvOp.Range(ALL.keys(), 0, revision, ALL.sort(), false, false, ALL.bounds());
  }

  @Test
  void restartsWhenTheDiskChangedBeforeTheViewWasOpen() throws Exception {
    writeAll();
    checkpoint();
    List<DiskView> all = disk.openAll();
    FutureTask<Long> read = new FutureTask<>(() -> reader.read(view -> check(view, 2)));
    Thread thread = new Thread(read, "reader");
    thread.start();
    // The reader has taken the memtables, and waits for a view of the disk.
    Awaitility.await().until(() -> thread.getState() == Thread.State.WAITING);
    writeAll(all.get(0));
    keys.compact(3);
    checkpoint();
    disk.compact(3, 1000);
    all.forEach(DiskView::close);
    assertThat(read.get(WaitLimit.SECONDS, TimeUnit.SECONDS)).isEqualTo(3);
  }

  private void checkpoint() {
    long revision = keys.revision();
    Memtable memtable = keys.switchMemtable();
    reader.publish(keys.memtables());
    disk.write(memtable, revision, keys.compacted());
    keys.dropImmutableMemtable(disk.bytes());
    reader.publish(keys.memtables());
  }

  @Test
  void rejectsACompactedRevision() {
    for (int i = 0; i < 5; i++) {
      writeAll();
    }
    keys.compact(4);
    reader.publish(keys.memtables());
    assertThat(reader.compacted()).isEqualTo(4);
    org.assertj.core.api.Assertions.assertThatThrownBy(
            () -> reader.read(view -> RangeReader.execute(view, at(3))))
        .isInstanceOf(EtcdException.class)
        .hasMessageContaining("compacted");
    checkComplete(reader.read(view -> RangeReader.execute(view, at(4))), 4);
  }

  private static final class NoLeases implements LeaseIndex {
    @Override
    public boolean exists(long lease) {
      return false;
    }

    @Override
    public void attach(long lease, Bytes key) {
      throw new IllegalStateException("no lease was asked for");
    }

    @Override
    public void detach(long lease, Bytes key) {
      throw new IllegalStateException("no lease was asked for");
    }
  }
}
