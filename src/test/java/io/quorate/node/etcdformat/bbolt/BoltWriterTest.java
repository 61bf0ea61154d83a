package io.quorate.node.etcdformat.bbolt;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import java.nio.file.Files;
import java.nio.file.Path;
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

  @Test
  void readsBackWhatItWrites() throws Exception {
    Random random = new Random(25);
    TreeMap<String, TreeMap<Bytes, Bytes>> buckets = new TreeMap<>();
    buckets.put("large", random(random, ELEMENTS, 10_000));
    buckets.put("one", random(random, 1, 20));
    buckets.put("empty", new TreeMap<>());
    Path file = EtcdFiles.write(dir.resolve("db"), buckets.descendingMap());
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
  void valuesOfALittleMoreThanAPageWasteLittle() throws Exception {
    TreeMap<Bytes, Bytes> rows = new TreeMap<>();
    for (int i = 0; i < 200; i++) {
      rows.put(Bytes.ofLong(i), Bytes.wrap(new byte[4200]));
    }
    assertThat(Files.size(EtcdFiles.write(dir.resolve("db"), Map.of("key", rows))))
        .isLessThan(200 * 4700);
  }
}
