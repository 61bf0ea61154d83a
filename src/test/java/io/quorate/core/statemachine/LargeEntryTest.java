package io.quorate.core.statemachine;

import static io.quorate.core.mvcc.KvOps.deleteOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.KvOpResult;
import io.quorate.core.mvcc.PairMeter;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.WriteLimits;
import io.quorate.storage.lmdb.MetaRows;
import io.quorate.storage.lmdb.ValuePieces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Entries that take several steps, compared with a member that applies each in one. */
class LargeEntryTest {
  private static final int KEYS = 24;
  private static final WriteLimits SMALL = new WriteLimits(3_000, 2_000);
  private static final KeyRange ALL = new KeyRange(Bytes.utf8("k"), null);

  /** A lease with short keys, and so few long ones that they are sorted in memory. */
  private static final long FEW_LONG = 1;

  private static final long MANY_LONG = 2;

  @AutoClose private StateMachineHarness stepwise;
  @AutoClose private StateMachineHarness atOnce;

  @BeforeEach
  void fill(@TempDir Path dir) throws IOException {
    stepwise = new StateMachineHarness(Files.createDirectory(dir.resolve("a")), SMALL);
    stepwise.disk().splitValues(new ValuePieces.Rule(300, 0));
    atOnce = new StateMachineHarness(Files.createDirectory(dir.resolve("b")));
    for (StateMachineHarness member : List.of(stepwise, atOnce)) {
      member.grant(FEW_LONG, 60);
      member.grant(MANY_LONG, 60);
      for (int i = 0; i < KEYS; i++) {
        member.put(key(i) + (i % 8 == 0 ? "l".repeat(450) : ""), "v".repeat(30 * i), FEW_LONG);
        member.put(key(i) + (i % 3 == 0 ? "m" : "m".repeat(600)), "w", MANY_LONG);
        if (i == KEYS / 2) {
          member.checkpoint();
        }
      }
    }
  }

  private static String key(int i) {
    return "k%02d".formatted(i);
  }

  private static KvOp.Put put(String key, long lease, boolean ignoreValue) {
    return new KvOp.Put(Bytes.utf8(key), Bytes.EMPTY, lease, true, ignoreValue, false);
  }

  private static StateMachineCommand txn(List<? extends KvOp> ops) {
    return new StateMachineCommand.Write(new KvOp.Txn(List.of(), List.copyOf(ops), List.of()));
  }

  static Stream<Named<StateMachineCommand>> largeCommands() {
    KvOp deleteAll = new KvOp.DeleteRange(ALL, true);
    return Stream.of(
        Named.of("deletion", new StateMachineCommand.Write(deleteAll)),
        Named.of("lease with few long keys", new StateMachineCommand.LeaseRevoke(FEW_LONG)),
        Named.of("lease with many long keys", new StateMachineCommand.LeaseRevoke(MANY_LONG)),
        Named.of(
            "keys written twice",
            txn(
                List.of(
                    put("k01", 0, false),
                    put("kx", FEW_LONG, false),
                    deleteAll,
                    put("k02", MANY_LONG, false),
                    KvOp.Range.of(ALL)))),
        Named.of(
            "values that are kept",
            txn(
                IntStream.range(1, KEYS)
                    .filter(i -> i % 8 != 0)
                    .mapToObj(i -> put(key(i), MANY_LONG, true))
                    .toList())));
  }

  private static Bytes entry(StateMachineHarness member, StateMachineCommand command) {
    return CommandCodec.encode(member.state().appliedIndex() + 1, command);
  }

  /** All that a client, a watch, a revocation or the quota could find. */
  private static List<Object> visibleState(StateMachineHarness member) {
    List<List<Bytes>> attached =
        Stream.of(FEW_LONG, MANY_LONG)
            .map(lease -> member.read(view -> AttachedKeys.visible(view, lease, _ -> {})))
            .toList();
    return List.of(member.state().meta(), member.all(), member.hash(), attached);
  }

  private static List<Object> wholeState(StateMachineHarness member) {
    return List.of(
        visibleState(member),
        member.keysOf(FEW_LONG),
        member.keysOf(MANY_LONG),
        member.state().leases(),
        member.state().countedBytes());
  }

  private static List<RevisionRow> rowsOnDisk(StateMachineHarness member) {
    List<RevisionRow> rows = new ArrayList<>();
    try (DiskView view = member.disk().openView();
        DiskView.RevisionCursor revisions = view.revisions(0);
        DiskView.KeyCursor keys = view.keys(Bytes.EMPTY, null)) {
      while (revisions.next()) {
        rows.add(revisions.row());
      }
      while (keys.next()) {
        rows.add(keys.row(true));
      }
    }
    return rows;
  }

  @ParameterizedTest
  @MethodSource("largeCommands")
  void stepsAreBoundedAndInvisibleAndChangeNoResult(StateMachineCommand command) {
    List<Object> before = visibleState(stepwise);
    stepwise.checkpoint();
    StateMachine.Applied applied = stepwise.begin(entry(stepwise, command), PairMeter.UNLIMITED);
    int pauses = 0;
    for (; applied == null; pauses++) {
      assertThat(stepwise.state().activeMemtable().heapBytes()).isLessThan(2 * SMALL.stepBytes());
      assertThat(visibleState(stepwise)).isEqualTo(before);
      stepwise.checkpoint();
      assertThat(visibleState(stepwise)).isEqualTo(before);
      applied = stepwise.proceed();
    }
    StateMachine.Applied expected = atOnce.apply(command);
    assertThat(pauses).isGreaterThan(2);
    assertThat(applied.response()).isEqualTo(expected.response());
    assertThat(applied.written().isLarge()).isTrue();
    assertThat(applied.events()).isEmpty();
    assertThat(applied.written().rows()).isEqualTo(expected.events().size());
    assertThat(wholeState(stepwise)).isEqualTo(wholeState(atOnce));
  }

  /** Lease renewals wait for the end of a step, and must not wait for thousands of scans. */
  @ParameterizedTest
  @ValueSource(longs = {0, 99})
  void conditionsAndRangesTakeSteps(long lease) {
    KvOp.Compare exists =
        new KvOp.Compare(ALL, KvOp.Target.VERSION, KvOp.Relation.GREATER, 0, null);
    KvOp nested = new KvOp.Txn(Collections.nCopies(100, exists), List.of(), List.of());
    List<KvOp> ops = new ArrayList<>(Collections.nCopies(6, nested));
    ops.addAll(Collections.nCopies(600, KvOp.Range.of(KeyRange.single(Bytes.utf8("k01")))));
    ops.add(put("new", lease, false));
    StateMachine.Applied applied = stepwise.begin(entry(stepwise, txn(ops)), PairMeter.UNLIMITED);
    int pauses = 0;
    for (; applied == null; pauses++) {
      stepwise.checkpoint();
      applied = stepwise.proceed();
    }
    assertThat(pauses).isEqualTo(lease == 0 ? 4 : 2);
    assertThat(applied.response() == null).as("refused for its lease").isEqualTo(lease != 0);
    assertThat(applied.response()).isEqualTo(atOnce.apply(txn(ops)).response());
    assertThat(wholeState(stepwise)).isEqualTo(wholeState(atOnce));
  }

  @ParameterizedTest
  @MethodSource("largeCommands")
  void aCrashBetweenStepsChangesNothing(StateMachineCommand command) {
    stepwise.checkpoint();
    List<Object> before = wholeState(stepwise);
    List<RevisionRow> rowsBefore = rowsOnDisk(stepwise);
    for (int steps = 1; isPausedAfter(steps, command); steps += 2) {
      stepwise.checkpoint();
      assertThat(isUnfinished()).isTrue();
      stepwise.restore();
      assertThat(isUnfinished()).isFalse();
      assertThat(wholeState(stepwise)).isEqualTo(before);
      assertThat(rowsOnDisk(stepwise)).isEqualTo(rowsBefore);
    }
    atOnce.apply(command);
    stepwise.checkpoint();
    stepwise.restore();
    assertThat(wholeState(stepwise)).isEqualTo(wholeState(atOnce));
  }

  private boolean isPausedAfter(int steps, StateMachineCommand command) {
    stepwise.begin(entry(stepwise, command), null);
    for (int i = 1; i < steps && stepwise.state().isPaused(); i++) {
      stepwise.proceed();
    }
    return stepwise.state().isPaused();
  }

  private boolean isUnfinished() {
    try (DiskView view = stepwise.disk().openView()) {
      return MetaRows.stateOf(view).unfinished();
    }
  }

  @Test
  void aCrashLeavesNoRowWithoutItsKeyThatACompactionHadYetToRemove() {
    for (StateMachineHarness member : List.of(stepwise, atOnce)) {
      member.delete("k01");
      member.put("a", "v", 0);
      member.apply(new StateMachineCommand.Compact(member.state().meta().revision()));
    }
    assertThat(
            isPausedAfter(1, txn(List.of(put("k01", 0, false), new KvOp.DeleteRange(ALL, false)))))
        .isTrue();
    stepwise.checkpoint();
    stepwise.restore();
    atOnce.removeRows();
    assertThat(rowsOnDisk(stepwise)).isEqualTo(rowsOnDisk(atOnce));
  }

  @Test
  void anEventThatCreatesAKeyAgainHasNoPreviousPair() {
    KvOp deletion = deleteOf("k01");
    assertThat(atOnce.apply(txn(List.of(deletion, put("k01", 0, false)))).events())
        .extracting(event -> event.prevKv() != null)
        .containsExactly(true, false);
  }

  @Test
  void aResultWithoutPairsCountsForItsBatch() {
    KvOp empty = new KvOp.Txn(List.of(), List.of(), List.of());
    assertThat(atOnce.apply(txn(Collections.nCopies(1_000, empty))).heapBytes())
        .isGreaterThan(50_000);
  }

  @Test
  void aRevocationDeletesInKeyOrder() {
    assertThat(atOnce.apply(new StateMachineCommand.LeaseRevoke(FEW_LONG)).events())
        .extracting(event -> event.kv().key())
        .hasSize(KEYS)
        .isSorted();
  }

  @Test
  void aMemberWithoutAWaitingClientReadsNoPairs() {
    StateMachineCommand command = txn(List.of(put("k01", 0, false), KvOp.Range.of(ALL)));
    StateMachine.Applied applied = atOnce.begin(entry(atOnce, command), null);
    assertThat(pairs(applied)).isZero();
    assertThat(pairs(stepwise.apply(command))).isEqualTo(2 * KEYS + 1);
    assertThat(wholeState(atOnce)).isEqualTo(wholeState(stepwise));
  }

  @Test
  void theWriteHoldsIfItsResponseIsRefused() {
    StateMachineCommand command =
        txn(List.of(KvOp.Range.of(ALL), put("k01", 0, false), KvOp.Range.of(ALL)));
    int[] asked = {0};
    PairMeter refusing =
        bytes -> {
          asked[0]++;
          throw EtcdError.REQUEST_TOO_MANY_REQUESTS.exception();
        };
    assertThat(pairs(atOnce.begin(entry(atOnce, command), refusing))).isZero();
    assertThat(asked[0]).isEqualTo(1);
    stepwise.apply(command);
    assertThat(wholeState(atOnce)).isEqualTo(wholeState(stepwise));
  }

  private static int pairs(StateMachine.Applied applied) {
    KvOpResult.Txn txn = (KvOpResult.Txn) ((CommandResponse.Written) applied.response()).result();
    int pairs = 0;
    for (KvOpResult result : txn.results()) {
      pairs += result instanceof KvOpResult.Range range ? range.kvs().size() : 0;
      pairs += result instanceof KvOpResult.Put put && put.prevKv() != null ? 1 : 0;
    }
    return pairs;
  }
}
