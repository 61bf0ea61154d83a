package io.quorate.tools.utl.migrate;

import static io.quorate.tools.utl.migrate.Calls.result;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Delete;
import io.quorate.client.Interval;
import io.quorate.client.Op;
import io.quorate.client.Put;
import io.quorate.client.Txn;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Revisions that a cluster with default flags accepts, but not as a list of single writes. */
public final class UnusualRevisions {
  /** As many long keys are more than one request can name. */
  private static final int MANY_KEYS = 1_000;

  private static final String PADDING = "-".repeat(2_000);
  private static final int RANDOM_TRANSACTIONS = 200;

  private UnusualRevisions() {}

  /** Writes them to {@code cluster}. It uses the keys from "x" on, and leaves no lease. */
  public static void write(Client cluster, long seed) {
    long lease = result(cluster.leases().grant(Duration.ofHours(1)));
    // The keys of the lease alternate with others.
    putMany(cluster, i -> Put.of("x%04d%s".formatted(i, PADDING), "").withLease(lease));
    putMany(cluster, i -> Put.of("x%04d%s+".formatted(i, PADDING), ""));
    result(cluster.leases().revoke(lease));
    result(cluster.txn(all(Stream.of(delete("x0001", "x0400"), delete("x0401", "x0999")))));

    Random random = new Random(seed);
    for (int i = 0; i < RANDOM_TRANSACTIONS; i++) {
      try {
        result(cluster.txn(randomTxn(random, 2)));
      } catch (ClientException.Refused e) {
        if (!e.error().equals(Optional.of(EtcdError.DUPLICATE_KEY))) {
          throw e;
        }
      }
    }
  }

  private static void putMany(Client cluster, IntFunction<Op> put) {
    for (int first = 0; first < MANY_KEYS; first += 250) {
      result(
          cluster.txn(
              all(
                  IntStream.iterate(first, i -> i + 50)
                      .limit(5)
                      .mapToObj(i -> all(IntStream.range(i, i + 50).mapToObj(put))))));
    }
  }

  private static Txn randomTxn(Random random, int depth) {
    return all(Stream.generate(() -> randomOp(random, depth)).limit(1 + random.nextInt(4)));
  }

  private static Op randomOp(Random random, int depth) {
    int key = random.nextInt(10, 30);
    return switch (random.nextInt(depth > 0 ? 12 : 8)) {
      case 0 -> Delete.of(Interval.from(Bytes.utf8("y" + key)));
      case 1 -> delete("y" + key, "y" + (key + random.nextInt(1, 8)));
      case 8, 9, 10, 11 -> randomTxn(random, depth - 1);
      default -> Put.of("y" + key, "v" + random.nextInt());
    };
  }

  private static Op delete(String first, String end) {
    return Delete.of(Interval.between(Bytes.utf8(first), Bytes.utf8(end)));
  }

  private static Txn all(Stream<? extends Op> ops) {
    return new Txn(List.of(), List.copyOf(ops.toList()), List.of());
  }
}
