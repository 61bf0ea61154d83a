package io.quorate.node.datadir;

import io.quorate.base.ClusterFormat;
import io.quorate.node.integrity.Rebuild;
import io.quorate.platform.files.DurableFile;
import io.quorate.platform.files.FileTrees;
import io.quorate.platform.files.ProcessLock;
import io.quorate.storage.lmdb.LmdbStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A data directory that passes from etcd to Quorate. Blocks.
 *
 * <pre>
 * member/takeover/   the converted store, which etcd ignores, and finally the identity
 * proxy              the fence, while files are moved: etcd refuses a directory with this name
 * member/etcd/       etcd's snap and wal, until the first defragmentation
 * </pre>
 *
 * Creating the fence is the commit point. Before it, the directory is etcd's. After it, each start
 * repeats the remaining steps. Once the fence is gone, etcd fails on Quorate's {@code snap/db}.
 */
public final class TakeoverDir implements AutoCloseable {
  static final String ASIDE = "etcd";
  private static final List<String> OF_ETCD = List.of("snap", "wal");
  private static final String WAL_FILE = ".*\\.(wal|tmp)";
  private static final String FENCE_TEXT =
      "Quorate is taking over this directory. Start it again to finish.\n";

  private final Path member;
  private final Path work;
  private final Path aside;
  private final Path fence;
  private final Optional<Path> separateWal;
  private @Nullable ProcessLock lock;

  /** Touches no file. */
  public TakeoverDir(Path root, Optional<Path> walDir) {
    this.member = root.resolve(DataDirLayout.MEMBER);
    this.work = member.resolve("takeover");
    this.aside = member.resolve(ASIDE);
    this.fence = root.resolve("proxy");
    this.separateWal =
        walDir.filter(dir -> !dir.normalize().equals(root.resolve("member/wal").normalize()));
  }

  /** Whether {@code root} has etcd's files and none of Quorate's, or a takeover to finish. */
  public static boolean isDue(Path root) {
    TakeoverDir dir = new TakeoverDir(root, Optional.empty());
    return dir.isCommitted()
        || (Files.exists(dir.member.resolve("snap/db"))
            && Stream.of(DataDirLayout.IDENTITY, DataDir.STORE, DataDir.JOURNAL)
                .noneMatch(name -> Files.exists(dir.member.resolve(name))));
  }

  /** Whether only {@link #finish} remains. */
  public boolean isCommitted() {
    return Files.isRegularFile(fence)
        && Stream.of(work, member)
            .anyMatch(dir -> Files.exists(dir.resolve(DataDirLayout.IDENTITY)));
  }

  /** Reports why {@link #finish} would fail, or mix the files of two takeovers. */
  public void checkMovable(Consumer<String> obstacles) throws IOException {
    List<Path> targets = new ArrayList<>(List.of(aside));
    List<Path> changed = new ArrayList<>(List.of(member.resolveSibling(""), member));
    separateWal.ifPresent(
        dir -> targets.addAll(List.of(dir.resolve(ASIDE), dir.resolve(DataDir.JOURNAL))));
    separateWal.ifPresent(changed::add);
    for (Path target : targets) {
      if (Files.exists(target) && !DataDir.list(target).isEmpty()) {
        obstacles.accept(target + " is left from an earlier takeover: move it away");
      }
    }
    List<Path> moved = OF_ETCD.stream().map(member::resolve).filter(Files::exists).toList();
    changed.addAll(moved);
    for (Path dir : changed) {
      if (Files.exists(dir) && !Files.isWritable(dir)) {
        obstacles.accept(dir + " is not writable: run as the user that runs etcd");
        return;
      }
    }
    for (Path dir : moved) {
      Optional<String> why =
          Files.isSymbolicLink(dir) ? Optional.of("it is a link") : FileTrees.whyImmovable(dir);
      why.ifPresent(reason ->
          obstacles.accept(
              ("%s cannot be moved (%s): copy the data directory to a volume, without links or"
                      + " mount points inside; for a separate disk, use --wal-dir")
                  .formatted(dir, reason)));
    }
  }

  /** The size of the converted store, complete or not. */
  public long storeBytes() throws IOException {
    try (Stream<Path> files = Files.exists(store()) ? Files.walk(store()) : Stream.empty()) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    }
  }

  /** The directory of the converted store. */
  public Path store() {
    return work.resolve(DataDir.STORE);
  }

  /** The file that describes the converted store, once that is complete. */
  public Path prepared() {
    return work.resolve("prepared");
  }

  /** Replaces the converted store with an empty directory. */
  public void beginStore() throws IOException {
    lock();
    discard();
    DataDir.create(store());
    DurableFile.syncName(work);
  }

  /** Deletes the converted store, if there is one. */
  public void discard() throws IOException {
    if (Files.exists(work)) {
      lock();
      DurableFile.remove(prepared());
      FileTrees.delete(work);
    }
  }

  private void lock() throws IOException {
    if (lock == null) {
      lock =
          ProcessLock.tryLock(member.resolve(DataDir.LOCK))
              .orElseThrow(() -> new IOException("another process uses it"));
    }
  }

  /** Decides for the converted store, durably. */
  public void commit(DataDir.Owner owner) throws IOException {
    lock();
    Rebuild.markSearched(store());
    IdentityFile.write(work, owner, ClusterFormat.MINIMUM);
    DurableFile.replace(fence, FENCE_TEXT.getBytes(StandardCharsets.UTF_8));
  }

  /** Exchanges the files, and returns the directories that now have those of etcd. */
  public List<Path> finish() throws IOException {
    lock();
    if (Files.notExists(member.resolve(DataDirLayout.IDENTITY))) {
      move(OF_ETCD, member, aside);
      if (separateWal.isPresent()) {
        Path dir = separateWal.get();
        move(
            DataDir.list(dir).stream().filter(name -> name.matches(WAL_FILE)).toList(),
            dir,
            dir.resolve(ASIDE));
      }
      move(List.of(DataDir.STORE, DataDirLayout.IDENTITY), work, member);
    }
    new EtcdPaths(member).update(Optional.of(LmdbStore.file(member.resolve(DataDir.STORE))));
    discard();
    DurableFile.remove(fence);
    return Stream.concat(Stream.of(member), separateWal.stream())
        .map(dir -> dir.resolve(ASIDE))
        .toList();
  }

  /** Whether a takeover sets aside an entry called {@code name}. */
  static boolean isOfEtcd(String name) {
    return OF_ETCD.contains(name) || name.matches(WAL_FILE);
  }

  /** Moves those of {@code names} that still exist, each durably before the next. */
  private static void move(List<String> names, Path from, Path to) throws IOException {
    if (!Files.isDirectory(to)) {
      DataDir.create(to);
    }
    DurableFile.syncName(to);
    for (String name : names) {
      if (Files.exists(from.resolve(name))) {
        DurableFile.syncName(DurableFile.rename(from.resolve(name), to.resolve(name)));
        DurableFile.syncDirectory(from);
      }
    }
  }

  @Override
  public void close() throws IOException {
    if (lock != null) {
      lock.close();
    }
  }
}
