package io.quorate.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.statemachine.CommandCodec;
import io.quorate.core.statemachine.StateMachineCommand;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class KeyReadsTest {
  private final Queue<Runnable> pool = new ArrayDeque<>();
  private final List<String> read = new ArrayList<>();
  private long nanos;
  private long faults;
  private long applied;
  private final KeyReads reads =
      new KeyReads(
          pool::add, () -> nanos, () -> faults, () -> applied, key -> read.add(key.utf8()));

  private void pass(int seconds, int newFaults) {
    nanos += Duration.ofSeconds(seconds).toNanos();
    faults += newFaults;
  }

  private void drain() {
    while (!pool.isEmpty()) {
      pool.remove().run();
    }
  }

  private static KvOp put(String key) {
    return new KvOp.Put(Bytes.utf8(key), Bytes.EMPTY, 0, false, false, false);
  }

  private static LogEntry entry(long index, KvOp op) {
    Bytes command = CommandCodec.encode(index, new StateMachineCommand.Write(op));
    return new LogEntry(1, index, LogEntry.Kind.NORMAL, command);
  }

  @Test
  void aGetLeavesItsThreadOnlyWhileTheStoreIsCold() {
    reads.of(this).execute(() -> read.add("warm"));
    pass(1, 1);
    reads.of(this).execute(() -> read.add("cold"));
    pass(6, 0);
    reads.of(this).execute(() -> read.add("warm again"));
    assertThat(read).containsExactly("warm", "warm again");
    drain();
    assertThat(read).endsWith("cold");
  }

  @Test
  void prefetchesTheKeysOfEntriesThatAreNotApplied() {
    KvOp delete = new KvOp.DeleteRange(KeyRange.single(Bytes.utf8("c")), false);
    List<LogEntry> entries =
        List.of(
            entry(1, put("a")),
            new LogEntry(1, 2, LogEntry.Kind.NORMAL, Bytes.utf8("malformed")),
            entry(3, new KvOp.Txn(List.of(), List.of(put("b"), delete), List.of(put("b")))));
    reads.prefetch(entries);
    assertThat(pool).isEmpty();

    pass(1, 1);
    reads.prefetch(entries);
    applied = 1;
    drain();
    assertThat(read).containsExactly("b", "c");
  }
}
