package io.quorate.server.faults;

import com.google.protobuf.ByteString;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.proto.etcd.Event;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.testkit.EtcdClient;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * A client that writes a key again and again, and watches it over the same connection, while others
 * misbehave. It repeats nothing: every write succeeds at once, and the watch has every write.
 */
final class FuzzNeighbor implements AutoCloseable {
  private static final ByteString KEY = ByteString.copyFromUtf8("neighbor/1f8b6c02");

  private final EtcdClient client;
  private final ClientCall<WatchRequest, WatchResponse> watch;
  private final Thread writer = new Thread(this::write, "neighbor");
  private final CompletableFuture<Void> isWatching = new CompletableFuture<>();

  /** Completes when the watch has seen the last write; fails at the first thing that goes wrong. */
  private final CompletableFuture<Long> outcome = new CompletableFuture<>();

  private volatile boolean isStopping;
  private volatile long lastWritten = -1;
  private volatile long lastSeen;
  private volatile long term;

  FuzzNeighbor(String endpoint) {
    client = new EtcdClient(endpoint);
    watch = client.open(EtcdClient.WATCH, new Listener());
    watch.request(1);
    watch.sendMessage(
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY))
            .build());
    isWatching.orTimeout(EtcdClient.CALL_SECONDS_MAX, TimeUnit.SECONDS).join();
    writer.start();
  }

  private void write() {
    try {
      long next = 0;
      while (!isStopping) {
        next++;
        ByteString value = ByteString.copyFromUtf8(Long.toString(next));
        long now =
            client
                .call(EtcdClient.PUT, PutRequest.newBuilder().setKey(KEY).setValue(value).build())
                .getHeader()
                .getRaftTerm();
        if (term != 0 && now != term) {
          throw new AssertionError("an election: term " + term + " became " + now);
        }
        term = now;
      }
      lastWritten = next;
      completeIfDone();
    } catch (RuntimeException | AssertionError e) {
      outcome.completeExceptionally(e);
    }
  }

  private void completeIfDone() {
    if (lastSeen == lastWritten) {
      outcome.complete(lastSeen);
    }
  }

  private final class Listener extends ClientCall.Listener<WatchResponse> {
    @Override
    public void onMessage(WatchResponse response) {
      isWatching.complete(null);
      for (Event event : response.getEventsList()) {
        long value = Long.parseLong(event.getKv().getValue().toStringUtf8());
        if (value != lastSeen + 1) {
          outcome.completeExceptionally(
              new AssertionError("the watch has " + value + " after " + lastSeen));
        }
        lastSeen = value;
      }
      completeIfDone();
      watch.request(1);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      outcome.completeExceptionally(new AssertionError("the watch has ended: " + status));
    }
  }

  /** Whether something has gone wrong. */
  boolean isDisturbed() {
    return outcome.isCompletedExceptionally();
  }

  /** Stops writing; returns the number of writes when the watch has seen them all. */
  long finish() {
    isStopping = true;
    try {
      return outcome.orTimeout(EtcdClient.CALL_SECONDS_MAX, TimeUnit.SECONDS).join();
    } catch (CompletionException e) {
      throw new AssertionError("disturbed", e.getCause());
    }
  }

  @Override
  public void close() {
    isStopping = true;
    client.close();
  }
}
