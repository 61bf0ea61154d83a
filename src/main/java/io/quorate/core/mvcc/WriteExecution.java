package io.quorate.core.mvcc;

import io.quorate.base.EtcdException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Executes one request that may write, in steps of bounded memory and work.
 *
 * <p>The pairs of the response, those of ranges and previous ones, are read only for a client that
 * waits, and only as long as its meter accepts them. Otherwise the result lacks them. What is
 * written never depends on that.
 */
public final class WriteExecution {
  /** The heap that the result of one operation takes without its pairs, rounded up. */
  private static final int RESULT_BYTES = 96;

  private final WriteTxn txn;
  private final TxnPlan plan;
  private final List<KvOpResult> results = new ArrayList<>(1);
  private @Nullable PairMeter meter;
  private boolean checked;
  private long pairsBytes;
  private @Nullable Deletion deletion;

  /** A deletion that has begun. */
  private static final class Deletion {
    private final int rowsBefore;
    private final List<MvccKeyValue> previous = new ArrayList<>(0);
    private KeyRange rest;

    Deletion(KeyRange keys, int rowsBefore) {
      this.rest = keys;
      this.rowsBefore = rowsBefore;
    }
  }

  /**
   * An execution of {@code op} that has not begun.
   *
   * @param meter that of the client who waits for the response; null if there is none
   */
  public WriteExecution(WriteTxn txn, KvOp op, @Nullable PairMeter meter) {
    this.txn = txn;
    this.meter = meter;
    this.plan = TxnPlan.of(op, txn.headerRevision());
  }

  /**
   * Continues the plan, and checks its operations once it is complete; false if the step is full.
   */
  private boolean prepare() {
    while (!plan.isComplete()) {
      if (txn.isStepFull()) {
        return false;
      }
      plan.advance(txn.view());
      txn.countRead();
    }
    for (KvOp each : plan.ops()) {
      if (each instanceof KvOp.Put put) {
        txn.check(put);
      } else if (each instanceof KvOp.Range range) {
        RangeReader.check(txn.view(), range.revision());
      }
    }
    return true;
  }

  /**
   * Executes one step; returns the result after the last one, and null before.
   *
   * @throws EtcdException if the request is refused; then it has written nothing
   */
  public @Nullable KvOpResult proceed() {
    txn.beginStep();
    checked = checked || prepare();
    if (!checked) {
      return null;
    }
    try {
      return executeOps();
    } catch (EtcdException late) {
      throw new IllegalStateException("a request failed after its checks", late);
    }
  }

  private @Nullable KvOpResult executeOps() {
    List<KvOp> ops = plan.ops();
    while (results.size() < ops.size()) {
      KvOpResult result = txn.isStepFull() ? null : execute(ops.get(results.size()));
      if (result == null) {
        return null;
      }
      results.add(result);
    }
    return plan.assemble(results);
  }

  /** The heap that the result takes, in bytes. */
  public long resultBytes() {
    return pairsBytes + (long) RESULT_BYTES * plan.size();
  }

  private @Nullable KvOpResult execute(KvOp op) {
    if (op instanceof KvOp.Put put) {
      MvccKeyValue before = txn.put(put);
      return new KvOpResult.Put(txn.headerRevision(), put.prevKv() ? kept(before) : null);
    }
    return op instanceof KvOp.DeleteRange delete ? delete(delete) : range((KvOp.Range) op);
  }

  private KvOpResult.@Nullable DeleteRange delete(KvOp.DeleteRange delete) {
    if (delete.keys().isSingle()) {
      MvccKeyValue before = txn.delete(delete.keys().from(), delete.prevKv());
      MvccKeyValue kept = delete.prevKv() ? kept(before) : null;
      return new KvOpResult.DeleteRange(
          txn.headerRevision(), before == null ? 0 : 1, kept == null ? List.of() : List.of(kept));
    }
    txn.countRead();
    Deletion running = deletion == null ? new Deletion(delete.keys(), txn.rows()) : deletion;
    StoreView view = txn.view();
    KeyRange rest =
        txn.deleteSome(
            running.rest,
            row -> {
              MvccKeyValue kept =
                  delete.prevKv() && meter != null ? kept(view.withValue(row)) : null;
              if (kept != null) {
                running.previous.add(kept);
              }
              return true;
            });
    if (rest != null) {
      running.rest = rest;
      deletion = running;
      return null;
    }
    deletion = null;
    return new KvOpResult.DeleteRange(
        txn.headerRevision(), txn.rows() - running.rowsBefore, running.previous);
  }

  private KvOpResult.Range range(KvOp.Range range) {
    if (meter != null) {
      txn.countRead();
      try {
        return RangeReader.read(txn.view(), range, txn.headerRevision(), this::account);
      } catch (EtcdException refused) {
        meter = null;
      }
    }
    return new KvOpResult.Range(txn.headerRevision(), List.of(), false, 0);
  }

  /** {@code kv} if the response may hold it, else null. */
  private @Nullable MvccKeyValue kept(@Nullable MvccKeyValue kv) {
    if (kv != null && meter != null) {
      try {
        account(kv.heapBytes());
        return kv;
      } catch (EtcdException refused) {
        meter = null;
      }
    }
    return null;
  }

  private void account(long bytes) {
    Objects.requireNonNull(meter).add(bytes);
    pairsBytes += bytes;
  }
}
