package io.quorate.tools.backup;

import io.quorate.platform.files.FileErrors;
import io.quorate.platform.files.FileSpace;
import io.quorate.platform.files.ProcessLock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A folder for an unencrypted copy of the store, which only its owner can read. It is deleted with
 * its content by {@link #close}, or when the process exits before that. The process holds a lock in
 * it, so that the next scratch folder can delete those of processes that were killed.
 */
public final class ScratchFolder implements AutoCloseable {
  private static final String PREFIX = "quorate-backup-";

  /** Gets its one byte when it is locked: an empty one belongs to a folder that is being made. */
  private static final String LOCK = "lock";

  private final Path parent;
  private final Path path;
  private final ProcessLock lock;
  private final Thread onExit = new Thread(this::deleteAtOnce, "backup-scratch");

  private interface Deletion {
    void delete(Path file) throws IOException;
  }

  /** Creates a folder in {@code parent}, which exists. */
  public ScratchFolder(Path parent) throws BackupException {
    this(parent, note -> {});
  }

  /** The same; {@code notes} gets a line for each abandoned folder that is deleted. */
  public ScratchFolder(Path parent, Consumer<String> notes) throws BackupException {
    this.parent = parent;
    try {
      this.path = Files.createTempDirectory(parent, PREFIX);
      this.lock = lock(path);
    } catch (IOException e) {
      throw new BackupException(
          "cannot create a directory in " + parent + ": " + FileErrors.reason(e), e);
    }
    try {
      Runtime.getRuntime().addShutdownHook(onExit);
    } catch (IllegalStateException exiting) {
      deleteAtOnce();
      throw new BackupException("interrupted", exiting);
    }
    deleteAbandoned(parent, notes);
  }

  /** The directory that contains this folder. */
  public Path parent() {
    return parent;
  }

  private static ProcessLock lock(Path folder) throws IOException {
    try {
      ProcessLock lock = ProcessLock.tryLock(folder.resolve(LOCK)).orElseThrow();
      try {
        lock.channel().write(ByteBuffer.allocate(1));
        return lock;
      } catch (IOException e) {
        lock.close();
        throw e;
      }
    } catch (IOException e) {
      delete(folder, Files::delete);
      throw e;
    }
  }

  private void deleteAbandoned(Path parent, Consumer<String> notes) {
    try (DirectoryStream<Path> folders = Files.newDirectoryStream(parent, PREFIX + "*")) {
      folders.forEach(folder -> deleteIfAbandoned(folder, notes));
    } catch (IOException | DirectoryIteratorException e) {
      // A folder may permit writes, and no list.
    }
  }

  private void deleteIfAbandoned(Path folder, Consumer<String> notes) {
    try {
      if (Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)
          && Files.getOwner(folder, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(path))
          && Files.size(folder.resolve(LOCK)) > 0) {
        Optional<ProcessLock> free = ProcessLock.tryLock(folder.resolve(LOCK));
        if (free.isPresent()) {
          deleteAndUnlock(folder, free.get(), FileSpace::deleteAndWait);
          notes.accept("deleted " + folder + ", the temporary copy of a run that was killed");
        }
      }
    } catch (IOException | UncheckedIOException e) {
      // It has no lock, or its owner has just deleted it. The backup does not depend on it.
    }
  }

  /** The file for a snapshot; it does not exist yet. */
  public Path snapshot() {
    return path.resolve("snapshot.db");
  }

  /** The data directory of a member that is restored aside; it does not exist yet. */
  public Path dataDir() {
    return path.resolve("data");
  }

  @Override
  public synchronized void close() throws IOException {
    // After an interrupt there is no time to free the space gently.
    boolean isUrgent = Thread.currentThread().isInterrupted();
    deleteAndUnlock(path, lock, isUrgent ? Files::delete : FileSpace::deleteAndWait);
    try {
      Runtime.getRuntime().removeShutdownHook(onExit);
    } catch (IllegalStateException exiting) {
      // The hook finds nothing to delete.
    }
  }

  /** Another thread may still read these files, or have mapped them. */
  private synchronized void deleteAtOnce() {
    try {
      delete(path, Files::delete);
    } catch (IOException | UncheckedIOException e) {
      // That thread has added a file, and deletes the rest.
    }
  }

  private static void deleteAndUnlock(Path folder, ProcessLock lock, Deletion regular)
      throws IOException {
    try (lock) {
      delete(folder, regular);
    }
  }

  /** Deletes the lock last, so that an interrupted deletion is continued. */
  private static void delete(Path folder, Deletion regular) throws IOException {
    Path lock = folder.resolve(LOCK);
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        if (file.equals(folder)) {
          Files.deleteIfExists(lock);
          Files.delete(folder);
        } else if (!Files.isRegularFile(file)) {
          Files.delete(file);
        } else if (!file.equals(lock)) {
          regular.delete(file);
        }
      }
    } catch (NoSuchFileException e) {
      // It is deleted already.
    }
  }
}
