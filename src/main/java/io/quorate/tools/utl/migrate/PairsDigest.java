package io.quorate.tools.utl.migrate;

import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.Sha256;
import io.quorate.client.Client;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.client.flow.Publishers;
import java.security.MessageDigest;
import java.util.concurrent.CompletionStage;

/**
 * The SHA-256 of all key-value pairs at one revision, with their revisions, versions and leases.
 */
final class PairsDigest {
  private PairsDigest() {}

  /** Reads all pairs of {@code cluster}, and keeps none. */
  static CompletionStage<Bytes> of(Client cluster, long revision) {
    MessageDigest sum = Sha256.create();
    Range all = Range.of(Interval.all()).at(revision);
    return Publishers.consume(cluster.stream(all), Long.MAX_VALUE, pair -> add(sum, pair))
        .thenApply(done -> Bytes.wrap(sum.digest()));
  }

  private static void add(MessageDigest sum, KeyValue pair) {
    ByteWriter out = new ByteWriter(64 + pair.key().size() + pair.value().size());
    out.putBytes(pair.key()).putBytes(pair.value()).putLong(pair.lease());
    out.putLong(pair.createRevision()).putLong(pair.modRevision()).putLong(pair.version());
    sum.update(out.toBytes().unsafeArray());
  }
}
