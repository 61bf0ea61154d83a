package io.quorate.chaos.grammar;

import io.quorate.client.ClientException;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchProgressRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;

/** One watcher on a stream of its own, whose responses are joined into one. Not thread-safe. */
public final class OpenWatch implements AutoCloseable {
  /** A server ignores a request for progress while the watcher is behind, so it is repeated. */
  private static final long PROGRESS_EVERY_MILLIS = 10;

  private static final WatchRequest PROGRESS =
      WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.newBuilder()).build();

  private final BlockingStream<WatchRequest, WatchResponse> stream;
  private final long progressRequestsMax;
  private final WatchCreateRequest request;
  private final WatchResponse.Builder joined;

  /** Returns when the server has created or refused the watcher. */
  OpenWatch(GrpcChannel channel, WatchCreateRequest request) throws InterruptedException {
    WatchRequest create = WatchRequest.newBuilder().setCreateRequest(request).build();
    this.stream = new BlockingStream<>(channel, RpcMethods.WATCH, create, false);
    this.progressRequestsMax = channel.callMillis() / PROGRESS_EVERY_MILLIS;
    try {
      this.joined = stream.next().orElse(WatchResponse.getDefaultInstance()).toBuilder();
    } catch (ClientException | InterruptedException e) {
      stream.close();
      throw e;
    }
    long next = joined.getHeader().getRevision() + 1;
    this.request =
        request.getStartRevision() == 0
            ? request.toBuilder().setStartRevision(next).build()
            : request;
  }

  /** The call that gets the same events if it is made later. */
  public Call call() {
    return new Call(Call.Method.WATCH, request);
  }

  /**
   * All that the watcher has received once it has caught up with {@code revision}, or with that of
   * its creation if this is higher.
   *
   * @throws ClientException if the stream fails, or the watcher does not catch up
   */
  public CallResult catchUp(long revision) throws InterruptedException {
    long wanted = Math.max(revision, joined.getHeader().getRevision());
    // No progress is reported to a watcher before its start.
    boolean isCurrent = request.getStartRevision() > wanted;
    for (long asked = 0; !isCurrent && !joined.getCanceled(); asked++) {
      if (asked == progressRequestsMax) {
        throw new ClientException.Unavailable("the watcher did not reach revision " + wanted);
      }
      stream.send(PROGRESS);
      isCurrent = receive(wanted);
    }
    joined.getHeaderBuilder().setRevision(wanted);
    return new CallResult.Response(joined.build());
  }

  @Override
  public void close() {
    stream.close();
  }

  /**
   * Takes responses until a pause; returns whether one has reported progress up to {@code wanted}.
   */
  private boolean receive(long wanted) throws InterruptedException {
    while (!joined.getCanceled()) {
      WatchResponse response = stream.poll(PROGRESS_EVERY_MILLIS).orElse(null);
      if (response == null) {
        return false;
      }
      if (response.getEventsCount() > 0 || response.getCanceled()) {
        joined.mergeFrom(response.toBuilder().clearHeader().clearFragment().build());
        joined.setWatchId(response.getWatchId());
      } else if (response.getHeader().getRevision() >= wanted) {
        return true;
      }
    }
    return false;
  }
}
