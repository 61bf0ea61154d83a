package io.quorate.node.etcdformat.bbolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BoltWriterTest {
  /** Enough for three levels, and for keys and values that are longer than a page. */
  private static final int ELEMENTS = 30_000;

  @TempDir Path dir;

  private static TreeMap<Bytes, Bytes> random(Random random, int count, int keyBytesMax) {
    TreeMap<Bytes, Bytes> elements = new TreeMap<>();
    while (elements.size() < count) {
      byte[] key = new byte[1 + random.nextInt(random.nextInt(100) == 0 ? keyBytesMax : 20)];
      byte[] value = new byte[random.nextInt(random.nextInt(100) == 0 ? 20_000 : 50)];
      random.nextBytes(key);
      random.nextBytes(value);
      elements.put(Bytes.wrap(key), Bytes.wrap(value));
    }
    return elements;
  }

  private static void put(BoltWriter writer, String bucket, Map<Bytes, Bytes> elements)
      throws IOException {
    writer.begin(bucket);
    for (Map.Entry<Bytes, Bytes> element : elements.entrySet()) {
      writer.put(element.getKey(), element.getValue());
    }
  }

  @Test
  void readsBackWhatItWrites() throws Exception {
    Random random = new Random(25);
    TreeMap<String, TreeMap<Bytes, Bytes>> buckets = new TreeMap<>();
    buckets.put("large", random(random, ELEMENTS, 10_000));
    buckets.put("one", random(random, 1, 20));
    buckets.put("empty", new TreeMap<>());
    Path file = dir.resolve("db");
    try (FileChannel to =
        FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      BoltWriter writer = new BoltWriter(to);
      for (String bucket : buckets.descendingKeySet()) {
        put(writer, bucket, buckets.get(bucket));
      }
      writer.finish();
    }
    try (BoltFile read = BoltFile.open(file, Files.size(file))) {
      assertThat(read.pagesBytes()).isEqualTo(Files.size(file));
      for (String bucket : buckets.keySet()) {
        TreeMap<Bytes, Bytes> found = new TreeMap<>();
        BoltCursor cursor = read.bucket(bucket);
        while (cursor.next()) {
          found.put(cursor.key(), cursor.value());
        }
        assertThat(found.equals(buckets.get(bucket))).as(bucket).isTrue();
      }
    }
  }

  @Test
  void anUnfinishedFileIsNoneOfBbolt() throws Exception {
    Path file = dir.resolve("db");
    try (FileChannel to =
        FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      put(new BoltWriter(to), "large", random(new Random(25), ELEMENTS, 20));
    }
    assertThatThrownBy(() -> BoltFile.open(file, Files.size(file)))
        .isInstanceOf(BoltException.class)
        .hasMessageContaining("is not an etcd (bbolt) store");
  }
}
