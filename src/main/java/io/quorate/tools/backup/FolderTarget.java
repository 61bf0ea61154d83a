package io.quorate.tools.backup;

import io.quorate.platform.files.DurableFile;
import io.quorate.platform.files.FileErrors;
import io.quorate.platform.files.SteadyOutput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A folder, with one file for each part that only its owner can read. A file is written under a
 * name of its own with the suffix {@code .part}, synced and renamed, so that no reader sees half of
 * it.
 */
public final class FolderTarget implements BackupTarget {
  private static final String PARTIAL = ".part";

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
  public void write(String name, Content content) throws IOException {
    // Two jobs may make a part with the same name.
    Path partial = folder.resolve("%s.%016x%s".formatted(name, random.nextLong(), PARTIAL));
    try {
      try (FileChannel file = DurableFile.createPrivate(partial)) {
        content.writeTo(new SteadyOutput(file));
        file.force(true);
      }
      Files.move(partial, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
      DurableFile.syncName(folder.resolve(name));
    } catch (BackupException e) {
      throw e;
    } catch (IOException e) {
      throw failed("cannot write " + folder.resolve(name), e);
    } finally {
      Files.deleteIfExists(partial);
    }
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
