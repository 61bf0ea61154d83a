package io.quorate.platform.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.net.peer.LogCapture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskSpaceTest {
  private static final long MIB = 1 << 20;
  private static final Path LOG = Path.of("log");

  private volatile Volume ofLog = Volume.UNKNOWN;

  /** Of a volume of 400 bytes, whose reserve is 100. */
  private volatile long free = 400;

  private long nanos;
  private final DiskSpace space =
      new DiskSpace(
          LOG,
          Path.of("store"),
          dir -> dir.equals(LOG) ? ofLog : new Volume(400, free),
          () -> nanos);

  private boolean isShortAt(long freeBytes) {
    free = freeBytes;
    space.measure(0);
    return space.isShort();
  }

  @Test
  void findsDirectoriesThatAreCreatedLater(@TempDir Path dir) throws IOException {
    Path journal = dir.resolve("journal");
    assertThat(Volume.of(journal)).isEqualTo(Volume.UNKNOWN);
    Files.createDirectory(journal);
    assertThat(Volume.of(journal).freeBytes())
        .isBetween(1L, Files.getFileStore(dir).getTotalSpace());
  }

  @Test
  void theReserveSuitsTheVolume() {
    assertThat(new Volume(200 * MIB, 0).reserveBytes()).isEqualTo(50 * MIB);
    assertThat(new Volume(100_000 * MIB, 0).reserveBytes()).isEqualTo(224 * MIB);
  }

  @Test
  void eachVolumeHasAReserveOfItsOwn() {
    assertThat(isShortAt(100)).isFalse();
    ofLog = new Volume(4_000, 999);
    assertThat(isShortAt(100)).isTrue();
    assertThat(space.tightest()).isEqualTo(ofLog);
  }

  @Test
  void rowsInMemoryCountAsUsed() {
    space.measure(301);
    assertThat(space.isShort()).isTrue();
  }

  @Test
  void aCopyMustLeaveHalfOfTheReserve() {
    free = 200;
    assertThatThrownBy(() -> space.admitCopy(151))
        .hasMessage(
            "store: no space left on device: a copy of the store needs 201"
                + " free bytes, but there are 200");
    Runnable step = space.admitCopy(150);
    free = 50;
    step.run();
    free = 49;
    assertThatThrownBy(step::run).hasMessage("store: no space left on device");
  }

  @Test
  void aCopyDoesNotMakeItsMemberShort() {
    free = 190;
    space.admitCopy(140).run();
    assertThat(isShortAt(49)).isFalse();
    nanos += DiskSpace.LOAN_MAX.toNanos();
    assertThat(isShortAt(49)).isTrue();
  }

  @Test
  void aCopyHidesNoDiskThatRunsFull() {
    free = 190;
    space.admitCopy(140).run();
    assertThat(isShortAt(24)).isTrue();
  }

  @Test
  void aMemberThatIsShortMayShrinkItsStoreAndStaysShortMeanwhile() {
    assertThat(isShortAt(40)).isTrue();
    space.admitCopy(20).run();
    assertThat(isShortAt(40)).isTrue();
  }

  @Test
  void aRefusedSnapshotIsForgottenUnlessItIsOfferedAgain() {
    space.snapshotRefused(true);
    assertThat(space.hasRoom()).isFalse();
    nanos += DiskSpace.REFUSAL_MAX.toNanos();
    assertThat(space.hasRoom()).isTrue();
  }

  private FutureTask<String> startWriteOnFullDisk() {
    free = 0;
    DiskSpace.Write<String, IOException> write =
        () -> {
          if (free == 0) {
            throw new IOException("No space left on device");
          }
          return "written";
        };
    FutureTask<String> task = new FutureTask<>(() -> space.whenRoom(write));
    new Thread(task).start();
    await().until(space::isWriteWaiting);
    return task;
  }

  @Test
  void aWriteWaitsForRoom() {
    FutureTask<String> write = startWriteOnFullDisk();
    free = 1;
    assertThat(write).succeedsWithin(WaitLimit.MAX).isEqualTo("written");
    assertThat(space.isFull()).isFalse();
  }

  @Test
  void aStopEndsTheWait() {
    FutureTask<String> write = startWriteOnFullDisk();
    space.stopWaiting();
    assertThat(write)
        .failsWithin(WaitLimit.MAX)
        .withThrowableThat()
        .withMessageContaining("No space left");
  }

  @Test
  void repeatsNoWriteAfterAnotherError() {
    AtomicInteger attempts = new AtomicInteger();
    DiskSpace.Write<String, IOException> write =
        () -> {
          if (attempts.incrementAndGet() == 1) {
            throw new IOException("Input/output error");
          }
          return "written";
        };
    assertThatThrownBy(() -> space.whenRoom(write)).hasMessage("Input/output error");
  }

  private AtomicLong expendable(long bytes) {
    AtomicLong left = new AtomicLong(bytes);
    space.yieldFirst(
        new DiskSpace.Expendable() {
          @Override
          public long bytes() {
            return left.get();
          }

          @Override
          public void shrinkTo(long bytesMax) {
            left.set(Math.max(0, bytesMax));
            free = 100 + bytes - left.get();
          }
        });
    free = 100;
    return left;
  }

  @Test
  void aCopyThatCannotFitCostsNoHistory() {
    AtomicLong history = expendable(100);
    assertThatThrownBy(() -> space.admitCopy(151)).isInstanceOf(DiskFullException.class);
    assertThat(history).hasValue(100);
    space.admitCopy(150).run();
    assertThat(history).hasValue(0);
  }

  @Test
  void warnsOnceOfTheHistoryThatItDeletes() {
    AtomicLong history = expendable(80);
    try (LogCapture log = LogCapture.of(DiskSpace.class.getName())) {
      space.measure(0);
      space.measure(0);
      assertThat(history).hasValue(30);
      assertThat(log.withValues())
          .containsExactly("deleted undo history to free disk space: 50: 30");
    }
  }

  @Test
  void freePagesOfTheStoreStandForHalfOfTheReserve() {
    space.countFreePages(() -> 200);
    assertThat(isShortAt(50)).isFalse();
    assertThat(isShortAt(49)).isTrue();
  }

  @Test
  void theBudgetOfReadersLeavesRoomForACopyWhateverTheyHaveTaken() {
    for (long taken : new long[] {0, 30, 60}) {
      free = 360 - taken;
      space.countFreePages(() -> taken);
      assertThat(space.readerBytesMax(100, 0)).isEqualTo(60);
      assertThat(space.readerBytesMax(300, 0)).as("the least").isEqualTo(25);
      assertThat(space.readerBytesMax(320, 0)).as("no copy fits").isEqualTo(80);
      space.countFreePages(() -> 0);
      assertThat(space.readerBytesMax(100, taken)).as("in replaced files").isEqualTo(60);
    }
  }
}
