package io.quorate.server.ops.log;

import io.quorate.server.config.LogRotation;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log file that is renamed when it is full. A new file follows it, and old ones are compressed or
 * deleted by a thread of their own. Their names are those of etcd: {@code a.log} becomes {@code
 * a-2026-01-02T03-04-05.006.log}, with {@code .gz} if it is compressed. Used by one thread.
 */
final class RotatedFile extends OutputStream {
  private static final String GZIP = ".gz";

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH-mm-ss.SSS");

  private static final Logger LOG = LoggerFactory.getLogger(RotatedFile.class);

  private final Path file;
  private final LogRotation rotation;
  private final Clock clock;
  private final Executor cleaner;
  private OutputStream out;
  private long bytes;

  /**
   * Opens the file, and appends to it if it exists.
   *
   * @param cleaner compresses and deletes old files
   */
  RotatedFile(Path file, LogRotation rotation, Clock clock, Executor cleaner) throws IOException {
    this.file = file.toAbsolutePath();
    this.rotation = rotation;
    this.clock = clock;
    this.cleaner = cleaner;
    this.out = open();
  }

  /**
   * Returns an executor with one thread, which ends when it has nothing to do. At most one task
   * waits: it cleans up after all rotations up to its start.
   */
  static Executor cleaner() {
    return new ThreadPoolExecutor(
        0,
        1,
        1,
        TimeUnit.SECONDS,
        new ArrayBlockingQueue<>(1),
        task -> {
          Thread thread = new Thread(task, "log-rotation");
          thread.setDaemon(true);
          return thread;
        },
        new ThreadPoolExecutor.DiscardPolicy());
  }

  private OutputStream open() throws IOException {
    OutputStream opened =
        Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    bytes = Files.size(file);
    return opened;
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b}, 0, 1);
  }

  /** Writes whole lines, which stay together. */
  @Override
  public void write(byte[] lines, int offset, int length) throws IOException {
    if (bytes > 0 && bytes + length > rotation.bytesMax()) {
      rotate();
    }
    out.write(lines, offset, length);
    bytes += length;
  }

  private void rotate() throws IOException {
    out.close();
    try {
      ZoneId zone = rotation.localTime() ? ZoneId.systemDefault() : ZoneOffset.UTC;
      String time = TIME.format(clock.instant().atZone(zone));
      Files.move(
          file,
          file.resolveSibling(prefix() + time + suffix()),
          StandardCopyOption.REPLACE_EXISTING);
    } finally {
      out = open();
    }
    cleaner.execute(this::cleanUp);
  }

  private void cleanUp() {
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

  @Override
  public void flush() throws IOException {
    out.flush();
  }

  @Override
  public void close() throws IOException {
    out.close();
  }
}
