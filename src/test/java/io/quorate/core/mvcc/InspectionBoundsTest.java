package io.quorate.core.mvcc;

import static io.quorate.core.mvcc.KvOps.putOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.quorate.base.BytePattern;
import io.quorate.base.Bytes;
import io.quorate.core.mvcc.SpaceUsage.Group;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How much a page or a slice reads, and what happens between two slices. */
class InspectionBoundsTest {
  private static final Bytes SLASH = Bytes.utf8("/");

  /** Enough for ten short rows. */
  private static final PageLimits SMALL = new PageLimits(100, 1000, 10 * PageLimits.workOf(0));

  private final KvStoreHarness store = new KvStoreHarness(new MemoryDisk());

  private void put(String key) {
    store.write(putOf(key, "v"));
  }

  private void fill(String prefix) {
    for (int i = 100; i < 200; i++) {
      put(prefix + i);
    }
  }

  private KeyListing.Page firstLevel() {
    return store.inView(
        view -> new KeyListing(Bytes.EMPTY, Bytes.EMPTY, 0, false, SMALL).children(view, SLASH));
  }

  private void compactAll() {
    store.compact(store.store().revision());
    store.removeRows(Integer.MAX_VALUE);
  }

  @Test
  void readsOneKeyOfEachChildOnDiskAndInBothMemtables() {
    fill("a/");
    store.flush();
    fill("b/");
    store.switchMemtable();
    fill("c/");
    assertThat(firstLevel().items())
        .map(item -> item.name().utf8())
        .containsExactly("a/", "b/", "c/");
    assertThat(firstLevel().scanned()).isEqualTo(3);
  }

  @Test
  void aPageEndsAmongDeletedKeysUntilTheyAreRemoved() {
    fill("a/");
    store.write(new KvOp.DeleteRange(KeyRange.prefix(Bytes.utf8("a/")), false));
    put("b");
    assertThat(firstLevel().items()).isEmpty();
    assertThat(firstLevel().next().utf8()).isEqualTo("a/110");
    compactAll();
    assertThat(firstLevel().items()).map(item -> item.name().utf8()).containsExactly("b");
  }

  @Test
  void aPageAtAnOldRevisionCountsTheLaterVersions() {
    put("a");
    put("b");
    long old = store.store().revision();
    for (int i = 0; i < 20; i++) {
      put("a");
    }
    KeyListing listing = new KeyListing(Bytes.EMPTY, Bytes.EMPTY, old, false, SMALL);
    assertThat(store.inView(view -> listing.children(view, SLASH)).next().utf8()).isEqualTo("b");
  }

  @Test
  void aPageOfHistoryCountsValuesThatItLeavesOut() {
    Bytes large = Bytes.wrap(new byte[(int) SMALL.work()]);
    store.write(new KvOp.Put(SLASH, large, 0, false, false, false));
    store.write(new KvOp.Put(SLASH, large, 0, false, false, false));
    KeyHistory page = store.inView(view -> KeyHistory.read(view, SLASH, 0, false, SMALL));
    assertThat(page.changes()).hasSize(1);
    assertThat(page.next()).isEqualTo(2);
  }

  @Test
  void aScanPausesWithinTheHistoryOfAKeyAndSurvivesItsCompaction() {
    for (int i = 0; i < 100; i++) {
      put("a/1");
    }
    put("b/1");
    long begin = store.store().revision();
    UsageScan scan = new UsageScan(new SpaceUsage.Query(Bytes.EMPTY, SLASH, 1), SMALL);
    assertThat(store.inView(scan::proceed)).isFalse();
    put("b/1");
    compactAll();
    assertThat(store.inView(scan::proceed)).isTrue();
    SpaceUsage usage = scan.finish();
    assertThat(usage.revision()).isEqualTo(begin);
    assertThat(usage.groups())
        .containsExactly(
            new Group(Bytes.utf8("a/"), 1, 4, 9 * 4), new Group(Bytes.utf8("b/"), 1, 4, 0));
  }

  @Test
  void aScanByResourceReadsOnlyASampleOfALargeResource() {
    int keys = 40_000;
    Bytes[] values = {Bytes.EMPTY, Bytes.wrap(new byte[2000])};
    for (int i = 0; i < keys + 100; i++) {
      Bytes key = Bytes.utf8((i < keys ? "/r/a/" : "/r/b/") + (10_000 + i));
      store.write(new KvOp.Put(key, values[i % 2], 0, false, false, false));
    }
    long objectBytes = 10 + 1000;
    long halfOfAll = keys * PageLimits.workOf(objectBytes) / 2;
    UsageScan scan =
        new UsageScan(
            SpaceUsage.Query.byResource(List.of(Bytes.utf8("/r/"))),
            new PageLimits(100, 1000, halfOfAll));
    assertThat(store.inView(scan::proceed)).isTrue();
    List<Group> groups = scan.finish().groups();
    assertThat(groups.getFirst().keys()).isEqualTo(keys);
    assertThat(groups.getFirst().liveBytes()).isCloseTo(keys * objectBytes, withinPercentage(10));
    assertThat(groups.getLast())
        .isEqualTo(new Group(Bytes.utf8("/r/b/"), 100, 100 * objectBytes, 0));
  }

  /** A search that starts again at each byte would take hours. */
  @Test
  void findsAMegabyteThatAlmostMatchesEverywhere() {
    String part = "a".repeat(1 << 20) + "b";
    Bytes key = Bytes.utf8("a".repeat(1 << 20) + part);
    assertThat(new BytePattern(Bytes.utf8(part), true).endIn(key, 0)).isEqualTo(key.size());
  }
}
