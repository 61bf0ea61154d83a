package io.quorate.client;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Executes one list of operations if all comparisons are true, and another list otherwise, in one
 * revision. Source: {@code etcdserverpb.TxnRequest}.
 *
 * @param compares the comparisons; true if the list is empty
 * @param then the operations if all are true
 * @param otherwise the operations if one is false
 */
public record Txn(List<Compare> compares, List<Op> then, List<Op> otherwise) implements Op {
  /** Copies the lists. */
  public Txn {
    compares = List.copyOf(compares);
    then = List.copyOf(then);
    otherwise = List.copyOf(otherwise);
  }

  /** Creates a transaction with {@code compares} and no operations. */
  public static Txn when(Compare... compares) {
    return new Txn(Arrays.asList(compares), List.of(), List.of());
  }

  /** Returns a copy that also executes {@code ops}, last, if all comparisons are true. */
  public Txn then(Op... ops) {
    return then(Arrays.asList(ops));
  }

  /** As {@link #then(Op...)}, with a list. */
  public Txn then(List<? extends Op> ops) {
    return new Txn(compares, joined(then, ops), otherwise);
  }

  /** Returns a copy that also executes {@code ops}, last, if a comparison is false. */
  public Txn otherwise(Op... ops) {
    return otherwise(Arrays.asList(ops));
  }

  /** As {@link #otherwise(Op...)}, with a list. */
  public Txn otherwise(List<? extends Op> ops) {
    return new Txn(compares, then, joined(otherwise, ops));
  }

  private static List<Op> joined(List<Op> first, List<? extends Op> last) {
    return Stream.<Op>concat(first.stream(), last.stream()).toList();
  }

  @Override
  public boolean isRead() {
    return then.stream().allMatch(Op::isRead) && otherwise.stream().allMatch(Op::isRead);
  }
}
