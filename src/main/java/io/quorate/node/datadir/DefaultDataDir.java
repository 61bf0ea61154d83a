package io.quorate.node.datadir;

import io.quorate.platform.files.DurableFile;
import io.quorate.platform.files.FileErrors;
import io.quorate.platform.files.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.function.Consumer;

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

  /** Whether both directories have a copy of a restore that no member has used. */
  public boolean hasTwoCopies() {
    return isUnused(ofEtcd)
        && isUnused(ofQuorate)
        && !Files.isSymbolicLink(ofEtcd)
        && !Files.isSymbolicLink(ofQuorate);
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

  /** Writes a data directory, or changes nothing. */
  public interface Restore {
    void into(Path dir) throws DataDirException;
  }

  /**
   * Restores into {@link #path}, in place of what an earlier restore has left over. As {@code
   * etcdutl}, also provides the other name.
   *
   * @param warnings is told what has failed after the restore itself
   */
  public void restore(Restore restore, Consumer<String> warnings) throws DataDirException {
    RestoredTwin old = new RestoredTwin(isLeftOver(ofEtcd) ? ofEtcd : ofQuorate);
    if (!isLeftOver(old.dir())) {
      create(restore, warnings);
      return;
    }
    try {
      Path aside = old.moveAside();
      try {
        create(restore, warnings);
      } catch (DataDirException | RuntimeException e) {
        old.moveBack(aside);
        throw e;
      }
      if (!FileTrees.tryDelete(aside)) {
        warnings.accept("cannot delete " + aside + ", which is left over from an earlier restore");
      }
    } catch (IOException e) {
      throw new DataDirException(
          "cannot move %s, which is left over from an earlier restore: %s"
              .formatted(old.dir(), FileErrors.reason(e)));
    }
  }

  private void create(Restore restore, Consumer<String> warnings) throws DataDirException {
    Path dir = path();
    Path other = other(dir);
    // A prepared directory may be a volume, which the data must not leave.
    boolean isPrepared = Files.exists(dir);
    restore.into(dir);
    if (!asEtcd || !(linksTo(other, dir) || Files.notExists(other, LinkOption.NOFOLLOW_LINKS))) {
      return;
    }
    try {
      Files.deleteIfExists(other);
      if (isPrepared) {
        link(other, dir);
      } else {
        new RestoredTwin(dir).copyTo(other);
      }
    } catch (IOException e) {
      warnings.accept("cannot also create " + other + ": " + FileErrors.reason(e));
    }
  }

  /** Before a member serves {@code dir} in place, replaces its twin, which would go stale. */
  static void linkTwinTo(Path dir) throws IOException {
    if (!new RestoredTwin(dir).isInPlace()) {
      return;
    }
    String name = String.valueOf(dir.getFileName());
    Path other = of(dir.resolveSibling(""), name.substring(0, name.lastIndexOf('.'))).other(dir);
    if (isUnused(other)) {
      Path aside = new RestoredTwin(other).moveAside();
      link(other, dir);
      FileTrees.delete(aside);
    }
  }

  private static void link(Path link, Path sibling) throws IOException {
    DurableFile.syncName(Files.createSymbolicLink(link, sibling.getFileName()));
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
