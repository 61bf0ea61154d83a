package io.quorate.tools.bench;

import com.google.protobuf.ByteString;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.wire.GrpcStream;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.Event;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.tools.bench.Connections.Connection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Function;

/**
 * Puts that each reach thousands of watches of one key. Each client opens a stream with {@link
 * #WATCHES_PER_STREAM} watches. There is a writer for each connection; it puts again when all
 * watches have its last event. The latency of an event is the time since its put was sent.
 */
final class FanOut implements Load {
  /** The number of watches of a client. */
  static final int WATCHES_PER_STREAM = 100;

  /** The responses that a stream requests at once. */
  private static final int RESPONSES = 1024;

  private static final ByteString KEY = ByteString.copyFromUtf8("bench/watched");

  @Override
  public Measurement run(Connections connections, int clients, int puts, Observer observer)
      throws IOException {
    Turn turn = new Turn(connections, clients * WATCHES_PER_STREAM, puts);
    for (int i = 0; i < clients; i++) {
      Connection connection = connections.of(i);
      var stream = connection.channel().stream(RpcMethods.WATCH, turn.new Watcher(connection));
      connection.channel().open(stream);
    }
    Load.await(turn.created, observer);
    observer.onPrepared();
    long begin = System.nanoTime();
    int writers = connections.count();
    for (int i = 0; i < writers; i++) {
      turn.putNext();
    }
    Load.await(turn.ended, () -> 1 - turn.unfinished.get() / (double) puts, observer);
    long nanos = System.nanoTime() - begin;
    long events = (long) puts * turn.watches;
    return new Measurement(writers, puts, events, nanos, connections.latencies());
  }

  /** The state of a turn. The value of each put is its number, so that events name their put. */
  private static final class Turn {
    final CompletableFuture<Boolean> created = new CompletableFuture<>();
    final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    final AtomicInteger unfinished;
    final int watches;
    private final Connections connections;
    private final int puts;
    private final AtomicInteger nextPut = new AtomicInteger();
    private final AtomicInteger uncreated;
    private final AtomicLongArray sentAt;
    private final AtomicIntegerArray missing;

    Turn(Connections connections, int watches, int puts) {
      this.connections = connections;
      this.watches = watches;
      this.puts = puts;
      this.unfinished = new AtomicInteger(puts);
      this.uncreated = new AtomicInteger(watches);
      this.sentAt = new AtomicLongArray(puts);
      this.missing = new AtomicIntegerArray(puts);
    }

    void putNext() {
      int put = nextPut.getAndIncrement();
      if (put >= puts) {
        return;
      }
      missing.set(put, watches);
      byte[] number = ByteBuffer.allocate(Integer.BYTES).putInt(put).array();
      PutRequest request =
          PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFrom(number)).build();
      sentAt.set(put, System.nanoTime());
      var _ =
          connections
              .of(put)
              .channel()
              .call(RpcMethods.PUT, request, Function.identity())
              .whenComplete((answer, failure) -> {
                if (failure != null) {
                  ended.completeExceptionally(failure);
                }
              });
    }

    void received(Connection connection, Event event) {
      ByteString value = event.getKv().getValue();
      int put = 0;
      for (int i = 0; i < Integer.BYTES; i++) {
        put = (put << Byte.SIZE) | (value.byteAt(i) & 0xff);
      }
      connection.latencies().recordValue(System.nanoTime() - sentAt.get(put));
      if (missing.decrementAndGet(put) == 0) {
        if (unfinished.decrementAndGet() == 0) {
          ended.complete(true);
        } else {
          putNext();
        }
      }
    }

    /** A stream with its watches. */
    final class Watcher extends GrpcStream.Receiver<WatchRequest, WatchResponse> {
      private final Connection connection;
      private int received;

      Watcher(Connection connection) {
        this.connection = connection;
      }

      @Override
      public void onOpen(GrpcStream<WatchRequest, WatchResponse> stream) {
        stream.request(RESPONSES);
        WatchRequest create = Loads.watch(KEY);
        for (int i = 0; i < WATCHES_PER_STREAM; i++) {
          stream.send(create);
        }
      }

      @Override
      public void onMessage(
          GrpcStream<WatchRequest, WatchResponse> stream, WatchResponse response) {
        if (++received % (RESPONSES / 2) == 0) {
          stream.request(RESPONSES / 2);
        }
        if (response.getCreated() && uncreated.decrementAndGet() == 0) {
          created.complete(true);
        }
        for (Event event : response.getEventsList()) {
          received(connection, event);
        }
      }

      @Override
      public void onEnd(GrpcStream<WatchRequest, WatchResponse> stream, Code code, String text) {
        IOException failure = new IOException("a watch was cancelled: " + text);
        created.completeExceptionally(failure);
        ended.completeExceptionally(failure);
      }
    }
  }
}
