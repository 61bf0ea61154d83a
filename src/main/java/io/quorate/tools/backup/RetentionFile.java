package io.quorate.tools.backup;

import io.quorate.base.FormatVersions;
import java.io.IOException;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The {@link TextFile} with the {@link Retention} of a target. */
public final class RetentionFile {
  static final String NAME = "quorate.retention";

  private static final Pattern LINES = Pattern.compile("(?s)quorate retention (\\d{1,9})\n(.*)");
  private static final Pattern SETTINGS = Pattern.compile("keep (\\d+)\nkeep-for (PT[\\w.]+)\n");

  private RetentionFile() {}

  /**
   * Reads the policy; empty only if {@code listing} shows that there is none. Blocks.
   *
   * @throws BackupException if it is damaged, has a later format, or cannot be read
   */
  public static Optional<Retention> read(BackupTarget target, Listing listing) throws IOException {
    if (!listing.hasPolicy()) {
      return Optional.empty();
    }
    return Optional.of(decode(TextFile.read(target, NAME).orElse("")));
  }

  private static Retention decode(String text) throws BackupException {
    String damaged = "is damaged; a backup with both --keep and --keep-for replaces it";
    Matcher file = LINES.matcher(text);
    if (!file.matches()) {
      throw new BackupException.Damaged(NAME, damaged);
    }
    int version = Integer.parseInt(file.group(1));
    if (version > FormatVersions.BACKUP_RETENTION) {
      throw new BackupException(
          NAME + " has " + FormatVersions.refusal(version, FormatVersions.BACKUP_RETENTION, ""));
    }
    Matcher settings = SETTINGS.matcher(file.group(2));
    if (!settings.matches()) {
      throw new BackupException.Damaged(NAME, damaged);
    }
    try {
      return new Retention(Integer.parseInt(settings.group(1)), Duration.parse(settings.group(2)));
    } catch (IllegalArgumentException | DateTimeParseException e) {
      throw new BackupException.Damaged(NAME, damaged);
    }
  }

  /** Replaces the policy atomically. Blocks. */
  static void write(BackupTarget target, Retention policy) throws IOException {
    String lines =
        "quorate retention %s\nkeep %s\nkeep-for %s\n"
            .formatted(FormatVersions.BACKUP_RETENTION, policy.chains(), policy.age());
    TextFile.write(target, NAME, lines);
  }
}
