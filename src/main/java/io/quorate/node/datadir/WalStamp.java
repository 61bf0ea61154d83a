package io.quorate.node.datadir;

import io.quorate.platform.files.DurableFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.UUID;

/**
 * Shows whether a directory of the log, {@code wal}, has been replaced without the rest of {@code
 * member}. Both have a file with the same stamp, which changes whenever the member starts. The one
 * in {@code wal} is written first and repeats the previous stamp, so they also match after a crash
 * in between.
 */
final class WalStamp {
  static final String NAME = "stamp";
  private static final int BYTES_MAX = 256;

  private final Path inMember;
  private final Path inWal;

  WalStamp(Path inMember, Path wal) {
    this.inMember = inMember;
    this.inWal = wal.resolve(NAME);
  }

  /** False in a directory of an earlier release, and once an operator has accepted a change. */
  boolean exists() {
    return Files.exists(inMember);
  }

  boolean matches() throws IOException {
    return read(inWal).contains(read(inMember));
  }

  /** Whether both stamps exist, and differ. */
  boolean isContradicted() throws IOException {
    return exists() && Files.exists(inWal) && !matches();
  }

  void renew() throws IOException {
    String next = UUID.randomUUID() + "\n";
    DurableFile.replace(inWal, (next + read(inMember)).getBytes(StandardCharsets.ISO_8859_1));
    DurableFile.replace(inMember, next.getBytes(StandardCharsets.ISO_8859_1));
  }

  void remove() throws IOException {
    DurableFile.remove(inMember);
    Files.deleteIfExists(inWal);
  }

  private static String read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return new String(in.readNBytes(BYTES_MAX), StandardCharsets.ISO_8859_1);
    } catch (NoSuchFileException e) {
      return "";
    }
  }
}
