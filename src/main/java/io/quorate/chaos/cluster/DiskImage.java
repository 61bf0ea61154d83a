package io.quorate.chaos.cluster;

import io.quorate.platform.process.HostCommand;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * An ext4 file system in a sparse file, mounted through a loop device. The kernel frees the device
 * when the file system is unmounted. Needs Linux, the right to mount, e2fsprogs, util-linux and
 * Perl.
 */
final class DiskImage {
  private static final Duration PROGRAM_WITHIN = Duration.ofSeconds(60);
  private static final int UNMOUNT_TRIES_MAX = 100;
  private static final long UNMOUNT_PAUSE_MILLIS = 100;
  private static final long MEBIBYTE = 1 << 20;
  private static final Path MOUNTS = Path.of("/proc/self/mountinfo");

  /** The bit of CAP_SYS_ADMIN in capability sets; see capability.h. */
  private static final int ADMIN_BIT = 21;

  /** The column of the mount point in {@code /proc/self/mountinfo}. */
  private static final int MOUNT_COLUMN = 4;

  private static final List<String> PROGRAMS =
      List.of("mkfs.ext4", "mount", "umount", "fsfreeze", "timeout", "perl");

  /**
   * Calls FS_IOC_SHUTDOWN on each folder, without flushing the journal. The constants are those of
   * x86-64 and arm64. The JDK has no ioctl.
   */
  private static final String SHUTDOWN_PERL =
      """
      for (@ARGV) {
        open(my $folder, '<', $_) or die "$_: $!";
        my $flags = pack('L', 2);
        ioctl($folder, 0x8004587d, $flags) or die "$_: $!";
      }
      """;

  /**
   * Sets the size of a loop device, in bytes; 0 restores that of its image. The calls are
   * LOOP_GET_STATUS64 and LOOP_SET_STATUS64 with lo_sizelimit.
   */
  private static final String RESIZE_PERL =
      """
      my ($device, $bytes) = @ARGV;
      open(my $loop, '+<', $device) or die "$device: $!";
      my $status = "\\0" x 232;
      ioctl($loop, 0x4c05, $status) or die "$device: $!";
      substr($status, 32, 8) = pack('Q', $bytes);
      ioctl($loop, 0x4c04, $status) or die "$device: $!";
      """;

  private final Path file;
  private final Path folder;
  // The end of what the empty file system uses, in bytes; the data of files comes later.
  private long metadataEnd;

  private DiskImage(Path file, Path folder) {
    this.file = file;
    this.folder = folder;
  }

  /** Returns why images cannot be mounted here, in one line, or empty if they can. */
  static Optional<String> missingHere() {
    if (!mayMount()) {
      return Optional.of("mounting an image needs Linux and root with CAP_SYS_ADMIN");
    }
    if (!Files.exists(Path.of("/dev/loop-control"))) {
      return Optional.of("there are no loop devices: /dev/loop-control is missing");
    }
    Optional<String> program =
        PROGRAMS.stream().filter(p -> HostCommand.find(p).isEmpty()).findFirst();
    if (program.isPresent()) {
      return Optional.of("mounting an image needs " + program.get() + ", which is not installed");
    }
    return Optional.empty();
  }

  private static boolean mayMount() {
    try {
      return mayMount(Files.readString(Path.of("/proc/self/status")));
    } catch (IOException notLinux) {
      return false;
    }
  }

  /** Returns whether a process with this {@code /proc/PID/status} may mount. */
  static boolean mayMount(String status) {
    String label = "CapEff:";
    return status
        .lines()
        .filter(line -> line.startsWith(label))
        .map(line -> Long.parseUnsignedLong(line.substring(label.length()).strip(), 16))
        .anyMatch(capabilities -> ((capabilities >>> ADMIN_BIT) & 1) == 1);
  }

  static DiskImage create(Path file, Path folder, int mebibytes) throws IOException {
    try (RandomAccessFile image = new RandomAccessFile(file.toFile(), "rw")) {
      image.setLength(mebibytes * MEBIBYTE);
    }
    Files.createDirectories(folder);
    // No blocks are reserved for root, so that the disk is full for root too. All metadata is at
    // the beginning, with no copies elsewhere, so that it survives failWrites.
    HostCommand.run(
        PROGRAM_WITHIN,
        List.of(
            "mkfs.ext4",
            "-q",
            "-F",
            "-m",
            "0",
            "-O",
            "sparse_super2,^resize_inode",
            "-E",
            "packed_meta_blocks=1,num_backup_sb=0",
            file.toString()));
    DiskImage made = new DiskImage(file, folder);
    made.mount();
    made.metadataEnd = Files.size(file) - folder.toFile().getFreeSpace();
    return made;
  }

  /**
   * Ends the device before the data of files. A sync of a file then fails with an I/O error, while
   * the page cache keeps what was written, as with a defective sector. The file system continues,
   * since its journal is still there.
   */
  void failWrites() throws IOException {
    resize(metadataEnd);
  }

  /** Ends {@link #failWrites}. */
  void repair() throws IOException {
    resize(0);
  }

  private void resize(long bytes) throws IOException {
    String device = Files.getFileStore(folder).name();
    HostCommand.run(PROGRAM_WITHIN, List.of("perl", "-e", RESIZE_PERL, device, "" + bytes));
  }

  void mount() throws IOException {
    HostCommand.run(
        PROGRAM_WITHIN,
        List.of("mount", "-t", "ext4", "-o", "loop", file.toString(), folder.toString()));
  }

  void unmount() throws IOException {
    // Something else may have unmounted it already.
    if (mounts(Files.readString(MOUNTS), folder.toRealPath()).contains(folder.toRealPath())) {
      unmount(folder);
      // Also detaches the copies in other mount namespaces, which would keep the file system alive.
      Files.delete(folder);
      Files.createDirectory(folder);
    }
  }

  /** Unmounts the folder. Retries while an exiting process still has a file open. */
  private static void unmount(Path folder) throws IOException {
    for (int left = UNMOUNT_TRIES_MAX; ; left--) {
      try {
        HostCommand.run(PROGRAM_WITHIN, List.of("umount", folder.toString()));
        return;
      } catch (IOException busy) {
        if (left == 0) {
          throw busy;
        }
        Processes.sleep(UNMOUNT_PAUSE_MILLIS);
      }
    }
  }

  static void shutdown(List<DiskImage> images) throws IOException {
    List<String> line = new ArrayList<>(List.of("perl", "-e", SHUTDOWN_PERL));
    images.forEach(image -> line.add(image.folder.toString()));
    HostCommand.run(PROGRAM_WITHIN, line);
  }

  /**
   * Unmounts the file systems that a killed harness has left below a folder, and returns their
   * paths.
   */
  static List<Path> unmountLeftovers(Path folder) throws IOException {
    if (!Files.exists(MOUNTS) || !Files.exists(folder)) {
      return List.of();
    }
    List<Path> left = mounts(Files.readString(MOUNTS), folder.toRealPath());
    for (Path each : left) {
      unmount(each);
    }
    return left;
  }

  /**
   * Returns the mount points in {@code folder} and below, deepest first. Mountinfo has octal
   * escapes.
   */
  static List<Path> mounts(String mountInfo, Path folder) {
    return mountInfo
        .lines()
        .map(line -> Path.of(line.split(" ", MOUNT_COLUMN + 2)[MOUNT_COLUMN].translateEscapes()))
        .filter(place -> place.startsWith(folder))
        .sorted(Comparator.comparingInt(Path::getNameCount).reversed())
        .toList();
  }
}
