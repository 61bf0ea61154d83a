package io.quorate.storage.undo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import io.quorate.core.undo.Evictions;
import io.quorate.core.undo.Retired;
import io.quorate.core.undo.Shrinkage;
import io.quorate.core.undo.UndoSegment;
import io.quorate.core.undo.UndoView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who loses history when the files exceed their budget, and that each loss is reported. */
@Tag("slow")
class UndoBudgetTest {
  private static final int BUDGET = 256 << 10;
  private static final KeyRange ALL = KeyRange.prefix(Bytes.EMPTY);

  @TempDir Path dir;
  private final Random random = new Random(1);
  private final Map<String, MvccKeyValue> live = new TreeMap<>();
  private final List<Retired> retired = new ArrayList<>();
  private UndoDirectory directory;
  private UndoBudget budget;
  private long bytesMax;
  private long revision = 1;
  private long compacted = 1;
  private int copied;
  private Shrinkage shrinkage = Shrinkage.NONE;
  private Runnable onProgress = () -> {};

  private void open(long hardLimit) throws IOException {
    directory = new UndoDirectory(dir, 1, () -> onProgress.run());
    directory.load(compacted);
    budget = new UndoBudget(directory, BUDGET, 3600);
    bytesMax = hardLimit;
  }

  private void put(String key, int size) {
    byte[] value = new byte[size];
    random.nextBytes(value);
    revision++;
    MvccKeyValue old = retire(key, false);
    shrinkage = shrinkage.plus(Shrinkage.of(-RevisionRow.countedBytes(key.length(), size)));
    live.put(
        key,
        new MvccKeyValue(
            Bytes.utf8(key),
            old == null ? revision : old.createRevision(),
            revision,
            old == null ? 1 : old.version() + 1,
            Bytes.wrap(value),
            0));
  }

  private MvccKeyValue retire(String key, boolean isDeleted) {
    MvccKeyValue old = live.remove(key);
    if (old != null) {
      shrinkage =
          shrinkage.plus(Shrinkage.of(RevisionRow.countedBytes(key.length(), old.value().size())));
      retired.add(
          new Retired(
              old.withoutValue(), old.value().size(), revision, isDeleted, old.value()::bytes));
    }
    return old;
  }

  private void comeAndGo(String key, int versions, int size) {
    for (int i = 0; i < versions; i++) {
      put(key, size);
    }
    revision++;
    retire(key, true);
  }

  private void compact() throws IOException {
    Bytes times = TimeMark.encode(List.of(new TimeMark(compacted + 1, 1)));
    directory.append(
        new UndoSegment.Span(
            Revision.firstOf(compacted + 1),
            Revision.firstOf(revision + 1),
            times,
            List.of(),
            Map.of(),
            shrinkage,
            true),
        retired.stream().skip(copied).sorted(Retired.ORDER).toList(),
        1);
    shrinkage = Shrinkage.NONE;
    copied = retired.size();
    compacted = revision;
    budget.enforce(bytesMax);
    assertThat(directory.bytes()).isLessThanOrEqualTo(bytesMax);
  }

  private void churn(String pattern, int rounds) throws IOException {
    for (int round = 0; round < rounds; round++) {
      for (int i = 0; i < 16; i++) {
        comeAndGo(pattern.formatted(revision), 4, 1000);
      }
      compact();
    }
  }

  private UndoView view() {
    return new UndoView(directory.files(), compacted, List.of());
  }

  /** The versions under {@code prefix} that a restart lacks. Checks that all are reported. */
  private List<Retired> missing(String prefix) throws IOException {
    open(bytesMax);
    assertThat(view().firstRevision()).isEqualTo(1);
    assertThat(view().gapsAfter(0)).isEmpty();
    return missing(directory.files()).stream()
        .filter(it -> it.key().utf8().startsWith(prefix))
        .toList();
  }

  private List<Retired> missing(List<UndoFile> files) {
    Map<Retired, Bytes> missing = new TreeMap<>(Retired.ORDER);
    retired.forEach(entry -> missing.put(entry, entry.value().get()));
    files.forEach(file -> file.scan(Bytes.EMPTY, it -> missing.remove(it, it.value().get())));
    TreeMap<Bytes, Evictions.Last> reported =
        new TreeMap<>(new UndoView(files, compacted, List.of()).evictedAfter(1, ALL));
    assertThat(reported).hasSizeLessThanOrEqualTo(128);
    assertThat(
            missing.keySet().stream()
                .filter(it -> {
                  var eviction = reported.floorEntry(it.key());
                  return eviction == null
                      || !it.key().startsWith(eviction.getKey())
                      || eviction.getValue().revision() < it.until()
                      || (it.wasDeleted() && eviction.getValue().deletion() < it.until());
                })
                .limit(3))
        .as("not reported")
        .isEmpty();
    return List.copyOf(missing.keySet());
  }

  @ParameterizedTest
  @CsvSource({
    "/r/pods/shop/p%d, /r/secrets/shop/login",
    "/r/secrets/ci-%d/token, /r/secrets/prod/login",
    "job%d, config",
    "/%d/a/b/c, /config"
  })
  void churnDisplacesOnlyItsOwnOldestHistory(String pattern, String rare) throws IOException {
    open(BUDGET);
    comeAndGo(rare, 5, 300);
    churn(pattern, 20);
    assertThat(missing(rare)).isEmpty();
    assertThat(view().evictedAfter(1, ALL).keySet()).noneMatch(Bytes.utf8(rare)::startsWith);
    assertThat(missing("")).isNotEmpty();
    if (pattern.endsWith("%d")) {
      assertThat(missing("")).allMatch(it -> it.until() < revision - 150);
    }
  }

  @Test
  void hotKeyDisplacesNoneOfItsSiblings() throws IOException {
    open(BUDGET);
    for (int i = 0; i < 50; i++) {
      comeAndGo("dir/lock" + i, 2, 800);
    }
    for (int i = 1; i <= 1000; i++) {
      put("dir/lock", 1000);
      if (i % 100 == 0) {
        compact();
      }
    }
    assertThat(missing("")).extracting(it -> it.key().utf8()).containsOnly("dir/lock");
  }

  /** The values are so small or empty that the sample has only a part of the entries. */
  @ParameterizedTest
  @ValueSource(ints = {0, 2, 3})
  void prefixWithinItsShareLosesNothingUnderRandomLoad(int seed) throws IOException {
    random.setSeed(seed);
    open(BUDGET);
    List<String> patterns =
        List.of("/r/a/%d", "/r/b/ci-%d/x", "flat%d", "/r/c/" + "long".repeat(60) + "%d");
    for (int round = 0; round < 16; round++) {
      comeAndGo("/r/quiet/" + round, 3, random.nextInt(200));
      comeAndGo("/r/b/prod/" + round, 2, 10);
      String pattern = patterns.get(random.nextInt(patterns.size()));
      for (int i = 0; i < 3000; i++) {
        if (random.nextInt(4) == 0) {
          put(pattern.formatted(random.nextInt(20)), 8 * seed);
        } else {
          comeAndGo(pattern.formatted(random.nextLong()), 1, 4 * seed);
        }
      }
      compact();
    }
    assertThat(missing("").stream().map(it -> it.key().utf8()))
        .isNotEmpty()
        .filteredOn(key -> key.contains("quiet") || key.contains("prod"))
        .isEmpty();
    assertThat(directory.bytes()).isGreaterThan(BUDGET / 2);
  }

  private void deleteMany(int keys, boolean isOneByOne) throws IOException {
    for (int i = 0; i < keys; i++) {
      put("big/" + i, 1000);
    }
    for (int i = 0; i < keys; i++) {
      revision += isOneByOne || i == 0 ? 1 : 0;
      retire("big/" + i, true);
      if (i == keys - 1 || (isOneByOne && i % 100 == 99)) {
        compact();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {BUDGET, 2 * BUDGET})
  void deletionAboveTheLimitIsKeptInPart(int limit) throws IOException {
    open(limit);
    churn("other/%d", 1);
    deleteMany(600, false);
    assertThat(budget.evictedDeletion()).isEqualTo(revision);
    assertThat(missing("other/")).isEmpty();
    assertThat(missing("big/")).hasSizeBetween(1, 500);
    assertThat(view().evictedAfter(revision - 1, ALL)).isNotEmpty();
    assertThat(view().evictedAfter(revision, ALL)).isEmpty();
    assertThat(view().evictedAfter(1, KeyRange.prefix(Bytes.utf8("other/")))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyLargeDeletionsExceedTheDefaultBudget(boolean isOneByOne) throws IOException {
    long lastPod = RevisionRow.countedBytes(10, 1000);
    open(Long.MAX_VALUE);
    churn("pods/%d", 8);
    assertThat(directory.bytes()).isLessThanOrEqualTo(BUDGET + lastPod);
    deleteMany(1500, isOneByOne);
    open(Long.MAX_VALUE);
    churn("pods/%d", 8);
    assertThat(missing("big/")).isEmpty();
    assertThat(directory.bytes()).isLessThan(1_600_000 + BUDGET);
    directory.purge();
    churn("pods/%d", 8);
    assertThat(directory.bytes()).isLessThanOrEqualTo(BUDGET + lastPod);
  }

  @Test
  void storeOfConstantSizeStaysWithinTheBudget() throws IOException {
    open(Long.MAX_VALUE);
    for (int i = 1; i <= 1500; i++) {
      revision++;
      retire("reports/" + (i - 200), true);
      put("reports/" + i, 1000);
      if (i % 50 == 0) {
        compact();
        assertThat(directory.bytes()).isLessThanOrEqualTo(BUDGET);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void slowDeletionAmongOtherWritesIsKeptUntilTheStoreGrowsAgain(int others) throws IOException {
    open(Long.MAX_VALUE);
    IntStream.range(0, 1000).forEach(i -> put("big/" + i, 1000));
    for (int i = 0; i < 1000; i++) {
      comeAndGo("pods/" + i, others, 700);
      retire("big/" + i, true);
      if (i % 50 == 49) {
        compact();
      }
    }
    churn("pods/%d", 8);
    assertThat(missing("big/").size()).isZero();

    IntStream.range(0, 1000).forEach(i -> put("other/" + i, 1000));
    compact();
    assertThat(directory.bytes()).isLessThanOrEqualTo(BUDGET);
  }

  @Test
  void readThatOverlapsAnEvictionReportsIt() throws IOException {
    open(BUDGET);
    churn("pods/%d", 1);
    List<Retired> missing =
        directory.read(files -> {
          if (files.get(0).span().evicted().isEmpty()) {
            assertDoesNotThrow(() -> directory.rewrite(files, Retired::wasDeleted));
          }
          return missing(files);
        });
    assertThat(missing).hasSize(16);
  }

  @Test
  void stopDuringAnEvictionDeletesNothing() throws IOException {
    open(BUDGET);
    churn("pods/%d", 2);
    onProgress =
        () -> {
          throw new CancellationException();
        };
    assertThatThrownBy(() -> budget.enforce(BUDGET / 4)).isInstanceOf(CancellationException.class);
    assertThat(missing("")).isEmpty();
  }

  @Test
  void filesThatCannotBeMergedAreKept() throws IOException {
    open(BUDGET);
    for (int i = 0; i < 200; i++) {
      compacted = ++revision;
      comeAndGo("k" + i, 1, 1);
      compact();
    }
    assertThat(missing(directory.files())).isEmpty();
  }
}
