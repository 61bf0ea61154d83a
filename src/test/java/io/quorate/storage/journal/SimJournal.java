package io.quorate.storage.journal;

import io.quorate.base.SeededRandom;
import io.quorate.core.raft.LogEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The journal of a simulated member: the real journal on a device in memory. Its background tasks
 * run at once.
 */
public final class SimJournal {
  /** Small segments, so that a run fills and deletes many of them. */
  private static final JournalSettings SETTINGS =
      new JournalSettings(Path.of("journal"), 16 << 10, 2 << 10, 1 << 20, 512);

  private static final String ID = LogEvent.PERSISTENCE_ID;
  private static final int STEPS_MAX = 4;

  /** Most starts sync the names and the last record; some remove something before. */
  private static final int START_STEPS_MAX = 3;

  private static final int TAIL_BYTES = 600;

  /** What a loss of power in the middle of a write leaves of it. */
  public enum WriteOutcome {
    /** All of it. */
    WHOLE,
    /** A part, which is removed when the journal is opened. */
    TORN,
    /** Nothing. */
    NOTHING
  }

  private final SeededRandom random;
  private final SimDevice device;
  private @Nullable SegmentedLog log;

  /** A new journal, whose power losses follow from {@code random}. */
  public SimJournal(SeededRandom random) {
    this(random, new SimDevice(random));
  }

  private SimJournal(SeededRandom random, SimDevice device) {
    this.random = random;
    this.device = device;
  }

  /** Opens the journal, as a process does at its start. */
  public void open() throws CorruptJournalException {
    try {
      log = SegmentedLog.open(SETTINGS, device, new DirectExecutor());
    } catch (CorruptJournalException e) {
      throw e;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Loses power while the journal is opened, if that writes something. Returns whether it did. */
  public boolean losePowerAtStart() throws CorruptJournalException {
    device.losePowerAfter(random.nextInt(START_STEPS_MAX));
    try {
      open();
      return false;
    } catch (SimDevice.PowerLoss e) {
      return true;
    } finally {
      device.keepPower();
      close();
    }
  }

  /** Ends the process; everything written remains. */
  public void close() {
    log = null;
  }

  private SegmentedLog opened() {
    if (log == null) {
      throw new IllegalStateException("the journal is not open");
    }
    return log;
  }

  /** The log that a starting member recovers. */
  public LogContent content(long appliedIndex, long tailBytesMax) {
    try {
      return JournalFixture.recover(opened(), appliedIndex, tailBytesMax);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** All entries, even if the journal is not open; none if it cannot be opened. Changes nothing. */
  public List<LogEntry> entries() {
    if (log != null) {
      return content(0, Long.MAX_VALUE).entries();
    }
    SimJournal copy = new SimJournal(random, device.copy());
    try {
      copy.open();
      return copy.content(0, Long.MAX_VALUE).entries();
    } catch (CorruptJournalException e) {
      return List.of();
    }
  }

  /** A reader of older entries. */
  public LogReader reader() {
    return new LogReader(opened());
  }

  /** Writes {@code events}, each as one record. */
  public void append(List<LogEvent> events) {
    try {
      for (LogEvent event : events) {
        JournalFixture.write(opened(), event);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Loses power while {@code events} are written. The journal must then be opened again. */
  public WriteOutcome losePowerDuring(List<LogEvent> events) {
    // Most writes are one durable operation; a new segment needs more.
    device.losePowerAfter(random.chance(800) ? 0 : random.nextInt(STEPS_MAX));
    try {
      append(events);
      return WriteOutcome.WHOLE;
    } catch (SimDevice.PowerLoss e) {
      return device.writeOutcome();
    } finally {
      device.keepPower();
      close();
    }
  }

  /**
   * Fails to sync {@code events}, and closes the journal, as a process does that ends for this
   * reason. What it wrote can be read until {@link #losePower}. Returns whether a sync failed.
   */
  public boolean failSyncOf(List<LogEvent> events) {
    device.failSyncAfter(random.nextInt(events.size()));
    try {
      append(events);
    } catch (UncheckedIOException e) {
      // The process ends.
    }
    close();
    return device.hasFailedSync();
  }

  /** Loses power while the journal is closed. */
  public void losePower() {
    device.losePower();
  }

  /** Compacts the log after a checkpoint at {@code index}, as {@code JournalActor} does. */
  public void compactTo(long index) {
    SegmentedLog open = opened();
    open.saveSyncedOffset();
    long sequenceNr = open.deletableTo(ID, index);
    try {
      if (sequenceNr > open.state().deletedTo(ID)) {
        open.deleteTo(ID, sequenceNr);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Flips a bit of the journal, often near its end, and closes it. Returns which bit it was. */
  public String corrupt() {
    List<Segment> segments = opened().state().segments();
    Segment last = segments.get(segments.size() - 1);
    Segment hit = random.chance(500) ? last : segments.get(random.nextInt(segments.size()));
    long from = random.chance(500) ? Math.max(0, hit.end() - TAIL_BYTES) : 0;
    long bit = from * Byte.SIZE + random.nextInt((int) (hit.end() - from) * Byte.SIZE);
    close();
    try {
      device.flip(hit.path(), bit);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return "bit " + bit + " of " + hit.path() + ", which ends at " + hit.end();
  }

  /** Runs every task at once, on the calling thread. */
  private static final class DirectExecutor extends AbstractExecutorService {
    private boolean over;

    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public void shutdown() {
      over = true;
    }

    @Override
    public List<Runnable> shutdownNow() {
      over = true;
      return List.of();
    }

    @Override
    public boolean isShutdown() {
      return over;
    }

    @Override
    public boolean isTerminated() {
      return over;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
      return true;
    }
  }
}
