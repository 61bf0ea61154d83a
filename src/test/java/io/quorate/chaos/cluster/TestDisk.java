package io.quorate.chaos.cluster;

import io.quorate.testkit.Programs;
import java.io.IOException;
import java.nio.file.Path;

/** Disks for tests with the kernel of this machine. */
final class TestDisk {
  private static final int MEBIBYTES = 64;

  private TestDisk() {}

  /** A disk in {@code folder}; without the right to mount one, the test is skipped. */
  static FaultyDisk mount(Path folder) throws IOException {
    FaultyDisk.missingHere().ifPresent(why -> Programs.missing("mounts", why));
    return FaultyDisk.image(folder.resolve("disk.img"), folder.resolve("disk"), MEBIBYTES);
  }
}
