package io.quorate.node.snapshot;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.Check;
import io.quorate.base.ClusterFormat;
import io.quorate.base.CodedEnum;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.core.mvcc.value.Value;
import io.quorate.core.raft.Message;
import io.quorate.net.peer.MessageCodec;
import io.quorate.storage.lmdb.StoreImport;
import io.quorate.storage.lmdb.StoreImports;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The format of a snapshot between members: a header, chunks with the rows of system tables, chunks
 * with the key rows in revision order, and at the end the number and the digest of all key rows.
 * Each chunk begins with its kind and ends with the CRC-32C of its content.
 *
 * <p>If the receiver has rows of an interrupted snapshot, the header names the last one that is
 * kept. Before the first new rows come chunks that only name the rows which the sender has as well,
 * with the digest up to there. So the receiver keeps no row that differs from the sender's.
 */
final class SnapshotCodec {
  private static final int TABLE = 1;
  private static final int ROWS = 2;
  private static final int END = 3;
  private static final int KEPT = 4;

  /** Like {@link #ROWS}, but each row ends with a byte that marks a compressed value. */
  private static final int MIXED_ROWS = 5;

  private static final int CRC_BYTES = Integer.BYTES;

  private SnapshotCodec() {}

  /**
   * The header of a transfer.
   *
   * @param resumed the last row that the receiver keeps, or {@link Revision#START}
   * @param message the message for the receiver's Raft core once the snapshot is complete
   */
  record Header(Revision resumed, Message.InstallSnapshot message) {
    Bytes encode() {
      return putPlace(new ByteWriter(128), resumed)
          .putBytes(MessageCodec.encode(message))
          .toBytes();
    }

    /** Decodes a header; throws {@link IllegalArgumentException} for anything else. */
    static Header decode(Bytes bytes) {
      ByteReader in = new ByteReader(bytes);
      Revision resumed = place(in);
      if (MessageCodec.decode(in.getBytes()) instanceof Message.InstallSnapshot message) {
        return new Header(resumed, message);
      }
      throw new IllegalArgumentException("no snapshot");
    }
  }

  /** Encodes the last row of an interrupted snapshot; empty if there is none. */
  static Bytes encodeLastRow(StoreImports.@Nullable Suspended held) {
    ByteWriter out = new ByteWriter(32);
    putPlace(out, held == null ? Revision.START : held.lastRevision());
    return out.putVarLong(ClusterFormat.LATEST.number()).toBytes();
  }

  /** Whether the sender of such an answer names its format, and so knows of ended leases. */
  static boolean takesEndedLeases(Bytes answer) {
    ByteReader in = new ByteReader(answer);
    if (!in.isAtEnd()) {
      var _ = place(in);
    }
    return !in.isAtEnd();
  }

  /**
   * Decodes what {@link #encodeLastRow} encoded; {@link Revision#START} if there is no interrupted
   * snapshot.
   */
  static Revision decodeLastRow(Bytes answer) {
    ByteReader in = new ByteReader(answer);
    return in.isAtEnd() ? Revision.START : place(in);
  }

  private static ByteWriter putPlace(ByteWriter out, Revision place) {
    return out.putVarLong(place.main()).putVarLong(place.sub() + 1);
  }

  private static Revision place(ByteReader in) {
    return new Revision(in.getVarLong(), in.getVarInt() - 1);
  }

  /** A chunk with rows of a system table. */
  static Bytes table(SystemTable table, List<StoreImport.TableRow> entries) {
    ByteWriter out =
        new ByteWriter(1 << 12).put(TABLE).put(table.code()).putVarLong(entries.size());
    for (StoreImport.TableRow entry : entries) {
      out.putBytes(entry.key()).putBytes(entry.value());
    }
    return sealed(out);
  }

  /** A chunk with key rows. */
  static Bytes rows(List<RevisionRow> rows) {
    long bytes = rows.stream().mapToLong(RevisionRow::storedBytes).sum();
    boolean isMixed = rows.stream().anyMatch(row -> row.kv().value().isCompressed());
    ByteWriter out = new ByteWriter(Math.toIntExact(bytes));
    out.put(isMixed ? MIXED_ROWS : ROWS).putVarLong(rows.size());
    for (RevisionRow row : rows) {
      MvccKeyValue kv = row.kv();
      out.putVarLong(kv.modRevision()).putVarLong(row.sub());
      out.putVarLong(kv.createRevision()).putVarLong(kv.version()).putLong(kv.lease());
      out.putVarLong(row.storedPrevious().main()).putVarLong(row.storedPrevious().sub());
      out.putBytes(kv.key()).putBytes(kv.value().stored());
      if (isMixed) {
        out.put(kv.value().isCompressed());
      }
    }
    return sealed(out);
  }

  /**
   * A chunk that names kept rows. Of the receiver's rows after the previous chunk and up to {@code
   * to}, it keeps those at {@code places}. The digest of all rows that it has kept is then {@code
   * digest}.
   */
  static Bytes kept(List<Revision> places, Revision to, long digest) {
    ByteWriter out = putPlace(new ByteWriter(1 << 12).put(KEPT), to).putLong(digest);
    out.putVarLong(places.size());
    long main = 0;
    for (Revision place : places) {
      out.putVarLong(place.main() - main).putVarLong(place.sub());
      main = place.main();
    }
    return sealed(out);
  }

  /** The last chunk: the number of all key rows, kept ones included, and their digest. */
  static Bytes end(long rows, long digest) {
    return sealed(new ByteWriter(32).put(END).putVarLong(rows).putLong(digest));
  }

  private static Bytes sealed(ByteWriter out) {
    CRC32C crc = new CRC32C();
    out.addTo(crc);
    return out.putInt((int) crc.getValue()).toBytes();
  }

  private static int crc(Bytes bytes, int size) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.unsafeArray(), 0, size);
    return (int) crc.getValue();
  }

  /**
   * Adds a chunk to {@code into}; true if it was the last one.
   *
   * @throws IllegalArgumentException if the chunk is corrupt
   * @throws IllegalStateException if {@code into} has other rows than the sender
   */
  static boolean add(Bytes chunk, StoreImport into) {
    int end = chunk.size() - CRC_BYTES;
    if (end < 1 || new ByteReader(chunk.slice(end, chunk.size())).getInt() != crc(chunk, end)) {
      throw new IllegalArgumentException("chunk of " + chunk.size() + " bytes is corrupt");
    }
    ByteReader in = new ByteReader(chunk);
    int kind = in.get();
    switch (kind) {
      case TABLE -> into.add(CodedEnum.ofCode(SystemTable.values(), in.get()), entries(in));
      case ROWS, MIXED_ROWS -> {
        for (long left = in.getVarLong(); left > 0; left--) {
          into.add(row(in, kind == MIXED_ROWS));
        }
      }
      case KEPT -> {
        Revision to = place(in);
        long digest = in.getLong();
        into.keep(places(in), to);
        checkDigest(digest, into, to);
      }
      case END -> {
        long rows = in.getVarLong();
        Check.that(rows == into.rows(), "snapshot of %d rows has %d", rows, into.rows());
        checkDigest(in.getLong(), into, "the end");
        return true;
      }
      default -> throw new IllegalArgumentException("chunk of kind " + kind);
    }
    return false;
  }

  private static void checkDigest(long expected, StoreImport into, Object where) {
    Check.that(expected == into.digest(), "rows differ from those of the sender up to %s", where);
  }

  private static List<Revision> places(ByteReader in) {
    List<Revision> places = new ArrayList<>();
    long main = 0;
    for (long left = in.getVarLong(); left > 0; left--) {
      main += in.getVarLong();
      places.add(new Revision(main, in.getVarInt()));
    }
    return places;
  }

  private static List<StoreImport.TableRow> entries(ByteReader in) {
    List<StoreImport.TableRow> entries = new ArrayList<>();
    for (long left = in.getVarLong(); left > 0; left--) {
      entries.add(new StoreImport.TableRow(in.getBytes(), in.getBytes()));
    }
    return entries;
  }

  private static RevisionRow row(ByteReader in, boolean isMixed) {
    long main = in.getVarLong();
    int sub = in.getVarInt();
    long create = in.getVarLong();
    long version = in.getVarLong();
    long lease = in.getLong();
    long prevMain = in.getVarLong();
    int prevSub = in.getVarInt();
    Bytes key = in.getBytes();
    Value value = Value.ofStored(in.getBytes(), isMixed && in.getBoolean());
    return new RevisionRow(
        new MvccKeyValue(key, create, main, version, value, lease),
        sub,
        RevisionRow.previousOf(prevMain, prevSub));
  }
}
