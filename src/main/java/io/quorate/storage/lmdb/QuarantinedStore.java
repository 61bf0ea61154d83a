package io.quorate.storage.lmdb;

import io.quorate.platform.files.DurableFile;
import io.quorate.platform.log.FieldLogger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * A store in quarantine, which is kept in a folder of its directory while a replacement is built in
 * its place. That folder has the layout of a store. Only names change, and each method can be
 * repeated after a crash. The store must not be open. Blocks.
 */
public final class QuarantinedStore {
  private static final Logger LOG = FieldLogger.of(QuarantinedStore.class);

  static final String KEPT = "quarantined";

  /** The folder while generations move into it, or out of it. */
  private static final String MOVING = KEPT + ".part";

  /** The last store that was replaced. */
  private static final String ASIDE = "damaged";

  private QuarantinedStore() {}

  /** Whether a store is kept in {@code dir}. */
  public static boolean isKept(Path dir) {
    return Files.exists(dir.resolve(KEPT));
  }

  /** The directory of the store in quarantine: {@code dir} itself until it is kept. */
  public static Path find(Path dir) throws IOException {
    if (Files.exists(dir.resolve(MOVING))) {
      keep(dir);
    }
    return isKept(dir) ? dir.resolve(KEPT) : dir;
  }

  /** Keeps the store of {@code dir}, unless one is kept already. */
  public static void keep(Path dir) throws IOException {
    if (!isKept(dir)) {
      Path moving = Files.createDirectories(dir.resolve(MOVING));
      GenerationDirs.moveAll(dir, moving);
      rename(moving, dir.resolve(KEPT));
    }
  }

  /** Makes the kept store that of {@code dir} again, in place of the present one. */
  public static void takeBack(Path dir) throws IOException {
    GenerationDirs.discard(dir);
    Path moving = dir.resolve(MOVING);
    rename(dir.resolve(KEPT), moving);
    GenerationDirs.moveAll(moving, dir);
    remove(moving);
    DurableFile.syncDirectory(dir);
  }

  /**
   * Sets the kept store aside for the operator, in place of the one that it had replaced itself.
   *
   * @return where it is; empty if none was kept
   */
  public static Optional<Path> setAside(Path dir) throws IOException {
    if (!isKept(dir)) {
      return Optional.empty();
    }
    Path aside = dir.resolve(ASIDE);
    if (Files.exists(aside)) {
      LOG.atInfo()
          .addKeyValue("path", aside)
          .log("deleting the data that an earlier repair set aside");
      remove(aside);
    }
    rename(dir.resolve(KEPT), aside);
    return Optional.of(aside);
  }

  private static void rename(Path from, Path to) throws IOException {
    DurableFile.rename(from, to);
    DurableFile.syncDirectory(to.resolveSibling(""));
  }

  private static void remove(Path folder) throws IOException {
    List<Path> generations;
    try (Stream<Path> all = Files.list(folder)) {
      generations = all.filter(Files::isDirectory).toList();
    }
    for (Path generation : generations) {
      GenerationDirs.free(generation);
    }
    GenerationDirs.remove(folder);
  }
}
