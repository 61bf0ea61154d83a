package io.quorate.client;

import io.quorate.base.EtcdError;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.wire.GrpcStream;
import io.quorate.client.wire.RetryDecision;
import io.quorate.client.wire.RpcMethods;
import io.quorate.client.wire.subscription.StreamSubscription;
import io.quorate.client.wire.transport.Backoff;
import io.quorate.client.wire.transport.Transport;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeStreamResponse;
import java.util.List;
import java.util.concurrent.Flow.Subscriber;
import org.jspecify.annotations.Nullable;

/**
 * One subscription to the keys of a range. The first page is a unary call, which determines the
 * revision. The rest is one {@code RangeStream}, or more unary pages if the member does not have
 * that method. After a failure it continues behind the last key.
 */
final class RangeSubscription
    extends StreamSubscription<KeyValue, RangeRequest, RangeStreamResponse> {
  /** The subscription fails after this many attempts without a key. */
  private static final int EMPTY_ATTEMPTS_MAX = 20;

  /** The member is probed after this silence of its stream. */
  private static final long PROBE_MILLIS = 2_000;

  private static final Backoff REOPEN_BACKOFF = new Backoff(20, 500);

  private final Range range;
  private final Pager pager;
  private Source source = Source.FIRST_PAGE;
  private boolean isRequested;
  private boolean hasReceived;
  private int emptyAttempts;

  /** Where the next keys come from. */
  private enum Source {
    /** The first unary call. */
    FIRST_PAGE,
    /** A stream. */
    STREAM,
    /** Further unary calls. */
    PAGES
  }

  RangeSubscription(Subscriber<? super KeyValue> subscriber, Transport channel, Range range) {
    super(subscriber, channel, RpcMethods.RANGE_STREAM);
    this.range = range;
    this.pager = new Pager(channel, range);
  }

  @Override
  protected void requestNext() {
    if (isRequested || !isActive() || !hasDemand()) {
      return;
    }
    GrpcStream<RangeRequest, RangeStreamResponse> from = stream();
    if (source != Source.STREAM) {
      isRequested = true;
      (isBeforeStream() ? pager.first() : pager.next())
          .whenComplete((page, failure) -> channel.execute(() -> onPage(page, failure)));
    } else if (from != null && from.isOpen()) {
      isRequested = true;
      from.request(1);
    }
  }

  private boolean isBeforeStream() {
    return source == Source.FIRST_PAGE && range.bounds().equals(Range.Bounds.NONE);
  }

  private void onPage(Pager.@Nullable Page page, @Nullable Throwable failure) {
    if (!isActive()) {
      return;
    }
    if (page == null) {
      isRequested = false;
      if (failure instanceof ClientException.Refused refused
          && isMemberBehind(refused.getMessage())) {
        retryLater(refused.getMessage(), this::requestNext);
      } else {
        fail(failure == null ? new ClientException.Closed() : failure);
      }
      return;
    }
    emptyAttempts = 0;
    emitAll(page.kvs());
    if (page.isLast()) {
      complete();
    } else if (isBeforeStream()) {
      source = Source.STREAM;
      openStream();
      repeat(PROBE_MILLIS, this::probeIfSilent);
    } else {
      source = Source.PAGES;
      requestNext();
    }
  }

  @Override
  protected void onOpen(GrpcStream<RangeRequest, RangeStreamResponse> opened) {
    hasReceived = true;
    opened.send(EtcdRequests.range(pager.rest()));
    opened.halfClose();
    requestNext();
  }

  @Override
  protected void onMessage(
      GrpcStream<RangeRequest, RangeStreamResponse> from, RangeStreamResponse message) {
    hasReceived = true;
    onKeys(EtcdResponses.keyValues(message.getRangeResponse().getKvsList()));
  }

  /** If a silent member does not respond to the probe, its stream ends and another is opened. */
  private void probeIfSilent() {
    GrpcStream<RangeRequest, RangeStreamResponse> active = stream();
    if (active != null && active.isOpen() && isRequested && !hasReceived) {
      active.probe();
    }
    hasReceived = false;
  }

  private void onKeys(List<KeyValue> kvs) {
    if (!kvs.isEmpty()) {
      emptyAttempts = 0;
      pager.advance(kvs);
    }
    emitAll(kvs);
    requestNext();
  }

  /** Clears isRequested only after the last key, so that no new keys come in between. */
  private void emitAll(List<KeyValue> kvs) {
    kvs.forEach(this::offer);
    isRequested = false;
  }

  @Override
  protected void onStreamEnd(
      GrpcStream<RangeRequest, RangeStreamResponse> from, Code code, String text) {
    isRequested = false;
    if (code == Code.OK) {
      complete();
    } else if (code == Code.UNIMPLEMENTED) {
      source = Source.PAGES;
      requestNext();
    } else if (text.equals(EtcdError.COMPACTED.text())) {
      fail(new ClientException.Compacted(code, text, 0));
    } else if (isMemberBehind(text)
        || channel.actionAfter(from, code, text) != RetryDecision.Action.REFUSED) {
      retryLater(text, this::openStream);
    } else {
      fail(new ClientException.Refused(code, text));
    }
  }

  /**
   * Whether the member lags behind the one that served the first page, which a serializable read
   * allows.
   */
  private boolean isMemberBehind(@Nullable String text) {
    return EtcdError.FUTURE_REV.text().equals(text) && range.revision() == 0;
  }

  private void retryLater(@Nullable String text, Runnable work) {
    if (++emptyAttempts > EMPTY_ATTEMPTS_MAX) {
      fail(new ClientException.Unavailable("no key after " + emptyAttempts + " attempts: " + text));
    } else {
      channel.schedule(
          REOPEN_BACKOFF.delayMillis(emptyAttempts, channel.scheduler().random()), work);
    }
  }

  /** Until the first page has arrived, nothing ties the range to a store. */
  @Override
  public void onStoreReplaced(String why) {
    if (source != Source.FIRST_PAGE) {
      fail(new ClientException.StoreReplaced(why));
    }
  }
}
