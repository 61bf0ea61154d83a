package io.quorate.core.mvcc;

/**
 * The position of a row in the history, as etcd's {@code Revision}. Clients see only the main
 * revision. It does not identify a row: a transaction writes many, and may write one key twice.
 *
 * @param main the main revision: the transaction
 * @param sub the sub revision: the position within the transaction, from 0
 */
public record Revision(long main, int sub) implements Comparable<Revision> {
  /** Before all rows. */
  public static final Revision START = new Revision(0, -1);

  /** The first position of the transaction {@code main}. */
  public static Revision firstOf(long main) {
    return new Revision(main, 0);
  }

  /** The position that follows this one within its transaction. */
  public Revision next() {
    return new Revision(main, sub + 1);
  }

  /** Whether this position precedes {@code other}. */
  public boolean isBefore(Revision other) {
    return compareTo(other) < 0;
  }

  @Override
  public int compareTo(Revision other) {
    int byMain = Long.compare(main, other.main);
    return byMain != 0 ? byMain : Integer.compare(sub, other.sub);
  }

  @Override
  public String toString() {
    return main + "." + sub;
  }
}
