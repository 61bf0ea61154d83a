package io.quorate.platform.files;

import io.quorate.platform.os.OperatingSystem;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An exclusive lock of this process on a file, from {@link #tryLock} to {@link #close}.
 * Thread-safe.
 *
 * <p>A process loses its lock on a file as soon as it closes any descriptor of that file (fcntl(2),
 * "advisory record locking"). So a lock file is opened here only, and never while this process
 * holds it.
 */
public final class ProcessLock implements Closeable {
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  /**
   * Windows lets no other process read locked bytes, so there the lock begins after the content.
   */
  private static final long LOCKED_FROM = OperatingSystem.WINDOWS.isCurrent() ? 1L << 30 : 0;

  private final Path file;
  private final FileChannel channel;

  private ProcessLock(Path file, FileChannel channel) {
    this.file = file;
    this.channel = channel;
  }

  /**
   * Locks {@code file}, which is created where it is missing; its folder exists.
   *
   * @return the lock; empty if this process or another one holds it
   */
  public static Optional<ProcessLock> tryLock(Path file) throws IOException {
    Path real = real(file);
    if (!HELD.add(real)) {
      return Optional.empty();
    }
    ProcessLock lock = null;
    try {
      FileChannel channel =
          FileChannel.open(
              real, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
      lock = new ProcessLock(real, channel);
      if (channel.tryLock(LOCKED_FROM, Long.MAX_VALUE - LOCKED_FROM, false) != null) {
        return Optional.of(lock);
      }
      lock.close();
      return Optional.empty();
    } catch (IOException e) {
      if (lock == null) {
        HELD.remove(real);
      } else {
        lock.close();
      }
      throw e;
    }
  }

  /** Whether this process holds the lock on {@code file}; then the file must not be opened. */
  public static boolean isHeldHere(Path file) throws IOException {
    return HELD.contains(real(file));
  }

  /** The same path for all names of a file, which need not exist. */
  private static Path real(Path file) throws IOException {
    Path absolute = file.toAbsolutePath();
    Path folder = absolute.getParent();
    return folder == null ? absolute : folder.toRealPath().resolve(folder.relativize(absolute));
  }

  /** The locked file, open for reading and writing; nobody else closes it. */
  public FileChannel channel() {
    return channel;
  }

  /** Gives up the lock. */
  @Override
  public void close() throws IOException {
    if (!channel.isOpen()) {
      return;
    }
    try {
      channel.close();
    } finally {
      HELD.remove(file);
    }
  }
}
