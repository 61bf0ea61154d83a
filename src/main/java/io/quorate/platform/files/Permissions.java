package io.quorate.platform.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Keeps files from other users. Windows has no POSIX permissions: there a file inherits the access
 * control list of its directory, which is private within a user's profile.
 */
public final class Permissions {
  private static final Set<PosixFilePermission> FILE = PosixFilePermissions.fromString("rw-------");
  private static final Set<PosixFilePermission> DIRECTORY =
      PosixFilePermissions.fromString("rwx------");

  private Permissions() {}

  /** The attributes that create {@code file} with mode 0600. */
  public static FileAttribute<?>[] privateFile(Path file) {
    return attributes(file, FILE);
  }

  /** The attributes that create {@code dir} with mode 0700. */
  public static FileAttribute<?>[] privateDirectory(Path dir) {
    return attributes(dir, DIRECTORY);
  }

  /** The attributes that create a file with the mode of {@code original}. */
  public static FileAttribute<?>[] sameAs(Path original) throws IOException {
    return attributes(original, of(original));
  }

  /** Gives an existing file mode 0600. */
  public static void restrict(Path file) throws IOException {
    if (isPosix(file)) {
      Files.setPosixFilePermissions(file, FILE);
    }
  }

  /** Whether the mode of {@code path} gives other users any access. */
  public static boolean isShared(Path path) throws IOException {
    return !DIRECTORY.containsAll(of(path));
  }

  private static Set<PosixFilePermission> of(Path path) throws IOException {
    return isPosix(path) ? Files.getPosixFilePermissions(path) : Set.of();
  }

  private static FileAttribute<?>[] attributes(Path path, Set<PosixFilePermission> mode) {
    return isPosix(path)
        ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(mode)}
        : new FileAttribute<?>[0];
  }

  private static boolean isPosix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }
}
