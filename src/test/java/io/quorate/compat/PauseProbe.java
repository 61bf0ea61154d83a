package io.quorate.compat;

import com.google.protobuf.ByteString;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.nio.NioEventLoopGroup;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.testkit.EtcdClient;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Finds pauses of a server from outside: it reads a key every {@value #INTERVAL_MILLIS} ms, on a
 * connection and a thread of its own. The same thread notes how late its timer runs, since then the
 * client's process was stopped or had no processor, and not the server.
 */
final class PauseProbe implements AutoCloseable {
  private static final long INTERVAL_MILLIS = 5;
  private static final long SLOW_NANOS = 20_000_000;
  private static final long STALL_NANOS = 2_000_000;
  private static final int SPANS_MAX = 100_000;

  /** Gets that open the connection and load the code. */
  private static final int FIRST_GETS = 100;

  private static final int SHOWN_MAX = 8;
  private static final RangeRequest GET =
      RangeRequest.newBuilder()
          .setKey(ByteString.copyFromUtf8("/registry/health"))
          .setSerializable(true)
          .build();

  /** A time in which the server did not answer, or in which the client's thread did not run. */
  private record Span(long begin, long end) {
    long nanos() {
      return end - begin;
    }

    long within(Span other) {
      return Math.max(0, Math.min(end, other.end) - Math.max(begin, other.begin));
    }
  }

  private final RequestLatencies latencies;
  private final NioEventLoopGroup threads = new NioEventLoopGroup(1);
  private final EventLoop thread = threads.next();
  private final EtcdClient client;
  private volatile long start;

  // These belong to the thread.
  private long ticks;
  private final List<Span> unanswered = new ArrayList<>();
  private final List<Span> stalls = new ArrayList<>();

  PauseProbe(String endpoint, RequestLatencies latencies) {
    this.latencies = latencies;
    this.client = new EtcdClient(endpoint, threads);
    for (int i = 0; i < FIRST_GETS; i++) {
      client.call(EtcdClient.RANGE, GET);
    }
  }

  void start() {
    start = System.nanoTime();
    thread.scheduleAtFixedRate(this::tick, 0, 1, TimeUnit.MILLISECONDS);
  }

  private void tick() {
    long due = start + TimeUnit.MILLISECONDS.toNanos(ticks);
    add(stalls, new Span(due, System.nanoTime()), STALL_NANOS);
    if (ticks % INTERVAL_MILLIS == 0) {
      CompletableFuture<?> answer =
          client
              .start(EtcdClient.RANGE, GET)
              .thenAccept(done -> add(unanswered, new Span(due, System.nanoTime()), SLOW_NANOS));
      latencies.measure("serializable get of the probe", due, answer);
    }
    ticks++;
  }

  /** Adds a span, unless it is a later part of the one before. */
  private static void add(List<Span> spans, Span span, long leastNanos) {
    boolean isNew = spans.isEmpty() || span.begin() > spans.get(spans.size() - 1).end();
    if (isNew && span.nanos() >= leastNanos && spans.size() < SPANS_MAX) {
      spans.add(span);
    }
  }

  /** The longest times without an answer, and how long the client's own thread stood meanwhile. */
  String longest() throws InterruptedException, ExecutionException {
    return thread.submit(this::listLongest).get();
  }

  private String listLongest() {
    StringBuilder text = new StringBuilder();
    unanswered.stream()
        .sorted(Comparator.comparingLong(span -> stalledNanos(span) - span.nanos()))
        .limit(SHOWN_MAX)
        .forEach(
            span ->
                text.append(
                    String.format(
                        Locale.ROOT,
                        "  at %.1f s: %.0f ms, %.0f ms of them the client's own%n",
                        (span.begin() - start) / 1e9,
                        span.nanos() / 1e6,
                        stalledNanos(span) / 1e6)));
    return text.toString();
  }

  private long stalledNanos(Span span) {
    return stalls.stream().mapToLong(span::within).sum();
  }

  @Override
  public void close() {
    client.close();
    threads.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }
}
