package io.quorate.tools.bench;

import io.quorate.client.wire.ChannelSettings;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.StatusRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;

/** Compacts as kube-apiserver does: after each interval, to the revision at which it began. */
final class PeriodicCompaction implements AutoCloseable {
  private final GrpcChannel channel;
  private final Thread thread;
  private long revision;

  /** Starts to compact, unless {@code interval} is zero. */
  PeriodicCompaction(ChannelSettings member, Duration interval) {
    this.channel = GrpcChannel.open(member);
    this.thread = new Thread(() -> run(interval), "bench-compaction");
    if (!interval.isZero()) {
      thread.start();
    }
  }

  private void run(Duration interval) {
    try {
      while (true) {
        compact();
        Thread.sleep(interval.toMillis());
      }
    } catch (InterruptedException closed) {
      // The compactions have ended.
    }
  }

  private synchronized void compact() throws InterruptedException {
    try {
      long previous = revision;
      revision =
          channel
              .call(RpcMethods.STATUS, StatusRequest.getDefaultInstance(), Function.identity())
              .toCompletableFuture()
              .get()
              .getHeader()
              .getRevision();
      if (previous > 0) {
        CompactionRequest request = CompactionRequest.newBuilder().setRevision(previous).build();
        channel.call(RpcMethods.COMPACT, request, Function.identity()).toCompletableFuture().get();
      }
    } catch (ExecutionException e) {
      // A step has compacted further, or is restarting the member.
    }
  }

  /** Runs {@code step} between two compactions. */
  synchronized void without(Scenario.Step step) throws IOException {
    step.run();
  }

  @Override
  public void close() {
    thread.interrupt();
    channel.close();
  }
}
