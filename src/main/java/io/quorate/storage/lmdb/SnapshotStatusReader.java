package io.quorate.storage.lmdb;

import io.quorate.base.Bytes;
import io.quorate.base.VerificationCursor;
import io.quorate.core.mvcc.DiskView.KeyCursor;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.core.statemachine.ClusterVersion;
import io.quorate.core.statemachine.StoreMeta;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.LmdbException;
import org.lmdbjava.Txn;

/**
 * Reads the status of the store in a snapshot file, which it opens in place, read-only. One thread.
 */
final class SnapshotStatusReader implements AutoCloseable {
  /** The bytes of rows between two reports of progress. */
  private static final long REPORT_BYTES = 1L << 20;

  private final Path file;
  private final long bytes;
  private final LmdbGeneration generation;

  /** Opens the store that the first {@code bytes} of {@code file} are. */
  SnapshotStatusReader(Path file, long bytes) throws BadSnapshotException {
    this.file = file;
    this.bytes = bytes;
    this.generation = open(file, bytes);
  }

  /** Opens the first {@code bytes} of {@code file}, read-only. */
  static LmdbGeneration open(Path file, long bytes) throws BadSnapshotException {
    try {
      return LmdbGeneration.openReadOnly(file, bytes);
    } catch (LmdbException e) {
      // An LMDB file without our tables, or with corrupt ones.
      throw foreign(file, e);
    }
  }

  private static BadSnapshotException foreign(Path file, RuntimeException e) {
    return new BadSnapshotException(
        "snapshot " + file + " is not a Quorate snapshot: " + e.getMessage());
  }

  SnapshotFile.SnapshotStatus status(LongConsumer progress) throws BadSnapshotException {
    return read((state, view) -> {
      long hash = hash(progress);
      ChecksumVerifier.rows(generation, view, VerificationCursor.of(at -> {}));
      return new SnapshotFile.SnapshotStatus(
          hash, state.revision(), countKeys(view), bytes, ClusterVersion.SUPPORTED.withPatch());
    });
  }

  /** Verifies the checksum of every row, and returns the newest revision. */
  long verifyRows(LongConsumer progress) throws BadSnapshotException {
    return read((state, view) -> {
      ChecksumVerifier.rows(
          generation,
          view,
          VerificationCursor.of(at -> progress.accept(at.shareOf(bytes, ChecksumVerifier.SCANS))));
      return state.revision();
    });
  }

  /** What {@code reader} returns for the metadata and the rows. */
  <T> T read(BiFunction<StoreMeta, LmdbView, T> reader) throws BadSnapshotException {
    generation.retain();
    try (LmdbView view = generation.view()) {
      return reader.apply(state(view), view);
    } catch (CorruptStoreException | LmdbException e) {
      throw BadSnapshotException.ofRows(String.valueOf(e.getMessage()));
    }
  }

  private StoreMeta state(LmdbView view) throws BadSnapshotException {
    StoreMeta state;
    try {
      state = view.storeMeta();
    } catch (IllegalArgumentException e) {
      throw foreign(file, e);
    }
    if (state == null) {
      throw new BadSnapshotException(
          "snapshot " + file + " is not a Quorate snapshot: its store has no metadata");
    }
    return state;
  }

  /** The hash of the names, keys and values of all tables, as etcd computes it. */
  private long hash(LongConsumer progress) {
    Map<String, Dbi<ByteBuffer>> tables =
        new TreeMap<>(
            Map.of(
                "keys", generation.keys(),
                "long", generation.longKeys(),
                "revs", generation.revs(),
                "small", generation.systemTables()));
    // Equal stores may have this row or not.
    ByteBuffer keyCount = new LmdbKeys().ofTable(SystemTable.META, MetaRows.KEY_COUNT);
    CRC32C crc = new CRC32C();
    long read = 0;
    long reported = 0;
    try (Txn<ByteBuffer> txn = generation.env().txnRead()) {
      ReadAhead ahead = new ReadAhead();
      for (Map.Entry<String, Dbi<ByteBuffer>> table : tables.entrySet()) {
        crc.update(table.getKey().getBytes(StandardCharsets.US_ASCII));
        try (Cursor<ByteBuffer> cursor = table.getValue().openCursor(txn)) {
          for (boolean found = cursor.first(); found; found = cursor.next()) {
            ahead.reached(cursor.key(), cursor.val());
            if (table.getKey().equals("small") && cursor.key().equals(keyCount)) {
              continue;
            }
            read += cursor.key().remaining() + cursor.val().remaining();
            crc.update(cursor.key().duplicate());
            crc.update(cursor.val().duplicate());
            if (read - reported >= REPORT_BYTES) {
              reported = read;
              progress.accept(Math.min(read, bytes));
            }
          }
        }
      }
    }
    progress.accept(bytes);
    return crc.getValue();
  }

  private static long countKeys(LmdbView view) {
    long count = 0;
    try (KeyCursor keys = view.keys(Bytes.EMPTY, null)) {
      while (keys.next()) {
        count += keys.row(false).isTombstone() ? 0 : 1;
      }
    }
    return count;
  }

  @Override
  public void close() {
    generation.release();
  }
}
