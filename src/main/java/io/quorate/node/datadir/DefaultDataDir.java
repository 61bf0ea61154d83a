package io.quorate.node.datadir;

import java.io.IOException;
import java.nio.file.Files;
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
    if (linksTo(ofEtcd, ofQuorate)) {
      return ofQuorate;
    }
    boolean isTwin = new RestoredTwin(ofEtcd).isInPlace();
    if (isUnused(ofQuorate)) {
      return asEtcd || (isTwin && !isUnused(ofEtcd)) ? ofEtcd : ofQuorate;
    }
    if (isTwin && isClosed(ofQuorate)) {
      return ofEtcd;
    }
    boolean isInUse = hasMember(ofQuorate) || (Files.exists(ofQuorate) && !hasMember(ofEtcd));
    return linksTo(ofQuorate, ofEtcd) || (asEtcd && !isInUse) ? ofEtcd : ofQuorate;
  }

  /** Whether {@code NAME.etcd} has data that {@link #path} does not lead to. */
  public boolean ignoresData() {
    return !path().equals(ofEtcd)
        && Files.exists(ofEtcd)
        && hasMember(ofEtcd)
        && !linksTo(ofEtcd, ofQuorate)
        && !isUnused(ofEtcd)
        && !(isClosed(ofEtcd) && new RestoredTwin(ofQuorate).isInPlace());
  }

  /** Whether only the link of an earlier restore leads to data that is now etcd's. */
  public boolean hasStaleLink() {
    return !asEtcd
        && path().equals(ofEtcd)
        && hasMember(ofEtcd)
        && !DataDirLayout.isInitialized(ofEtcd);
  }

  /**
   * Whether {@link #path} remains from a restore whose other directory was taken away or used. As
   * {@code etcd}, {@code NAME.etcd} is served regardless, since scripts may remove the other name.
   */
  public boolean isLeftOver() {
    return !(asEtcd && path().equals(ofEtcd) && Files.notExists(ofQuorate)) && isLeftOver(path());
  }

  private boolean isLeftOver(Path dir) {
    return isUnused(dir) && !isUnused(other(dir)) && !isClosed(other(dir));
  }

  /** The directory that a restore creates. */
  public Path toRestore() {
    return asEtcd ? ofEtcd : path();
  }

  private Path other(Path dir) {
    return dir.equals(ofEtcd) ? ofQuorate : ofEtcd;
  }

  private static boolean isUnused(Path dir) {
    return new RestoredTwin(dir).isUnused();
  }

  /** A script hands only the directory that it knows over to the user of the member. */
  private static boolean isClosed(Path dir) {
    return Files.exists(dir) && !Files.isReadable(dir);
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
