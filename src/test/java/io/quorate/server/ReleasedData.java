package io.quorate.server;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Properties;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Data that a release has written; {@code release/freeze} made it. */
public enum ReleasedData {
  F7FD05D,
  BEFF47E1,
  /** A name cannot begin with a digit. */
  AT_30EF7B04,
  AT_014E9C08,
  /** Release 0.3.0, the first with undo files. */
  AT_7B41ABA8,
  /** The first with a snapshot in the format of etcd, and with a checkpoint of the lease. */
  AT_6BCEE727,
  /** The code of 0.5.0, whose backups have a retention policy. */
  AT_861DB583,
  /** Release 0.6.0, the first with values in pieces. */
  AT_77C7ABEF,
  /** Release 0.7.0, the first with compressed values, and with leased keys in its undo files. */
  AT_05F8D7BE;

  private Path file(String name) {
    return Path.of(
        "src/test/resources/released", name().toLowerCase(Locale.ROOT).replace("at_", ""), name);
  }

  /** Unpacks {@code archive} into the directory {@code to}. */
  public void unzip(String archive, Path to) throws IOException {
    try (ZipInputStream in = new ZipInputStream(Files.newInputStream(file(archive)))) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        Path path = to.resolve(entry.getName());
        if (entry.isDirectory()) {
          Files.createDirectories(path);
        } else {
          Files.copy(in, path);
        }
      }
    }
  }

  /** What the member said when its data was frozen. */
  public Properties said(String file) throws IOException {
    Properties said = new Properties();
    try (Reader in = Files.newBufferedReader(file(file))) {
      said.load(in);
    }
    return said;
  }
}
