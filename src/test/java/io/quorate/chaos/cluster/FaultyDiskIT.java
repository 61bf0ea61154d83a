package io.quorate.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.platform.process.HostCommand;
import io.quorate.testkit.Programs;
import io.quorate.testkit.SystemError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests disks with the kernel of this machine. Skipped without the right to mount. */
@Tag("chaos")
class FaultyDiskIT {
  private static final Duration LONG = Duration.ofSeconds(20);
  private static final long SYNC_SECONDS_MAX = 60;

  @TempDir Path folder;

  private FaultyDisk disk;

  @BeforeEach
  void mount() throws IOException {
    disk = TestDisk.mount(folder);
  }

  @AfterEach
  void unmount() throws IOException {
    if (disk != null) {
      disk.close();
      assertThat(DiskImage.mounts(Files.readString(Path.of("/proc/self/mountinfo")), folder))
          .isEmpty();
      assertThat(HostCommand.run(LONG, List.of("losetup", "-a"))).doesNotContain(folder.toString());
    }
  }

  private Path write(String name, boolean isSynced) throws IOException {
    Path file = disk.folder().resolve(name);
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.wrap(new byte[10_000]));
      if (isSynced) {
        channel.force(true);
      }
    }
    return file;
  }

  @Test
  void powerCutLosesOnlyUnsyncedData() throws IOException {
    Path synced = write("synced", true);
    Path unsynced = write("unsynced", false);
    assertThat(unsynced).hasSize(10_000);
    FaultyDisk.cutPower(List.of(disk));
    assertThatThrownBy(() -> write("late", true)).isInstanceOf(IOException.class);
    disk.restorePower();
    assertThat(synced).hasSize(10_000);
    assertThat(unsynced).doesNotExist();
    assertThat(write("after", true)).hasSize(10_000);
  }

  @Test
  void powerReturnsAlthoughAnotherNamespaceHasCopiedTheMount() throws Exception {
    Path synced = write("synced", true);
    Process other =
        new ProcessBuilder(
                Programs.require("unshare").toString(), "-rm", "sh", "-c", "echo; exec cat")
            .start();
    try {
      assertThat(other.getInputStream().read()).isEqualTo('\n');
      FaultyDisk.cutPower(List.of(disk));
      disk.restorePower();
      assertThat(synced).hasBinaryContent(new byte[10_000]);
    } finally {
      other.destroyForcibly().waitFor();
    }
  }

  @Test
  void whatADiskRefusesIsReadUntilItLosesPower() throws IOException {
    Path file = write("file", true);
    disk.failWrites();
    byte[] refused = new byte[10_000];
    Arrays.fill(refused, (byte) 1);
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.wrap(refused));
      assertThatThrownBy(() -> channel.force(true)).hasMessage(SystemError.EIO.text());
      disk.repair();
      channel.force(true);
    }
    assertThat(file).hasBinaryContent(refused);
    FaultyDisk.cutPower(List.of(disk));
    disk.restorePower();
    assertThat(file).hasBinaryContent(new byte[10_000]);
  }

  @Test
  void frozenDiskHoldsASyncUntilItIsThawed() throws Exception {
    disk.freeze(LONG);
    CompletableFuture<Path> sync = CompletableFuture.supplyAsync(this::writeSynced);
    assertThatThrownBy(() -> sync.get(300, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);
    assertThat(disk.thaw()).isEqualTo(1);
    assertThat(sync.get(SYNC_SECONDS_MAX, TimeUnit.SECONDS)).hasSize(10_000);
  }

  private Path writeSynced() {
    try {
      return write("held", true);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void frozenDiskThawsByItselfInTime() throws Exception {
    Duration most = Duration.ofMillis(500);
    long begin = System.nanoTime();
    disk.freeze(most);
    CompletableFuture<Path> sync = CompletableFuture.supplyAsync(this::writeSynced);
    sync.get(SYNC_SECONDS_MAX, TimeUnit.SECONDS);
    assertThat(System.nanoTime() - begin).isGreaterThanOrEqualTo(most.toNanos());
    assertThat(disk.thaw()).isEqualTo(1);
  }

  @Test
  void slowDiskStallsAgainAndAgain() throws Exception {
    disk.slow(Duration.ofMillis(50), Duration.ofMillis(10), 3);
    long deadline = System.nanoTime() + LONG.toNanos();
    do {
      write("slow", true);
    } while (disk.isStalling() && System.nanoTime() < deadline);
    assertThat(disk.thaw()).isEqualTo(3);
  }

  @Test
  void refusesTooLongStalls() {
    assertThatThrownBy(() -> disk.freeze(FaultyDisk.STALL_MAX.plusMillis(1)))
        .hasMessage("1 stalls of PT1M0.001S, all of them at most PT1M");
    assertThatThrownBy(() -> disk.slow(Duration.ofSeconds(30), Duration.ZERO, 3))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void fullDiskRefusesWritesUntilItIsDrained() throws IOException {
    long free = disk.freeBytes();
    assertThat(disk.fill()).isGreaterThan(free * 9 / 10);
    assertThat(disk.freeBytes()).isZero();
    assertThatThrownBy(() -> write("more", true)).hasMessageContaining(SystemError.ENOSPC.text());
    disk.drain();
    assertThat(disk.freeBytes()).isGreaterThan(free * 9 / 10);
    assertThat(write("more", true)).hasSize(10_000);
  }

  @Test
  void closeThawsAndUnmounts() throws IOException {
    disk.freeze(LONG);
    disk.close();
    assertThat(disk.folder()).isEmptyDirectory();
  }

  @Test
  void cleanUpUnmountsWhatWasLeft() throws IOException {
    assertThat(LocalCluster.cleanUpLeftovers(folder)).containsExactly("unmounted " + disk.folder());
    assertThat(disk.folder()).isEmptyDirectory();
    disk.close();
  }
}
