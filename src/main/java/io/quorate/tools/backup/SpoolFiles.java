package io.quorate.tools.backup;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.Check;
import io.quorate.base.HumanBytes;
import io.quorate.core.mvcc.Fingerprint;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.platform.files.FileErrors;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A queue of revisions on disk, for {@link ChangeSpool}. Its files are encrypted with a key that
 * exists only in memory, and vanish with the process, however that ends. Thread-safe.
 *
 * <pre>
 * revision (8) | length (4) | sealed: growth | leases and writes, see {@link HistoryRecord}
 * </pre>
 */
public final class SpoolFiles implements AutoCloseable {
  /** The size at which a new file begins. */
  private static final long SEGMENT_BYTES = 64L << 20;

  /** The most files, all of which are open. They hold 256 GiB. */
  private static final int SEGMENTS_MAX = 4096;

  /** The spool leaves as much of its disk free as it takes itself, up to this. */
  private static final long RESERVE_BYTES_MAX = 1L << 30;

  /** How much is written between two checks of the free space. */
  private static final long UNCHECKED_BYTES_MAX = 1 << 20;

  private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;

  private final Path dir;
  private final long segmentBytes;
  private final LongSupplier freeBytes;
  private final ChunkSeal seal = BackupKey.temporary().seal("the spool", new byte[0]);

  /** By the revision that each follows. */
  private final NavigableMap<Long, Segment> segments = new TreeMap<>();

  private long last;
  private Fingerprint growth = Fingerprint.EMPTY;
  private long heldBytes;
  private long uncheckedBytes;
  private @Nullable BackupException failure;

  private static final class Segment {
    final FileChannel file;
    final Fingerprint growthBefore;
    long bytes;

    Segment(FileChannel file, Fingerprint growthBefore) {
      this.file = file;
      this.growthBefore = growthBefore;
    }
  }

  /** A revision, with the time to live of each lease that it names. */
  record Entry(Fingerprint growth, List<MvccKeyValue> pairs, List<HistoryRecord.Lease> leases) {}

  /** An empty queue in {@code dir}, for the revisions after {@code after}. */
  public SpoolFiles(Path dir, long after) {
    this(dir, after, SEGMENT_BYTES, () -> SpaceCheck.freeBytes(dir));
  }

  SpoolFiles(Path dir, long after, long segmentBytes, LongSupplier freeBytes) {
    this.dir = dir;
    this.last = after;
    this.segmentBytes = segmentBytes;
    this.freeBytes = freeBytes;
  }

  /** The last revision that has arrived. */
  public synchronized long last() {
    return last;
  }

  /** The space that the files take. */
  public synchronized long bytes() {
    return heldBytes;
  }

  /** Throws why no more revisions arrive, if so. */
  public synchronized void checkOpen() throws BackupException {
    if (failure != null) {
      throw failure;
    }
  }

  /**
   * Adds the writes of the next revision. If there is no room, all files are deleted, so that the
   * snapshot beside them may still fit.
   *
   * @param sum what the revisions so far have added to the fingerprint of all keys
   */
  synchronized void add(List<MvccKeyValue> pairs, List<HistoryRecord.Lease> leases, Fingerprint sum)
      throws BackupException {
    checkOpen();
    long revision = pairs.get(0).modRevision();
    Check.that(revision > last, "revision %d follows %d", revision, last);
    ByteWriter out = new ByteWriter(1 << 14).putBytes(sum.encode());
    leases.forEach(lease -> out.putBytes(lease.encode()));
    pairs.forEach(pair -> out.putBytes(new HistoryRecord.Write(pair).encode()));
    byte[] plain = out.toBytes().unsafeArray();
    byte[] sealed = seal.seal(revision, false, plain, plain.length);
    ByteBuffer record = ByteBuffer.allocate(HEADER_BYTES + sealed.length);
    record.putLong(revision).putInt(sealed.length).put(sealed).flip();
    try {
      Segment segment = segmentFor(record.limit());
      while (record.hasRemaining()) {
        segment.file.write(record, segment.bytes + record.position());
      }
      segment.bytes += record.limit();
    } catch (IOException e) {
      BackupException full =
          new BackupException.Discontinued(
              "cannot keep more than %s of changes in %s: %s; give --work-dir more room"
                  .formatted(HumanBytes.of(heldBytes), dir, FileErrors.reason(e)),
              e);
      end(full);
      close();
      throw full;
    }
    heldBytes += record.limit();
    last = revision;
    growth = sum;
    notifyAll();
  }

  private Segment segmentFor(int bytes) throws IOException {
    uncheckedBytes += bytes;
    if (uncheckedBytes >= UNCHECKED_BYTES_MAX) {
      uncheckedBytes = 0;
      long free = freeBytes.getAsLong();
      if (free - bytes < Math.min(heldBytes, RESERVE_BYTES_MAX)) {
        throw new IOException("only " + HumanBytes.of(free) + " are left");
      }
    }
    if (segments.isEmpty() || segments.lastEntry().getValue().bytes >= segmentBytes) {
      if (segments.size() == SEGMENTS_MAX) {
        throw new IOException("that is the limit");
      }
      Path path = Files.createTempFile(dir, "quorate-changes-", "");
      FileChannel file =
          FileChannel.open(
              path,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
      segments.put(last, new Segment(file, growth));
    }
    return segments.lastEntry().getValue();
  }

  /** No more revisions follow. Readers get the first reason after the last revision. */
  synchronized void end(BackupException why) {
    failure = failure == null ? why : failure;
    notifyAll();
  }

  /** Waits at most {@code within} for {@code revision}; returns whether it has arrived. */
  synchronized boolean await(long revision, Duration within) throws BackupException {
    long deadline = System.nanoTime() + within.toNanos();
    for (long left = within.toNanos(); last < revision; left = deadline - System.nanoTime()) {
      checkOpen();
      if (left <= 0) {
        return false;
      }
      try {
        TimeUnit.NANOSECONDS.timedWait(this, left);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new BackupException("interrupted", e);
      }
    }
    return true;
  }

  /** The revisions between both with which a file ends. */
  synchronized List<Long> boundaries(long after, long to) {
    return List.copyOf(segments.subMap(after, false, to, false).keySet());
  }

  /** The sum that was added with {@code revision}, which has arrived and is not released. */
  synchronized Fingerprint growthAt(long revision) throws BackupException {
    if (revision == last) {
      return growth;
    }
    Segment next = segments.get(revision);
    return next != null ? next.growthBefore : new Reader(revision - 1).read().growth();
  }

  /** Frees the files that have no revision after {@code revision}, except for the newest. */
  public synchronized void release(long revision) {
    Long needed = segments.floorKey(revision);
    if (needed != null) {
      drop(segments.headMap(needed, false));
    }
  }

  private void drop(NavigableMap<Long, Segment> some) {
    for (Segment segment : some.values()) {
      heldBytes -= segment.bytes;
      try {
        segment.file.close();
      } catch (IOException e) {
        // Nobody needs its content.
      }
    }
    some.clear();
  }

  /** Reads the revisions after {@code after}, which must not be released before they are read. */
  public Reader read(long after) {
    return new Reader(after);
  }

  /** Reads the revisions in order. For one thread. */
  public final class Reader {
    private long reached;
    private long segmentKey = -1;
    private long position;

    private Reader(long after) {
      this.reached = after;
    }

    /** The writes of the next revision; empty if it does not arrive {@code within} this time. */
    public Optional<List<MvccKeyValue>> next(Duration within) throws BackupException {
      return nextEntry(within).map(Entry::pairs);
    }

    Optional<Entry> nextEntry(Duration within) throws BackupException {
      synchronized (SpoolFiles.this) {
        return await(reached + 1, within) ? Optional.of(read()) : Optional.empty();
      }
    }

    private Entry read() throws BackupException {
      var found = segments.floorEntry(reached);
      if (found == null) {
        checkOpen();
        throw new IllegalStateException("the revision after " + reached + " is not in the spool");
      }
      if (found.getKey() != segmentKey) {
        segmentKey = found.getKey();
        position = 0;
      }
      FileChannel file = found.getValue().file;
      while (true) {
        ByteBuffer header = ByteBuffer.wrap(readAt(file, position, HEADER_BYTES));
        long revision = header.getLong();
        int length = header.getInt();
        if (length < 0 || position + HEADER_BYTES + length > found.getValue().bytes) {
          throw new BackupException("the changes in " + dir + " are damaged");
        }
        position += HEADER_BYTES + length;
        if (revision > reached) {
          reached = revision;
          return decode(seal.open(revision, false, readAt(file, position - length, length)));
        }
      }
    }
  }

  private byte[] readAt(FileChannel file, long position, int length) throws BackupException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    try {
      while (bytes.hasRemaining()) {
        if (file.read(bytes, position + bytes.position()) < 0) {
          throw new EOFException("a file is truncated");
        }
      }
      return bytes.array();
    } catch (IOException e) {
      throw new BackupException(
          Thread.currentThread().isInterrupted()
              ? "interrupted"
              : "cannot read the changes in " + dir + ": " + FileErrors.reason(e),
          e);
    }
  }

  private static Entry decode(byte[] plain) {
    ByteReader in = new ByteReader(Bytes.wrap(plain));
    Entry entry =
        new Entry(Fingerprint.decode(in.getBytes()), new ArrayList<>(), new ArrayList<>());
    while (!in.isAtEnd()) {
      HistoryRecord record = HistoryRecord.decode(in.getBytes());
      if (record instanceof HistoryRecord.Lease lease) {
        entry.leases().add(lease);
      } else {
        entry.pairs().add(((HistoryRecord.Write) record).pair());
      }
    }
    return entry;
  }

  @Override
  public synchronized void close() {
    end(new BackupException("the changes are no longer followed"));
    drop(segments);
  }
}
