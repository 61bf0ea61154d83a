package io.quorate.node.watch;

import io.quorate.core.watch.HistoryRead;
import io.quorate.core.watch.HistorySlice;
import java.util.concurrent.CompletionStage;

/**
 * Reads earlier events from the store, for unsynced watchers. Called from an actor, so it must not
 * block.
 */
@FunctionalInterface
public interface HistoryReader {
  /**
   * Reads whole revisions from {@code read.fromRevision()} up to, but not including, {@code
   * read.toRevision()}. All of these are applied. Reading stops after the revision that exceeds the
   * byte limit. A read that begins below the compact revision returns {@link
   * HistorySlice.Compacted}. A read that fails is repeated later.
   */
  CompletionStage<HistorySlice> read(HistoryRead read);
}
