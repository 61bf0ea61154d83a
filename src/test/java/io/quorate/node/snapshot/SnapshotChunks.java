package io.quorate.node.snapshot;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.Revision;
import io.quorate.node.store.CompactionHold;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.StoreImport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A snapshot as it passes between members, read and installed at once. For the simulator. */
public record SnapshotChunks(List<Bytes> chunks) {
  /** Reads the newest checkpoint of {@code store}. */
  public static SnapshotChunks of(LmdbStore store) {
    CompactionHold holds = new CompactionHold(() -> 0, CompactionHold.HOLD_MAX);
    List<Bytes> chunks = new ArrayList<>();
    try (SnapshotReader reader =
        new SnapshotReader(store, SnapshotReader.hold(holds), Revision.START)) {
      reader.forEachRemaining(chunks::add);
    }
    return new SnapshotChunks(chunks);
  }

  /** Replaces the content of {@code store}. */
  public void installIn(LmdbStore store) throws IOException {
    try (StoreImport content = store.imports().begin()) {
      chunks.forEach(chunk -> SnapshotCodec.add(chunk, content));
      content.finish();
      store.install(content);
    }
  }
}
