package io.quorate.tools.bench;

import com.google.protobuf.ByteString;
import io.quorate.base.EtcdError.Code;
import io.quorate.base.SeededRandom;
import io.quorate.client.wire.ChannelSettings;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.GrpcStream;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * A client that asks for more than its share, on one connection, until it is closed. Its failures
 * do not matter: a server may refuse it.
 */
final class GreedyClient implements AutoCloseable {
  /** The calls that {@link #lists} and {@link #values} have in progress. */
  private static final int CALLERS = 10;

  private static final int STREAMS = 10_000;
  private static final int VALUE_BYTES = 1_500_000;

  /** The number of large values after which the old ones are compacted. */
  private static final int VALUES_PER_COMPACTION = 50;

  private static final long RETRY_MILLIS = 10;

  private static final ByteString VALUE =
      ByteString.copyFrom(new SeededRandom(0).nextBytes(VALUE_BYTES));

  /** All keys, as a key and as the end of a range. */
  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

  /** The action that the client repeats. */
  interface Action {
    /** Does it once. */
    CompletionStage<?> repeat(GrpcChannel channel);
  }

  private final GrpcChannel channel;
  private final Action action;
  private final CompletableFuture<Boolean> began = new CompletableFuture<>();
  private volatile boolean isClosed;

  private GreedyClient(GrpcChannel channel, Action action) {
    this.channel = channel;
    this.action = action;
  }

  /** Starts {@value #CALLERS} callers with the same habit. */
  static GreedyClient start(ChannelSettings settings, Action action) {
    GreedyClient client = new GreedyClient(GrpcChannel.open(settings), action);
    for (int i = 0; i < CALLERS; i++) {
      client.repeat();
    }
    return client;
  }

  /** Lists all keys. */
  static Action lists() {
    RangeRequest everything = RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build();
    return channel -> channel.call(RpcMethods.RANGE, everything, Function.identity());
  }

  /** Writes values of {@value #VALUE_BYTES} bytes. */
  static Action values() {
    AtomicInteger written = new AtomicInteger();
    return channel -> {
      ByteString key =
          ByteString.copyFromUtf8("bench/greedy/" + ThreadLocalRandom.current().nextInt(CALLERS));
      PutRequest put = PutRequest.newBuilder().setKey(key).setValue(VALUE).build();
      return channel
          .call(RpcMethods.PUT, put, answer -> answer.getHeader().getRevision())
          .thenCompose(revision ->
              written.incrementAndGet() % VALUES_PER_COMPACTION == 0
                  ? compact(channel, revision)
                  : CompletableFuture.completedFuture(null));
    };
  }

  private static CompletionStage<?> compact(GrpcChannel channel, long revision) {
    CompactionRequest compaction = CompactionRequest.newBuilder().setRevision(revision).build();
    return channel.call(RpcMethods.COMPACT, compaction, Function.identity());
  }

  /** Opens {@value #STREAMS} streams with a watch each, and cancels them. */
  static Action streams() {
    return channel -> {
      List<CompletableFuture<?>> opened = new ArrayList<>();
      List<GrpcStream<WatchRequest, WatchResponse>> streams = new ArrayList<>();
      for (int i = 0; i < STREAMS / CALLERS; i++) {
        Watcher watcher = new Watcher();
        GrpcStream<WatchRequest, WatchResponse> stream = channel.stream(RpcMethods.WATCH, watcher);
        streams.add(stream);
        opened.add(watcher.answered);
        channel.open(stream);
      }
      return CompletableFuture.allOf(opened.toArray(CompletableFuture[]::new))
          .thenRun(() -> channel.execute(() -> streams.forEach(each -> each.cancel("enough"))));
    };
  }

  /** Completes when the first caller has been answered. */
  CompletableFuture<Boolean> began() {
    return began;
  }

  private void repeat() {
    var _ =
        action
            .repeat(channel)
            .whenComplete((answer, failure) -> {
              began.complete(true);
              if (!isClosed) {
                channel.schedule(failure == null ? 0 : RETRY_MILLIS, this::repeat);
              }
            });
  }

  @Override
  public void close() {
    isClosed = true;
    channel.close();
  }

  private static final class Watcher extends GrpcStream.Receiver<WatchRequest, WatchResponse> {
    final CompletableFuture<Boolean> answered = new CompletableFuture<>();

    @Override
    public void onOpen(GrpcStream<WatchRequest, WatchResponse> stream) {
      stream.request(1);
      stream.send(Loads.watch(ALL));
    }

    @Override
    public void onMessage(GrpcStream<WatchRequest, WatchResponse> stream, WatchResponse response) {
      answered.complete(true);
    }

    @Override
    public void onEnd(GrpcStream<WatchRequest, WatchResponse> stream, Code code, String text) {
      answered.complete(false);
    }
  }
}
