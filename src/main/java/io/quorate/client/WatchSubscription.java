package io.quorate.client;

import io.quorate.base.EtcdError;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.wire.GrpcStream;
import io.quorate.client.wire.RetryDecision;
import io.quorate.client.wire.RpcMethods;
import io.quorate.client.wire.subscription.StreamSubscription;
import io.quorate.client.wire.transport.Backoff;
import io.quorate.client.wire.transport.Transport;
import io.quorate.proto.etcd.WatchProgressRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import java.util.concurrent.Flow.Subscriber;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One subscription to a watch. It lists the keys if requested, then opens its own stream, and a new
 * one on any ready member whenever a stream ends. It reads only as much as the subscriber requests,
 * so a slow subscriber holds back the member instead of filling the memory of this process.
 */
final class WatchSubscription extends StreamSubscription<WatchSignal, WatchRequest, WatchResponse> {
  /** The most auth tokens that members may reject one after the other; then the watch fails. */
  private static final int REJECTED_TOKENS_MAX = 5;

  /** The longest interval between two checks of the stream. */
  private static final long CHECK_MILLIS_MAX = 5_000;

  /** The interval at which a watch that has resumed asks whether it is up to date. */
  private static final long CATCH_UP_MILLIS = 500;

  /** After this silence, a watch that has resumed on a member that was behind begins again. */
  private static final long BEHIND_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

  private static final Backoff REOPEN_BACKOFF = new Backoff(10, 1_000);
  private static final WatchRequest PROGRESS_REQUEST =
      WatchRequest.newBuilder()
          .setProgressRequest(WatchProgressRequest.getDefaultInstance())
          .build();

  /** The prefix of some cancel reasons of etcd 3.7.3: a status as Go prints it. */
  private static final Pattern GO_STATUS = Pattern.compile("^rpc error: code = \\w+ desc = ");

  private final Watch watch;
  private final Watch.Monitor monitor;
  private WatchCore core;
  private boolean isInterrupted;
  private @Nullable Pager pager;
  private boolean isFirstPage;
  private boolean isPageRequested;
  private boolean isMessageRequested;
  private int failures;
  private int rejectedTokens;
  private long lastMessageNanos;

  WatchSubscription(
      Subscriber<? super WatchSignal> subscriber,
      Transport channel,
      Watch watch,
      Watch.Monitor monitor) {
    super(subscriber, channel, RpcMethods.WATCH);
    this.monitor = monitor;
    this.watch = watch;
    this.core = new WatchCore(watch);
  }

  /** Starts the watch, even if there is no demand yet. */
  @Override
  public void start() {
    super.start();
    channel.execute(() -> {
      if (!isActive()) {
        return;
      }
      monitor.onStart(() -> channel.execute(this::requestProgress));
      if (watch.begin() instanceof Watch.Begin.List) {
        startListing();
      } else {
        openStream();
      }
      scheduleChecks();
    });
  }

  @Override
  protected void requestNext() {
    if (!isActive() || !hasDemand()) {
      return;
    }
    if (pager != null) {
      nextPage();
    } else {
      requestMessage();
    }
  }

  // The list.

  private void startListing() {
    pager = new Pager(channel, Range.of(watch.keys()));
    isFirstPage = true;
    isPageRequested = false;
    requestNext();
  }

  private void nextPage() {
    Pager from = pager;
    if (from != null && !isPageRequested) {
      isPageRequested = true;
      from.next()
          .whenComplete((page, failure) -> channel.execute(() -> onPage(from, page, failure)));
    }
  }

  private void onPage(Pager from, Pager.@Nullable Page page, @Nullable Throwable failure) {
    if (!isActive() || from != pager) {
      return;
    }
    if (page != null) {
      isPageRequested = false;
      failures = 0;
      if (page.isLast()) {
        pager = null;
        core.listed(page.revision());
        openStream();
      }
      boolean isFirst = isFirstPage;
      isFirstPage = false;
      offer(new WatchSignal.Listing(page.revision(), page.kvs(), isFirst, page.isLast()));
      if (page.isLast()) {
        setInterrupted(false);
      }
    } else if (failure instanceof ClientException.Compacted
        || failure instanceof ClientException.Unavailable) {
      // The revision of the first page is compacted, or no member responds: list again.
      retryLater(this::startListing);
      if (failure instanceof ClientException.Unavailable why) {
        monitor.onListFailed(why);
      }
    } else {
      fail(failure == null ? new ClientException.Closed() : failure);
    }
  }

  // The stream.

  private void retryLater(Runnable work) {
    WatchCore retried = core;
    channel.schedule(
        REOPEN_BACKOFF.delayMillis(++failures, channel.scheduler().random()),
        () -> {
          if (isActive() && core == retried) {
            work.run();
          }
        });
  }

  private void requestMessage() {
    GrpcStream<WatchRequest, WatchResponse> from = stream();
    if (from != null && from.isOpen() && !isMessageRequested) {
      isMessageRequested = true;
      from.request(1);
    }
  }

  @Override
  protected void onOpen(GrpcStream<WatchRequest, WatchResponse> opened) {
    opened.send(WatchRequest.newBuilder().setCreateRequest(core.request()).build());
    // Reads the first response even without demand, since it reports the present revision.
    isMessageRequested = false;
    lastMessageNanos = channel.nanoTime();
    requestMessage();
  }

  @Override
  protected void onMessage(GrpcStream<WatchRequest, WatchResponse> from, WatchResponse message) {
    isMessageRequested = false;
    lastMessageNanos = channel.nanoTime();
    if (message.getCanceled()) {
      onCanceled(from, message);
      return;
    }
    failures = 0;
    rejectedTokens = 0;
    core.accept(message).ifPresent(this::offer);
    if (message.getFragment()) {
      monitor.onPartialRevision(core.fragments());
    }
    if (message.getCreated() && core.isMemberBehind()) {
      from.verifyStore();
    }
    if (isInterrupted && core.isCaughtUp()) {
      setInterrupted(false);
    }
    if (hasDemand()) {
      requestMessage();
    }
  }

  private void onCanceled(GrpcStream<WatchRequest, WatchResponse> from, WatchResponse message) {
    closeStream("the watch was cancelled");
    if (message.getCompactRevision() > 0) {
      onCompacted(message.getCompactRevision());
      return;
    }
    String reason = GO_STATUS.matcher(message.getCancelReason()).replaceFirst("");
    // A watch that was refused for an unknown reason would be refused by other members, too.
    Code unknown =
        message.getCreated() && !reason.isEmpty() ? Code.FAILED_PRECONDITION : Code.UNAVAILABLE;
    Code code = EtcdError.ofText(reason).map(EtcdError::code).orElse(unknown);
    ended(from, code, reason.isEmpty() ? "a member cancelled the watch" : reason);
  }

  private void onCompacted(long revision) {
    if (watch.begin() instanceof Watch.Begin.List) {
      offer(new WatchSignal.Resync(core.next() - 1, revision));
      startListing();
    } else {
      fail(
          new ClientException.Compacted(
              EtcdError.COMPACTED.code(), EtcdError.COMPACTED.text(), revision));
    }
  }

  @Override
  public void onStoreReplaced(String why) {
    long delivered = core.next();
    if (!isActive() || (delivered == 0 && pager == null)) {
      return;
    }
    closeStream("the store was replaced");
    if (watch.begin() instanceof Watch.Begin.List) {
      // A new core also voids the retries that are scheduled.
      core = new WatchCore(watch);
      if (delivered > 0) {
        offer(new WatchSignal.Resync(delivered - 1, 0));
      }
      startListing();
    } else {
      fail(new ClientException.StoreReplaced(why));
    }
  }

  private void setInterrupted(boolean isNow) {
    if (isInterrupted != isNow && isActive()) {
      isInterrupted = isNow;
      scheduleChecks();
      if (isNow) {
        monitor.onInterrupted();
      } else {
        monitor.onCaughtUp();
      }
    }
  }

  @Override
  protected void onStreamEnd(GrpcStream<WatchRequest, WatchResponse> from, Code code, String text) {
    RetryDecision.Action next = channel.actionAfter(from, code, text);
    if (next == RetryDecision.Action.REFUSED
        || (next == RetryDecision.Action.AUTHENTICATE && ++rejectedTokens > REJECTED_TOKENS_MAX)) {
      fail(new ClientException.Refused(code, text));
    } else {
      retryLater(this::openStream);
      setInterrupted(true);
    }
  }

  // Progress. Whether the member is alive is checked by the connection.

  private void scheduleChecks() {
    long millisMax = isInterrupted ? CATCH_UP_MILLIS : CHECK_MILLIS_MAX;
    repeat(Math.min(millisMax, watch.quiet().toMillis()), this::checkProgress);
  }

  private void checkProgress() {
    GrpcStream<WatchRequest, WatchResponse> active = stream();
    long silence = channel.nanoTime() - lastMessageNanos;
    boolean isQuiet = silence >= watch.quiet().toNanos();
    if (active == null) {
      return;
    } else if (!active.isOpen()) {
      setInterrupted(true);
    } else if (isInterrupted && core.isMemberBehind()) {
      if (isQuiet || silence >= BEHIND_NANOS_MAX) {
        // A member reports no progress before the start revision, but a new watch has its revision.
        closeStream("the member was behind");
        openStream();
      }
    } else if (isQuiet || isInterrupted) {
      requestProgress();
    }
  }

  private void requestProgress() {
    GrpcStream<WatchRequest, WatchResponse> active = stream();
    if (active != null && isMessageRequested && active.isReady()) {
      active.send(PROGRESS_REQUEST);
    }
  }
}
