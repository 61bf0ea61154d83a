package io.quorate.tools.backup;

import io.quorate.base.FormatVersions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * The file with the {@link Retention} of a target. It is text and never encrypted, so that it
 * outlasts a change of the key. Every format ends with the checksum of the lines before it.
 */
public final class RetentionFile {
  static final String NAME = "quorate.retention";

  private static final int BYTES_MAX = 4 << 10;
  private static final Pattern FILE = Pattern.compile("(?s)(.*)crc32c (\\w{8})\n");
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
    return Optional.of(decode(readLines(target, NAME).orElse("")));
  }

  /** The lines of a small file before their checksum; empty if that is wrong. Blocks. */
  static Optional<String> readLines(BackupTarget target, String name) throws IOException {
    try (InputStream in = target.read(name)) {
      Matcher file = FILE.matcher(new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8));
      return file.matches() && checksum(file.group(1)).equals(file.group(2))
          ? Optional.of(file.group(1))
          : Optional.empty();
    }
  }

  private static Retention decode(String text) throws BackupException {
    String damaged = NAME + " is damaged; a backup with both --keep and --keep-for replaces it";
    Matcher file = LINES.matcher(text);
    if (!file.matches()) {
      throw new BackupException.Damaged(damaged);
    }
    int version = Integer.parseInt(file.group(1));
    if (version > FormatVersions.BACKUP_RETENTION) {
      throw new BackupException(
          NAME + " has " + FormatVersions.refusal(version, FormatVersions.BACKUP_RETENTION, ""));
    }
    Matcher settings = SETTINGS.matcher(file.group(2));
    if (!settings.matches()) {
      throw new BackupException.Damaged(damaged);
    }
    try {
      return new Retention(Integer.parseInt(settings.group(1)), Duration.parse(settings.group(2)));
    } catch (IllegalArgumentException | DateTimeParseException e) {
      throw new BackupException.Damaged(damaged, e);
    }
  }

  /** Replaces the policy atomically. Blocks. */
  static void write(BackupTarget target, Retention policy) throws IOException {
    String lines =
        "quorate retention %s\nkeep %s\nkeep-for %s\n"
            .formatted(FormatVersions.BACKUP_RETENTION, policy.chains(), policy.age());
    writeLines(target, NAME, lines);
  }

  /** Writes {@code lines} and their checksum. Blocks. */
  static void writeLines(BackupTarget target, String name, String lines) throws IOException {
    String text = lines + "crc32c " + checksum(lines) + "\n";
    target.write(name, out -> out.write(text.getBytes(StandardCharsets.UTF_8)));
  }

  private static String checksum(String lines) {
    CRC32C crc = new CRC32C();
    crc.update(lines.getBytes(StandardCharsets.UTF_8));
    return HexFormat.of().toHexDigits((int) crc.getValue());
  }
}
