package io.quorate.node.datadir;

import io.quorate.platform.files.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/**
 * The data directory of a member if no flag names one.
 *
 * @param ofQuorate {@code NAME.quorate}
 * @param ofEtcd {@code NAME.etcd}
 * @param asEtcd whether the program was called as {@code etcd} or {@code etcdutl}
 */
public record DefaultDataDir(Path ofQuorate, Path ofEtcd, boolean asEtcd) {
  /** The directories of member {@code name} in {@code parent}, for this process. */
  public static DefaultDataDir of(Path parent, String name) {
    return new DefaultDataDir(
        parent.resolve(name + ".quorate"),
        parent.resolve(name + ".etcd"),
        System.getProperty("quorate.process-name", "").startsWith("etcd"));
  }

  /** The directory to use. Up to 0.3.0 it was always {@code NAME.quorate}, so that one stays. */
  public Path path() {
    boolean isInUse = hasMember(ofQuorate) || (Files.exists(ofQuorate) && !hasMember(ofEtcd));
    return linksTo(ofQuorate, ofEtcd) || (asEtcd && !isInUse) ? ofEtcd : ofQuorate;
  }

  /** Whether {@code NAME.etcd} has data that {@link #path} does not lead to. */
  public boolean ignoresData() {
    return !path().equals(ofEtcd) && hasMember(ofEtcd) && !linksTo(ofEtcd, ofQuorate);
  }

  /** Whether only the link of an earlier restore leads to data that is now etcd's. */
  public boolean hasStaleLink() {
    return !asEtcd
        && path().equals(ofEtcd)
        && hasMember(ofEtcd)
        && !DataDirLayout.isInitialized(ofEtcd);
  }

  /** After a restore as {@code etcdutl}, lets scripts find the directory under both names. */
  public void linkOtherName() throws IOException {
    Path other = path().equals(ofEtcd) ? ofQuorate : ofEtcd;
    if (asEtcd && Files.notExists(other, LinkOption.NOFOLLOW_LINKS)) {
      DurableFile.syncName(Files.createSymbolicLink(other, path().getFileName()));
    }
  }

  private static boolean hasMember(Path dir) {
    return !Files.notExists(dir.resolve(DataDirLayout.MEMBER));
  }

  private static boolean linksTo(Path link, Path sibling) {
    try {
      return Files.readSymbolicLink(link).equals(sibling.getFileName());
    } catch (IOException noLink) {
      return false;
    }
  }
}
