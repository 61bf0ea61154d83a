package io.quorate.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.Membership;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.statemachine.ImportedState;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.platform.files.Madvise;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class StoreEstimateTest {
  enum Order {
    ASCENDING,
    DESCENDING,
    RANDOM,
    INTERLEAVED,
    REPEATED
  }

  @TempDir Path dir;

  @ParameterizedTest
  @CsvSource({
    "ASCENDING, 150000, 30, 300, 0",
    "DESCENDING, 100000, 30, 480, 0",
    "DESCENDING, 40000, 400, 500, 0",
    "RANDOM, 150000, 30, 300, 0",
    "RANDOM, 200000, 60, 0, 50000",
    "INTERLEAVED, 200000, 16, 8, 1",
    "REPEATED, 100000, 30, 300, 10",
    "RANDOM, 20000, 60, 1400, 0",
    "RANDOM, 10000, 60, 4100, 0",
    "RANDOM, 20000, 600, 10, 10",
    "RANDOM, 5000, 5000, 10, 0",
  })
  void sufficesAndExceedsTheFileByAboutAHalfAtMost(
      Order order, int rows, int keyBytes, int valueBytes, int leases) throws IOException {
    Random random = new Random(1);
    List<MvccKeyValue> history = new ArrayList<>();
    try (StoreBuilder builder = new StoreBuilder(dir, 1L << 30)) {
      StoreEstimate estimate = new StoreEstimate();
      for (long row = 2; row < rows; row++) {
        long number =
            switch (order) {
              case ASCENDING -> row;
              case DESCENDING -> -row;
              case RANDOM -> random.nextLong();
              case INTERLEAVED -> row % 50 * rows + row;
              case REPEATED -> row % 100;
            };
        Bytes key = Bytes.ofLong(number).concat(Bytes.wrap(new byte[keyBytes - Long.BYTES]));
        long lease = leases == 0 ? 0 : 1 + random.nextInt(leases);
        var kv = new MvccKeyValue(key, row, row, 1, Bytes.wrap(new byte[valueBytes]), lease);
        history.add(kv);
        estimate.add(kv, 0);
      }
      builder.addAll(SortedImportTest.of(history), false, bytes -> {});
      builder.forEachKey(keys -> {
        ImportedState state = new ImportedState();
        keys.stream().filter(kv -> leases > 0).forEach(kv -> state.attach(kv.lease(), kv.key()));
        builder.add(state.toMemtable());
      });
      long never = KvStore.NEVER_COMPACTED;
      builder.finish(new StoreMeta(1, 1, rows, never, 0, Membership.of(new TreeSet<>())), never);

      long bytes = Files.size(LmdbStore.file(dir));
      long replacedPages = 2 * StoreBuilder.BATCH_ROWS_MAX * Madvise.pageBytes();

      assertThat(estimate.fileBytes()).isBetween(bytes, bytes * 152 / 100 + replacedPages);
    }
  }
}
