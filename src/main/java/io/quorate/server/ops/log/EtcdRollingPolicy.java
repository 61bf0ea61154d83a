package io.quorate.server.ops.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.rolling.RollingPolicy;
import ch.qos.logback.core.rolling.RolloverFailure;
import ch.qos.logback.core.rolling.TriggeringPolicyBase;
import ch.qos.logback.core.rolling.helper.CompressionMode;
import io.quorate.platform.log.FieldLogger;
import io.quorate.server.config.LogRotation;
import java.io.File;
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
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;

/**
 * Rotates the file of a {@code RollingFileAppender} as etcd does, whose file names Logback's own
 * policies cannot produce: {@code a.log} becomes {@code a-2026-01-02T03-04-05.006.log} before it
 * would exceed its size, with {@code .gz} if it is compressed.
 */
final class EtcdRollingPolicy extends TriggeringPolicyBase<ILoggingEvent> implements RollingPolicy {
  private static final String GZIP = ".gz";

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH-mm-ss.SSS");

  private static final Logger LOG = FieldLogger.of(EtcdRollingPolicy.class);

  private final Path file;
  private final LogRotation rotation;
  private final Clock clock;
  private final Executor cleaner;
  private final Encoder<ILoggingEvent> encoder;
  private long bytes;

  /**
   * @param cleaner compresses and deletes old files
   */
  EtcdRollingPolicy(
      Path file,
      LogRotation rotation,
      Encoder<ILoggingEvent> encoder,
      Clock clock,
      Executor cleaner) {
    this.file = file.toAbsolutePath();
    this.rotation = rotation;
    this.encoder = encoder;
    this.clock = clock;
    this.cleaner = cleaner;
    this.bytes = file.toFile().length();
  }

  @Override
  public boolean isTriggeringEvent(File active, ILoggingEvent event) {
    int length = encoder.encode(event).length;
    boolean full = bytes > 0 && bytes + length > rotation.bytesMax();
    bytes = (full ? 0 : bytes) + length;
    return full;
  }

  @Override
  public void rollover() {
    ZoneId zone = rotation.localTime() ? ZoneId.systemDefault() : ZoneOffset.UTC;
    Path backup =
        file.resolveSibling(prefix() + TIME.format(clock.instant().atZone(zone)) + suffix());
    try {
      Files.move(file, backup, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw new RolloverFailure("cannot rename " + file, e);
    }
    cleaner.execute(this::cleanUp);
  }

  @Override
  public String getActiveFileName() {
    return file.toString();
  }

  @Override
  public CompressionMode getCompressionMode() {
    return rotation.compress() ? CompressionMode.GZ : CompressionMode.NONE;
  }

  @Override
  public void setParent(FileAppender<?> appender) {}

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
      }
    }
  }

  private static void compress(Path backup) throws IOException {
    Path compressed = backup.resolveSibling(backup.getFileName() + GZIP);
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
