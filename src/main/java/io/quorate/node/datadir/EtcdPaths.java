package io.quorate.node.datadir;

import io.quorate.platform.files.DurableFile;
import io.quorate.platform.files.FileErrors;
import io.quorate.platform.files.FileSpace;
import io.quorate.platform.files.MappedFiles;
import io.quorate.platform.log.FieldLogger;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.SnapshotFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The paths that operators of etcd copy, move and replace. {@code snap/db} is a hard link to the
 * file of the store, since {@code cp -a} and {@code tar} would copy a symbolic link without its
 * content. {@code wal} stands for the log, with a placeholder and a {@link WalStamp}. The real
 * files stay where earlier releases look for them after a rollback, so a start refuses the
 * directory if these paths no longer agree with them. Blocks.
 */
final class EtcdPaths {
  private static final Logger LOG = FieldLogger.of(EtcdPaths.class);
  private static final String SNAP = "snap";
  private static final String WAL = "wal";
  private static final String FIRST_SEGMENT = "0000000000000000-0000000000000000.wal";
  private static final String NOTE = "A placeholder. Quorate keeps its log in member/journal.\n";

  /** Covers both meta pages of LMDB, which name the commit, with any size of a page. */
  private static final int HEAD_BYTES = 128 << 10;

  /** As deep as {@code store/quarantined/gen-1/data.mdb}. */
  private static final int STORE_DEPTH_MAX = 3;

  private final Path member;
  private final Path db;
  private final Path part;
  private final Path placeholder;
  private final WalStamp stamp;

  /** The file that {@link #db} is known to name. Any other is an operator's, and is left alone. */
  private @Nullable Object ownFile;

  private boolean serves;

  /**
   * @param member the directory {@code member} of a data directory
   */
  EtcdPaths(Path member) {
    this.member = member;
    this.db = member.resolve(SNAP).resolve("db");
    this.part = db.resolveSibling("db.part");
    this.placeholder = member.resolve(WAL).resolve(FIRST_SEGMENT);
    this.stamp = new WalStamp(member.resolve(WalStamp.NAME), member.resolve(WAL));
  }

  /** The files with etcd's names, whoever has written them. */
  List<Path> files() throws IOException {
    List<Path> files = new ArrayList<>();
    for (Path dir : List.of(member.resolve(SNAP), member.resolve(WAL))) {
      if (Files.isDirectory(dir)) {
        DataDir.list(dir).stream()
            .filter(name -> name.equals("db") || name.endsWith(".snap") || name.endsWith(".wal"))
            .map(dir::resolve)
            .filter(Files::exists)
            .forEach(files::add);
      }
    }
    return files;
  }

  /**
   * Checks the paths before the store is opened, and creates those that are missing. A store that
   * has lost its file continues with {@code db}, the other name of that file.
   *
   * @throws DataDirException if an operator has changed them; no file has changed then
   */
  synchronized void open() throws IOException, DataDirException {
    Path storeDir = member.resolve(DataDir.STORE);
    boolean onlyDbIsLeft =
        Files.isRegularFile(db, LinkOption.NOFOLLOW_LINKS)
            && !isOwn(db)
            && LmdbStore.isLost(storeDir);
    for (Path file : files()) {
      if (!isOwn(file) && !(onlyDbIsLeft && file.equals(db))) {
        String name = "member/" + member.relativize(file);
        throw refusal(name + " is not this member's file", "move " + name + " away");
      }
    }
    if (!isWalIntact()) {
      throw refusal("member/wal was removed or replaced", "delete member/stamp");
    }
    Optional<Path> store = onlyDbIsLeft ? Optional.of(db) : storeFile();
    if (store.isPresent() && SnapshotFile.isSaved(store.get())) {
      throw new DataDirException(
          ("a snapshot was copied onto %s, which has overwritten the store: move member away, and"
                  + " run \"quorate utl snapshot restore\"")
              .formatted(db));
    }
    Files.deleteIfExists(part);
    if (onlyDbIsLeft) {
      LOG.warn("the file of the store is missing; continuing with member/snap/db");
      detach(db);
      DataDir.create(storeDir);
      LmdbStore.relink(storeDir, db);
    } else if (store.isPresent() && !isLinkTo(store.get()) && detach(store.get())) {
      LOG.warn("member/snap/db was moved away; continuing with a copy of the store");
    }
    ownFile = fileKey(db);
    refresh();
  }

  private DataDirException refusal(String found, String keep) {
    return new DataDirException(
        ("in data directory %s, %s, but member/store and member/journal still hold the former data:"
                + " to wipe or restore this member, replace all of member; to keep that data, %s")
            .formatted(member.resolveSibling(""), found, keep));
  }

  private boolean isWalIntact() throws IOException {
    return !stamp.exists() || (stamp.matches() && Files.exists(placeholder));
  }

  private boolean isOwn(Path file) throws IOException {
    if (file.equals(placeholder)) {
      return NOTE.startsWith(new String(head(file), StandardCharsets.UTF_8));
    }
    if (!file.equals(db)) {
      return false;
    }
    // A copy of the directory that has not preserved the link has a duplicate of the store, or an
    // empty file. After a crash, the link may still name a store that was being replaced.
    Optional<Path> store = storeFile();
    return Files.size(db) == 0
        || (store.isPresent() && isLinkTo(store.get()))
        || (store.isPresent() && Arrays.equals(head(db), head(store.get())))
        || linksToFormerStore();
  }

  private boolean linksToFormerStore() throws IOException {
    Path store = member.resolve(DataDir.STORE);
    if (!Files.isDirectory(store)) {
      return false;
    }
    Object key = fileKey(db);
    try (Stream<Path> names =
        Files.find(store, STORE_DEPTH_MAX, (name, file) -> FileSpace.identity(file).equals(key))) {
      return names.findAny().isPresent();
    }
  }

  /** Replaces {@code store} by a copy, and returns true, if a link to it was kept as a backup. */
  private static boolean detach(Path store) throws IOException {
    if (Files.isSymbolicLink(store) || !FileSpace.hasOtherName(store)) {
      return false;
    }
    Path copy = store.resolveSibling(store.getFileName() + DurableFile.PART);
    try {
      Files.copy(
          store, copy, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.COPY_ATTRIBUTES);
      try (FileChannel file = FileChannel.open(copy, StandardOpenOption.WRITE)) {
        file.force(true);
      }
      Files.move(copy, store, StandardCopyOption.ATOMIC_MOVE);
      DurableFile.syncName(store);
      return true;
    } finally {
      Files.deleteIfExists(copy);
    }
  }

  private boolean isLinkTo(Path store) throws IOException {
    return Files.exists(db) && Files.isSameFile(db, store);
  }

  private static @Nullable Object fileKey(Path file) throws IOException {
    return Files.exists(file)
        ? FileSpace.identity(Files.readAttributes(file, BasicFileAttributes.class))
        : null;
  }

  private static byte[] head(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return in.readNBytes(HEAD_BYTES);
    }
  }

  private Optional<Path> storeFile() {
    try {
      return Optional.of(LmdbStore.file(member.resolve(DataDir.STORE))).filter(Files::exists);
    } catch (IOException | InvalidPathException missingOrDamaged) {
      return Optional.empty();
    }
  }

  /** Creates the paths. An existing link follows the store, which a tool may have replaced. */
  synchronized void refresh() {
    write(Files.exists(db) ? storeFile() : Optional.empty());
  }

  /**
   * Creates the paths of a member that is about to change its data.
   *
   * @param store the file of the store; empty while that has no state worth a backup
   */
  synchronized void update(Optional<Path> store) {
    serves = true;
    write(store);
  }

  /** What an operator has changed while the member runs stays, for the next start to find. */
  private void write(Optional<Path> store) {
    try {
      if (!Files.exists(db) || Objects.equals(fileKey(db), ownFile)) {
        // A link to a pinned file could not follow the store to its next one.
        link(MappedFiles.ARE_PINNED ? Optional.empty() : store);
      }
    } catch (IOException e) {
      warn(e);
    }
    try {
      if (isWalIntact()) {
        writeWal();
      }
    } catch (IOException e) {
      warn(e);
    }
  }

  private static void warn(IOException e) {
    LOG.atWarn()
        .addKeyValue("error", FileErrors.reason(e))
        .log("cannot create member/snap/db or member/wal");
  }

  private void writeWal() throws IOException {
    if (!Files.exists(placeholder)) {
      DurableFile.syncName(Files.createDirectories(member.resolve(WAL)));
      DurableFile.replace(placeholder, NOTE.getBytes(StandardCharsets.UTF_8));
    }
    if (serves) {
      stamp.renew();
    }
  }

  private void link(Optional<Path> store) throws IOException {
    Files.createDirectories(member.resolve(SNAP));
    if (store.isPresent() ? isLinkTo(store.get()) : !Files.exists(db)) {
      return;
    }
    ownFile = null;
    try {
      if (store.isPresent()) {
        Files.move(Files.createLink(part, store.get()), db, StandardCopyOption.ATOMIC_MOVE);
        ownFile = fileKey(db);
      }
    } finally {
      if (ownFile == null) {
        // No file is better than an outdated backup.
        Files.deleteIfExists(db);
      }
      // The former store is deleted next, after which a link to it would look foreign.
      DurableFile.syncName(db);
    }
  }

  /** Forgets the former member of this directory. */
  synchronized void forget() throws IOException {
    serves = false;
    stamp.remove();
  }

  /**
   * Removes the paths from a member that gives up its data. An operator's file in place of the link
   * moves to the directory {@code aside}.
   */
  synchronized void remove(Path aside) throws IOException {
    forget();
    if (Files.exists(db) && !Objects.equals(fileKey(db), ownFile)) {
      Files.move(db, aside.resolve(db.getFileName()));
    }
    for (Path file : List.of(db, placeholder)) {
      Files.deleteIfExists(file);
      Path dir = file.resolveSibling("");
      if (Files.isDirectory(dir, LinkOption.NOFOLLOW_LINKS) && DataDir.list(dir).isEmpty()) {
        Files.delete(dir);
      }
    }
  }
}
