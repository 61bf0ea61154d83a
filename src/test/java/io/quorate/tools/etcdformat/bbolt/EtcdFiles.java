package io.quorate.tools.etcdformat.bbolt;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.zip.GZIPInputStream;

/** Files that etcd has written, from {@code src/test/resources/etcd}. */
public final class EtcdFiles {
  /** The size of the digest at the end of a snapshot, in bytes. */
  public static final int DIGEST_BYTES = 32;

  private EtcdFiles() {}

  /** Writes resource {@code name}{@code .gz} to {@code dir}. */
  public static Path unpack(Path dir, String name) throws IOException {
    Path file = dir.resolve(name);
    try (InputStream packed =
        new GZIPInputStream(
            Objects.requireNonNull(EtcdFiles.class.getResourceAsStream("/etcd/" + name + ".gz")))) {
      Files.copy(packed, file);
    }
    return file;
  }
}
