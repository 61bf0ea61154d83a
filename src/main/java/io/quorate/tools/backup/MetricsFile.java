package io.quorate.tools.backup;

import io.quorate.platform.files.DurableFile;
import io.quorate.platform.files.FileErrors;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * A file for the textfile collector of Prometheus' node exporter. Only a good backup writes it, so
 * its age is that of the last one, whatever happens to this process.
 */
public final class MetricsFile {
  private MetricsFile() {}

  /** Replaces {@code file} after the backup {@code part}, and the deletion of expired ones. */
  public static void write(Path file, BackupPart part, boolean isRetentionApplied)
      throws BackupException {
    String text =
        """
        # HELP quorate_backup_last_success_timestamp_seconds The time of the last successful backup.
        # TYPE quorate_backup_last_success_timestamp_seconds gauge
        quorate_backup_last_success_timestamp_seconds %d
        # HELP quorate_backup_last_success_revision The last revision in it.
        # TYPE quorate_backup_last_success_revision gauge
        quorate_backup_last_success_revision %d
        # HELP quorate_backup_retention_stopped Whether old backups are no longer deleted.
        # TYPE quorate_backup_retention_stopped gauge
        quorate_backup_retention_stopped %d
        """
            .formatted(part.time().getEpochSecond(), part.revision(), isRetentionApplied ? 0 : 1);
    try {
      DurableFile.replace(file, text.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new BackupException("cannot write " + file + ": " + FileErrors.reason(e), e);
    }
  }
}
