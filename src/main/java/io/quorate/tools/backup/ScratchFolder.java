package io.quorate.tools.backup;

import io.quorate.platform.files.FileErrors;
import io.quorate.platform.files.FileTrees;
import io.quorate.platform.files.UnnamedFile;
import io.quorate.storage.lmdb.LmdbStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A folder for unencrypted copies of the store, which only its owner can read. It is deleted by
 * {@link #close}, or when the process exits before that. On Linux it holds only links to {@link
 * UnnamedFile}s, so a process that is killed leaves no data.
 */
public final class ScratchFolder implements AutoCloseable {
  private final Path parent;
  private final Path path;
  private final List<UnnamedFile> files = new ArrayList<>();
  private final Thread onExit = new Thread(this::delete, "backup-scratch");

  /** Creates a folder in {@code parent}, which exists. */
  public ScratchFolder(Path parent) throws BackupException {
    this.parent = parent;
    try {
      this.path = Files.createTempDirectory(parent, "quorate-backup-");
    } catch (IOException e) {
      throw new BackupException(
          "cannot create a directory in " + parent + ": " + FileErrors.reason(e), e);
    }
    try {
      Runtime.getRuntime().addShutdownHook(onExit);
      UnnamedFile.behindLink(snapshot()).ifPresent(files::add);
      UnnamedFile.behindLink(LmdbStore.createFirst(store())).ifPresent(files::add);
    } catch (IllegalStateException exiting) {
      close();
      throw new BackupException("interrupted", exiting);
    } catch (IOException e) {
      close();
      throw new BackupException(
          "cannot create a file in " + parent + ": " + FileErrors.reason(e), e);
    }
  }

  /** The directory that contains this folder. */
  public Path parent() {
    return parent;
  }

  /** The file for a snapshot; it is empty or missing at first. */
  public Path snapshot() {
    return path.resolve("snapshot.db");
  }

  /** The directory for one store, which must not be defragmented. */
  public Path store() {
    return path.resolve("store");
  }

  /** Nobody may have mapped the files any more. */
  @Override
  public void close() {
    delete();
    files.forEach(UnnamedFile::close);
    try {
      Runtime.getRuntime().removeShutdownHook(onExit);
    } catch (IllegalStateException exiting) {
      // The hook finds nothing to delete.
    }
  }

  private synchronized void delete() {
    FileTrees.tryDelete(path);
  }
}
