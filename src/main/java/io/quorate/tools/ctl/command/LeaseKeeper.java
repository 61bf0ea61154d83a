package io.quorate.tools.ctl.command;

import io.quorate.base.EtcdError.Code;
import io.quorate.client.ClientException;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.GrpcStream;
import io.quorate.client.wire.RetryDecision.Action;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.LeaseKeepAliveResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Renews a lease after each third of its time to live, or only once. It goes on with a new stream
 * when one ends, until the lease must have expired. Its state changes on the first I/O thread of
 * the client.
 */
final class LeaseKeeper extends GrpcStream.Receiver<LeaseKeepAliveRequest, LeaseKeepAliveResponse> {
  private static final long REOPEN_MILLIS = 500;

  private final GrpcChannel channel;
  private final LeaseKeepAliveRequest request;
  private final boolean once;
  private final Consumer<LeaseKeepAliveResponse> renewals;
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private long untilNanos;
  private boolean isRenewed;

  /**
   * @param renewals receives each response
   */
  LeaseKeeper(
      GrpcChannel channel, long id, boolean once, Consumer<LeaseKeepAliveResponse> renewals) {
    this.channel = channel;
    this.request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
    this.once = once;
    this.renewals = renewals;
  }

  /** Starts; completes with whether the lease is still alive. */
  CompletionStage<Boolean> start() {
    open();
    return ended;
  }

  private void open() {
    channel.open(channel.stream(RpcMethods.LEASE_KEEP_ALIVE, this));
  }

  @Override
  public void onOpen(GrpcStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream) {
    renew(stream);
  }

  private void renew(GrpcStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream) {
    stream.send(request);
    stream.request(1);
  }

  @Override
  public void onMessage(
      GrpcStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream,
      LeaseKeepAliveResponse response) {
    if (response.getTTL() <= 0) {
      ended.complete(false);
      return;
    }
    isRenewed = true;
    untilNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(response.getTTL());
    try {
      renewals.accept(response);
    } catch (RuntimeException e) {
      ended.completeExceptionally(e);
      return;
    }
    if (once) {
      ended.complete(true);
    } else {
      channel.schedule(TimeUnit.SECONDS.toMillis(response.getTTL()) / 3, () -> renew(stream));
    }
  }

  @Override
  public void onEnd(
      GrpcStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream, Code code, String text) {
    if (ended.isDone()) {
      return;
    }
    if (channel.actionAfter(stream, code, text) == Action.REFUSED) {
      ended.completeExceptionally(new ClientException.Refused(code, text));
    } else if (isRenewed && System.nanoTime() - untilNanos > 0) {
      ended.complete(false);
    } else {
      channel.schedule(REOPEN_MILLIS, this::open);
    }
  }
}
