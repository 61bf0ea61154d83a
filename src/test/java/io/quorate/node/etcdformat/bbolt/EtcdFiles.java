package io.quorate.node.etcdformat.bbolt;

import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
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

  /** Writes a file of bbolt, without a digest. */
  public static Path write(Path file, Map<String, ? extends SortedMap<Bytes, Bytes>> buckets)
      throws IOException {
    ByteWriter pages = new ByteWriter(4096);
    BoltWriter out =
        new BoltWriter((bytes, content) -> {
          int end = pages.size() + bytes;
          content.forEach(pages::putRaw);
          pages.putRaw(Bytes.wrap(new byte[end - pages.size()]));
        });
    for (var bucket : buckets.entrySet()) {
      out.begin(bucket.getKey());
      for (Map.Entry<Bytes, Bytes> row : bucket.getValue().entrySet()) {
        out.put(row.getKey(), row.getValue());
      }
    }
    return Files.write(file, out.finish().concat(pages.toBytes()).unsafeArray());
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
