package io.quorate.tools.ctl.doctor;

import io.quorate.platform.files.FileErrors;
import io.quorate.tools.backup.BackupPart;
import io.quorate.tools.ctl.doctor.Observation.Known;
import io.quorate.tools.ctl.doctor.Observation.Missing;
import io.quorate.tools.ctl.session.MemberMetrics;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the time of the last backup, which the cluster does not know. */
final class LastBackup {
  private static final int METRICS_BYTES_MAX = 64 << 10;

  private LastBackup() {}

  /**
   * Reads the target folder or the metrics file of {@code utl backup}.
   *
   * @param cluster the id of the cluster; empty to accept any
   */
  static Observation<Instant> in(Path path, Optional<Long> cluster) {
    try {
      return Files.isDirectory(path) ? inFolder(path, cluster) : inMetrics(path);
    } catch (IOException e) {
      return new Missing<>(FileErrors.reason(e));
    }
  }

  private static Observation<Instant> inFolder(Path folder, Optional<Long> cluster)
      throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .flatMap(file -> BackupPart.parse(String.valueOf(file.getFileName())).stream())
          .filter(part -> cluster.map(id -> id == part.cluster()).orElse(true))
          .map(BackupPart::time)
          .max(Instant::compareTo)
          .<Observation<Instant>>map(Known::new)
          .orElse(new Missing<>("it has no backup of this cluster"));
    } catch (UncheckedIOException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static Observation<Instant> inMetrics(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      double seconds =
          new MemberMetrics(new String(in.readNBytes(METRICS_BYTES_MAX), StandardCharsets.UTF_8))
              .value("quorate_backup_last_success_timestamp_seconds");
      return seconds > 0
          ? new Known<>(Instant.ofEpochMilli((long) (seconds * 1000)))
          : new Missing<>("it is neither a folder nor a --metrics-file of \"quorate utl backup\"");
    }
  }
}
