package io.quorate.tools.backup;

import io.quorate.platform.files.DurableFile;
import io.quorate.platform.files.FileErrors;
import io.quorate.platform.files.SteadyOutput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A folder, with one file for each part that only its owner can read. A file is written under a
 * name of its own with the suffix {@code .part}, synced and renamed, so that no reader sees half of
 * it.
 */
public final class FolderTarget implements BackupTarget {
  private static final String PARTIAL = ".part";
  private static final String UID = "unix:uid";
  private static final int ROOT = 0;

  /** The name of an unfinished part; earlier releases have no random number in it. */
  private static final Pattern UNFINISHED = Pattern.compile("(.+?)(\\.[0-9a-f]{16})?\\.part");

  private final SecureRandom random = new SecureRandom();
  private final Path folder;

  /** Uses {@code folder}, which exists. */
  public FolderTarget(Path folder) throws BackupException {
    this.folder = folder;
    if (!Files.isDirectory(folder)) {
      throw new BackupException(
          folder + (Files.exists(folder) ? " is not a directory" : " does not exist"));
    }
  }

  @Override
  public List<String> names() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> String.valueOf(file.getFileName())).toList();
    } catch (IOException e) {
      throw failed("cannot list " + folder, e);
    }
  }

  @Override
  public Map<String, Long> sizes(String prefix) throws IOException {
    return names(prefix, "").stream()
        .collect(Collectors.toMap(name -> name, name -> folder.resolve(name).toFile().length()));
  }

  @Override
  public void write(String name, Content content) throws IOException {
    try {
      SpaceCheck.check(folder, content.bytes(), name);
    } catch (BackupException e) {
      throw new BackupException.NotStored(String.valueOf(e.getMessage()), e);
    }
    // Two jobs may make a part with the same name.
    Path partial = folder.resolve("%s.%016x%s".formatted(name, random.nextLong(), PARTIAL));
    try {
      try (FileChannel file = DurableFile.createPrivate(partial)) {
        handOver(partial);
        content.writeTo(new SteadyOutput(file));
        file.force(true);
      }
      Files.move(partial, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
      DurableFile.syncName(folder.resolve(name));
    } catch (BackupException e) {
      throw e;
    } catch (IOException e) {
      throw new BackupException.NotStored(
          "cannot write " + folder.resolve(name) + ": " + FileErrors.reason(e), e);
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  /**
   * Gives a new file of root to the user of the job, whose next run must read it. That is the owner
   * of the last backup, or else of the folder.
   */
  private void handOver(Path file) throws IOException {
    if (!folder.getFileSystem().supportedFileAttributeViews().contains("unix")
        || owner(file) != ROOT) {
      return;
    }
    Optional<Path> last =
        Listing.of(names()).parts().stream()
            .max(Comparator.comparing(BackupPart::time))
            .map(part -> folder.resolve(part.name()));
    int user = owner(last.orElse(folder));
    if (user == ROOT) {
      return;
    }
    String refusal =
        "the backups in %s belong to user %s, who could not read one of root; run as that user"
            .formatted(folder, Integer.toUnsignedString(user));
    // Where anybody can add a file, its owner has no claim to the secrets in a backup.
    if (user != owner(folder)
        && Files.getPosixFilePermissions(folder).contains(PosixFilePermission.OTHERS_WRITE)) {
      throw new BackupException(refusal);
    }
    try {
      Files.setAttribute(file, UID, user, LinkOption.NOFOLLOW_LINKS);
    } catch (FileSystemException e) {
      // In a container, root may lack this privilege, and be the job itself.
      if (last.isPresent()) {
        throw new BackupException(refusal, e);
      }
    }
  }

  private static int owner(Path file) throws IOException {
    return (Integer) Files.getAttribute(file, UID);
  }

  @Override
  public InputStream read(String name) throws IOException {
    try {
      return Files.newInputStream(folder.resolve(name));
    } catch (IOException e) {
      throw failed("cannot read " + folder.resolve(name), e);
    }
  }

  @Override
  public void delete(String name) throws IOException {
    try {
      Files.deleteIfExists(folder.resolve(name));
    } catch (IOException e) {
      throw failed("cannot delete " + folder.resolve(name), e);
    }
  }

  @Override
  public void deleteUnfinished(Instant since, Consumer<String> deleted) throws IOException {
    for (String name : names()) {
      Matcher unfinished = UNFINISHED.matcher(name);
      if (unfinished.matches()
          && Listing.isOwn(unfinished.group(1))
          && isOlder(folder.resolve(name), since)) {
        delete(name);
        deleted.accept(name);
      }
    }
  }

  private static boolean isOlder(Path file, Instant time) throws BackupException {
    try {
      return Files.getLastModifiedTime(file).toInstant().isBefore(time);
    } catch (NoSuchFileException e) {
      // Another job has finished it.
      return false;
    } catch (IOException e) {
      throw failed("cannot read " + file, e);
    }
  }

  @Override
  public void close() {
    // Holds nothing open.
  }

  @Override
  public String toString() {
    return folder.toString();
  }

  private static BackupException failed(String what, IOException e) {
    return new BackupException(what + ": " + FileErrors.reason(e), e);
  }
}
