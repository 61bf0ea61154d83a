package io.quorate.server.api;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.StreamHandler;
import io.quorate.proto.etcd.Event;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.LeaderRequest;
import io.quorate.proto.etcd.LeaderResponse;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.etcd.WatchCreateRequest;

/**
 * A stream of the leaders of an election, and of what they proclaim. It follows the key of a leader
 * until that is deleted, and then finds the next one. If the client reads too slowly, it stops the
 * watch, and later resumes it at the same revision. Thread-safe.
 */
final class LeaderObserver implements StreamHandler {
  private final ContenderCalls client;
  private final ResponseStream out;
  private final ContenderWatch watch;
  private ByteString name = ByteString.EMPTY;

  LeaderObserver(ContenderCalls client, ResponseStream out) {
    this.client = client;
    this.out = out;
    this.watch = new ContenderWatch(client, lost -> out.close());
  }

  @Override
  public void onMessage(byte[] message) throws InvalidProtocolBufferException {
    name = LeaderRequest.parseFrom(message).getName();
    find();
  }

  @Override
  public void onHalfClose() {
    // The stream goes on until the client cancels it.
  }

  @Override
  public void onCancel() {
    watch.close();
  }

  private void find() {
    client
        .range(ContenderCalls.first(name))
        .whenComplete(
            (first, failure) -> {
              if (failure != null) {
                out.close();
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
    if (offer(header, leader)) {
      follow(leader.getKey(), header.getRevision() + 1);
    } else {
      out.onWritable(() -> announce(header, leader));
    }
  }

  private boolean offer(ResponseHeader header, KeyValue leader) {
    return out.offer(
        FramedMessage.of(LeaderResponse.newBuilder().setHeader(header).setKv(leader).build()));
  }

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
              out.onWritable(() -> follow(key, event.getKv().getModRevision()));
              return;
            }
          }
        });
  }
}
