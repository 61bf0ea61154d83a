package io.quorate.embedded.runtime;

import io.quorate.embedded.QuorateOptions;
import io.quorate.platform.files.FileTrees;
import io.quorate.platform.files.ProcessLock;
import io.quorate.platform.files.Volume;
import io.quorate.platform.log.FieldLogger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The folder with the data of a cluster: a given one, or one in memory that is deleted with the
 * cluster. If the JVM exits without closing the cluster, a shutdown hook deletes the folder in
 * memory. If the JVM was killed, the next start of an in-memory cluster on the same machine deletes
 * it.
 */
final class ClusterDir implements AutoCloseable {
  /** The name prefix of folders in memory; the id of their process follows. */
  static final String PREFIX = "quorate-embedded-";

  /** The JVM that owns a folder in memory holds a lock on this file. */
  private static final String LOCK = "lock";

  /**
   * The free space that a member in memory needs, in bytes; below 224 MiB it would refuse writes.
   */
  private static final long MEMBER_BYTES_MIN = 512L << 20;

  /** A younger folder without a lock may belong to a cluster that is just starting. */
  private static final Duration ABANDONED_AFTER = Duration.ofMinutes(1);

  private static final int REMOVE_TRIES_MAX = 40;
  private static final Duration REMOVE_PAUSE = Duration.ofMillis(50);

  /** The maximum number of abandoned folders that one start deletes. */
  private static final int ABANDONED_MAX = 64;

  private static final Logger LOG = FieldLogger.of(ClusterDir.class);

  private final Path path;
  private final @Nullable ProcessLock lock;
  private final @Nullable Thread shutdownHook;

  private ClusterDir(Path path, @Nullable ProcessLock lock) {
    this.path = path;
    this.lock = lock;
    this.shutdownHook = lock == null ? null : new Thread(this::removeQuietly, "quorate-remove");
    if (shutdownHook != null) {
      Runtime.getRuntime().addShutdownHook(shutdownHook);
    }
  }

  /** The folder of {@code options}, created if it does not exist. */
  static ClusterDir of(QuorateOptions options) throws IOException {
    if (options.folder().isPresent()) {
      Path path = options.folder().get().toAbsolutePath().normalize();
      Files.createDirectories(path);
      return new ClusterDir(path, null);
    }
    return inMemory(Volume.memoryOrTemporary(options.members() * MEMBER_BYTES_MIN));
  }

  /** Creates a folder below {@code parent} that is deleted with the cluster. */
  static ClusterDir inMemory(Path parent) throws IOException {
    removeAbandoned(parent, Instant.now().minus(ABANDONED_AFTER));
    Path path = Files.createTempDirectory(parent, prefixOf(ProcessHandle.current()));
    ProcessLock lock =
        ProcessLock.tryLock(path.resolve(LOCK))
            .orElseThrow(
                () -> new IOException("another process has locked the new directory " + path));
    return new ClusterDir(path, lock);
  }

  /** The name prefix of the folders in memory that {@code process} creates. */
  static String prefixOf(ProcessHandle process) {
    return PREFIX + process.pid() + "-";
  }

  /**
   * Deletes folders below {@code parent} that killed JVMs have left, if they are older than {@code
   * before}.
   */
  static void removeAbandoned(Path parent, Instant before) throws IOException {
    List<Path> candidates;
    try (Stream<Path> all = Files.list(parent)) {
      candidates =
          all.filter(path -> String.valueOf(path.getFileName()).matches(PREFIX + "[0-9]+-[0-9]+"))
              // A given folder may have such a name too, but has no lock file.
              .filter(path -> Files.exists(path.resolve(LOCK)))
              .limit(ABANDONED_MAX)
              .toList();
    }
    for (Path candidate : candidates) {
      try {
        if (Files.getLastModifiedTime(candidate).toInstant().isBefore(before)) {
          removeUnlocked(candidate);
        }
      } catch (IOException e) {
        // The folder belongs to another user or was just deleted; the start can continue.
        LOG.atDebug()
            .addKeyValue("folder", candidate)
            .setCause(e)
            .log("could not remove an abandoned directory");
      }
    }
  }

  private static void removeUnlocked(Path folder) throws IOException {
    Optional<ProcessLock> lock = ProcessLock.tryLock(folder.resolve(LOCK));
    if (lock.isEmpty()) {
      return;
    }
    // Windows deletes no folder with an open file.
    lock.get().close();
    FileTrees.delete(folder);
    LOG.atDebug()
        .addKeyValue("folder", folder)
        .log("removed the directory of a process that has exited");
  }

  /** The path of the folder. */
  Path path() {
    return path;
  }

  /** Whether the folder is deleted with the cluster. */
  boolean isInMemory() {
    return lock != null;
  }

  /** Deletes the data of {@code members} that never served a client. */
  void removeMembers(List<String> members) throws IOException {
    for (String member : members) {
      FileTrees.delete(path.resolve(member));
    }
  }

  /** Deletes a folder in memory. The members must have ended. */
  @Override
  public void close() {
    if (shutdownHook == null) {
      return;
    }
    try {
      Runtime.getRuntime().removeShutdownHook(shutdownHook);
    } catch (IllegalStateException e) {
      // The JVM is shutting down, and the hook deletes the folder.
      return;
    }
    removeQuietly();
  }

  /** During a JVM shutdown members may still write, and on Windows a last reader keeps its file. */
  private void removeQuietly() {
    for (int tries = 1; ; tries++) {
      try {
        if (lock != null) {
          lock.close();
        }
        FileTrees.delete(path);
        return;
      } catch (IOException e) {
        if (tries == REMOVE_TRIES_MAX) {
          LOG.atWarn().addKeyValue("folder", path).setCause(e).log("failed to remove a directory");
          return;
        }
        LockSupport.parkNanos(REMOVE_PAUSE.toNanos());
      }
    }
  }
}
