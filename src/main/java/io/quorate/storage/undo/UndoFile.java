package io.quorate.storage.undo;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.FormatVersions;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.undo.Evictions;
import io.quorate.core.undo.Retired;
import io.quorate.core.undo.Shrinkage;
import io.quorate.core.undo.UndoSegment;
import io.quorate.platform.files.DiskSpace;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A segment on disk: {@link Frames} of values and of entries, an index of the latter, this summary,
 * the {@link Shrinkage}, and the offsets of the index and the summary. Each read opens the file.
 * Thread-safe; blocks.
 *
 * @param written when its first and its last entry were compacted
 * @param valueBytes the size of its values before compression
 */
public record UndoFile(
    Path path, long cluster, Span span, Written written, long valueBytes, long fileBytes)
    implements UndoSegment {
  static final String SUFFIX = ".undo";
  static final int TRAILER_BYTES = 16;

  // The flags of an entry. The ID of the lease follows them.
  static final int DELETED = 1;
  static final int LEASED = 2;

  /** How much of a key the index has. */
  private static final int INDEX_KEY_BYTES_MAX = 256;

  /** In seconds since 1970. */
  public record Written(long first, long last) {}

  /** A file cannot be read. */
  static final class UnreadableException extends RuntimeException {
    private static final long serialVersionUID = 1;
    final transient UndoFile file;

    UnreadableException(UndoFile file, Exception cause) {
      super(cause.getMessage(), cause);
      this.file = file;
    }

    /** False for a failure that may pass, such as a lack of file descriptors. */
    boolean isFinal() {
      return getCause() instanceof RuntimeException || getCause() instanceof NoSuchFileException;
    }
  }

  /** Reads the summary; throws {@link IllegalArgumentException} if that is damaged. */
  static UndoFile open(Path path) throws IOException {
    try (Frames frames = new Frames(FileChannel.open(path))) {
      long offset = trailer(frames).longAt(Long.BYTES);
      ByteReader in = new ByteReader(frames.read(offset));
      int format = in.get();
      if (format < FormatVersions.UNDO || format > FormatVersions.UNDO_WITH_LEASES) {
        throw new IllegalArgumentException("the format is unknown");
      }
      long cluster = in.getLong();
      Revision from = new Revision(in.getVarLong(), in.getVarInt());
      Revision to = new Revision(in.getVarLong(), in.getVarInt());
      Written written = new Written(in.getVarLong(), in.getVarLong());
      long valueBytes = in.getVarLong();
      Bytes times = in.getBytes();
      Map<Bytes, Evictions.Last> evicted = new TreeMap<>();
      for (int left = format == FormatVersions.UNDO ? 0 : in.getVarInt(); left > 0; left--) {
        evicted.put(in.getBytes(), new Evictions.Last(in.getVarLong(), in.getVarLong()));
      }
      List<Bytes> excluded = new ArrayList<>();
      while (!in.isAtEnd()) {
        excluded.add(in.getBytes());
      }
      Shrinkage shrinkage = shrinkageAt(frames, frames.end(offset));
      boolean hasLeases = format == FormatVersions.UNDO_WITH_LEASES;
      Span span = new Span(from, to, times, excluded, evicted, shrinkage, hasLeases);
      return new UndoFile(path, cluster, span, written, valueBytes, frames.size());
    }
  }

  /** Up to 0.4.0, a file has no such block. It may hold a deletion, so it counts as one. */
  private static Shrinkage shrinkageAt(Frames frames, long offset) throws IOException {
    if (offset == frames.size() - TRAILER_BYTES) {
      return Shrinkage.of(frames.size());
    }
    ByteReader in = new ByteReader(frames.read(offset));
    return new Shrinkage(in.getLong(), in.getLong());
  }

  static Bytes encode(Shrinkage shrinkage) {
    return Bytes.ofLong(shrinkage.sinceStart()).concat(Bytes.ofLong(shrinkage.sincePeak()));
  }

  static Bytes summary(long cluster, Span span, Written written, long valueBytes) {
    int format =
        span.hasLeases() ? FormatVersions.UNDO_WITH_LEASES : FormatVersions.UNDO_WITH_EVICTIONS;
    ByteWriter out = new ByteWriter(64).put(format).putLong(cluster);
    List.of(span.from(), span.to())
        .forEach(end -> out.putVarLong(end.main()).putVarLong(end.sub()));
    out.putVarLong(written.first()).putVarLong(written.last()).putVarLong(valueBytes);
    out.putBytes(span.times());
    out.putVarLong(span.evicted().size());
    span.evicted()
        .forEach((prefix, last) ->
            out.putBytes(prefix).putVarLong(last.revision()).putVarLong(last.deletion()));
    span.excluded().forEach(out::putBytes);
    return out.toBytes();
  }

  private static Bytes trailer(Frames frames) throws IOException {
    return frames.readRaw(frames.size() - TRAILER_BYTES, TRAILER_BYTES);
  }

  static Bytes indexKey(Bytes key) {
    return key.slice(0, Math.min(key.size(), INDEX_KEY_BYTES_MAX));
  }

  @Override
  public void scan(Bytes from, Predicate<Retired> visitor) {
    try (Cursor cursor = new Cursor(from)) {
      Retired entry = cursor.next();
      while (entry != null && (entry.key().compareTo(from) < 0 || visitor.test(entry))) {
        entry = cursor.next();
      }
    }
  }

  private <T> T reading(DiskSpace.Write<T, IOException> read) {
    try {
      return read.run();
    } catch (IOException | IllegalArgumentException e) {
      throw new UnreadableException(this, e);
    }
  }

  /** The entries, from the block on that may have a key. */
  final class Cursor implements AutoCloseable {
    private final Frames frames = reading(() -> new Frames(FileChannel.open(path)));
    private final Deque<Long> blocks = new ArrayDeque<>();
    private ByteReader entries = new ByteReader(Bytes.EMPTY);
    private Bytes key = Bytes.EMPTY;
    private Bytes values = Bytes.EMPTY;
    private long valuesOffset = -1;

    Cursor(Bytes from) {
      try {
        ByteReader index = new ByteReader(reading(() -> frames.read(trailer(frames).longAt(0))));
        for (Bytes sought = indexKey(from); !index.isAtEnd(); blocks.add(index.getVarLong())) {
          if (index.getBytes().compareTo(sought) < 0) {
            blocks.clear();
          }
        }
      } catch (RuntimeException e) {
        close();
        throw e;
      }
    }

    /** Null at the end. */
    @Nullable Retired next() {
      if (entries.isAtEnd()) {
        if (blocks.isEmpty()) {
          return null;
        }
        entries = new ByteReader(reading(() -> frames.read(blocks.remove())));
      }
      Bytes other = entries.getBytes();
      key = other.isEmpty() ? key : other;
      long created = entries.getVarLong();
      long modified = created + entries.getVarLong();
      long version = entries.getVarLong();
      long until = modified + entries.getVarLong();
      int flags = entries.getFlags(DELETED | LEASED);
      boolean wasDeleted = (flags & DELETED) != 0;
      long lease = (flags & LEASED) == 0 ? 0 : entries.getLong();
      MvccKeyValue kv = new MvccKeyValue(key, created, modified, version, Bytes.EMPTY, lease);
      int size = entries.getVarInt() + Retired.LOST;
      if (size <= 0) {
        return new Retired(kv, size, until, wasDeleted, () -> Bytes.EMPTY);
      }
      long offset = entries.getVarLong();
      int at = entries.getVarInt();
      return new Retired(kv, size, until, wasDeleted, () -> values(offset).slice(at, at + size));
    }

    private Bytes values(long offset) {
      if (offset != valuesOffset) {
        values = reading(() -> frames.read(offset));
        valuesOffset = offset;
      }
      return values;
    }

    @Override
    public void close() {
      try {
        frames.close();
      } catch (IOException e) {
        throw new UnreadableException(UndoFile.this, e);
      }
    }
  }
}
