package io.quorate.tools.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A small file in a target. It is never encrypted, so that it outlasts a change of the key, and it
 * ends with the checksum of the lines before it. All methods block.
 */
public final class TextFile {
  /** Enough for a manifest that names a year of backups. */
  private static final int BYTES_MAX = 64 << 20;

  private static final int CHECKSUM_CHARS = "crc32c 12345678\n".length();

  private TextFile() {}

  /** The lines before the checksum; empty if that is wrong. */
  public static Optional<String> read(BackupTarget target, String name) throws IOException {
    try (InputStream in = target.read(name)) {
      String text = new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8);
      return Optional.of(text.substring(0, Math.max(0, text.length() - CHECKSUM_CHARS)))
          .filter(lines -> withChecksum(lines).equals(text));
    }
  }

  /** Writes {@code lines} and their checksum. */
  public static void write(BackupTarget target, String name, String lines) throws IOException {
    target.write(name, out -> out.write(withChecksum(lines).getBytes(StandardCharsets.UTF_8)));
  }

  private static String withChecksum(String lines) {
    CRC32C crc = new CRC32C();
    crc.update(lines.getBytes(StandardCharsets.UTF_8));
    return lines + "crc32c " + HexFormat.of().toHexDigits((int) crc.getValue()) + "\n";
  }
}
