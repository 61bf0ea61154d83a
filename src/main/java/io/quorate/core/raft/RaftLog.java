package io.quorate.core.raft;

import io.quorate.base.Check;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The Raft log: the terms of all entries, the newest entries, and cursors that say how far entries
 * are persisted, committed and applied. Older entries are read from a {@link LogSource}.
 *
 * <p>Cursors only advance, except that a conflict truncates {@code last}, {@code persisting} and
 * {@code persisted}:
 *
 * <pre>
 *   base &lt;= applied &lt;= applying &lt;= min(commit, persisted)
 *   persisted &lt;= persisting &lt;= last        commit &lt;= last
 * </pre>
 *
 * {@code persisting} was handed to the journal, {@code persisted} is durable, {@code applying} was
 * handed to the state machine, {@code applied} is in it. A member applies only entries that are
 * durable on it, so that its state machine never holds an entry that the journal could still lose.
 * While a snapshot is installed, {@code persisted} and {@code applied} are below the new base.
 *
 * <p>Recovery calls {@link #base}, and then {@link #replay} for the journal's records in their
 * order, before the core starts. Not thread-safe.
 */
public final class RaftLog {
  private static final long NONE = Long.MAX_VALUE;

  /** {@link #release} keeps this part of the tail's limit, for followers after an election. */
  private static final int RELEASED_TAIL_DIVISOR = 16;

  private final LogSource source;
  private final long tailBytesMax;
  private final TermRuns terms = new TermRuns();
  private final EntryTail tail = new EntryTail();
  private final IndexDeque confChanges = new IndexDeque();
  // The first membership change that this leader has committed without a durable commit index.
  private long unsyncedConfChange = NONE;

  private long commit;
  private long applying;
  private long applied;
  private long persisting;
  private long persisted;
  private long inflightLast;
  private long recovered;

  private @Nullable SnapshotMeta pendingSnapshot;

  /**
   * An empty log that begins at index 1. It keeps at most {@code tailBytesMax} of {@link
   * LogEntry#sizeBytes} in memory, besides entries that are not yet durable and committed.
   */
  public RaftLog(LogSource source, long tailBytesMax) {
    this.source = source;
    this.tailBytesMax = tailBytesMax;
    terms.reset(0, 0);
  }

  /** Recovery: the log begins after the entry {@code index} of {@code term}. */
  public void base(long index, long term) {
    terms.reset(index, term);
    tail.reset(index + 1);
    confChanges.truncateAfter(-1);
    commit = index;
    applying = index;
    applied = index;
    persisting = index;
    persisted = index;
  }

  /** Recovery: the log begins with the entries of {@code outline}, which only the source holds. */
  public void base(LogOutline outline) {
    base(outline.prevIndex(), outline.prevTerm());
    List<LogOutline.Run> runs = outline.runs();
    for (int i = 0; i < runs.size(); i++) {
      long end = i + 1 < runs.size() ? runs.get(i + 1).first() - 1 : outline.last();
      terms.appendUpTo(end, runs.get(i).term());
    }
    outline.confChanges().forEach(confChanges::add);
    tail.reset(last() + 1);
    persisting = last();
    persisted = last();
  }

  /**
   * Recovery: replays a record of the journal. Discards everything from the index of its first
   * entry on, and appends its entries. A gap throws {@link IllegalStateException}.
   */
  public void replay(List<LogEntry> entries) {
    if (entries.isEmpty()) {
      return;
    }
    long before = entries.get(0).index() - 1;
    Check.that(
        before >= terms.first() && before <= terms.last(),
        "record begins at %d, but the log is %d..%d",
        before + 1,
        terms.first() + 1,
        terms.last());
    truncateAfter(before);
    for (LogEntry entry : entries) {
      add(entry);
      // The source still has what does not fit into memory.
      tail.evict(tailBytesMax, entry.index());
    }
    persisting = last();
    persisted = last();
  }

  /**
   * Ends recovery: {@code index} is applied, and {@code commitHint} was committed if the log
   * reaches it.
   */
  void start(long index, long commitHint) {
    Check.that(
        index >= terms.first() && index <= last(),
        "applied %d is outside of the log %d..%d",
        index,
        terms.first(),
        last());
    applied = index;
    applying = index;
    commit = Math.max(index, Math.min(commitHint, last()));
    recovered = last();
    confChanges.dropUpTo(index);
  }

  /** The index of the last entry, or of the base. */
  public long last() {
    return terms.last();
  }

  /** The term of the last entry, or of the base. */
  public long lastTerm() {
    return terms.lastTerm();
  }

  /** The first index that is not compacted. */
  public long first() {
    return terms.first() + 1;
  }

  /** The highest index known to be committed. */
  public long commit() {
    return commit;
  }

  /** The highest index that is durable here. */
  public long persisted() {
    return persisted;
  }

  /** The highest index handed out to be applied. */
  public long applying() {
    return applying;
  }

  /** The highest index that is applied. */
  public long applied() {
    return applied;
  }

  /** The highest index up to which the entries may be those of an earlier process. */
  public long recovered() {
    return recovered;
  }

  /** Bytes of entries in memory, by {@link LogEntry#sizeBytes}. */
  public long tailBytes() {
    return tail.bytes();
  }

  /** The term at {@code index}, from the base to the last one. */
  public long term(long index) {
    return terms.at(index);
  }

  /** Whether the entry at {@code index} has {@code term} (log matching property). */
  boolean matches(long index, long term) {
    return index >= terms.first() && index <= last() && terms.at(index) == term;
  }

  /**
   * Whether a log with an entry of {@code term} at {@code index} lacks an entry that is committed
   * here. Terms never fall, which also decides for some indexes outside of the committed entries.
   */
  public boolean contradicts(long index, long term) {
    if (index > commit) {
      return term < terms.at(commit);
    }
    return index < terms.first() ? term > terms.at(terms.first()) : term != terms.at(index);
  }

  /** The last entry, and the commit index that others may learn. */
  public LogPosition position() {
    long commit = announcedCommit();
    return new LogPosition(last(), lastTerm(), commit, term(commit));
  }

  /** Whether a log that ends so is at least as up to date as this one (paper, section 5.4.1). */
  boolean isUpToDate(long otherLast, long otherLastTerm) {
    return otherLastTerm > lastTerm() || (otherLastTerm == lastTerm() && otherLast >= last());
  }

  /** The highest index up to {@code index} whose term is not above {@code term}. */
  long findConflictByTerm(long term, long index) {
    return index < terms.first() ? index : terms.findConflictByTerm(term, index);
  }

  /** Appends an entry. */
  void add(LogEntry entry) {
    terms.append(entry.index(), entry.term());
    tail.append(entry);
    if (entry.kind() == LogEntry.Kind.CONF_CHANGE) {
      confChanges.add(entry.index());
    }
  }

  /**
   * Appends entries that a leader sent after a matching one: skips those that are already here,
   * truncates the log at the first conflict (paper, section 5.3) and appends the rest.
   */
  void merge(List<LogEntry> entries) {
    for (int i = 0; i < entries.size(); i++) {
      LogEntry entry = entries.get(i);
      if (entry.index() <= last()) {
        if (entry.index() < first() || terms.at(entry.index()) == entry.term()) {
          continue;
        }
        Check.that(
            entry.index() > commit,
            "entry %d of term %d conflicts with committed %d",
            entry.index(),
            entry.term(),
            commit);
        truncateAfter(entry.index() - 1);
      }
      add(entry);
    }
  }

  /**
   * Whether the entries in memory exceed their limit by at most {@code excessBytesMax}, if need be
   * without the durable ones. A leader with a larger heap may send more than this member can hold.
   */
  boolean makeRoom(long excessBytesMax) {
    tail.evict(tailBytesMax + excessBytesMax, persisted);
    return tail.bytes() <= tailBytesMax + excessBytesMax;
  }

  /** Raises the commit index to {@code index}; false if it is not below that. */
  boolean commitTo(long index) {
    if (index <= commit) {
      return false;
    }
    Check.that(index <= last(), "commit %d is beyond the last entry %d", index, last());
    commit = index;
    return true;
  }

  /**
   * Like {@link #commitTo}, for a leader, which learns first of a commit: it announces a membership
   * change only once its commit index is durable in a hard state.
   */
  void commitAsLeader(long index) {
    long from = commit;
    if (commitTo(index) && unsyncedConfChange == NONE) {
      findUnsyncedConfChange(from, index);
    }
  }

  private void findUnsyncedConfChange(long from, long to) {
    long change = confChanges.firstAbove(from);
    unsyncedConfChange = change <= to ? change : NONE;
  }

  /** Whether a committed membership change waits for a durable commit index. */
  boolean hasUnsyncedConfChange() {
    return unsyncedConfChange != NONE;
  }

  /** The commit index {@code durable} has become durable. */
  void commitPersisted(long durable) {
    if (durable >= unsyncedConfChange) {
      findUnsyncedConfChange(durable, commit);
    }
  }

  /**
   * The commit index up to which entries may be applied and announced. A removed member shuts down
   * when it learns that its removal is committed. The others must then remember this commit even
   * after a power loss, since otherwise they may need the vote of the removed member.
   */
  long announcedCommit() {
    return Math.min(commit, unsyncedConfChange - 1);
  }

  /** Replaces the whole log by a snapshot; it counts as applied once it is durable. */
  void restore(SnapshotMeta meta) {
    Check.that(meta.index() > commit, "snapshot %d is not above %d", meta.index(), commit);
    source.invalidate();
    terms.reset(meta.index(), meta.term());
    tail.reset(meta.index() + 1);
    confChanges.truncateAfter(-1);
    unsyncedConfChange = NONE;
    commit = meta.index();
    applying = meta.index();
    persisting = meta.index();
    persisted = Math.min(persisted, applied);
    recovered = Math.min(recovered, meta.index());
    // The write in progress belongs to the replaced log.
    inflightLast = 0;
    pendingSnapshot = meta;
  }

  /**
   * A snapshot at {@code index}, which is in the log, has replaced the state machine: later entries
   * are handed out again. Only this repair lowers the applied index.
   */
  void rewind(long index) {
    Check.that(index >= terms.first() && index <= last(), "rewind to %d", index);
    applied = index;
    applying = index;
    commit = Math.max(commit, index);
    confChanges.dropUpTo(index);
  }

  /** Whether there are entries or a snapshot to hand to the journal. */
  boolean hasUnpersisted() {
    return persisting < last() || pendingSnapshot != null;
  }

  /** Hands out the entries that the journal does not have yet. */
  List<LogEntry> takeUnpersisted() {
    List<LogEntry> entries = tail.slice(persisting + 1, last());
    persisting = last();
    inflightLast = last();
    return entries;
  }

  /** Hands out the snapshot that the journal does not have yet, once. */
  @Nullable SnapshotMeta takeSnapshot() {
    SnapshotMeta meta = pendingSnapshot;
    pendingSnapshot = null;
    return meta;
  }

  /**
   * The last write is durable. Entries truncated since then do not count, even if equal ones were
   * appended again: those are still to be written.
   */
  void inflightPersisted(@Nullable SnapshotMeta meta) {
    if (meta != null && meta.index() <= inflightLast) {
      applied = Math.max(applied, meta.index());
    }
    persisted = Math.max(persisted, inflightLast);
    evict();
  }

  /** The next committed and durable entries to apply, within {@code bytesMax}; maybe none. */
  List<LogEntry> nextToApply(long bytesMax) {
    long to = Math.min(announcedCommit(), persisted);
    if (to <= applying) {
      return List.of();
    }
    List<LogEntry> entries = entries(applying + 1, to, bytesMax);
    applying += entries.size();
    return entries;
  }

  /** Everything up to {@code index} is in the state machine. */
  void appliedTo(long index) {
    Check.that(index <= applying, "applied %d is beyond the handed out %d", index, applying);
    if (index > applied) {
      applied = index;
      confChanges.dropUpTo(index);
      evict();
    }
  }

  /** Whether the log has an unapplied membership change up to {@code index}. */
  public boolean hasUnappliedConfChange(long index) {
    return confChanges.hasUpTo(index);
  }

  /** Drops applied entries up to {@code index} from memory, except the newest ones. */
  void release(long index) {
    tail.evict(tailBytesMax / RELEASED_TAIL_DIVISOR, Math.min(index, applied));
  }

  /** Discards everything up to {@code index}, which is applied. */
  void compact(long index) {
    Check.that(index <= applied, "compaction at %d is beyond the applied %d", index, applied);
    if (index <= terms.first()) {
      return;
    }
    terms.compact(index);
    tail.dropUpTo(index);
    // The checkpoint makes the commit index durable, too.
    commitPersisted(index);
  }

  /**
   * Entries from {@code from} up to {@code to}, both inclusive, within {@code bytesMax}; empty
   * while the source is still fetching them.
   */
  public List<LogEntry> entries(long from, long to, long bytesMax) {
    if (from > to) {
      return List.of();
    }
    Check.that(from >= first(), "entry %d is compacted, the first is %d", from, first());
    if (from >= tail.first()) {
      return tail.slice(from, tail.fit(from, to, bytesMax));
    }
    List<LogEntry> read = source.entries(from, Math.min(to + 1, tail.first()), bytesMax);
    if (!read.isEmpty()) {
      LogEntry head = read.get(0);
      LogEntry end = read.get(read.size() - 1);
      Check.that(
          head.index() == from
              && end.index() == from + read.size() - 1
              && head.term() == terms.at(head.index())
              && end.term() == terms.at(end.index()),
          "log source gave %d..%d when asked from %d",
          head.index(),
          end.index(),
          from);
    }
    return read;
  }

  private void evict() {
    // Entries may leave memory before they are applied: a slow state machine must not fill it.
    tail.evict(tailBytesMax, Math.min(commit, persisted));
  }

  private void truncateAfter(long index) {
    source.invalidate();
    terms.truncateAfter(index);
    tail.truncateAfter(index);
    confChanges.truncateAfter(index);
    persisting = Math.min(persisting, index);
    persisted = Math.min(persisted, index);
    inflightLast = Math.min(inflightLast, index);
    recovered = Math.min(recovered, index);
  }
}
