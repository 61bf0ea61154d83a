package io.quorate.storage.lmdb;

import com.github.luben.zstd.util.Native;
import io.quorate.platform.files.FileTrees;
import io.quorate.platform.isolation.Isolation;
import io.quorate.platform.os.OperatingSystem;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Meta;

/**
 * Loads the native libraries of lmdbjava, jffi and zstd-jni, once in a process. An installation has
 * them in the folder that the launcher names. Without one, they unpack theirs to a file and delete
 * it at an orderly exit, which a member that a signal ends does not have. Here they unpack to a new
 * folder, which is deleted as soon as they are loaded. Windows cannot delete a loaded library, so
 * there a later process does.
 *
 * <p>The folder is in {@code lmdbjava.extract.dir}, by default {@code java.io.tmpdir}. If that is
 * read-only, full or mounted {@code noexec}, it is beside the store.
 */
public final class NativeLibraries {
  /** The name prefix of the folders. */
  static final String PREFIX = "quorate-native-";

  private static final String LMDB_DIR = "lmdbjava.extract.dir";
  private static final String LMDB_FILE = "lmdbjava.native.lib";
  private static final String INSTALLED = "jffi.boot.library.path";
  private static final String ZSTD_FILE = "ZstdNativePath";
  private static final String JFFI_DIR = "jffi.extract.dir";

  /** What Java calls the processors for which lmdbjava has a library. */
  private static final List<String> PROCESSORS = List.of("amd64", "x86_64", "aarch64");

  /** More than the libraries need, on each platform. */
  private static final int UNPACKED_BYTES_MAX = 2 << 20;

  /** A process that was killed between unpacking and loading has left an older folder. */
  private static final Duration ABANDONED_AFTER = Duration.ofMinutes(1);

  private static boolean loaded;

  private NativeLibraries() {}

  /**
   * Begins to {@link #load}, which takes a third of a member's start, while the caller prepares
   * other things. Who needs the libraries waits for them, and tries again if this has failed.
   *
   * @param existing a folder where the caller may write
   */
  public static void loadAhead(Path existing) {
    var _ = CompletableFuture.runAsync(() -> load(existing));
  }

  /**
   * Loads the libraries unless this process has done so.
   *
   * @param store a folder where the caller may write, in case that there is no better one
   * @throws UncheckedIOException if they can be unpacked nowhere, or are for other processors
   */
  public static synchronized void load(Path store) {
    if (loaded || loadInstalled()) {
      loaded = true;
      return;
    }
    Path temporary = Path.of(System.getProperty(LMDB_DIR, System.getProperty("java.io.tmpdir")));
    try {
      if (System.getProperty(LMDB_FILE) == null) {
        checkProcessor(OperatingSystem.CURRENT, System.getProperty("os.arch"));
      }
      Path folder = createFolder(List.of(temporary, store));
      try {
        loadFrom(folder);
      } finally {
        FileTrees.tryDelete(folder);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
    loaded = true;
  }

  private static boolean loadInstalled() {
    String folder = System.getProperty(INSTALLED);
    if (folder == null
        || !OperatingSystem.LINUX.isCurrent()
        || System.getProperty("lmdbjava.embedded.lib") != null) {
      return false;
    }
    String processor = System.getProperty("os.arch").replace("amd64", "x86_64");
    Path library = Path.of(folder, processor + "-Linux", "liblmdb.so").toAbsolutePath();
    if (!Files.exists(library)) {
      return false;
    }
    System.getProperties().putIfAbsent(LMDB_FILE, library.toString());
    System.getProperties()
        .putIfAbsent(ZSTD_FILE, library.resolveSibling("libzstd-jni.so").toString());
    Meta.version();
    Native.load();
    return true;
  }

  /**
   * The options with which another JVM finds and unpacks the libraries as this one does. Waits for
   * a load in progress, whose properties name a folder that is about to be deleted.
   */
  public static synchronized List<String> jvmOptions() {
    return System.getProperties().stringPropertyNames().stream()
        .filter(name ->
            name.equals("java.io.tmpdir") || name.equals(INSTALLED) || name.startsWith("lmdbjava."))
        .map(name -> "-D" + name + "=" + System.getProperty(name))
        .toList();
  }

  static void checkProcessor(OperatingSystem system, String name) throws IOException {
    if (system == OperatingSystem.WINDOWS && name.equals("aarch64")) {
      throw new IOException("LMDB is not bundled for Windows on ARM64; use a JDK for x64");
    }
    if (!PROCESSORS.contains(name)) {
      throw new IOException("LMDB is bundled for amd64 and aarch64, but the processor is " + name);
    }
  }

  /**
   * Creates a folder in the first of {@code parents} that has space and allows to execute files.
   *
   * @throws IOException if none does; it says why
   */
  static Path createFolder(List<Path> parents) throws IOException {
    StringBuilder reasons = new StringBuilder();
    for (Path parent : parents) {
      try {
        removeAbandoned(parent);
        Path folder = Files.createTempDirectory(parent, PREFIX);
        if (mayExecute(folder)) {
          return folder;
        }
        reasons.append("; ").append(parent).append(" is mounted noexec");
      } catch (IOException e) {
        reasons.append("; ").append(e);
      }
    }
    throw new IOException(
        "no usable directory for the native LMDB library"
            + reasons
            + "; name one with -D"
            + LMDB_DIR);
  }

  /** Tries it with a file of the size of the libraries. Removes {@code folder} if it cannot. */
  private static boolean mayExecute(Path folder) throws IOException {
    boolean may = false;
    try {
      Path probe = Files.write(folder.resolve("probe"), new byte[UNPACKED_BYTES_MAX]);
      File file = probe.toFile();
      may = file.setExecutable(true) && file.canExecute();
      Files.delete(probe);
      return may;
    } finally {
      if (!may) {
        FileTrees.tryDelete(folder);
      }
    }
  }

  /** The properties are those of the whole JVM, so they are restored. */
  static synchronized void loadFrom(Path folder) {
    String lmdb = System.getProperty(LMDB_DIR);
    String jffi = System.getProperty(JFFI_DIR);
    set(LMDB_DIR, folder.toString());
    set(JFFI_DIR, folder.toString());
    try {
      // lmdbjava asks the context class loader, which is not ours on the common pool.
      Isolation.call(Meta::version);
      Native.load(folder.toFile());
    } finally {
      set(LMDB_DIR, lmdb);
      set(JFFI_DIR, jffi);
    }
  }

  private static void set(String property, @Nullable String value) {
    if (value == null) {
      System.clearProperty(property);
    } else {
      System.setProperty(property, value);
    }
  }

  private static void removeAbandoned(Path parent) {
    Instant before = Instant.now().minus(ABANDONED_AFTER);
    try (DirectoryStream<Path> folders = Files.newDirectoryStream(parent, PREFIX + "*")) {
      for (Path folder : folders) {
        if (String.valueOf(folder.getFileName()).matches(PREFIX + "[0-9]+")
            && Files.getLastModifiedTime(folder).toInstant().isBefore(before)) {
          FileTrees.tryDelete(folder);
        }
      }
    } catch (IOException | DirectoryIteratorException e) {
      // Another member may remove the same folders.
    }
  }
}
