package io.quorate.tools.utl.migrate;

import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.Sha256;
import io.quorate.client.Client;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import java.security.MessageDigest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow.Subscriber;
import java.util.concurrent.Flow.Subscription;

/**
 * The SHA-256 of all key-value pairs at one revision, with their revisions, versions and leases.
 */
final class PairsDigest implements Subscriber<KeyValue> {
  private final MessageDigest sum = Sha256.create();
  private final CompletableFuture<Bytes> digest = new CompletableFuture<>();

  private PairsDigest() {}

  /** Reads all pairs of {@code cluster}, and keeps none. */
  static CompletionStage<Bytes> of(Client cluster, long revision) {
    PairsDigest pairs = new PairsDigest();
    cluster.stream(Range.of(Interval.all()).at(revision)).subscribe(pairs);
    return pairs.digest;
  }

  @Override
  public void onSubscribe(Subscription subscription) {
    subscription.request(Long.MAX_VALUE);
  }

  @Override
  public void onNext(KeyValue pair) {
    ByteWriter out = new ByteWriter(64 + pair.key().size() + pair.value().size());
    out.putBytes(pair.key()).putBytes(pair.value()).putLong(pair.lease());
    out.putLong(pair.createRevision()).putLong(pair.modRevision()).putLong(pair.version());
    sum.update(out.toBytes().unsafeArray());
  }

  @Override
  public void onError(Throwable failure) {
    digest.completeExceptionally(failure);
  }

  @Override
  public void onComplete() {
    digest.complete(Bytes.wrap(sum.digest()));
  }
}
