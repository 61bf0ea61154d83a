package io.quorate.client.recipe.core;

import io.quorate.base.Bytes;
import io.quorate.client.Compare;
import io.quorate.client.Delete;
import io.quorate.client.KeyValue;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.driver.Patience;
import java.util.List;
import java.util.function.Consumer;

/** A consumer's place in line, which it exchanges for the claim of a job in one transaction. */
final class Take extends LineCore.Place {
  private final QueueSettings settings;
  private final QueueLine line;
  private final Consumer<JobCore> onClaimed;
  private boolean isClaiming;
  private boolean isGone;

  /** The revision of the copy of the line that has led to the last claim. */
  private long offeredAt;

  private Take(Share share, QueueSettings settings, Consumer<JobCore> onClaimed) {
    super(share, JobKeys.in(settings.keys().takers(), share.id()));
    this.settings = settings;
    this.line = QueueLine.of(share.holder(), settings);
    this.onClaimed = onClaimed;
  }

  static void join(Share share, QueueSettings settings, Consumer<JobCore> onClaimed) {
    Take take = new Take(share, settings, onClaimed);
    take.line.join(take, Bytes.EMPTY, Patience.OUTAGE_OR_FULL, List.of(), take::onGone);
  }

  /** A claim fails only because of a later change, so the next one waits for a later copy. */
  void offer(Bytes job, String id, long revision) {
    if (isClaiming || revision <= offeredAt) {
      return;
    }
    isClaiming = true;
    offeredAt = revision;
    JobKeys keys = settings.keys();
    Bytes claim = JobKeys.in(keys.claimsOf(id), share.id());
    Bytes begun = keys.begun(id);
    List<Range> reads = List.of(Range.of(claim), Range.of(keys.attemptsOf(id)), Range.of(job));
    Txn exchange =
        Txn.when(claim().guard(), Compare.exists(job), JobKeys.isEmpty(keys.claimsOf(id)))
            // An attempt that has ended without a report has failed.
            .then(Txn.when(Compare.exists(begun)).then(Put.of(keys.failed(id), Bytes.EMPTY)))
            .then(Put.of(begun, Bytes.EMPTY), share.put(claim, Bytes.EMPTY), Delete.of(key))
            .then(reads)
            // An attempt whose response was lost may have made the claim.
            .otherwise(Txn.when(Compare.exists(claim)).then(reads));
    share.write(
        Patience.OUTAGE_OR_FULL,
        claim,
        List.of(Delete.of(begun)),
        exchange,
        result -> onResult(id, claim, result));
  }

  private void onResult(String id, Bytes claim, TxnResult result) {
    TxnResult reads = result.succeeded() ? result : (TxnResult) result.results().getFirst();
    if (!reads.succeeded()) {
      share.forget(claim);
      isClaiming = false;
      if (isGone) {
        onGone();
      } else {
        line.update();
      }
      return;
    }
    int last = reads.results().size() - 1;
    share.forget(key);
    KeyValue job = reads.range(last).first().orElseThrow(() -> Share.gone("its job was deleted"));
    long fence = reads.range(last - 2).first().orElseThrow().createRevision();
    List<KeyValue> attempts = reads.range(last - 1).kvs();
    JobCore claimed = new JobCore(settings, new Claim(share, claim, fence), id, job, attempts);
    line.hold(this, claimed);
    onClaimed.accept(claimed);
    line.update();
  }

  /** The deletion may be that of its own claim. */
  @Override
  void onGone() {
    isGone = true;
    if (!isClaiming) {
      share.holder().fail(Share.gone("its place in line was deleted"));
    }
  }
}
