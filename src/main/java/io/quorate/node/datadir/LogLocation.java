package io.quorate.node.datadir;

import io.quorate.platform.files.DiskFullException;
import io.quorate.platform.files.DurableFile;
import io.quorate.platform.log.FieldLogger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * Where the log of a member is: in its data directory, or in the directory of {@code --wal-dir}, to
 * which the data directory then has a symbolic link. So a start without the flag finds the log too:
 * a member that started without its log would have forgotten its votes. A copied or moved data
 * directory keeps that link, so a {@link WalStamp} shows whether the log is still its own.
 */
final class LogLocation {
  private static final Logger LOG = FieldLogger.of(LogLocation.class);
  private static final String JOURNAL = "journal";

  private static final String STAMP = "log-stamp";

  private final Path inDataDir;
  private final WalStamp stamp;

  /**
   * @param inDataDir the log, or the link to it, in the data directory
   */
  LogLocation(Path inDataDir) {
    this.inDataDir = inDataDir;
    this.stamp = new WalStamp(inDataDir.resolveSibling(STAMP), inDataDir);
  }

  /**
   * The directory of the log; created if necessary.
   *
   * @param walDir the value of the flag; it places a new log, and must not hold a second one
   */
  Path open(Optional<Path> walDir) throws IOException, DataDirException {
    if (walDir.isPresent()) {
      link(walDir.get().resolve(JOURNAL));
    }
    if (Files.isSymbolicLink(inDataDir) && !Files.isDirectory(inDataDir)) {
      throw new DataDirException(
          "the log is missing: "
              + inDataDir
              + " is a dangling link"
              + "; mount its volume, or point the link to where the log is now; if it is lost, "
              + DataDir.START_ANEW);
    }
    if (Files.isSymbolicLink(inDataDir) && stamp.isContradicted()) {
      throw new DataDirException(
          ("%s links to %s, which another data directory has used since; point the link to the log"
                  + " of this one; or, to accept the later writes of the same member, delete"
                  + " member/%s")
              .formatted(inDataDir, target(), STAMP));
    }
    DataDir.create(inDataDir);
    return inDataDir;
  }

  /** Opens the log for a member that is about to write it. Earlier copies can no longer use it. */
  Path claim(Optional<Path> walDir) throws IOException, DataDirException {
    Path log = open(walDir);
    try {
      if (Files.isSymbolicLink(log)) {
        // The first renewal still accepts the previous stamp.
        stamp.renew();
        stamp.renew();
      }
    } catch (IOException e) {
      // A member with a full disk still starts, to serve reads.
      if (!DiskFullException.isCauseOf(e)) {
        throw e;
      }
    }
    return log;
  }

  private void link(Path target) throws IOException, DataDirException {
    if (Files.exists(inDataDir, LinkOption.NOFOLLOW_LINKS)) {
      if (Files.isDirectory(inDataDir)) {
        checkFlag(target);
      }
      return;
    }
    if (hasLog(target)) {
      throw new DataDirException(
          ("--wal-dir holds the log of another member: %s; move it away, or if it belongs to this"
                  + " data directory, make %s a symbolic link to it")
              .formatted(target, inDataDir));
    }
    DataDir.create(target);
    DurableFile.syncName(target);
    Files.createSymbolicLink(inDataDir, target);
    DurableFile.syncName(inDataDir);
  }

  /** The member keeps the log that it has, wherever the flag points. */
  private void checkFlag(Path target) throws IOException, DataDirException {
    if (Files.exists(target) && Files.isSameFile(inDataDir, target)) {
      return;
    }
    Path present = Files.isSymbolicLink(inDataDir) ? target() : inDataDir;
    if (hasLog(target)) {
      throw new DataDirException(
          ("the log is in %s, but --wal-dir has another in %s; remove the flag, or if that is a"
                  + " current copy, replace %s with a symbolic link to it")
              .formatted(present, target, inDataDir));
    }
    LOG.atWarn()
        .addKeyValue("path", present)
        .addKeyValue("wal-dir", target.resolveSibling(""))
        .log("ignoring --wal-dir, since the log is elsewhere");
  }

  private static boolean hasLog(Path dir) throws IOException {
    return Files.exists(dir) && !DataDir.list(dir).isEmpty();
  }

  private Path target() throws IOException {
    return inDataDir.resolveSibling(Files.readSymbolicLink(inDataDir)).normalize();
  }

  /**
   * Moves the log to {@code aside}, or, if it is on another disk, beside itself under the name of
   * the folder of {@code aside}. May be repeated after a crash.
   */
  void setAside(Path aside) throws IOException {
    if (Files.isSymbolicLink(inDataDir)) {
      Path damaged = target().resolveSibling(aside.resolveSibling("").getFileName());
      if (Files.exists(target())) {
        DataDir.deleteEarlier(damaged);
        Files.move(target(), damaged);
      }
      Files.deleteIfExists(aside);
      Files.createSymbolicLink(aside, damaged);
      Files.delete(inDataDir);
    } else if (Files.exists(inDataDir)) {
      Files.move(inDataDir, aside);
    }
  }
}
