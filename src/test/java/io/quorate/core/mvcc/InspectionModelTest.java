package io.quorate.core.mvcc;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.KeyListing.Item;
import io.quorate.core.mvcc.SpaceUsage.Group;
import io.quorate.storage.lmdb.LmdbDisk;
import io.quorate.testkit.Scale;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.ToIntFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares listings, histories and usage on the real store with a list of all writes. Keys are
 * strings with one character for each byte.
 */
class InspectionModelTest {
  private static final int STEPS = 150;

  /** The long parts lead to keys on both sides of the longest one that LMDB takes. */
  private static final List<String> PARTS =
      List.of("/", "/", "/", "a", "a", "A", "b", "0", "\0", "\377", "k".repeat(253));

  private static final List<String> SEPARATORS = List.of("/", "/", "//", "\377", "a/", "kk");

  private final TreeMap<String, List<MvccKeyValue>> writes = new TreeMap<>();
  private long revision = KvStore.FIRST_REVISION;
  private long compacted = KvStore.NEVER_COMPACTED;
  private Random random;
  private KvStoreHarness store;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Scale.of(4, 200));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void answersAsTheModel(long seed, @TempDir Path dir) {
    random = new Random(seed);
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      store = new KvStoreHarness(disk);
      for (int step = 0; step < STEPS; step++) {
        write();
        rearrange();
        compare();
      }
    }
  }

  private void write() {
    if (random.nextInt(8) == 0) {
      String prefix = prefixOf(someKey()) + pick(PARTS);
      store.write(new KvOp.DeleteRange(KeyRange.prefix(bytes(prefix)), false), this::compare);
      List<MvccKeyValue> deleted = live(prefix, revision);
      revision += deleted.isEmpty() ? 0 : 1;
      deleted.forEach(kv -> rows(text(kv.key())).add(MvccKeyValue.tombstone(kv.key(), revision)));
      return;
    }
    List<KvOp.Put> puts = new ArrayList<>();
    String key = someKey();
    for (int i = random.nextInt(3); i >= 0; i--) {
      Bytes value = bytes("v".repeat(random.nextInt(random.nextBoolean() ? 4 : 1000)));
      puts.add(new KvOp.Put(bytes(key), value, 0, false, false, false));
      key = random.nextInt(6) == 0 ? key : someKey();
    }
    store.write(new KvOp.Txn(List.of(), List.copyOf(puts), List.of()), this::compare);
    revision++;
    for (KvOp.Put put : puts) {
      List<MvccKeyValue> rows = rows(text(put.key()));
      MvccKeyValue old = rows.isEmpty() ? null : rows.get(rows.size() - 1);
      long version = old == null ? 1 : old.version() + 1;
      long create = version == 1 ? revision : old.createRevision();
      rows.add(new MvccKeyValue(put.key(), create, revision, version, put.value().bytes(), 0));
    }
  }

  /** Moves and removes rows, which changes no result; or compacts. */
  private void rearrange() {
    int choice = random.nextInt(24);
    if (choice == 0 && compacted < revision) {
      compacted = random.nextLong(Math.max(1, compacted + 1), revision + 1);
      store.compact(compacted);
    } else if (choice <= 3) {
      store.switchMemtable();
    } else if (choice == 4) {
      store.writeImmutable();
    } else if (choice == 5) {
      store.dropImmutable();
    } else if (choice == 6) {
      store.removeRows(1 + random.nextInt(30));
    }
  }

  private void compare() {
    String prefix = prefixOf(someKey());
    String separator = pick(SEPARATORS);
    long asked = random.nextBoolean() ? 0 : random.nextLong(Math.max(1, compacted), revision + 1);
    switch (random.nextInt(4)) {
      case 0 -> compareChildren(prefix, separator, asked);
      case 1 -> compareSearch(prefix, asked);
      case 2 -> compareHistory(someKey(), asked);
      default -> compareUsage(prefix, separator, 1 + random.nextInt(3));
    }
  }

  private void compareChildren(String prefix, String separator, long asked) {
    String from = random.nextInt(4) == 0 ? someKey() : "";
    List<Item> expected =
        live(prefix, asked).stream()
            .filter(kv -> text(kv.key()).compareTo(from) >= 0)
            .map(kv -> {
              int at = text(kv.key()).indexOf(separator, prefix.length());
              return at < 0
                  ? new Item(kv.key(), sized(kv))
                  : new Item(kv.key().slice(0, at + separator.length()), null);
            })
            .distinct()
            .toList();
    assertThat(list(prefix, from, asked, (page, view) -> page.children(view, bytes(separator))))
        .as("children of %s by %s", bytes(prefix), bytes(separator))
        .isEqualTo(expected);
  }

  private void compareSearch(String prefix, long asked) {
    String part = parts(random.nextInt(4));
    boolean folds = random.nextBoolean();
    List<Item> expected =
        live(prefix, asked).stream()
            .filter(
                kv -> fold(text(kv.key()), folds).indexOf(fold(part, folds), prefix.length()) >= 0)
            .map(kv -> new Item(kv.key(), sized(kv)))
            .toList();
    assertThat(list(prefix, "", asked, (page, view) -> page.search(view, bytes(part), folds)))
        .as("search for %s", bytes(part))
        .isEqualTo(expected);
  }

  private static String fold(String text, boolean folds) {
    return folds ? text.replace('A', 'a') : text;
  }

  private List<Item> list(
      String prefix,
      String from,
      long asked,
      BiFunction<KeyListing, StoreView, KeyListing.Page> read) {
    PageLimits limits = someLimits();
    List<Item> items = new ArrayList<>();
    Bytes next = bytes(from);
    do {
      KeyListing listing = new KeyListing(bytes(prefix), next, asked, false, limits);
      KeyListing.Page page = store.inView(view -> read.apply(listing, view));
      assertThat(page.items()).isEqualTo(cut(page.items(), limits, item -> item.name().size()));
      assertThat(page.next().isEmpty() || page.next().compareTo(next) > 0).isTrue();
      items.addAll(page.items());
      next = page.next();
    } while (!next.isEmpty());
    return items;
  }

  private void compareHistory(String key, long asked) {
    boolean withValues = random.nextBoolean();
    TreeMap<Long, SizedPair> expected = new TreeMap<>(Comparator.reverseOrder());
    for (MvccKeyValue kv : kept(key)) {
      if (asked == 0 || kv.modRevision() <= asked) {
        expected.put(
            kv.modRevision(), withValues ? new SizedPair(kv, kv.value().size()) : sized(kv));
      }
    }
    PageLimits limits = someLimits();
    List<SizedPair> changes = new ArrayList<>();
    long next = asked;
    do {
      long at = next;
      KeyHistory page =
          store.inView(view -> KeyHistory.read(view, bytes(key), at, withValues, limits));
      assertThat(page.changes())
          .isEqualTo(cut(page.changes(), limits, pair -> key.length() + pair.kv().value().size()));
      changes.addAll(page.changes());
      assertThat(changes).hasSizeLessThanOrEqualTo(expected.size());
      next = page.next();
    } while (next != 0);
    assertThat(changes)
        .as("history of %s", bytes(key))
        .containsExactlyElementsOf(expected.values());
  }

  private void compareUsage(String prefix, String separator, int depth) {
    TreeMap<String, Group> groups = new TreeMap<>();
    Group total = new Group(bytes(prefix), 0, 0, 0);
    for (String key : writes.keySet()) {
      List<MvccKeyValue> rows = key.startsWith(prefix) ? kept(key) : List.of();
      for (int i = 0; i < rows.size(); i++) {
        long size = key.length() + rows.get(i).value().size();
        int live = i == rows.size() - 1 && !rows.get(i).isTombstone() ? 1 : 0;
        String name = groupOf(key, prefix, separator, depth);
        Group group = groups.getOrDefault(name, new Group(bytes(name), 0, 0, 0));
        groups.put(name, group.plus(live, live * size, (1 - live) * size));
        total = total.plus(live, live * size, (1 - live) * size);
      }
    }
    // The sorts are stable, so equal sizes stay in key order.
    List<Group> byBytes = new ArrayList<>(groups.values());
    byBytes.sort(Comparator.comparingLong(group -> -group.bytes()));
    List<SizedPair> byValue =
        live(prefix, 0).stream()
            .map(InspectionModelTest::sized)
            .sorted(Comparator.comparingInt(pair -> -pair.valueBytes()))
            .toList();
    PageLimits limits = someLimits();
    UsageScan scan =
        new UsageScan(new SpaceUsage.Query(bytes(prefix), bytes(separator), depth), limits);
    for (int slices = 0; !store.inView(scan::proceed); slices++) {
      assertThat(slices).isLessThan(STEPS * 10);
    }
    assertThat(scan.finish())
        .as("usage by %s at depth %d", bytes(separator), depth)
        .isEqualTo(
            new SpaceUsage(
                revision,
                total,
                cut(byBytes, limits, group -> group.prefix().size()),
                cut(byValue, limits, pair -> pair.kv().key().size())));
  }

  private static String groupOf(String key, String prefix, String separator, int depth) {
    String group = prefix;
    int at = Math.max(prefix.length(), key.startsWith(separator) ? separator.length() : 0);
    for (int level = 0; level < depth && key.indexOf(separator, at) >= 0; level++) {
      at = key.indexOf(separator, at) + separator.length();
      group = key.substring(0, at);
    }
    return group;
  }

  /** As many of the first items as one page takes. */
  private static <T> List<T> cut(List<T> items, PageLimits limits, ToIntFunction<T> size) {
    List<T> page = items.subList(0, (int) Math.min(items.size(), limits.items()));
    while (page.size() > 1 && page.stream().mapToInt(size).sum() > limits.bytes()) {
      page = page.subList(0, page.size() - 1);
    }
    return page;
  }

  /** The rows of a key that the last compaction keeps, oldest first. */
  private List<MvccKeyValue> kept(String key) {
    List<MvccKeyValue> rows = writes.getOrDefault(key, List.of());
    int older = (int) rows.stream().filter(kv -> kv.modRevision() <= compacted).count();
    return rows.subList(Math.max(0, older - 1), rows.size()).stream()
        .filter(kv -> !kv.isTombstone() || kv.modRevision() >= compacted)
        .toList();
  }

  private List<MvccKeyValue> live(String prefix, long asked) {
    return writes.keySet().stream()
        .filter(key -> key.startsWith(prefix))
        .flatMap(key ->
            writes.get(key).stream()
                .filter(kv -> asked == 0 || kv.modRevision() <= asked)
                .reduce((older, newer) -> newer)
                .stream())
        .filter(kv -> !kv.isTombstone())
        .toList();
  }

  private List<MvccKeyValue> rows(String key) {
    return writes.computeIfAbsent(key, first -> new ArrayList<>());
  }

  private PageLimits someLimits() {
    return new PageLimits(
        pick(List.of(1, 3, 1000, 1000)),
        pick(List.of(20, 600, 1 << 20, 1 << 20)),
        pick(List.of(1, 2000, 1 << 20, 1 << 20)));
  }

  private String someKey() {
    String known = writes.isEmpty() ? "/" : pick(List.copyOf(writes.keySet()));
    return switch (random.nextInt(4)) {
      case 0 -> known;
      case 1 -> known + parts(1 + random.nextInt(3));
      case 2 -> prefixOf(known) + parts(1 + random.nextInt(3));
      default -> pick(List.of("", "k".repeat(505))) + parts(1 + random.nextInt(4));
    };
  }

  private String prefixOf(String key) {
    int length = pick(List.of(0, 0, 1, 2, 3, key.length() - 2, key.length()));
    return key.substring(0, Math.max(0, Math.min(length, key.length())));
  }

  private String parts(int count) {
    return count == 0 ? "" : pick(PARTS) + parts(count - 1);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static SizedPair sized(MvccKeyValue kv) {
    return new SizedPair(kv.withoutValue(), kv.value().size());
  }

  private static Bytes bytes(String text) {
    return Bytes.wrap(text.getBytes(ISO_8859_1));
  }

  private static String text(Bytes bytes) {
    return new String(bytes.unsafeArray(), ISO_8859_1);
  }
}
