package io.quorate.storage.journal;

import io.quorate.base.Check;
import io.quorate.platform.files.DiskSpace;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.threads.Daemons;
import io.quorate.storage.journal.NextSegment.Preallocated;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The files of the journal: one sequence of records in segments, shared by all persistence ids of a
 * member. At any time at most one record is not durable yet, and it is the last one.
 *
 * <p>Writes come from one thread at a time and block until they are durable. All other methods are
 * thread-safe. A write that finds the disk full waits for room, see {@link #useSpace}. After a
 * failed write it is unknown what reached the device, so every later write fails, too, until the
 * journal is opened again.
 */
public final class SegmentedLog implements Closeable {
  /** The suffix of temporary files, which are deleted after a crash. */
  static final String TEMPORARY_SUFFIX = ".tmp";

  private static final Logger LOG = FieldLogger.of(SegmentedLog.class);

  private static final long CLOSE_SECONDS_MAX = 10;

  /** About how many of the latest records make up their mean size. */
  private static final int MEAN_RECORDS = 64;

  /** A growing segment ends when that mean has fallen to this part of a large record. */
  private static final int SMALL_RECORD_DIVISOR = 2;

  private final JournalSettings settings;
  private final JournalDisk disk;
  private final Closeable lockFile;
  private final JournalState state;

  /** Unneeded segments. They are deleted after a checkpoint, which proves that the store fits. */
  private final Queue<Path> leftovers;

  private final ExecutorService background;
  private final NextSegment nextSegment;
  private final @Nullable TornRecord tornRecord;

  private final Object writing = new Object();
  private final RecordBuffer record;
  private final RecordBuffer headerRecord;
  private long nextRecordNumber;
  private Segment active;
  private JournalDisk.DiskFile activeFile;
  // Whether the active segment grows with its records, rather than being filled with zeros.
  private boolean isGrowing;
  private long meanRecordBytes;
  private @Nullable IOException failure;
  private boolean closed;

  private final AtomicBoolean savingSyncedOffset = new AtomicBoolean();
  private final AtomicReference<@Nullable CompletableFuture<Boundary>> ending =
      new AtomicReference<>();
  private volatile WriteObserver writeObserver = (bytes, writeNanos, syncNanos) -> {};
  private volatile DiskSpace space;

  /** Is told of each record that is written and synced, on the writing thread. */
  @FunctionalInterface
  public interface WriteObserver {
    /** A record of {@code bytes} was written in {@code writeNanos}, and synced. */
    void written(int bytes, long writeNanos, long syncNanos);
  }

  /**
   * The beginning of the segment with the number {@code segment}, after the entry {@code index}.
   */
  public record Boundary(long segment, long index) {}

  private SegmentedLog(
      JournalSettings settings,
      JournalDisk disk,
      Closeable lockFile,
      ExecutorService background,
      boolean isMember)
      throws IOException {
    this.settings = settings;
    this.disk = disk;
    this.space = DiskSpace.withoutWaiting(settings.directory());
    this.lockFile = lockFile;
    this.record = new RecordBuffer(settings.recordBytesMax());
    this.headerRecord = new RecordBuffer(settings.recordBytesMax());
    JournalOpener.Opened opened = JournalOpener.open(settings, disk);
    this.state = opened.state();
    this.nextRecordNumber = opened.nextRecordNumber();
    this.tornRecord = opened.torn();
    this.leftovers = new ConcurrentLinkedQueue<>(opened.stale());
    this.background = background;
    this.nextSegment =
        new NextSegment(settings, disk, this::inBackground, () -> space.logVolume().freeBytes());
    List<Segment> segments = state.segments();
    if (segments.isEmpty()) {
      Preallocated first = preallocate("first", settings.firstSegmentBytes(), true);
      this.active = activate(first, state.newHeader(1, 0));
      this.activeFile = first.file();
      writeSyncedOffset();
    } else {
      this.active = segments.get(segments.size() - 1);
      if (isMember && tornRecord == null && active.end() == active.capacity()) {
        active.moveToNewBlocks(disk);
      }
      this.activeFile = disk.open(active.path());
      nextSegment.resume(active);
    }
  }

  /**
   * Opens the journal in the directory of {@code settings}, creating it when there is none. This
   * reads all segments that are not deleted. Throws {@link CorruptJournalException} if it is
   * damaged, and an {@link IOException} if another process uses it.
   */
  public static SegmentedLog open(JournalSettings settings) throws IOException {
    return open(settings, JournalDisk.REAL);
  }

  static SegmentedLog open(JournalSettings settings, JournalDisk disk) throws IOException {
    return open(settings, disk, newBackground());
  }

  /** The same for a tool, which may run as another user, and therefore replaces no segment. */
  static SegmentedLog openForTool(JournalSettings settings) throws IOException {
    return open(settings, JournalDisk.REAL, newBackground(), false);
  }

  private static ExecutorService newBackground() {
    return Executors.newSingleThreadExecutor(Daemons.named("quorate-journal-background"));
  }

  /**
   * @param background runs tasks that no write waits for; it is shut down with the journal
   */
  static SegmentedLog open(JournalSettings settings, JournalDisk disk, ExecutorService background)
      throws IOException {
    return open(settings, disk, background, true);
  }

  private static SegmentedLog open(
      JournalSettings settings, JournalDisk disk, ExecutorService background, boolean isMember)
      throws IOException {
    disk.createDirectories(settings.directory());
    Closeable lockFile = disk.lock(settings.directory());
    try {
      SegmentedLog log = new SegmentedLog(settings, disk, lockFile, background, isMember);
      log.deleteUnneeded();
      return log;
    } catch (IOException | RuntimeException e) {
      lockFile.close();
      background.shutdown();
      throw e;
    }
  }

  /**
   * Writes one record and returns once it is on the device. {@code encoder} fills the body and
   * returns what it wrote; without any write, nothing happens. An exception of {@code encoder}
   * leaves the journal as it was.
   */
  void append(Function<RecordBuffer, List<WriteRecord.AppendedWrite>> encoder) throws IOException {
    synchronized (writing) {
      checkUsable();
      record.clear();
      List<WriteRecord.AppendedWrite> writes = encoder.apply(record);
      if (writes.isEmpty()) {
        return;
      }
      long offset = write(RecordBuffer.Type.WRITES);
      for (WriteRecord.AppendedWrite write : writes) {
        state.written(active, offset, write);
      }
      if (!isGrowing && !areRecordsLarge()) {
        nextSegment.follow(active);
      }
    }
  }

  /**
   * Deletes the events of {@code persistenceId} up to {@code sequenceNr}, or up to the highest. No
   * reader sees them once this returns. Files are deleted in the background once none of their
   * events is needed.
   */
  void deleteTo(String persistenceId, long sequenceNr) throws IOException {
    synchronized (writing) {
      checkUsable();
      if (isEnding()) {
        rollOrFail();
      }
      long to = Math.min(sequenceNr, state.highestSequenceNr(persistenceId));
      if (to <= state.deletedTo(persistenceId)) {
        return;
      }
      record.clear();
      record.putText(persistenceId);
      record.ensureCapacity(Long.BYTES).putLong(to);
      write(RecordBuffer.Type.DELETION);
      state.deleted(persistenceId, to);
    }
    deleteUnneeded();
  }

  /**
   * Saves the present end of the journal in the background, since a checkpoint relies on it. From
   * then on, a journal that ends below this offset is corrupt, and its end is not repaired as a
   * torn write.
   */
  public void saveSyncedOffset() {
    if (savingSyncedOffset.compareAndSet(false, true)) {
      inBackground(() -> {
        savingSyncedOffset.set(false);
        writeSyncedOffset();
        leftovers.removeIf(this::isDeletedNow);
      });
    }
  }

  /**
   * The last sequence number that may be given to {@code deleteMessages} when entries at and below
   * {@code index} are no longer needed; 0 if there is no whole segment of them.
   */
  public long deletableTo(String persistenceId, long index) {
    return state.deletableTo(persistenceId, index);
  }

  /**
   * Keeps the segments with entries after {@code index} while this journal is open, even if their
   * events are deleted. The next start neither reads nor keeps them.
   */
  public void keepReadableAfter(String persistenceId, long index) {
    state.keepReadableAfter(persistenceId, index);
    deleteUnneeded();
  }

  /** Makes the next write or deletion begin a segment, so that all earlier ones can be deleted. */
  public CompletableFuture<Boundary> endSegment() {
    return Objects.requireNonNull(
        ending.updateAndGet(asked -> asked == null ? new CompletableFuture<>() : asked));
  }

  /** Whether an {@link #endSegment} is outstanding. */
  public boolean isEnding() {
    return ending.get() != null;
  }

  /** Whether a file with records before {@code boundary} exists. Blocks. */
  public boolean hasFilesBefore(Boundary boundary) throws IOException {
    Path first = disk.list(settings.directory(), Segment.SUFFIX).getFirst();
    return first.compareTo(Segment.pathOf(settings.directory(), boundary.segment())) < 0;
  }

  /** Reports each write to {@code observer}. */
  public void observeWrites(WriteObserver observer) {
    writeObserver = observer;
  }

  /** Lets writes wait for room in {@code account}. Without this, they fail on a full disk. */
  void useSpace(DiskSpace account) {
    space = account;
  }

  /** Waits for the background tasks submitted so far, at most 10 seconds. */
  void awaitBackground() throws IOException {
    try {
      background.submit(() -> {}).get(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (java.util.concurrent.ExecutionException | java.util.concurrent.TimeoutException e) {
      throw new IOException("background work of the journal did not finish", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  JournalState state() {
    return state;
  }

  /** The record that was removed when the log was opened, or null. */
  @Nullable TornRecord tornRecord() {
    return tornRecord;
  }

  JournalSettings settings() {
    return settings;
  }

  /** A reader of the durable part of {@code segment} from {@code offset} on. */
  RecordReader read(Segment segment, long offset) throws IOException {
    return new RecordReader(
        disk.openReadOnly(segment.path()),
        segment.path(),
        offset,
        segment.end(),
        settings.recordBytesMax());
  }

  @Override
  public void close() throws IOException {
    synchronized (writing) {
      if (closed) {
        return;
      }
      closed = true;
    }
    background.shutdown();
    try {
      if (!background.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
        LOG.atWarn()
            .addKeyValue("path", settings.directory())
            .log("journal closed before its background tasks finished");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    nextSegment.close();
    activeFile.close();
    lockFile.close();
  }

  private void checkUsable() throws IOException {
    if (closed) {
      throw new IOException("journal in " + settings.directory() + " is closed");
    }
    if (failure != null) {
      throw new IOException(
          "journal in " + settings.directory() + " failed before: " + failure.getMessage(),
          failure);
    }
  }

  /** Writes and syncs {@link #record}; returns its offset. */
  private long write(RecordBuffer.Type type) throws IOException {
    try {
      meanRecordBytes += (record.recordBytes() - meanRecordBytes) / MEAN_RECORDS;
      boolean areSmall = meanRecordBytes < settings.largeRecordBytes() / SMALL_RECORD_DIVISOR;
      if (active.end() + record.recordBytes() > active.capacity()
          || (isGrowing && areSmall)
          || isEnding()) {
        space.whenRoom(() -> roll(record.recordBytes()));
      }
      ByteBuffer bytes = record.seal(type, nextRecordNumber);
      long offset = active.end();
      // A file system that copies on write needs space even within a preallocated segment.
      active.setEnd(space.whenRoom(() -> writeAndSync(bytes.duplicate(), offset)));
      nextRecordNumber++;
      return offset;
    } catch (IOException e) {
      failure = e;
      throw e;
    } catch (RuntimeException e) {
      failure = new IOException("journal failed: " + e, e);
      throw e;
    }
  }

  private void rollOrFail() throws IOException {
    try {
      space.whenRoom(() -> roll(0));
    } catch (IOException e) {
      failure = e;
      throw e;
    }
  }

  /** Returns the end of the record. A failed sync is never repeated without its write. */
  private long writeAndSync(ByteBuffer bytes, long offset) throws IOException {
    int length = bytes.remaining();
    long begin = System.nanoTime();
    try {
      activeFile.write(bytes, offset);
      long written = System.nanoTime();
      activeFile.force();
      writeObserver.written(length, written - begin, System.nanoTime() - written);
      return offset + length;
    } catch (IOException e) {
      giveUpNewBlocks(offset, e);
      throw e;
    }
  }

  /** See {@link Segment#moveToNewBlocks}. If they cannot be given up, no write is repeated. */
  private void giveUpNewBlocks(long offset, IOException cause) throws IOException {
    try {
      if (isGrowing) {
        activeFile.truncate(offset);
      }
    } catch (IOException e) {
      IOException fatal = new IOException("cannot remove a failed write from " + active.path());
      fatal.addSuppressed(cause);
      fatal.addSuppressed(e);
      throw fatal;
    }
  }

  private boolean areRecordsLarge() {
    return meanRecordBytes > settings.largeRecordBytes();
  }

  /** Begins the next segment, and returns it. Can be repeated if the disk is full. */
  private Segment roll(int recordBytes) throws IOException {
    SegmentHeader header = state.newHeader(active.number() + 1, active.end());
    headerRecord.clear();
    header.encode(headerRecord);
    long needed = (long) headerRecord.recordBytes() + recordBytes;
    Preallocated next = nextSegment.take();
    if (next != null && next.capacity() < needed) {
      next.file().close();
      next = null;
    }
    boolean grows = next == null && areRecordsLarge();
    if (next == null) {
      long capacity =
          grows
              ? nextSegment.capacityFor(settings.segmentBytes(), 0)
              : settings.firstSegmentBytes();
      next = preallocate("inline", Math.max(needed, capacity), !grows);
    }
    Segment segment = activate(next, header);
    activeFile.close();
    active = segment;
    isGrowing = grows;
    activeFile = next.file();
    CompletableFuture<Boundary> asked = ending.getAndSet(null);
    if (asked != null) {
      asked.complete(new Boundary(segment.number(), state.lastIndex(LogEvent.PERSISTENCE_ID)));
    }
    deleteUnneeded();
    return segment;
  }

  /**
   * Writes the header of {@code file} before renaming it, so that no segment lacks a header. Closes
   * the file if that fails.
   */
  private Segment activate(Preallocated file, SegmentHeader header) throws IOException {
    headerRecord.clear();
    header.encode(headerRecord);
    ByteBuffer bytes = headerRecord.seal(RecordBuffer.Type.SEGMENT_HEADER, nextRecordNumber);
    long end = bytes.remaining();
    Path path = Segment.pathOf(settings.directory(), header.segment());
    try {
      file.file().write(bytes, 0);
      file.file().force();
      disk.rename(file.path(), path);
    } catch (IOException e) {
      file.file().close();
      throw e;
    }
    nextRecordNumber++;
    Segment segment = new Segment(path, header, file.capacity(), end);
    state.add(segment);
    return segment;
  }

  private Preallocated preallocate(String name, long capacity, boolean withZeros)
      throws IOException {
    Path path = settings.directory().resolve(name + TEMPORARY_SUFFIX);
    JournalDisk.DiskFile file = disk.create(path);
    if (withZeros) {
      Segment.fillOrDelete(disk, path, file, 0, capacity);
    }
    return new Preallocated(path, file, capacity);
  }

  private void deleteUnneeded() {
    List<Segment> unneeded = state.removeUnneeded();
    if (!unneeded.isEmpty()) {
      inBackground(() -> unneeded.forEach(this::deleteFile));
    }
  }

  private void deleteFile(Segment segment) {
    try {
      disk.delete(segment.path());
    } catch (IOException e) {
      leftovers.add(segment.path());
      LOG.atWarn()
          .addKeyValue("path", segment.path())
          .addKeyValue("error", e.toString())
          .log("cannot delete a segment");
    }
  }

  private boolean isDeletedNow(Path leftover) {
    try {
      disk.delete(leftover);
      return true;
    } catch (IOException notYet) {
      return false;
    }
  }

  private void writeSyncedOffset() {
    List<Segment> segments = state.segments();
    Segment last = segments.get(segments.size() - 1);
    try {
      new SyncedOffset(last.number(), last.end()).write(disk, settings.directory());
    } catch (IOException e) {
      LOG.atWarn()
          .addKeyValue("path", settings.directory())
          .addKeyValue("error", e.toString())
          .log("cannot save the synced offset");
    }
  }

  private void inBackground(Runnable task) {
    try {
      background.execute(task);
    } catch (RejectedExecutionException e) {
      Check.that(isClosed(), "background executor of the journal has stopped");
    }
  }

  private boolean isClosed() {
    synchronized (writing) {
      return closed;
    }
  }
}
