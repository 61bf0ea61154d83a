package io.quorate.storage.journal;

import io.quorate.base.SeededRandom;
import io.quorate.testkit.ThreadlessExecutor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The journal of a simulated member: the real journal on a device in memory. Its background tasks
 * run at once.
 */
public final class SimJournal {
  /** Small segments, so that a run fills and deletes many of them. */
  private static final JournalSettings SETTINGS =
      new JournalSettings(Path.of("journal"), 16 << 10, 2 << 10, 32 << 20, 512, 400);

  private static final int STEPS_MAX = 4;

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
  final SimDevice device;

  /** A new journal, whose power losses follow from {@code random}. */
  public SimJournal(SeededRandom random) {
    this.random = random;
    this.device = new SimDevice(random);
  }

  /** Lets the journal plugin of {@code system} use this journal. */
  public void attachTo(org.apache.pekko.actor.ActorSystem system) {
    JournalRegistry.get(system).openWith((settings, disk) -> open());
  }

  /** Opens the journal, as a process does at its start. */
  public SegmentedLog open() throws IOException {
    return SegmentedLog.open(SETTINGS, device, new ThreadlessExecutor(Runnable::run));
  }

  /** Loses power during one of the next durable operations. */
  public void losePowerSoon() {
    // Most writes are one durable operation; a start or a new segment needs more.
    device.losePowerAfter(random.chance(700) ? 0 : random.nextInt(STEPS_MAX));
  }

  /** What {@link #losePowerSoon} has left of a write; null while there is power. */
  public @Nullable WriteOutcome powerLoss() {
    return device.writeOutcome();
  }

  /** Fails the next sync. What it was to write can be read until the power is lost. */
  public void failNextSync() {
    device.failSyncAfter(0);
  }

  public void setFull(boolean full) {
    device.setFull(full);
  }

  /** The process has ended, and with {@code losesPower} the page cache is lost, too. */
  public void ended(boolean losesPower) {
    if (losesPower) {
      device.losePower();
    }
    device.restart();
  }

  /** Makes this new journal a copy of {@code other}. */
  public void copyFrom(SimJournal other) {
    device.copyFrom(other.device);
  }

  /** Copies the files to {@code directory}, for code that reads them without the plugin. */
  public void export(Path directory) throws IOException {
    device.export(directory);
  }

  /** Flips a bit of the journal, often near its end. Returns which bit it was. */
  public String corrupt() throws IOException {
    List<Segment> segments = open().state().segments();
    Segment last = segments.get(segments.size() - 1);
    Segment hit = random.chance(500) ? last : segments.get(random.nextInt(segments.size()));
    long from = random.chance(500) ? Math.max(0, hit.end() - TAIL_BYTES) : 0;
    long bit = from * Byte.SIZE + random.nextInt((int) (hit.end() - from) * Byte.SIZE);
    device.flip(hit.path(), bit);
    if (bit % 2 == 0) {
      // The synced offset is often at the very end, and would then reveal any damage by itself.
      device.delete(SyncedOffset.pathIn(SETTINGS.directory()));
    }
    return "bit " + bit + " of " + hit.path() + ", which ends at " + hit.end();
  }
}
