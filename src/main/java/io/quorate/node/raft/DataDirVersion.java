package io.quorate.node.raft;

import io.quorate.base.Bytes;
import io.quorate.base.FormatVersions;
import io.quorate.core.raft.ConfChange;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.statemachine.CommandCodec;
import io.quorate.core.statemachine.MemberChange;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * Raises the version of the data directory before the log gets an entry that earlier releases
 * cannot read. These then refuse the directory, instead of failing at that entry again and again,
 * or, once a checkpoint contains it, ignoring the users. If the process ends between the two
 * writes, the version is higher than necessary, which does no harm.
 *
 * <p>A store from a snapshot has a version of its own for this. Used by the thread that writes the
 * log.
 */
final class DataDirVersion {
  private final IntConsumer raise;
  private int raisedTo = FormatVersions.DATA_DIR;

  /**
   * @param raise makes a version durable, unless the directory has it already
   */
  DataDirVersion(IntConsumer raise) {
    this.raise = raise;
  }

  /** Must be called before {@code entries} are written. */
  void prepareFor(List<LogEntry> entries) {
    for (LogEntry entry : entries) {
      int needed = neededBy(entry);
      if (needed > raisedTo) {
        raise.accept(needed);
        raisedTo = needed;
      }
    }
  }

  private static int neededBy(LogEntry entry) {
    if (entry.data().isEmpty()) {
      return FormatVersions.DATA_DIR;
    }
    if (entry.kind() == LogEntry.Kind.NORMAL) {
      return CommandCodec.dataDirVersion(entry.data());
    }
    Bytes context = ConfChange.decode(entry.data()).context();
    return context.isEmpty()
        ? FormatVersions.DATA_DIR
        : MemberChange.decode(context).dataDirVersion();
  }
}
