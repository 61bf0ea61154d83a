package io.quorate.storage.lmdb;

import io.quorate.platform.files.DurableFile;
import io.quorate.platform.files.FileErrors;
import io.quorate.platform.files.FileSpace;
import io.quorate.platform.files.FileTrees;
import io.quorate.platform.log.FieldLogger;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The directories of a store, one for each generation. As in LevelDB, file {@code CURRENT} names
 * the one in use, and is replaced by a rename.
 */
final class GenerationDirs {
  private static final Logger LOG = FieldLogger.of(GenerationDirs.class);
  private static final String CURRENT = "CURRENT";
  private static final String PREFIX = "gen-";

  /** Version 1 of the data directory may have such a copy, made for a snapshot. */
  private static final String SNAPSHOT_COPY = "copy-";

  /** A folder that could not be deleted yet. */
  private static final String DELETED = SNAPSHOT_COPY + "deleted-";

  private static final String IMPORT = "import-";

  private static final String PARTIAL = IMPORT + "partial";

  /** An incomplete import of release 0.1.0. */
  private static final String OLD_PARTIAL = "partial";

  /** The name that LMDB gives its file. */
  private static final String DATA = "data.mdb";

  private GenerationDirs() {}

  /**
   * The directory of the current generation, created when there is none. Removes left-overs, but
   * neither other generations nor an incomplete import, which may be resumed.
   *
   * @throws CorruptStoreException if it is not known which generation is the current one
   */
  static Path openCurrent(Path dir) throws IOException {
    // The last process may have ended between a rename and its sync. The name of a new generation
    // must be durable before the old one is removed, and before the log relies on it.
    DurableFile.syncDirectory(dir);
    freeAll(dir, IMPORT, dir.resolve(PARTIAL));
    freeAll(dir, OLD_PARTIAL, dir);
    boolean named = hasCurrent(dir);
    Path current = named ? current(dir) : dir.resolve(PREFIX + 1);
    if (!Files.exists(dataFile(current))) {
      // Only the first start may find no file. Otherwise another generation may be the store.
      boolean first = current.equals(dir.resolve(PREFIX + 1));
      if (!first || !others(dir, PREFIX, current).isEmpty()) {
        throw new CorruptStoreException(dir.resolve(CURRENT) + " does not name a generation");
      }
      Files.createDirectories(current);
    }
    if (!named) {
      makeCurrent(dir, current);
    }
    return current;
  }

  /**
   * The {@code current} generation could be opened: makes the name of its file durable, and only
   * then removes the other ones.
   */
  static void opened(Path dir, Path current) throws IOException {
    DurableFile.syncDirectory(current);
    for (Path other : others(dir, PREFIX, current)) {
      if (isGeneration(other)) {
        LOG.atInfo().addKeyValue("path", other).log("deleting a store that is not the current one");
        free(other);
      }
    }
    sweep(dir, current);
  }

  /** Whether a generation was ever made the current one. */
  static boolean hasCurrent(Path dir) {
    return Files.exists(dir.resolve(CURRENT));
  }

  /** The directory of the current generation, which exists. */
  static Path current(Path dir) throws IOException {
    return dir.resolve(Files.readString(dir.resolve(CURRENT)).strip());
  }

  /**
   * Creates the directory of the first generation in {@code dir}, which has no store; returns the
   * path for its file.
   */
  static Path createFirst(Path dir) throws IOException {
    return Files.createDirectories(dir.resolve(PREFIX + 1)).resolve(DATA);
  }

  /** See {@link LmdbStore#isLost}. */
  static boolean isLost(Path dir) throws IOException {
    return Files.notExists(dir)
        || (others(dir, QuarantinedStore.KEPT, dir).isEmpty()
            && others(dir, PREFIX, dir).stream().allMatch(each -> Files.notExists(dataFile(each))));
  }

  /** The file of {@code generation}. */
  static Path dataFile(Path generation) {
    return generation.resolve(DATA);
  }

  /** Removes all generations. */
  static void discard(Path dir) throws IOException {
    Files.deleteIfExists(dir.resolve(CURRENT));
    DurableFile.syncDirectory(dir);
    for (Path generation : others(dir, PREFIX, dir)) {
      // A new store must not find the file of this one.
      Files.deleteIfExists(dataFile(generation));
      remove(generation);
    }
  }

  /** Creates the empty directory of the generation after {@code current}. */
  static Path createNext(Path dir, Path current) throws IOException {
    Path next = dir.resolve(PREFIX + (number(current) + 1));
    free(next);
    return Files.createDirectory(next);
  }

  /** Creates the directory for an import; an incomplete one is removed. */
  static Path createImport(Path dir) throws IOException {
    Path partial = dir.resolve(PARTIAL);
    free(partial);
    return Files.createDirectory(partial);
  }

  /** The directory of an incomplete import; null if there is none. */
  static @Nullable Path partialImport(Path dir) {
    Path partial = dir.resolve(PARTIAL);
    return Files.exists(partial.resolve(DATA)) ? partial : null;
  }

  /** Removes an incomplete import. */
  static void removePartial(Path dir) throws IOException {
    free(dir.resolve(PARTIAL));
  }

  /** Renames a complete import, so that it is never taken for one to resume. */
  static Path completeImport(Path partial) throws IOException {
    return DurableFile.rename(partial, uniqueSibling(partial, IMPORT));
  }

  /** Renames a complete import to the generation after {@code current}. */
  static Path adopt(Path dir, Path imported, Path current) throws IOException {
    Path next = dir.resolve(PREFIX + (number(current) + 1));
    free(next);
    DurableFile.rename(imported, next);
    DurableFile.syncDirectory(dir);
    return next;
  }

  /** False for an operator's copy, such as {@code gen-1.bak}. */
  private static boolean isGeneration(Path path) {
    return path.getFileName().toString().matches(PREFIX + "[0-9]{1,18}");
  }

  private static long number(Path generation) {
    return Long.parseLong(generation.getFileName().toString().substring(PREFIX.length()));
  }

  /** Moves all generations, and the file that names the current one, durably. */
  static void moveAll(Path from, Path to) throws IOException {
    for (String prefix : List.of(PREFIX, CURRENT)) {
      for (Path each : others(from, prefix, from)) {
        DurableFile.rename(each, to.resolve(each.getFileName()));
      }
    }
    DurableFile.syncDirectory(to);
    DurableFile.syncDirectory(from);
  }

  /** Makes {@code generation}, whose file is synced, the current one, durably. */
  static void makeCurrent(Path dir, Path generation) throws IOException {
    // LMDB syncs the content of its file, but not its name.
    DurableFile.syncDirectory(generation);
    DurableFile.syncDirectory(dir);
    Path fresh = dir.resolve(CURRENT + ".new");
    Files.writeString(
        fresh,
        generation.getFileName() + "\n",
        StandardCharsets.UTF_8,
        StandardOpenOption.CREATE,
        StandardOpenOption.TRUNCATE_EXISTING,
        StandardOpenOption.WRITE,
        StandardOpenOption.DSYNC);
    DurableFile.rename(fresh, dir.resolve(CURRENT));
    DurableFile.syncDirectory(dir);
  }

  /**
   * Deletes the folders that could not be deleted before. Readers may still have their files
   * mapped, so these are not truncated.
   */
  static void sweep(Path dir, Path current) {
    try {
      for (Path each : others(dir, "", current)) {
        String name = each.getFileName().toString();
        boolean former = isGeneration(each) && number(each) < number(current);
        if (former || name.startsWith(SNAPSHOT_COPY)) {
          FileTrees.tryDelete(each);
        }
      }
    } catch (IOException e) {
      // The next checkpoint tries again.
    }
  }

  private static void freeAll(Path dir, String prefix, Path except) throws IOException {
    for (Path other : others(dir, prefix, except)) {
      free(other);
    }
  }

  private static List<Path> others(Path dir, String prefix, Path except) throws IOException {
    try (Stream<Path> all = Files.list(dir)) {
      return all.filter(path -> path.getFileName().toString().startsWith(prefix))
          .filter(path -> !path.equals(except))
          .toList();
    }
  }

  /**
   * Removes a generation, which may be open. A large file takes seconds; see {@link #free}. NFS
   * keeps a deleted file under a hidden name while it is open, so the folder may be left to {@link
   * #sweep}.
   */
  static void remove(Path generation) {
    if (FileTrees.tryDelete(generation)) {
      return;
    }
    try {
      DurableFile.rename(generation, uniqueSibling(generation, DELETED));
    } catch (IOException e) {
      LOG.atWarn()
          .addKeyValue("path", generation)
          .addKeyValue("error", FileErrors.reason(e))
          .log("cannot delete a former store");
    }
  }

  /** Removes a generation that is not open, and frees its space in the background. */
  static void free(Path generation) {
    unlink(generation).ifPresent(FileSpace::free);
  }

  /** Removes a generation, and returns its file as {@link FileSpace#unlink} does. */
  static Optional<FileChannel> unlink(Path generation) {
    try {
      return FileSpace.unlink(dataFile(generation));
    } catch (IOException missingOrBusy) {
      return Optional.empty();
    } finally {
      remove(generation);
    }
  }

  /** Nothing is created there, since Windows renames no directory onto another. */
  private static Path uniqueSibling(Path of, String prefix) {
    return of.resolveSibling(prefix + UUID.randomUUID());
  }
}
