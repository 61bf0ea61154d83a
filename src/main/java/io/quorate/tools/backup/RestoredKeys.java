package io.quorate.tools.backup;

import io.quorate.base.Bytes;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.core.mvcc.KeyHistory;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.PageLimits;
import io.quorate.core.mvcc.RevisionTimes;
import io.quorate.core.mvcc.SizedPair;
import io.quorate.core.undo.DeletionPage;
import io.quorate.core.undo.PastRange;
import io.quorate.core.undo.TimeSearch;
import io.quorate.node.datadir.StoreSource;
import io.quorate.node.store.RestoredHistory;
import io.quorate.tools.inspect.BadPointException;
import io.quorate.tools.inspect.Inspector;
import io.quorate.tools.revert.KeyState;
import io.quorate.tools.revert.Timeline;
import java.io.IOException;
import java.time.Instant;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * The revisions of a backup or a snapshot, restored and verified in a scratch folder. For one
 * thread.
 */
public final class RestoredKeys implements Timeline, AutoCloseable {
  private static final long CHUNK_BYTES = 1 << 20;
  private static final PageLimits PAGE = new PageLimits(100, CHUNK_BYTES, Long.MAX_VALUE);

  private final ScratchFolder scratch;
  private final RestoredHistory store;

  /** Restores {@code origin} in {@code scratch}, which is closed with this. Blocks. */
  public RestoredKeys(StoreSource origin, ScratchFolder scratch) throws IOException {
    this.scratch = scratch;
    StoreSource.Progress silent = (bytes, total) -> {};
    try (StoreSource.Opened source = origin.open(silent)) {
      source.writeTo(scratch.store(), silent);
      store = new RestoredHistory(scratch.store());
    }
  }

  /** Restores {@code point}, with the revisions before it that its chain has. */
  public RestoredKeys(BackupFiles files, RestorePoint point, ScratchFolder scratch)
      throws IOException {
    SpaceCheck.checkRestore(files, point, scratch.parent(), 1);
    this(new BackupSource(files, point, point.later(), false, false).uncompacted(), scratch);
  }

  /** The oldest revision. */
  public long first() {
    return Math.max(KvStore.FIRST_REVISION, store.view().compacted());
  }

  /** The newest revision. */
  public long last() {
    return store.revision();
  }

  /** The revision at the end of the second {@code time}; 0 if it is unknown. */
  public long revisionAt(Instant time) {
    TimeSearch search = new TimeSearch(time.getEpochSecond(), Instant.now().getEpochSecond());
    new RevisionTimes(store.view()).marksAround(time.getEpochSecond()).forEach(search::add);
    return search.revision(last());
  }

  /** Closing the state closes this. */
  @Override
  public KeyState at(long revision) {
    if (revision < first() || revision > last()) {
      throw new BadPointException(
          "the backup has the revisions from %d to %d, but not %d"
              .formatted(first(), last(), revision));
    }
    return new KeyState() {
      @Override
      public long revision() {
        return revision;
      }

      @Override
      public Stream<KeyValue> read(Interval keys, Range.Parts parts) {
        KeyRange all = KeyRange.ofRequest(keys.key(), keys.end());
        Function<Bytes, PastRange.Page> page =
            from ->
                new PastRange(
                        new KeyRange(from, all.to()),
                        Bytes.EMPTY,
                        revision,
                        parts == Range.Parts.ALL,
                        PAGE)
                    .begin(store.view());
        return Inspector.pages(
                page.apply(all.from()), it -> !it.next().isEmpty(), it -> page.apply(it.next()))
            .flatMap(it -> it.pairs().stream())
            .map(RestoredKeys::pair);
      }

      @Override
      public void close() {
        RestoredKeys.this.close();
      }
    };
  }

  @Override
  public Stream<Change> changes(Bytes key, long revision) {
    LongFunction<KeyHistory> page = from -> KeyHistory.read(store.view(), key, from, true, PAGE);
    return Inspector.pages(page.apply(revision), it -> it.next() > 0, it -> page.apply(it.next()))
        .flatMap(it -> it.changes().stream())
        .map(it -> new Change(pair(it), 0));
  }

  @Override
  public Stream<Long> deletionRevisions(Interval keys) {
    KeyRange range = KeyRange.ofRequest(keys.key(), keys.end());
    LongFunction<DeletionPage> page =
        from -> DeletionPage.of(store.view(), range, from, PAGE, key -> false);
    return Inspector.pages(
            page.apply(last()), it -> it.next() > first(), it -> page.apply(it.next()))
        .flatMap(it -> it.items().stream())
        .map(DeletionPage.Item::revision);
  }

  private static KeyValue pair(SizedPair pair) {
    MvccKeyValue kv = pair.kv();
    return new KeyValue(
        kv.key(),
        kv.value().bytes(),
        kv.createRevision(),
        kv.modRevision(),
        kv.version(),
        kv.lease());
  }

  @Override
  public void close() {
    try (scratch) {
      store.close();
    }
  }
}
