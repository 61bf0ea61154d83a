package io.quorate.server.api.concurrency;

import com.google.protobuf.ByteString;
import io.quorate.base.EtcdException;
import io.quorate.base.Heap;
import io.quorate.net.grpc.pekko.Feed;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.proto.etcd.Event;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.LeaderResponse;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.etcd.WatchCreateRequest;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/**
 * A stream of the leaders of an election, and of what they proclaim. It follows the key of a leader
 * until that is deleted, and then finds the next one. If the client reads too slowly, it stops the
 * watch, and later resumes it after the last event. Thread-safe.
 */
final class LeaderObserver {
  /** The size up to which a response does not depend on the heap account. */
  private static final int UNTRACKED_BYTES_MAX = 4 * 1024;

  private final ContenderCalls client;
  private final ByteString name;
  private final HeapClaim reservation;
  private final Feed<LeaderResponse> out = new Feed<>(LeaderResponse::getSerializedSize);
  private final ContenderWatch watch;

  /**
   * @param reservation holds large responses until the stream takes them, since each observer has
   *     its own copy
   */
  LeaderObserver(ContenderCalls client, ByteString name, HeapClaim reservation) {
    this.client = client;
    this.name = name;
    this.reservation = reservation;
    this.watch = new ContenderWatch(client, lost -> out.complete());
  }

  /** Starts to observe, and returns the responses. */
  Source<LeaderResponse, NotUsed> start() {
    find();
    return out.source()
        .map(response -> {
          reservation.release(trackedBytes(response));
          return response;
        });
  }

  /** The call is over. */
  void close() {
    watch.close();
    out.complete();
    reservation.close();
  }

  private static int trackedBytes(LeaderResponse response) {
    return response.getSerializedSize() > UNTRACKED_BYTES_MAX
        ? (int) Heap.sizeOf(response.getSerializedSize())
        : 0;
  }

  private void find() {
    client
        .range(ContenderCalls.first(name))
        .whenComplete((first, failure) -> {
          if (failure != null) {
            out.complete();
          } else if (first.getKvsCount() == 0) {
            awaitLeader(first.getHeader().getRevision());
          } else {
            announce(first.getHeader(), first.getKvs(0));
          }
        });
  }

  private void awaitLeader(long revision) {
    RangeRequest.Builder keys = ContenderCalls.first(name);
    watch.begin(
        WatchCreateRequest.newBuilder().setKey(keys.getKey()).setRangeEnd(keys.getRangeEnd()),
        revision,
        response -> {
          for (Event event : response.getEventsList()) {
            if (event.getType() == Event.EventType.PUT) {
              watch.end();
              KeyValue leader = event.getKv();
              announce(
                  response.getHeader().toBuilder().setRevision(leader.getModRevision()).build(),
                  leader);
              return;
            }
          }
        });
  }

  private void announce(ResponseHeader header, KeyValue leader) {
    offer(header, leader);
    out.whenEmpty(() -> follow(leader.getKey(), header.getRevision() + 1));
  }

  /** Sends a leader; returns whether there is room for another one. */
  private boolean offer(ResponseHeader header, KeyValue leader) {
    LeaderResponse response = LeaderResponse.newBuilder().setHeader(header).setKv(leader).build();
    int bytes = trackedBytes(response);
    try {
      if (bytes > 0) {
        reservation.reserve(bytes);
      }
    } catch (EtcdException refusal) {
      watch.close();
      out.fail(refusal);
      return false;
    }
    return out.add(response);
  }

  /** Must not retain {@code key}: the heap account knows only the copy that the watch has. */
  private void follow(ByteString key, long revision) {
    watch.begin(
        WatchCreateRequest.newBuilder().setKey(key),
        revision,
        response -> {
          for (Event event : response.getEventsList()) {
            if (event.getType() == Event.EventType.DELETE) {
              watch.end();
              find();
              return;
            }
            if (!offer(response.getHeader(), event.getKv())) {
              watch.end();
              KeyValue last = event.getKv();
              out.whenEmpty(() -> follow(last.getKey(), last.getModRevision() + 1));
              return;
            }
          }
        });
  }
}
