package io.quorate.simulator.member;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.base.Bytes;
import io.quorate.core.auth.AuthChange;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.WriteLimits;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.CommandCodec;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.node.integrity.Rebuild;
import io.quorate.node.store.InitialStore;
import io.quorate.platform.files.FileTrees;
import io.quorate.platform.files.Volume;
import io.quorate.simulator.SimFault;
import io.quorate.simulator.VirtualTime;
import io.quorate.simulator.World;
import io.quorate.simulator.check.RightsModel;
import io.quorate.storage.journal.CorruptJournalException;
import io.quorate.storage.journal.SimJournal;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.Tampering;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The disk of a member: its log is on a simulated device, and its store in real files. */
public final class SimDisk implements AutoCloseable {
  private static final long LATENCY_MIN = 50 * VirtualTime.MICROS;
  private static final int SLOW_FACTOR = 500;

  /** A file system in memory, where a sync costs no real time. */
  private static final Path MEMORY = Path.of("/dev/shm");

  /** How much space is free. */
  public enum Room {
    AMPLE(1L << 30),
    /** Less than the reserve. */
    SHORT(1L << 20),
    /** Writes of the log fail. */
    FULL(0);

    private final Volume volume;

    Room(long freeBytes) {
      volume = new Volume(1L << 30, freeBytes);
    }
  }

  public final SimJournal journal;
  public boolean isSlow;

  /** Whether no write ends. */
  public boolean isHung;

  /** Whether the store was damaged, and has not entered quarantine since. */
  public boolean isDamaged;

  public final Path store;

  /** Has a copy of the log only for a start that must read it without the plugin. */
  public final Path exportedLog;

  private final World world;
  private final Path dir;
  private Room room = Room.AMPLE;
  private long sizeBytes;

  SimDisk(World world) {
    this.world = world;
    journal = new SimJournal(world.random());
    Path parent = Files.isWritable(MEMORY) ? MEMORY : Path.of(System.getProperty("java.io.tmpdir"));
    dir = assertDoesNotThrow(() -> Files.createTempDirectory(parent, "quorate-sim-"));
    store = assertDoesNotThrow(() -> Files.createDirectory(dir.resolve("store")));
    exportedLog = dir.resolve("journal");
  }

  /** Bootstraps the store with the users and roles of the {@link RightsModel}. */
  void bootstrapWithUsers(List<ClusterMember> members) {
    try (LmdbStore disk = assertDoesNotThrow(() -> new LmdbStore(store, InitialStore.MAP_BYTES))) {
      InitialStore.bootstrap(disk, members);
      try (DiskView view = disk.openView()) {
        StateMachine machine = new StateMachine(disk.meta(), view, 0, 1, WriteLimits.DEFAULT);
        machine.beginBatch(view);
        for (AuthChange change : RightsModel.SETUP) {
          Bytes entry = CommandCodec.encode(0, new StateMachineCommand.ChangeAuth(change));
          machine.apply(machine.appliedIndex() + 1, 1, CommandCodec.decode(entry), null);
        }
        machine.endBatch();
        disk.writeCheckpoint(machine.switchMemtable(), disk.meta());
      }
    }
  }

  /** A snapshot of the volume, which may be in use. */
  public SimDisk copy() {
    SimDisk copy = new SimDisk(world);
    copy.journal.copyFrom(journal);
    try (Stream<Path> files = assertDoesNotThrow(() -> Files.walk(store))) {
      files
          .skip(1)
          .forEach(file ->
              assertDoesNotThrow(
                  () -> Files.copy(file, copy.store.resolve(store.relativize(file)))));
    }
    return copy;
  }

  public void setRoom(Room now) {
    room = now;
    journal.setFull(now == Room.FULL);
  }

  public boolean isFull() {
    return room == Room.FULL;
  }

  /** Makes this a volume of {@code bytes} that the files of the store fill; 0 ends that. */
  public void setSize(long bytes) {
    sizeBytes = bytes;
  }

  public Volume volume() {
    if (sizeBytes == 0) {
      return room.volume;
    }
    try (Stream<Path> files = assertDoesNotThrow(() -> Files.walk(store))) {
      long used = files.filter(Files::isRegularFile).mapToLong(it -> it.toFile().length()).sum();
      return new Volume(sizeBytes, Math.max(0, sizeBytes - used - Tampering.replacedBytes(store)));
    }
  }

  /** The duration of the next write. */
  long writeNanos() {
    long nanos =
        LATENCY_MIN + world.random().nextInt(world.swarm().diskMicros()) * VirtualTime.MICROS;
    if (isFull()) {
      world.stats().count(SimFault.FULL_DISK);
    }
    if (isSlow) {
      world.stats().count(SimFault.SLOW_DISK);
    }
    return isSlow ? nanos * SLOW_FACTOR : nanos;
  }

  // --- while the process is down ---

  /** Flips a bit of the log, and checks that opening it detects the corruption. */
  public void corruptLog() {
    setRoom(Room.AMPLE);
    String bit = assertDoesNotThrow(journal::corrupt);
    assertThrows(CorruptJournalException.class, journal::open, bit);
  }

  /** Breaks the checksum of the first row of {@code revision}. */
  public void damageRow(long revision) {
    isDamaged = true;
    Tampering.damageRevision(store, Revision.firstOf(revision));
  }

  /** Damages the store so that it cannot be opened. */
  public void destroyStore() {
    isDamaged = true;
    assertDoesNotThrow(() -> Tampering.flipMagic(store));
    exportLog();
  }

  /** Copies the log to {@link #exportedLog}. */
  public void exportLog() {
    assertDoesNotThrow(() -> FileTrees.delete(exportedLog));
    assertDoesNotThrow(() -> journal.export(Files.createDirectory(exportedLog)));
  }

  /** Lets the next start rebuild the derived tables, which must change nothing. */
  public void requestRebuild() {
    assertDoesNotThrow(() -> Rebuild.request(store));
  }

  @Override
  public void close() {
    assertDoesNotThrow(() -> FileTrees.delete(dir));
  }
}
