package io.quorate.storage.sort;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.SeededRandom;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RowSorterTest {
  private static final int ROWS = 20_000;
  private static final int KEYS = 5_000;
  private static final int RUN_HEAP_BYTES = 100_000;
  private static final int LARGE_BYTES = 30_000;

  @TempDir Path dir;

  private static ByteBuffer direct(Bytes bytes) {
    return ByteBuffer.allocateDirect(bytes.size()).put(bytes.unsafeArray()).flip();
  }

  private static List<String> rows(RowSorter sorter) throws IOException {
    List<String> rows = new ArrayList<>();
    RowSorter.SortedRows sorted = sorter.sorted();
    while (sorted.next()) {
      rows.add(Bytes.copyOf(sorted.key()) + "=" + Bytes.copyOf(sorted.value()));
    }
    assertThat(sorted.next()).isFalse();
    return rows;
  }

  @Test
  void mergesRunsAndKeepsTheLastRowOfEachKey() throws IOException {
    SeededRandom random = new SeededRandom(3);
    Map<Bytes, Bytes> expected = new TreeMap<>();
    try (RowSorter sorter = new RowSorter(dir, RUN_HEAP_BYTES)) {
      for (int i = 0; i < ROWS; i++) {
        // Some keys are a prefix of others, and some bytes are negative in Java.
        Bytes number = Bytes.ofLong(random.nextInt(KEYS));
        Bytes key = number.slice(random.nextInt(3), number.size());
        Bytes value = Bytes.utf8("v" + i + "-".repeat(i % 4_000 == 0 ? LARGE_BYTES : 0));
        sorter.add(direct(key), direct(value));
        expected.put(key, value);
      }
      assertThat(rows(sorter))
          .isEqualTo(
              expected.entrySet().stream()
                  .map(row -> row.getKey() + "=" + row.getValue())
                  .toList());
    }
  }

  @Test
  void leavesNoFile() throws IOException {
    try (RowSorter sorter = new RowSorter(dir);
        Stream<Path> files = Files.list(dir)) {
      assertThat(files).isEmpty();
      assertThat(rows(sorter)).isEmpty();
    }
  }
}
