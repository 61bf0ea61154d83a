package io.quorate.node.etcdformat.bbolt;

import io.quorate.base.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.TreeMap;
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

  /** The content of a bucket of a snapshot. */
  public static TreeMap<Bytes, Bytes> bucket(Path snapshot, String name) throws IOException {
    TreeMap<Bytes, Bytes> all = new TreeMap<>();
    try (BoltFile file = BoltFile.open(snapshot, Files.size(snapshot) - DIGEST_BYTES)) {
      BoltCursor cursor = file.bucket(name);
      while (cursor.next()) {
        all.put(cursor.key(), cursor.value());
      }
    }
    return all;
  }
}
