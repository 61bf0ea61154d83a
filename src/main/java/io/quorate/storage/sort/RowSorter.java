package io.quorate.storage.sort;

import io.quorate.base.Bytes;
import io.quorate.platform.files.SteadyOutput;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Sorts more rows than fit into memory, in the order of LMDB (external merge sort): it writes
 * sorted runs to a temporary file, and merges them at the end. Of several rows with the same key,
 * the last one stays. Not thread-safe; blocks.
 */
public final class RowSorter implements Closeable {
  /** The order of LMDB's keys: byte by byte, each unsigned, a prefix before its extensions. */
  public static final Comparator<ByteBuffer> UNSIGNED =
      (left, right) -> {
        int at = left.mismatch(right);
        return at < 0 || at == left.remaining() || at == right.remaining()
            ? Integer.compare(left.remaining(), right.remaining())
            : Byte.compareUnsigned(
                left.get(left.position() + at), right.get(right.position() + at));
      };

  /** The heap that a run takes until it is written, in bytes. */
  private static final int RUN_HEAP_BYTES_MAX = 16 << 20;

  /** The heap that a row takes beyond its key and value: two arrays, their owners, and a node. */
  private static final int ROW_HEAP_BYTES = 128;

  /** The memory for reading all runs at once, in bytes, as long as each has its minimum. */
  private static final int READ_BYTES_MAX = 16 << 20;

  private static final int RUN_READ_BYTES_MIN = 4 << 10;
  private static final int RUN_READ_BYTES_MAX = 256 << 10;

  /** The sizes of a key and a value. */
  private static final int HEADER_BYTES = 2 * Integer.BYTES;

  private final int runHeapBytesMax;
  private final boolean isPaced;
  private final FileChannel file;
  private final TreeMap<Bytes, Bytes> run = new TreeMap<>();
  private final List<Long> runEnds = new ArrayList<>();
  private long runHeapBytes;

  /** A sorter whose file has no name, so that it never outlives the process. */
  public RowSorter(Path dir) throws IOException {
    this(dir, RUN_HEAP_BYTES_MAX);
  }

  RowSorter(Path dir, int runHeapBytesMax) throws IOException {
    this(dir, runHeapBytesMax, true);
  }

  /** A sorter outside of a running member, so that no log waits for its writes. */
  public static RowSorter unpaced(Path dir) throws IOException {
    return new RowSorter(dir, RUN_HEAP_BYTES_MAX, false);
  }

  private RowSorter(Path dir, int runHeapBytesMax, boolean isPaced) throws IOException {
    this.isPaced = isPaced;
    this.runHeapBytesMax = runHeapBytesMax;
    this.file =
        FileChannel.open(
            Files.createTempFile(dir, "sort", null),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
  }

  /** Adds a copy of a row. */
  public void add(ByteBuffer key, ByteBuffer value) throws IOException {
    Bytes added = Bytes.copyOf(value);
    Bytes before = run.put(Bytes.copyOf(key), added);
    runHeapBytes +=
        before == null
            ? ROW_HEAP_BYTES + key.remaining() + added.size()
            : added.size() - before.size();
    if (runHeapBytes >= runHeapBytesMax) {
      writeRun();
    }
  }

  private void writeRun() throws IOException {
    ByteBuffer out = ByteBuffer.allocateDirect(RUN_READ_BYTES_MAX);
    SteadyOutput steady = new SteadyOutput(file);
    for (Map.Entry<Bytes, Bytes> row : run.entrySet()) {
      Bytes key = row.getKey();
      Bytes value = row.getValue();
      if (out.remaining() < HEADER_BYTES + key.size() + value.size()) {
        write(out.flip(), steady);
        out.clear();
      }
      out.putInt(key.size()).putInt(value.size());
      out.put(key.unsafeArray()).put(value.unsafeArray());
    }
    write(out.flip(), steady);
    runEnds.add(file.position());
    run.clear();
    runHeapBytes = 0;
  }

  private void write(ByteBuffer bytes, SteadyOutput steady) throws IOException {
    if (isPaced) {
      steady.write(bytes);
    }
    while (bytes.hasRemaining()) {
      file.write(bytes);
    }
  }

  /** All rows in their order. Nothing may be added afterwards. */
  public SortedRows sorted() throws IOException {
    writeRun();
    return new SortedRows();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  /** The rows of all runs, merged. */
  public final class SortedRows {
    private final PriorityQueue<RunCursor> runs = new PriorityQueue<>(RunCursor.ORDER);
    private @Nullable RunCursor current;

    private SortedRows() throws IOException {
      int each = READ_BYTES_MAX / runEnds.size();
      int readBytes = Math.max(RUN_READ_BYTES_MIN, Math.min(RUN_READ_BYTES_MAX, each));
      long begin = 0;
      for (int number = 0; number < runEnds.size(); number++) {
        long end = runEnds.get(number);
        advance(new RunCursor(file, number, begin, end, readBytes));
        begin = end;
      }
    }

    private void advance(RunCursor cursor) throws IOException {
      if (cursor.next()) {
        runs.add(cursor);
      }
    }

    /** Moves to the next row, the first one at the beginning; false if there is none. */
    public boolean next() throws IOException {
      if (current != null) {
        advance(current);
      }
      current = runs.poll();
      if (current == null) {
        return false;
      }
      for (RunCursor older = runs.peek();
          older != null && older.key.equals(current.key);
          older = runs.peek()) {
        runs.remove();
        advance(older);
      }
      return true;
    }

    /** The key of the row, valid until the next call of {@link #next}. */
    public ByteBuffer key() {
      return row().key;
    }

    /** The value of the row, valid until the next call of {@link #next}. */
    public ByteBuffer value() {
      return row().value;
    }

    private RunCursor row() {
      return Objects.requireNonNull(current, "no row");
    }
  }

  /** Reads one run. */
  private static final class RunCursor {
    /** By key; of equal ones, the row of the newest run comes first. */
    static final Comparator<RunCursor> ORDER =
        Comparator.<RunCursor, ByteBuffer>comparing(cursor -> cursor.key, UNSIGNED)
            .thenComparingInt(cursor -> -cursor.number);

    private final FileChannel file;
    private final int number;
    private final long end;
    private long at;
    private ByteBuffer read;
    private ByteBuffer key;
    private ByteBuffer value;

    RunCursor(FileChannel file, int number, long begin, long end, int readBytes) {
      this.file = file;
      this.number = number;
      this.at = begin;
      this.end = end;
      this.read = ByteBuffer.allocateDirect(readBytes).flip();
      this.key = read;
      this.value = read;
    }

    boolean next() throws IOException {
      if (at == end && !read.hasRemaining()) {
        return false;
      }
      require(HEADER_BYTES);
      int keyBytes = read.getInt();
      int valueBytes = read.getInt();
      require(keyBytes + valueBytes);
      key = read.slice(read.position(), keyBytes);
      value = read.slice(read.position() + keyBytes, valueBytes);
      read.position(read.position() + keyBytes + valueBytes);
      return true;
    }

    /** Reads on until {@code bytes} are there. */
    private void require(int bytes) throws IOException {
      if (read.remaining() >= bytes) {
        return;
      }
      if (read.capacity() < bytes) {
        read = ByteBuffer.allocateDirect(bytes).put(read);
      } else {
        read.compact();
      }
      read.limit((int) Math.min(read.capacity(), read.position() + end - at));
      while (read.hasRemaining()) {
        int count = file.read(read, at);
        if (count < 0) {
          throw new EOFException("a sorted run ends at " + at);
        }
        at += count;
      }
      read.flip();
    }
  }
}
