package io.quorate.server.ops.log;

import io.quorate.platform.files.Permissions;
import io.quorate.platform.log.FieldLogger;
import io.quorate.server.config.LogRotation;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;

/**
 * The predecessors of a log file, named as in etcd: {@code a.log} becomes {@code
 * a-2026-01-02T03-04-05.006.log}, with {@code .gz} if it is compressed. Needs no Logback.
 */
public final class RotatedFiles {
  private static final String GZIP = ".gz";

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH-mm-ss.SSS");

  private static final Logger LOG = FieldLogger.of(RotatedFiles.class);

  private final Path file;
  private final LogRotation rotation;
  private final Clock clock;
  private final Executor cleaner;
  private Instant rotatedAt = Instant.EPOCH;

  /**
   * @param cleaner compresses and deletes old files
   */
  public RotatedFiles(Path file, LogRotation rotation, Clock clock, Executor cleaner) {
    this.file = file.toAbsolutePath();
    this.rotation = rotation;
    this.clock = clock;
    this.cleaner = cleaner;
  }

  /** Renames the file, which must be closed. Called by its only writer. */
  public void rotate() throws IOException {
    // Two rotations within a millisecond must not get the same name.
    Instant now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
    rotatedAt = now.isAfter(rotatedAt) ? now : rotatedAt.plusMillis(1);
    ZoneId zone = rotation.localTime() ? ZoneId.systemDefault() : ZoneOffset.UTC;
    Path backup = file.resolveSibling(prefix() + TIME.format(rotatedAt.atZone(zone)) + suffix());
    Files.move(file, backup, StandardCopyOption.REPLACE_EXISTING);
    cleaner.execute(this::cleanUp);
  }

  private synchronized void cleanUp() {
    try {
      removeOld();
      if (rotation.compress()) {
        for (Path backup : backups()) {
          if (!backup.toString().endsWith(GZIP)) {
            compress(backup);
          }
        }
      }
    } catch (IOException e) {
      LOG.atWarn().addKeyValue("path", file).log("cannot clean up old log files", e);
    }
  }

  private void removeOld() throws IOException {
    List<Path> backups = backups();
    Instant oldest = clock.instant().minus(rotation.ageMax());
    for (int i = 0; i < backups.size(); i++) {
      boolean tooMany = rotation.backupsMax() > 0 && i >= rotation.backupsMax();
      boolean tooOld =
          !rotation.ageMax().isZero()
              && Files.getLastModifiedTime(backups.get(i)).toInstant().isBefore(oldest);
      if (tooMany || tooOld) {
        Files.delete(backups.get(i));
        LOG.atInfo().addKeyValue("path", backups.get(i)).log("deleted an old log file");
      }
    }
  }

  private static void compress(Path backup) throws IOException {
    Path compressed = backup.resolveSibling(backup.getFileName() + GZIP);
    // Whoever may not read the file must not read its copy.
    Files.deleteIfExists(compressed);
    Files.createFile(compressed, Permissions.sameAs(backup));
    try (InputStream from = Files.newInputStream(backup);
        OutputStream to = new GZIPOutputStream(Files.newOutputStream(compressed))) {
      from.transferTo(to);
    }
    Files.setLastModifiedTime(compressed, Files.getLastModifiedTime(backup));
    Files.delete(backup);
  }

  /** The old files, beginning with the newest. */
  private List<Path> backups() throws IOException {
    Pattern name =
        Pattern.compile(
            Pattern.quote(prefix())
                + "\\d{4}-\\d\\d-\\d\\dT\\d\\d-\\d\\d-\\d\\d\\.\\d{3}"
                + Pattern.quote(suffix())
                + "(\\.gz)?");
    try (Stream<Path> siblings = Files.list(file.resolveSibling(""))) {
      return siblings
          .filter(path -> name.matcher(String.valueOf(path.getFileName())).matches())
          .sorted(Comparator.reverseOrder())
          .toList();
    }
  }

  private String prefix() {
    String name = String.valueOf(file.getFileName());
    return name.substring(0, name.length() - suffix().length()) + "-";
  }

  /** The extension with its dot, or nothing. */
  private String suffix() {
    String name = String.valueOf(file.getFileName());
    int dot = name.lastIndexOf('.');
    return dot < 0 ? "" : name.substring(dot);
  }
}
