package io.quorate.storage.journal;

import io.quorate.base.SeededRandom;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A device in memory with a page cache. If it loses power, it keeps any of the sectors that were
 * written without fsync. If an fsync fails, it may lack some sectors, but the page cache still has
 * them and takes them for written: they are read until the power is lost, and no later fsync writes
 * them. If they were to grow the file, no later write reaches them either, as on ext4. Renames,
 * deletions and truncations are durable at once.
 */
final class SimDevice implements JournalDisk {
  /** The unit that a device writes atomically, in bytes. */
  private static final int SECTOR_BYTES = TornWriteCheck.SECTOR_BYTES;

  private static final int NEVER = -1;

  /**
   * Ends everything that runs on the device; an {@link Error}, so that the journal does not handle
   * it as a failed write.
   */
  static final class PowerLoss extends Error {
    private static final long serialVersionUID = 1L;

    PowerLoss() {
      super("power is lost", null, false, false);
    }
  }

  private final SeededRandom random;
  private final TreeMap<Path, File> files = new TreeMap<>();
  private int stepsLeft = NEVER;
  private int syncsLeft = NEVER;
  private int keptSectors;
  private int lostSectors;
  private boolean hasLostPower;
  private boolean isFull;
  boolean failsTruncation;

  SimDevice(SeededRandom random) {
    this.random = random;
  }

  /** Loses power at the next durable operation but {@code steps}. */
  void losePowerAfter(int steps) {
    stepsLeft = steps;
    keptSectors = 0;
    lostSectors = 0;
  }

  /** Restores the power, and cancels its loss and the failure of an fsync. */
  void restart() {
    stepsLeft = NEVER;
    syncsLeft = NEVER;
    hasLostPower = false;
  }

  /** Lets all writes fail for lack of space, or succeed again. */
  void setFull(boolean full) {
    isFull = full;
  }

  /** Loses power while nothing is written. */
  void losePower() {
    files.forEach((path, file) -> file.losePower(random, path.toString().endsWith(Segment.SUFFIX)));
  }

  /** Lets an fsync fail after {@code syncs} others. */
  void failSyncAfter(int syncs) {
    syncsLeft = syncs;
  }

  /** What the last loss of power left of the writes to segments; null if it has power. */
  SimJournal.@Nullable WriteOutcome writeOutcome() {
    if (!hasLostPower) {
      return null;
    }
    if (lostSectors == 0) {
      return SimJournal.WriteOutcome.WHOLE;
    }
    return keptSectors == 0 ? SimJournal.WriteOutcome.NOTHING : SimJournal.WriteOutcome.TORN;
  }

  /** Copies all files to {@code directory}. */
  void export(Path directory) throws IOException {
    for (var file : files.entrySet()) {
      Files.write(directory.resolve(file.getKey().getFileName()), file.getValue().now);
    }
  }

  /** Copies the files of {@code other}, durably. */
  void copyFrom(SimDevice other) {
    other.files.forEach((path, file) -> {
      File copy = new File();
      copy.now = file.now.clone();
      copy.durable = file.now.clone();
      files.put(path, copy);
    });
  }

  /** Changes the bit {@code bit} of {@code path}, durably. */
  void flip(Path path, long bit) throws IOException {
    File file = existing(path);
    byte mask = (byte) (1 << (bit % Byte.SIZE));
    file.now[(int) (bit / Byte.SIZE)] ^= mask;
    file.durable[(int) (bit / Byte.SIZE)] ^= mask;
  }

  private void step() {
    if (stepsLeft == NEVER) {
      return;
    }
    if (stepsLeft > 0) {
      stepsLeft--;
      return;
    }
    losePower();
    hasLostPower = true;
    throw new PowerLoss();
  }

  private File existing(Path path) throws NoSuchFileException {
    File file = files.get(path);
    if (file == null) {
      throw new NoSuchFileException(path.toString());
    }
    return file;
  }

  @Override
  public void createDirectories(Path directory) {
    // This device has no directories.
  }

  @Override
  public Closeable lock(Path directory) {
    return () -> {};
  }

  @Override
  public List<Path> list(Path directory, String suffix) {
    return files.keySet().stream().filter(path -> path.toString().endsWith(suffix)).toList();
  }

  @Override
  public DiskFile create(Path path) {
    File file = new File();
    files.put(path, file);
    return file;
  }

  @Override
  public DiskFile open(Path path) throws IOException {
    return existing(path);
  }

  @Override
  public DiskFile openReadOnly(Path path) throws IOException {
    return existing(path);
  }

  @Override
  public void force(Path directory) {
    step();
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    step();
    files.put(to, existing(from));
    files.remove(from);
  }

  @Override
  public void delete(Path path) {
    step();
    files.remove(path);
  }

  private final class File implements DiskFile {
    private final BitSet unforced = new BitSet();
    private final BitSet unreachable = new BitSet();
    private byte[] now = new byte[0];
    private byte[] durable = new byte[0];

    @Override
    public void write(ByteBuffer from, long offset) throws IOException {
      if (isFull) {
        throw new IOException("No space left on device");
      }
      int begin = (int) offset;
      int end = begin + from.remaining();
      if (end > now.length) {
        now = Arrays.copyOf(now, end);
      }
      from.get(now, begin, end - begin);
      unforced.set(begin / SECTOR_BYTES, (end - 1) / SECTOR_BYTES + 1);
    }

    @Override
    public int read(ByteBuffer to, long offset) {
      int bytes = (int) Math.min(to.remaining(), now.length - offset);
      if (bytes <= 0) {
        return -1;
      }
      to.put(now, (int) offset, bytes);
      return bytes;
    }

    @Override
    public void force() throws IOException {
      step();
      if (syncsLeft == 0) {
        syncsLeft = NEVER;
        int firstNew = (durable.length + SECTOR_BYTES - 1) / SECTOR_BYTES;
        keepSome(random);
        unreachable.set(firstNew, (now.length + SECTOR_BYTES - 1) / SECTOR_BYTES);
        throw new IOException("Input/output error");
      }
      syncsLeft = syncsLeft == NEVER ? NEVER : syncsLeft - 1;
      keep(unforced);
      unforced.clear();
    }

    @Override
    public void truncate(long bytes) throws IOException {
      step();
      if (failsTruncation) {
        throw new IOException("Input/output error");
      }
      unreachable.clear((int) (bytes + SECTOR_BYTES - 1) / SECTOR_BYTES, Integer.MAX_VALUE);
      now = Arrays.copyOf(now, (int) bytes);
      durable = Arrays.copyOf(durable, (int) bytes);
      unforced.clear((int) (bytes + SECTOR_BYTES - 1) / SECTOR_BYTES, Integer.MAX_VALUE);
    }

    @Override
    public long size() {
      return now.length;
    }

    @Override
    public void close() {
      // There is nothing to release.
    }

    /** Copies what was written to {@code sectors} to the device. */
    private void keep(BitSet sectors) {
      if (durable.length != now.length) {
        durable = Arrays.copyOf(durable, now.length);
      }
      sectors.andNot(unreachable);
      for (int i = sectors.nextSetBit(0); i >= 0; i = sectors.nextSetBit(i + 1)) {
        int from = i * SECTOR_BYTES;
        System.arraycopy(now, from, durable, from, Math.min(SECTOR_BYTES, now.length - from));
      }
    }

    void losePower(SeededRandom random, boolean counts) {
      int unsynced = unforced.cardinality();
      int kept = keepSome(random);
      if (counts) {
        keptSectors += kept;
        lostSectors += unsynced - kept;
      }
      now = durable.clone();
      unreachable.clear();
    }

    /** Copies some of the sectors that were not forced to the device; returns how many. */
    private int keepSome(SeededRandom random) {
      int perMille = 100 + random.nextInt(800);
      BitSet kept = new BitSet();
      unforced.stream().filter(sector -> random.chance(perMille)).forEach(kept::set);
      keep(kept);
      unforced.clear();
      return kept.cardinality();
    }
  }
}
