package io.quorate.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.mvcc.KeyValueHash;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class HashCacheTest {
  private final HashCache cache = new HashCache();

  private CompletableFuture<Long> whenCompacted() {
    return cache.whenCompacted().toCompletableFuture();
  }

  @Test
  void keepsTheLastTenHashes() {
    for (int revision = 1; revision <= 12; revision++) {
      cache.add(new KeyValueHash(revision * 7, revision - 1, revision));
    }
    assertThat(cache.find(1)).isNull();
    assertThat(cache.find(2)).isNull();
    for (int revision = 3; revision <= 12; revision++) {
      assertThat(cache.find(revision))
          .isEqualTo(new KeyValueHash(revision * 7, revision - 1, revision));
    }
    assertThat(cache.find(13)).isNull();
  }

  @Test
  void completesAtOnceWithoutCompactions() {
    assertThat(whenCompacted()).isCompleted();
  }

  @Test
  void completesAtOnceForACompactionAtRevisionZero() {
    cache.compactionStarted(0);
    assertThat(whenCompacted()).isCompleted();
  }

  @Test
  void completesWhenTheRunningCompactionEnds() {
    cache.compactionStarted(5);
    CompletableFuture<Long> first = whenCompacted();
    CompletableFuture<Long> second = whenCompacted();
    assertThat(first).isNotCompleted();
    cache.compactionFinished(5);
    assertThat(first).isCompletedWithValue(5L);
    assertThat(second).isCompletedWithValue(5L);
    assertThat(whenCompacted()).isCompletedWithValue(5L);
  }

  @Test
  void waitsForTheLastRequestedCompaction() {
    cache.compactionStarted(5);
    cache.compactionStarted(8);
    CompletableFuture<Long> wait = whenCompacted();
    cache.compactionFinished(5);
    assertThat(wait).isNotCompleted();
    cache.compactionFinished(8);
    assertThat(wait).isCompletedWithValue(8L);
  }
}
