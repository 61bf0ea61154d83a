package io.quorate.tools.ctl.command;

import com.google.protobuf.ByteString;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.ctl.session.Connection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Puts of random keys by many clients at once, which share one connection. It measures each put
 * from the moment it is sent.
 */
final class Workload {
  private static final double NANOS = 1e9;

  private final Connection connection;
  private final String prefix;
  private final Shape shape;
  private final Semaphore idle;
  private final Map<String, Integer> errors = new TreeMap<>();
  private final long beginNanos = System.nanoTime();
  private long count;
  private double sum;
  private double sumOfSquares;
  private double slowest;

  /**
   * The size of the load.
   *
   * @param clients the number of puts in flight
   * @param keyBytes the size of the random part of a key
   * @param valueBytes the size of a value
   */
  record Shape(int clients, int keyBytes, int valueBytes) {
    int bytes() {
      return keyBytes + valueBytes;
    }
  }

  /**
   * What was measured, in seconds.
   *
   * @param perSecond the puts a second
   * @param errors how often each error came
   */
  record Result(double perSecond, double slowest, double deviation, Map<String, Integer> errors) {}

  Workload(Connection connection, String prefix, Shape shape) {
    this.connection = connection;
    this.prefix = prefix;
    this.shape = shape;
    this.idle = new Semaphore(shape.clients());
  }

  /**
   * Puts keys, and waits for all responses.
   *
   * @param putsMax the number of puts
   * @param perSecond the most puts a second; 0 for no limit
   * @param progress receives the number of bytes sent
   */
  Result run(long putsMax, int perSecond, LongConsumer progress) {
    try {
      return send(putsMax, perSecond, progress);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandException(Exit.INTERRUPTED, "interrupted");
    }
  }

  private Result send(long putsMax, int perSecond, LongConsumer progress)
      throws InterruptedException {
    ByteString value = ByteString.copyFrom(new byte[shape.valueBytes()]);
    byte[] random = new byte[shape.keyBytes()];
    for (long sent = 0; sent < putsMax; sent++) {
      if (perSecond > 0) {
        awaitTurn((long) (sent * NANOS / perSecond));
      }
      ThreadLocalRandom.current().nextBytes(random);
      idle.acquire();
      put(ByteString.copyFromUtf8(prefix).concat(ByteString.copyFrom(random)), value);
      progress.accept((sent + 1) * shape.bytes());
    }
    idle.acquire(shape.clients());
    return result();
  }

  private void awaitTurn(long afterNanos) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(afterNanos - (System.nanoTime() - beginNanos));
  }

  private void put(ByteString key, ByteString value) {
    PutRequest request = PutRequest.newBuilder().setKey(key).setValue(value).build();
    long sentNanos = System.nanoTime();
    var _ =
        connection
            .channel()
            .call(RpcMethods.PUT, request, response -> response)
            .whenComplete((response, failure) -> {
              record((System.nanoTime() - sentNanos) / NANOS, failure);
              idle.release();
            });
  }

  private synchronized void record(double seconds, @Nullable Throwable e) {
    if (e != null) {
      errors.merge(Connection.text(e), 1, Integer::sum);
      return;
    }
    count++;
    sum += seconds;
    sumOfSquares += seconds * seconds;
    slowest = Math.max(slowest, seconds);
  }

  private synchronized Result result() {
    double mean = count == 0 ? 0 : sum / count;
    double variance = count == 0 ? 0 : Math.max(0, sumOfSquares / count - mean * mean);
    double elapsed = (System.nanoTime() - beginNanos) / NANOS;
    return new Result(count / elapsed, slowest, Math.sqrt(variance), Map.copyOf(errors));
  }
}
