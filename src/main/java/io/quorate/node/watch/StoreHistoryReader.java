package io.quorate.node.watch;

import io.quorate.core.watch.HistoryRead;
import io.quorate.core.watch.HistorySlice;
import io.quorate.node.store.CompactionHold;
import io.quorate.node.store.StoreReader;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Reads earlier events from the {@link StoreReader}, on the reader pool. */
public final class StoreHistoryReader implements HistoryReader {
  private final StoreReader store;
  private final CompactionHold holds;
  private final Executor pool;

  /** Reads from {@code store} on {@code pool}. */
  public StoreHistoryReader(StoreReader store, CompactionHold holds, Executor pool) {
    this.holds = holds;
    this.store = store;
    this.pool = pool;
  }

  @Override
  public CompletionStage<HistorySlice> read(HistoryRead read) {
    return CompletableFuture.supplyAsync(() -> execute(read), pool);
  }

  private HistorySlice execute(HistoryRead read) {
    HistoryRead.Execution execution = read.begin();
    Optional<HistorySlice> slice = Optional.empty();
    while (slice.isEmpty()) {
      // Watches hear of a batch just before reads see it; until then the reader repeats the step.
      slice =
          store.read(view ->
              view.revision() < read.fromRevision()
                  ? null
                  : execution.proceed(
                      view, holds.compactedFor(read.fromRevision(), view.compacted())));
    }
    return slice.get();
  }
}
