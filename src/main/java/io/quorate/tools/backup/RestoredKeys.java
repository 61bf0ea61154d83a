package io.quorate.tools.backup;

import io.quorate.base.Bytes;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.RangeReader;
import io.quorate.node.datadir.SnapshotSource;
import io.quorate.node.datadir.StoreSource;
import io.quorate.node.store.RestoredHistory;
import io.quorate.tools.revert.KeyState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** The keys of a backup, restored and verified in a scratch folder. For one thread. */
public final class RestoredKeys implements KeyState {
  private static final long CHUNK_BYTES = 1 << 20;

  private final ScratchFolder scratch;
  private final RestoredHistory store;

  /** Restores {@code point} in a new folder of {@code workDir}. Blocks. */
  public RestoredKeys(BackupFiles files, RestorePoint point, Path workDir) throws IOException {
    scratch = new ScratchFolder(workDir);
    SnapshotSource base = new SnapshotSource(scratch.snapshot(), false);
    StoreSource.Progress silent = (bytes, total) -> {};
    try (StoreSource.Opened source =
        new BackupSource(files, point, base, note -> {}).open(silent)) {
      source.writeTo(Files.createDirectory(scratch.dataDir()), silent);
      store = new RestoredHistory(scratch.dataDir());
    } catch (IOException | RuntimeException e) {
      scratch.close();
      throw e;
    }
  }

  @Override
  public long revision() {
    return store.revision();
  }

  @Override
  public Stream<KeyValue> read(Interval keys, Range.Parts parts) {
    KeyRange all = KeyRange.ofRequest(keys.key(), keys.end());
    return Stream.iterate(
            Optional.of(chunk(all.from(), all)),
            Optional::isPresent,
            last -> last.map(RangeReader.Chunk::nextKey).map(next -> chunk(next, all)))
        .flatMap(chunk -> chunk.orElseThrow().kvs().stream())
        .map(RestoredKeys::pair);
  }

  private RangeReader.Chunk chunk(Bytes from, KeyRange all) {
    KvOp.Range rest = KvOp.Range.of(new KeyRange(from, all.to()));
    return RangeReader.chunk(store.view(), rest, Long.MAX_VALUE, Long.MAX_VALUE, CHUNK_BYTES);
  }

  private static KeyValue pair(MvccKeyValue kv) {
    return new KeyValue(
        kv.key(), kv.value(), kv.createRevision(), kv.modRevision(), kv.version(), kv.lease());
  }

  @Override
  public void close() {
    try (scratch) {
      store.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
