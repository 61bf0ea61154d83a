package io.quorate.tools.backup;

import io.quorate.base.HumanBytes;
import io.quorate.platform.files.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Checks the free space before work on a whole store begins. */
public final class SpaceCheck {
  /** A kubelet evicts pods if less than this part of its node's disk is free. */
  private static final double NODE_FREE_SHARE_MIN = 0.15;

  private SpaceCheck() {}

  /** The free space of {@code dir}. The temporary files of a pod are on the disk of its node. */
  static long freeBytes(Path dir) {
    boolean isOnNode =
        System.getenv("KUBERNETES_SERVICE_HOST") != null
            && dir.toAbsolutePath().startsWith(System.getProperty("java.io.tmpdir"));
    return freeBytes(Volume.of(existing(dir)), isOnNode);
  }

  static long freeBytes(Volume volume, boolean isOnNode) {
    long kept = isOnNode ? (long) (volume.totalBytes() * NODE_FREE_SHARE_MIN) : 0;
    return Math.max(0, volume.freeBytes() - kept);
  }

  /**
   * Checks that the volume of {@code dir}, which may not exist yet, has {@code bytes} free.
   *
   * @param what what needs them, for the message
   */
  public static void check(Path dir, long bytes, String what) throws BackupException {
    long free = freeBytes(dir);
    if (free < bytes) {
      throw new BackupException(
          "%s needs %s in %s, but only %s are free"
              .formatted(what, HumanBytes.of(bytes), dir, HumanBytes.of(free)));
    }
  }

  /** Checks that {@code dir} has room for so many {@code stores} with {@code point}. */
  public static void checkRestore(BackupFiles files, RestorePoint point, Path dir, int stores)
      throws IOException {
    check(dir, stores * storeBytes(files, point), "the restore");
  }

  /** About the size of the store at {@code point}: that of its base with all its changes. */
  public static long storeBytes(BackupFiles files, RestorePoint point) throws IOException {
    BackupPart base = point.chain().base();
    Map<String, Long> sizes = files.target().sizes(base.chainName());
    return sizes.getOrDefault(base.name(), 0L)
        + point.changes().stream()
            .filter(part -> part.revision() <= point.revision())
            .mapToLong(part -> sizes.getOrDefault(part.name(), 0L))
            .sum();
  }

  private static Path existing(Path dir) {
    Path path = dir.toAbsolutePath();
    Path parent = path.getParent();
    return parent == null || Files.exists(path) ? path : existing(parent);
  }
}
