package io.quorate.testkit;

import com.google.protobuf.ByteString;
import io.quorate.proto.etcd.PutRequest;
import java.util.Locale;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.DoubleStream;

/**
 * Writes at a fixed rate in an open loop: late responses do not delay later writes. Latencies start
 * at the scheduled time of a write.
 */
public final class OpenLoopWriter implements AutoCloseable {
  private static final long SECOND_NANOS = 1_000_000_000;
  private static final int KEYS = 1000;
  private static final int VALUE_BYTES = 256;

  /** Latencies in milliseconds, in ascending order. */
  public record Latencies(double[] sorted) {
    /** The latency that {@code share} of the writes did not exceed; NaN without writes. */
    public double at(double share) {
      int index = (int) Math.ceil(sorted.length * share) - 1;
      return sorted.length == 0 ? Double.NaN : sorted[Math.max(0, index)];
    }

    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "%6d writes, p50 %6.2f ms, p99 %6.2f ms, worst %4.0f ms",
          sorted.length,
          at(0.5),
          at(0.99),
          at(1));
    }
  }

  /**
   * The writes between two calls of {@link #take}. No object stays for a write, for short pauses.
   */
  private static final class Period {
    private final DoubleStream.Builder millis = DoubleStream.builder();
    private final Semaphore ended = new Semaphore(0);
    private int begun;

    public synchronized void end(long nanos) {
      millis.add(nanos / 1e6);
      ended.release();
    }
  }

  private final EtcdClient client;
  private final long pauseNanos;
  private Period period = new Period();
  private volatile boolean over;

  private OpenLoopWriter(ServerProcess server, int writesPerSecond) {
    this.client = new EtcdClient(server.endpoint());
    this.pauseNanos = SECOND_NANOS / writesPerSecond;
  }

  public static OpenLoopWriter start(ServerProcess server, int writesPerSecond) {
    OpenLoopWriter writer = new OpenLoopWriter(server, writesPerSecond);
    new Thread(writer::write, "writer").start();
    return writer;
  }

  private void write() {
    ByteString value = ByteString.copyFrom(new byte[VALUE_BYTES]);
    long due = System.nanoTime();
    for (long i = 0; !over; i++) {
      due += pauseNanos;
      for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
        LockSupport.parkNanos(left);
      }
      long since = due;
      Period into = beginWrite();
      PutRequest put =
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("write/" + i % KEYS))
              .setValue(value)
              .build();
      client
          .start(EtcdClient.PUT, put)
          .whenComplete((done, failure) -> into.end(System.nanoTime() - since));
    }
  }

  private synchronized Period beginWrite() {
    period.begun++;
    return period;
  }

  private synchronized Period endPeriod() {
    Period ended = period;
    period = new Period();
    return ended;
  }

  /**
   * Returns the latencies of the writes that began since the last call. Waits for these, since the
   * unanswered ones are the slowest.
   */
  public Latencies take() {
    Period taken = endPeriod();
    taken.ended.acquireUninterruptibly(taken.begun);
    return new Latencies(taken.millis.build().sorted().toArray());
  }

  @Override
  public void close() {
    over = true;
    client.close();
  }
}
