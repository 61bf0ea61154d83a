package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.PageLimits;
import io.quorate.core.mvcc.RevisionTimes;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.core.undo.PastRange;
import io.quorate.core.watch.Delivery;
import io.quorate.core.watch.WatchRequest;
import io.quorate.node.LargeRevisionWatchTest.Sink;
import io.quorate.node.store.InitialStore;
import io.quorate.node.watch.WatchActor;
import io.quorate.simulator.member.SimMachine;
import io.quorate.storage.lmdb.LmdbStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster whose revision, index, term and Unix time outgrow 31 or 32 bits while it serves. */
class AgedClusterTest extends SimulatedCluster {
  private static final int MARGIN = 12;
  private static final KeyRange KEY = KeyRange.single(Bytes.utf8("a"));

  @ParameterizedTest
  @ValueSource(longs = {1L << 31, 1L << 32})
  void servesAcross(long limit) throws IOException {
    startBefore(limit);
    long first = leader().revision() + 1;
    Sink live = watch(nodes.get(2L), first);
    assertThat(leader().state().summary().appliedIndex()).isLessThan(limit);
    List<Long> revisions = LongStream.range(first, limit + MARGIN).boxed().toList();
    for (long revision : revisions) {
      moveLeader(1 + revision % 2);
      put(nodes.get(1L), "a", "v" + revision);
      pass(Duration.ofSeconds(1));
    }
    assertThat(leader().state().status().term()).isGreaterThan(limit);
    kill(2);
    start(2);
    Node added = grow(3, true);
    Sink late = watch(added, first);
    await(() -> revisions(live).equals(revisions) && revisions(late).equals(revisions));
    List<Long> times =
        added
            .store()
            .read(view -> revisions.stream().map(new RevisionTimes(view)::secondsOf).toList());
    assertThat(times)
        .isSorted()
        .anyMatch(time -> time >= limit - MARGIN && time < limit)
        .anyMatch(time -> time > limit);

    propose(leader(), new StateMachineCommand.Compact(leader().revision()));
    pass(Duration.ofSeconds(5));
    for (Node node : nodes.values()) {
      assertThat(hash(node)).isEqualTo(hash(added));
      assertThat(compactedValue(node, limit - 1)).isEqualTo("v" + (limit - 1));
      assertThat(compactedValue(node, limit)).isEqualTo("v" + limit);
    }
  }

  private void startBefore(long limit) throws IOException {
    long age = limit - MARGIN;
    declareVoters(1);
    machines.put(1L, new SimMachine(1, world));
    try (LmdbStore disk = new LmdbStore(store(1), InitialStore.MAP_BYTES)) {
      InitialStore.bootstrap(disk, members.values());
      disk.replaceMembership(
          StateMachine.bootstrapMemtable(members.values()),
          new StoreMeta(age, age, age, age, 0, Objects.requireNonNull(disk.meta()).membership()));
      disk.detachFromLog();
    }
    for (long id = 1; id <= 3; id++) {
      skews.put(id, Duration.ofSeconds(age).minusMillis(unixMillis()));
    }
    start(1);
    grow(2, false);
  }

  private static Sink watch(Node node, long from) {
    Sink sink = new Sink();
    node.watches().tell(new WatchActor.Open(1, sink));
    node.watches().tell(new WatchActor.Create(1, WatchRequest.of(KEY, from)));
    return sink;
  }

  private static List<Long> revisions(Sink sink) {
    List<Long> seen = new ArrayList<>();
    for (Delivery delivery : sink.deliveries) {
      if (delivery instanceof Delivery.Events sent) {
        sent.events().forEach(event -> seen.add(event.revision()));
      }
    }
    return seen;
  }

  private String compactedValue(Node node, long revision) {
    PastRange range =
        new PastRange(KEY, Bytes.EMPTY, revision, true, new PageLimits(1_000, 1 << 20, 1 << 20));
    PastRange.Page stored = node.store().read(range::begin);
    PastRange.Page page =
        join(node.undo().read(node.store().compacted(), view -> range.complete(stored, view)));
    return page.pairs().get(0).kv().value().bytes().utf8();
  }
}
