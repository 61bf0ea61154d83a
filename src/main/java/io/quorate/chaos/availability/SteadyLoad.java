package io.quorate.chaos.availability;

import com.google.protobuf.ByteString;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdError.Code;
import io.quorate.base.EtcdException;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrantResponse;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.LeaseKeepAliveResponse;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * What the client does during a trial. It writes and reads at a fixed rate, however long calls
 * take. It also renews one lease and has one watch at each member, so that every fault meets both.
 */
final class SteadyLoad {
  private static final Duration INTERVAL = Duration.ofMillis(50);

  /** The request timeout of leader elections in Kubernetes. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final Duration TTL = Duration.ofSeconds(10);

  /** How long etcd's Go client waits before it opens these streams again. */
  private static final Duration RENEWAL_PAUSE = Duration.ofMillis(500);

  private static final Duration WATCH_PAUSE = Duration.ofMillis(25);

  private static final ByteString KEY = ByteString.copyFromUtf8("steady");

  private final PlainClient client;
  private final CallLog calls = new CallLog();
  private final List<Renewer> renewers = new ArrayList<>();
  private final List<Watcher> watchers = new ArrayList<>();
  private final AtomicLong written = new AtomicLong();

  /** Starts the load, which ends with {@code client}. */
  SteadyLoad(PlainClient client, int members) {
    this.client = client;
    LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(TTL.toSeconds()).build();
    for (int i = 0; i < members; i++) {
      LeaseGrantResponse lease = client.call(RpcMethods.LEASE_GRANT, grant, TTL).join();
      renewers.add(new Renewer(lease.getID()));
      watchers.add(new Watcher(lease.getHeader().getRevision()));
    }
    client.schedule(
        Duration.ZERO,
        () -> {
          renewers.forEach(Renewer::open);
          watchers.forEach(Watcher::open);
          writeAndRead();
        });
  }

  CallLog calls() {
    return calls;
  }

  /** The revision of the latest acknowledged write. */
  long written() {
    return written.get();
  }

  boolean holdsLeases() {
    return renewers.stream().allMatch(Renewer::isHeld);
  }

  boolean hasLostWatch() {
    return watchers.stream().anyMatch(each -> each.isLost);
  }

  boolean hasWatched(long revision) {
    return watchers.stream().allMatch(each -> each.revision >= revision);
  }

  private void writeAndRead() {
    client.schedule(INTERVAL, this::writeAndRead);
    LongConsumer write = calls.begin(true, System.nanoTime());
    var unused =
        client
            .call(RpcMethods.PUT, PutRequest.newBuilder().setKey(KEY).build(), TIMEOUT)
            .thenAccept(put -> written.accumulateAndGet(put.getHeader().getRevision(), Math::max))
            .thenRun(() -> write.accept(System.nanoTime()));
    LongConsumer read = calls.begin(false, System.nanoTime());
    unused =
        client
            .call(RpcMethods.RANGE, RangeRequest.newBuilder().setKey(KEY).build(), TIMEOUT)
            .thenRun(() -> read.accept(System.nanoTime()));
  }

  /** A lease is lost once its TTL has passed without a response. */
  private final class Renewer {
    private final LeaseKeepAliveRequest request;
    private volatile long expiresNanos = System.nanoTime() + TTL.toNanos();

    Renewer(long id) {
      request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
    }

    boolean isHeld() {
      return System.nanoTime() - expiresNanos < 0;
    }

    void open() {
      var stream = new PlainStream<>(RpcMethods.LEASE_KEEP_ALIVE, request, this::onRenewed);
      stream.status().thenRun(() -> client.schedule(RENEWAL_PAUSE, this::open));
      client.start(stream);
      renewLater(stream);
    }

    private void renewLater(PlainStream<LeaseKeepAliveRequest, ?> stream) {
      client.schedule(
          TTL.dividedBy(3),
          () -> {
            if (!stream.isOver()) {
              stream.send(request);
              renewLater(stream);
            }
          });
    }

    private void onRenewed(LeaseKeepAliveResponse response) {
      if (isHeld()) {
        expiresNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(response.getTTL());
      }
    }
  }

  /** Like a watch of kube-apiserver, it requires a leader, and is lost if its member has none. */
  private final class Watcher {
    private volatile long revision;
    private volatile boolean isLost;

    Watcher(long revision) {
      this.revision = revision;
    }

    void open() {
      WatchRequest.Builder request = WatchRequest.newBuilder();
      request.getCreateRequestBuilder().setKey(KEY).setStartRevision(revision + 1);
      var stream = new PlainStream<>(RpcMethods.WATCH, request.build(), this::onResponse);
      stream.status().thenAccept(this::onEnd);
      client.start(stream);
    }

    private void onResponse(WatchResponse response) {
      if (response.getCanceled()) {
        isLost = true;
      }
      response.getEventsList().forEach(event -> revision = event.getKv().getModRevision());
    }

    private void onEnd(EtcdException status) {
      boolean isTransient = status.code() == Code.UNAVAILABLE || status.code() == Code.INTERNAL;
      if (isTransient && !status.text().equals(EtcdError.NO_LEADER.text())) {
        client.schedule(WATCH_PAUSE, this::open);
      } else {
        isLost = true;
      }
    }
  }
}
