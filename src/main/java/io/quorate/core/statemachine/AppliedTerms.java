package io.quorate.core.statemachine;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * How the latest terms of the applied entries began. Two histories of a cluster part where a leader
 * is elected, so this tells them apart after their logs are compacted.
 *
 * @param starts ascending, without a gap up to the applied entry; empty if unknown
 */
public record AppliedTerms(List<Start> starts) {
  /** Nothing is known. */
  public static final AppliedTerms NONE = new AppliedTerms(List.of());

  /** The key in the system table {@code meta}. */
  public static final Bytes KEY = Bytes.utf8("terms");

  static final int TERMS_MAX = 1_000;

  /**
   * The beginning of a term.
   *
   * @param index the index of its first entry
   * @param checksum that of the command in its second entry, or 0; two histories can begin the same
   *     term at the same index
   */
  public record Start(long term, long index, int checksum) {
    private boolean differsFrom(Start other) {
      return term != other.term
          || index != other.index
          || (checksum != 0 && other.checksum != 0 && checksum != other.checksum);
    }
  }

  /** Copies the list. */
  public AppliedTerms {
    starts = List.copyOf(starts);
  }

  /** The entry at {@code index} is the first of {@code term}. */
  AppliedTerms withTerm(long index, long term) {
    return followedBy(starts.size() < TERMS_MAX ? 0 : 1, starts.size(), new Start(term, index, 0));
  }

  /** The entry at {@code index} has a command; returns this unless it is the second of its term. */
  AppliedTerms withCommand(long index, int checksum) {
    if (starts.isEmpty() || index != starts.getLast().index + 1) {
      return this;
    }
    return followedBy(0, starts.size() - 1, new Start(starts.getLast().term, index - 1, checksum));
  }

  private AppliedTerms followedBy(int from, int to, Start last) {
    List<Start> all = new ArrayList<>(starts.subList(from, to));
    all.add(last);
    return new AppliedTerms(all);
  }

  /** Only the last term, which is all that {@link #contradicts} needs of the other history. */
  public AppliedTerms last() {
    return starts.isEmpty() ? this : new AppliedTerms(List.of(starts.getLast()));
  }

  /**
   * Whether this history, which ends at {@code applied}, provably has other entries than one that
   * ends at {@code otherApplied}, not later.
   */
  public boolean contradicts(long applied, AppliedTerms other, long otherApplied) {
    return !other.starts.isEmpty()
        && otherApplied <= applied
        && starts.reversed().stream()
            .filter(start -> start.index <= otherApplied)
            .limit(1)
            .anyMatch(start -> start.differsFrom(other.starts.getLast()));
  }

  /** Encodes this. */
  public Bytes encode() {
    ByteWriter out = new ByteWriter(16 * starts.size() + 1);
    starts.forEach(it -> out.putVarLong(it.term).putVarLong(it.index).putInt(it.checksum));
    return out.toBytes();
  }

  /** Decodes all remaining bytes of {@code in}. */
  public static AppliedTerms decode(ByteReader in) {
    List<Start> starts = new ArrayList<>();
    while (!in.isAtEnd()) {
      starts.add(new Start(in.getVarLong(), in.getVarLong(), in.getInt()));
    }
    return new AppliedTerms(starts);
  }

  /** Decodes the row of a store, which is outdated if a release without it has applied entries. */
  public static AppliedTerms ofRow(Bytes row, StoreMeta meta) {
    AppliedTerms terms = decode(new ByteReader(row));
    boolean isCurrent = !row.isEmpty() && terms.starts.getLast().term == meta.appliedTerm();
    return isCurrent ? terms : NONE;
  }
}
