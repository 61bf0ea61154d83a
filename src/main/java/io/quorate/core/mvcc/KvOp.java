package io.quorate.core.mvcc;

import io.quorate.base.Bytes;
import io.quorate.base.CodedEnum;
import io.quorate.core.mvcc.value.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An operation on keys, alone or within a transaction. */
public sealed interface KvOp {
  /** This operation with the values of its puts {@linkplain Value#compressed compressed}. */
  default KvOp compressed() {
    return this;
  }

  /** The order of a range's pairs. */
  enum SortOrder implements CodedEnum {
    NONE(0),
    ASCEND(1),
    DESCEND(2);

    private final int code;

    SortOrder(int code) {
      this.code = code;
    }

    @Override
    public int code() {
      return code;
    }
  }

  /** What a range's pairs are sorted by. */
  enum SortTarget implements CodedEnum {
    KEY(0),
    VERSION(1),
    CREATE(2),
    MOD(3),
    VALUE(4);

    private final int code;

    SortTarget(int code) {
      this.code = code;
    }

    @Override
    public int code() {
      return code;
    }
  }

  /**
   * How a range's pairs are sorted.
   *
   * @param order the order; {@code NONE} with a target other than the key means ascending
   * @param target what is sorted by
   */
  record Sort(SortOrder order, SortTarget target) {
    /** The order of the keys. */
    public static final Sort NONE = new Sort(SortOrder.NONE, SortTarget.KEY);
  }

  /**
   * Bounds on the revisions of a range's pairs; 0 is no bound.
   *
   * @param minMod lowest mod revision
   * @param maxMod highest mod revision
   * @param minCreate lowest create revision
   * @param maxCreate highest create revision
   */
  record RevisionBounds(long minMod, long maxMod, long minCreate, long maxCreate) {
    /** No bounds. */
    public static final RevisionBounds NONE = new RevisionBounds(0, 0, 0, 0);

    /** Whether any bound is set. */
    public boolean any() {
      return minMod != 0 || maxMod != 0 || minCreate != 0 || maxCreate != 0;
    }

    boolean admit(MvccKeyValue kv) {
      return (maxMod == 0 || kv.modRevision() <= maxMod)
          && (minMod == 0 || kv.modRevision() >= minMod)
          && (maxCreate == 0 || kv.createRevision() <= maxCreate)
          && (minCreate == 0 || kv.createRevision() >= minCreate);
    }
  }

  /**
   * Reads keys.
   *
   * @param keys which
   * @param limit the most pairs to return, 0 or less for all
   * @param revision at which revision, 0 or less for the newest
   * @param sort the order of the pairs
   * @param keysOnly leave the values out
   * @param countOnly return the count alone
   * @param bounds which revisions pass
   */
  record Range(
      KeyRange keys,
      long limit,
      long revision,
      Sort sort,
      boolean keysOnly,
      boolean countOnly,
      RevisionBounds bounds)
      implements KvOp {
    /** All of {@code keys} at the newest revision. */
    public static Range of(KeyRange keys) {
      return new Range(keys, 0, 0, Sort.NONE, false, false, RevisionBounds.NONE);
    }

    /** Whether the response is sorted by key, so that a scan finds its pairs in their order. */
    public boolean isByKey() {
      return sort.target() == SortTarget.KEY;
    }

    /** Whether a scan for this range goes backwards. */
    public boolean scansBackwards() {
      return isByKey() && sort.order() == SortOrder.DESCEND;
    }

    /**
     * The rest of this range after a scan has passed {@code key}, at {@code at} without a limit.
     */
    public Range after(Bytes key, long at) {
      KeyRange rest = scansBackwards() ? new KeyRange(keys.from(), key) : keys.above(key);
      return new Range(rest, 0, at, sort, keysOnly, countOnly, bounds);
    }

    /**
     * Whether the read ends one pair above the limit. As in etcd, it does for any target when no
     * order is given: the pairs are then sorted after they were cut.
     */
    boolean endsAtLimit() {
      return limit > 0 && !bounds.any() && sort.order() == SortOrder.NONE;
    }
  }

  /**
   * Writes a key.
   *
   * @param key which
   * @param value the new value
   * @param lease the lease to attach, 0 for none
   * @param prevKv whether to return the pair that was there before
   * @param ignoreValue keep the present value
   * @param ignoreLease keep the present lease
   */
  record Put(
      Bytes key, Value value, long lease, boolean prevKv, boolean ignoreValue, boolean ignoreLease)
      implements KvOp {
    /** A put of a plain value. */
    public Put(
        Bytes key,
        Bytes value,
        long lease,
        boolean prevKv,
        boolean ignoreValue,
        boolean ignoreLease) {
      this(key, Value.of(value), lease, prevKv, ignoreValue, ignoreLease);
    }

    @Override
    public KvOp compressed() {
      return new Put(key, value.compressed(), lease, prevKv, ignoreValue, ignoreLease);
    }
  }

  /**
   * Deletes keys.
   *
   * @param keys which
   * @param prevKv whether to return the deleted pairs
   */
  record DeleteRange(KeyRange keys, boolean prevKv) implements KvOp {}

  /**
   * Executes one of two lists of operations, atomically.
   *
   * @param compares the conditions
   * @param success the operations when all conditions hold
   * @param failure the operations otherwise
   */
  record Txn(List<Compare> compares, List<KvOp> success, List<KvOp> failure) implements KvOp {
    /** Copies the lists. */
    public Txn {
      compares = List.copyOf(compares);
      success = List.copyOf(success);
      failure = List.copyOf(failure);
    }

    @Override
    public KvOp compressed() {
      return new Txn(compares, compressed(success), compressed(failure));
    }

    private static List<KvOp> compressed(List<KvOp> ops) {
      return ops.stream().map(KvOp::compressed).toList();
    }

    /** Whether both lists hold nothing but ranges; a nested transaction counts as a write. */
    public boolean isReadOnly() {
      return success.stream().allMatch(op -> op instanceof Range)
          && failure.stream().allMatch(op -> op instanceof Range);
    }
  }

  /** What a compare reads. */
  enum Target implements CodedEnum {
    VERSION(0),
    CREATE(1),
    MOD(2),
    VALUE(3),
    LEASE(4);

    private final int code;

    Target(int code) {
      this.code = code;
    }

    @Override
    public int code() {
      return code;
    }
  }

  /** How a compare relates what it reads to its operand. */
  enum Relation implements CodedEnum {
    EQUAL(0),
    GREATER(1),
    LESS(2),
    NOT_EQUAL(3);

    private final int code;

    Relation(int code) {
      this.code = code;
    }

    @Override
    public int code() {
      return code;
    }
  }

  /**
   * One condition of a transaction. It holds when it holds for each key of the range. A range
   * without keys compares like a key whose numbers are all 0, and never holds for a value.
   *
   * @param keys the keys to compare
   * @param target which property of them
   * @param relation how the property must relate to the operand
   * @param number the operand, unless the target is the value
   * @param value the operand if the target is the value, else null
   */
  record Compare(
      KeyRange keys, Target target, Relation relation, long number, @Nullable Bytes value) {}
}
