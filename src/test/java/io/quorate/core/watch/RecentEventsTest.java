package io.quorate.core.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.Event;
import io.quorate.core.mvcc.MvccKeyValue;
import java.lang.ref.WeakReference;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecentEventsTest {
  private static final int BYTES_MAX = 10_000;

  private final RecentEvents recent = new RecentEvents(BYTES_MAX, 1);

  private void add(long revision, int valueBytes) {
    MvccKeyValue kv =
        new MvccKeyValue(
            Bytes.utf8("k"), 1, revision, revision, Bytes.wrap(new byte[valueBytes]), 0);
    recent.add(new RevisionEvents(revision, List.of(new Event(kv, null))));
  }

  @Test
  void keepsTheNewestThatFit() {
    for (int revision = 1; revision <= 100; revision++) {
      add(revision, 1000);
      assertThat(recent.read(recent.from(), Long.MAX_VALUE))
          .extracting(RevisionEvents::revision)
          .startsWith(Math.max(1, revision - 8L))
          .endsWith((long) revision);
    }
  }

  @Test
  void keepsFewWhileNoWatchIsBehind() {
    for (int revision = 1; revision <= 9; revision++) {
      add(revision, 1000);
    }
    assertThat(recent.from()).isEqualTo(1);
    recent.shrink();
    assertThat(recent.from()).isEqualTo(9);
  }

  /** Ten writers of values of 1.5 MiB filled the heap of a member with them. */
  @Test
  void releasesTheMemoryOfDroppedEvents() {
    add(1, BYTES_MAX / 2);
    WeakReference<RevisionEvents> first = new WeakReference<>(recent.read(1, 1).get(0));
    add(2, BYTES_MAX);
    assertThat(recent.from()).isGreaterThan(1);
    await()
        .until(() -> {
          System.gc();
          return first.get() == null;
        });
  }
}
