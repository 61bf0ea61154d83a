package io.quorate.core.raft;

import java.util.List;

/**
 * Reads entries that are no longer in memory. The core asks only for entries that it knows to be
 * durable, above the compacted prefix.
 */
@FunctionalInterface
public interface LogSource {
  /** The source of a log that is entirely in memory. */
  LogSource NONE = (from, to, bytesMax) -> List.of();

  /**
   * Entries from {@code from}, inclusive, on, without gaps, at most up to {@code to}, exclusive,
   * and at most {@code bytesMax} of {@link LogEntry#sizeBytes}, but always one if any is given. An
   * empty list means that the source is still fetching them; the owner of the core calls {@link
   * RaftCore#ready} again when they have arrived. Must not block.
   */
  List<LogEntry> entries(long from, long to, long bytesMax);

  /** Entries were replaced: the source must not return copies that it read earlier. */
  default void invalidate() {}
}
