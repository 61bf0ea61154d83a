package io.quorate.testkit;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.google.protobuf.ByteString;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/**
 * Four clients that read, write and watch, each at one member, while a test does something to the
 * cluster. {@link #finish} checks their history. For one thread.
 */
public final class ClusterLoad implements AutoCloseable {
  private static final int CLIENTS = 4;
  private static final int KEYS = 5;
  private static final long REWATCH_MILLIS = 20;

  private final ClusterHistory history = new ClusterHistory();
  private final AtomicBoolean busy = new AtomicBoolean(true);
  private final AtomicInteger idle = new AtomicInteger();
  private final CountDownLatch over = new CountDownLatch(1);
  private final List<Thread> clients = new ArrayList<>();

  /** Starts the clients. */
  public ClusterLoad(List<ServerProcess> servers, int seed) {
    for (int i = 0; i < CLIENTS; i++) {
      String endpoint = servers.get(i % servers.size()).endpoint();
      Random random = new Random(seed * 100L + i);
      String name = "c" + i;
      Thread client = new Thread(() -> run(name, endpoint, random), name);
      client.start();
      clients.add(client);
    }
  }

  /** Waits until {@code operations} more have completed. */
  public void await(int operations, String when) {
    int target = history.size() + operations;
    Awaitility.await(when).until(() -> history.size() >= target);
  }

  /** Ends the load, and checks what the clients have seen; returns a summary. */
  public String finish() throws InterruptedException {
    // Writers stop first, so that the newest revision is final.
    busy.set(false);
    Awaitility.await("the last answers").until(() -> idle.get() == CLIENTS);
    long newest = history.newestRevision();
    Awaitility.await("watches up to " + newest).until(() -> allWatched(newest));
    over.countDown();
    for (Thread client : clients) {
      client.join();
    }
    history.verify();
    return history.summary();
  }

  /** Ends the load without a check. */
  @Override
  public void close() {
    over.countDown();
  }

  private boolean allWatched(long revision) {
    for (int i = 0; i < CLIENTS; i++) {
      if (history.watchedRevision("c" + i) < revision) {
        return false;
      }
    }
    return true;
  }

  /**
   * Watches at one member until the load is over, even while that member is down. Also reads and
   * writes there until {@link #finish}.
   */
  private void run(String name, String endpoint, Random random) {
    try (EtcdClient client = new EtcdClient(endpoint)) {
      ClientCall<WatchRequest, WatchResponse> watch = null;
      AtomicBoolean watching = new AtomicBoolean();
      int operations = 0;
      boolean isIdle = false;
      while (!over.await(isIdle ? REWATCH_MILLIS : 0, MILLISECONDS)) {
        if (!watching.get()) {
          watch = watch(client, name, watching);
        }
        if (busy.get()) {
          operate(client, name + "-" + operations++, random);
        } else if (!isIdle) {
          isIdle = true;
          idle.incrementAndGet();
        }
      }
      if (watch != null) {
        watch.cancel("the load is over", null);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void operate(EtcdClient client, String value, Random random) {
    String key = "k" + random.nextInt(KEYS);
    ByteString name = ByteString.copyFromUtf8(key);
    long begin = System.nanoTime();
    try {
      if (random.nextBoolean()) {
        PutRequest put =
            PutRequest.newBuilder().setKey(name).setValue(ByteString.copyFromUtf8(value)).build();
        long revision = client.call(EtcdClient.PUT, put).getHeader().getRevision();
        history.addWrite(begin, revision, key, value);
      } else {
        RangeResponse found =
            client.call(EtcdClient.RANGE, RangeRequest.newBuilder().setKey(name).build());
        history.addRead(begin, found.getHeader().getRevision(), key, onlyValue(found));
      }
    } catch (StatusRuntimeException e) {
      // The outcome is ambiguous. The watches show whether a write happened.
    }
  }

  private static @Nullable String onlyValue(RangeResponse found) {
    return found.getKvsCount() == 0 ? null : found.getKvs(0).getValue().toStringUtf8();
  }

  private ClientCall<WatchRequest, WatchResponse> watch(
      EtcdClient client, String name, AtomicBoolean watching) {
    watching.set(true);
    List<ClientCall<WatchRequest, WatchResponse>> self = new ArrayList<>(1);
    ClientCall<WatchRequest, WatchResponse> call =
        client.open(
            EtcdClient.WATCH,
            new ClientCall.Listener<WatchResponse>() {
              @Override
              public void onMessage(WatchResponse response) {
                history.addEvents(name, response);
                self.get(0).request(1);
              }

              @Override
              public void onClose(Status status, Metadata trailers) {
                watching.set(false);
              }
            });
    self.add(call);
    ByteString zero = ByteString.copyFrom(new byte[1]);
    WatchCreateRequest.Builder create =
        WatchCreateRequest.newBuilder()
            .setKey(zero)
            .setRangeEnd(zero)
            .setStartRevision(history.watchedRevision(name) + 1);
    call.sendMessage(WatchRequest.newBuilder().setCreateRequest(create).build());
    call.request(1);
    return call;
  }
}
