package io.quorate.node.datadir;

import io.quorate.platform.files.DurableFile;
import io.quorate.platform.files.FileSpace;
import io.quorate.platform.files.FileTrees;
import io.quorate.storage.lmdb.LmdbStore;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One of the two equal directories that a restore as {@code etcdutl} creates: scripts for etcd move
 * {@code NAME.etcd} into place, and those for 0.3.0 move {@code NAME.quorate}. They share no file.
 * A mark records where each was created, so that it is an ordinary directory once it is moved or
 * copied. Blocks.
 *
 * @param dir a data directory, which need not exist
 */
record RestoredTwin(Path dir) {
  private static final String MARK = "twin";

  private Path inMember(String name) {
    return dir.resolve(DataDirLayout.MEMBER).resolve(name);
  }

  /** Whether this is a twin that is still where the restore has put it. */
  boolean isInPlace() {
    try {
      return !Files.isSymbolicLink(dir) && Files.readString(inMember(MARK)).equals(mark(dir));
    } catch (IOException noMark) {
      return false;
    }
  }

  /** Whether it also holds nothing but the snapshot: no member or tool has opened it. */
  boolean isUnused() {
    try {
      return isInPlace()
          && Files.exists(inMember(DataDir.RESTORED))
          && Files.notExists(inMember(DataDir.LOCK))
          && Files.notExists(inMember(DataDir.JOURNAL), LinkOption.NOFOLLOW_LINKS)
          && DataDir.list(dir).equals(List.of(DataDirLayout.MEMBER));
    } catch (IOException unreadable) {
      return false;
    }
  }

  /** Unlike a path, this is the same in each container, and differs on another machine. */
  private String mark(Path name) throws IOException {
    return FileSpace.inode(parent())
        + " "
        + FileSpace.inode(dir.resolve(DataDirLayout.MEMBER))
        + " "
        + name.getFileName()
        + "\n";
  }

  private void writeMark(Path name) throws IOException {
    DurableFile.replace(inMember(MARK), mark(name).getBytes(StandardCharsets.UTF_8));
  }

  private Path parent() {
    return dir.toAbsolutePath().resolveSibling("");
  }

  private Path newScratch() throws IOException {
    return Files.createTempDirectory(parent(), dir.getFileName() + DurableFile.PART);
  }

  /** Creates {@code sibling} as the twin of this newly restored directory, or not at all. */
  void copyTo(Path sibling) throws IOException {
    RestoredTwin copy = new RestoredTwin(newScratch());
    try (Stream<Path> walk = Files.walk(dir)) {
      for (Path from : walk.skip(1).filter(file -> !file.equals(inMember("snap/db"))).toList()) {
        Path to = Files.copy(from, copy.dir.resolve(dir.relativize(from)));
        if (Files.isRegularFile(to)) {
          try (FileChannel file = FileChannel.open(to, StandardOpenOption.WRITE)) {
            file.force(true);
          }
        }
        DurableFile.syncName(to);
      }
      new EtcdPaths(copy.dir.resolve(DataDirLayout.MEMBER))
          .update(Optional.of(LmdbStore.file(copy.inMember(DataDir.STORE))));
      copy.writeMark(sibling);
      DurableFile.syncName(Files.move(copy.dir, sibling));
      writeMark(dir);
    } finally {
      FileTrees.delete(copy.dir);
    }
  }

  /** Moves the directory into a new one beside it, and returns that. */
  Path moveAside() throws IOException {
    Path aside = newScratch();
    try {
      Files.move(dir, aside.resolve(dir.getFileName()));
      return aside;
    } catch (IOException e) {
      Files.delete(aside);
      throw e;
    }
  }

  /** Reverts {@link #moveAside}. */
  void moveBack(Path aside) throws IOException {
    Files.move(aside.resolve(dir.getFileName()), dir);
    Files.delete(aside);
  }
}
