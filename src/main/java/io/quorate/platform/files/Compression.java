package io.quorate.platform.files;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;

/** The formats of compressed files, recognized by their first bytes. */
public enum Compression {
  GZIP("1f8b"),
  ZIP("504b0304"),
  ZSTD("28b52ffd"),
  XZ("fd377a585a00"),
  BZIP2("425a68");

  private static final int MAGIC_BYTES_MAX = 6;

  private final String magicHex;

  Compression(String magicHex) {
    this.magicHex = magicHex;
  }

  /** The format of {@code file}; empty if it has none of them, or is no readable regular file. */
  public static Optional<Compression> of(Path file) throws IOException {
    if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      return Optional.empty();
    }
    try (InputStream in = Files.newInputStream(file)) {
      String head = HexFormat.of().formatHex(in.readNBytes(MAGIC_BYTES_MAX));
      return Arrays.stream(values()).filter(each -> head.startsWith(each.magicHex)).findFirst();
    }
  }

  /** The name of the program that writes the format. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
