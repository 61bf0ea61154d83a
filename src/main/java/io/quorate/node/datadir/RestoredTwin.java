package io.quorate.node.datadir;

import io.quorate.platform.files.FileSpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;

/**
 * One of the two equal directories that a restore as {@code etcdutl} created up to 0.6.0. A mark
 * records where each was created, so that it is an ordinary directory once it is moved or copied.
 * Blocks.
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
      return !Files.isSymbolicLink(dir) && Files.readString(inMember(MARK)).equals(mark());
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
  private String mark() throws IOException {
    return FileSpace.inode(dir.toAbsolutePath().resolveSibling(""))
        + " "
        + FileSpace.inode(dir.resolve(DataDirLayout.MEMBER))
        + " "
        + dir.getFileName()
        + "\n";
  }
}
