package io.quorate.platform.files;

import io.quorate.platform.os.OperatingSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Operations on a directory with all its content. */
public final class FileTrees {
  private FileTrees() {}

  /** Deletes {@code root} recursively, if it exists. Symbolic links are deleted, not followed. */
  public static void delete(Path root) throws IOException {
    if (!Files.exists(root)) {
      return;
    }
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** As {@link #delete}, for a clean-up that may fail; returns whether {@code root} is gone. */
  public static boolean tryDelete(Path root) {
    try {
      delete(root);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Why the directory {@code dir} cannot be renamed, as a mount point or in a lower layer of
   * overlayfs; empty if it can, and on Windows. The directory may be in use, and stays in place:
   * the trial renames it onto a directory that is not empty, which is refused last of all.
   */
  public static Optional<String> whyImmovable(Path dir) throws IOException {
    if (OperatingSystem.WINDOWS.isCurrent()) {
      return Optional.empty();
    }
    Path movable = Files.createTempDirectory(dir.resolveSibling(""), "trial");
    Path occupied = movable.resolveSibling(movable.getFileName() + "-target");
    Path occupant = occupied.resolve("occupant");
    try {
      Files.createDirectories(occupant);
      String notEmpty = refusal(movable, occupied);
      return Optional.of(refusal(dir, occupied)).filter(why -> !why.equals(notEmpty));
    } finally {
      for (Path own : List.of(occupant, occupied, movable)) {
        Files.deleteIfExists(own);
      }
    }
  }

  private static String refusal(Path from, Path occupied) throws IOException {
    try {
      Files.move(from, occupied, StandardCopyOption.ATOMIC_MOVE);
    } catch (FileAlreadyExistsException e) {
      return "file exists";
    } catch (FileSystemException e) {
      return FileErrors.reason(e);
    }
    throw new IOException("the file system has replaced " + occupied + ", which was not empty");
  }
}
