package io.quorate.storage.undo;

import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.undo.Retired;
import io.quorate.core.undo.UndoSegment;
import io.quorate.platform.files.DurableFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;

/** Writes one {@link UndoFile}. For one thread; blocks. */
final class UndoFileWriter implements Closeable {
  private static final int VALUE_BLOCK_BYTES = 64 << 10;
  private static final int ENTRY_BLOCK_BYTES = 16 << 10;

  private final Frames frames;
  private final ByteWriter values = new ByteWriter(1024);
  private final ByteWriter entries = new ByteWriter(1024);
  private final ByteWriter index = new ByteWriter(1024);
  private long valuesOffset;
  private long valueBytes;
  private Bytes lastKey = Bytes.EMPTY;
  private long count;

  UndoFileWriter(Path path) throws IOException {
    frames = new Frames(DurableFile.createPrivate(path));
  }

  /** Adds the next entry in {@link Retired#ORDER}. */
  void add(Retired entry) throws IOException {
    count++;
    MvccKeyValue kv = entry.kv();
    if (entries.size() == 0) {
      index.putBytes(UndoFile.indexKey(kv.key()));
    }
    entries.putBytes(entries.size() > 0 && kv.key().equals(lastKey) ? Bytes.EMPTY : kv.key());
    lastKey = kv.key();
    entries.putVarLong(kv.createRevision()).putVarLong(kv.modRevision() - kv.createRevision());
    entries.putVarLong(kv.version()).putVarLong(entry.until() - kv.modRevision());
    entries.put(
        (entry.wasDeleted() ? UndoFile.DELETED : 0) | (kv.lease() == 0 ? 0 : UndoFile.LEASED));
    if (kv.lease() != 0) {
      entries.putLong(kv.lease());
    }
    entries.putVarLong((long) entry.valueBytes() - Retired.LOST);
    if (entry.valueBytes() > 0) {
      entries.putVarLong(valuesOffset).putVarLong(values.size());
      values.putRaw(entry.value().get());
      valueBytes += entry.valueBytes();
    }
    boolean isFull = entries.size() >= ENTRY_BLOCK_BYTES;
    if (isFull || values.size() >= VALUE_BLOCK_BYTES) {
      flush(isFull);
    }
  }

  long count() {
    return count;
  }

  private void flush(boolean withEntries) throws IOException {
    if (values.size() > 0) {
      frames.appendValues(values.toBytes());
      values.clear();
    }
    if (withEntries && entries.size() > 0) {
      index.putVarLong(frames.append(entries.toBytes()));
      entries.clear();
    }
    valuesOffset = frames.size();
  }

  /** Completes the file, durably. */
  void finish(long cluster, UndoSegment.Span span, UndoFile.Written written) throws IOException {
    flush(true);
    long indexOffset = frames.append(index.toBytes());
    long summaryOffset = frames.append(UndoFile.summary(cluster, span, written, valueBytes));
    frames.append(UndoFile.encode(span.shrinkage()));
    frames.appendRaw(Bytes.ofLong(indexOffset).concat(Bytes.ofLong(summaryOffset)));
    frames.sync();
  }

  @Override
  public void close() throws IOException {
    frames.close();
  }
}
