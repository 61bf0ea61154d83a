package io.quorate.core.mvcc;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a {@link KvOp}, with the revision for the header of its response. */
public sealed interface KvOpResult {
  /** The revision for the response's header. */
  long revision();

  /**
   * The pairs of a range.
   *
   * @param revision the newest revision when it was read
   * @param kvs the pairs, in the order asked for
   * @param more whether the limit cut some off
   * @param count the pairs in the range, whatever the limit and the revision bounds
   */
  record Range(long revision, List<MvccKeyValue> kvs, boolean more, long count)
      implements KvOpResult {}

  /**
   * The result of a put.
   *
   * @param revision the revision it wrote
   * @param prevKv the pair that was there before, if it was asked for and there was one
   */
  record Put(long revision, @Nullable MvccKeyValue prevKv) implements KvOpResult {}

  /**
   * The result of a deletion.
   *
   * @param revision the revision it wrote, or the newest one when it deleted nothing
   * @param deleted the number of keys deleted
   * @param prevKvs the deleted pairs, if they were asked for
   */
  record DeleteRange(long revision, long deleted, List<MvccKeyValue> prevKvs)
      implements KvOpResult {}

  /**
   * The result of a transaction.
   *
   * @param revision the newest revision after it
   * @param succeeded whether all compares held
   * @param results the results of the operations that were executed, in order
   */
  record Txn(long revision, boolean succeeded, List<KvOpResult> results) implements KvOpResult {}
}
