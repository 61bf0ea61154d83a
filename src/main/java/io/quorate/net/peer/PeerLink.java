package io.quorate.net.peer;

import io.quorate.platform.log.FieldLogger;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The Raft connection to one peer: dialled until it is open, and again whenever it breaks. Attempts
 * run one after the other, so there is never more than one connection. Events are reported in their
 * order.
 *
 * <p>If every URL has failed since the peer connected to this member, the link uses {@link
 * Callbacks}, and returns to the URLs as soon as one of them accepts a connection. Thread-safe.
 */
final class PeerLink {
  private static final Logger LOG = FieldLogger.of(PeerLink.class);

  /** Receives the events of a link. */
  interface Listener {
    void onUp(long member);

    void onDown(long member, boolean refused);

    /** The link was stopped: no events follow unless it is started again. */
    void onStopped(long member);

    /** The flow that serves {@code member}, which has asked to be called back at {@code url}. */
    Flow<ByteString, ByteString, NotUsed> serveCallback(long member, PeerUrl url);
  }

  /** The state of a link. */
  private sealed interface State {}

  /** The link has no URLs. */
  private record Stopped() implements State {}

  /** The link waits for the next attempt. */
  private record Waiting(Cancellable timer) implements State {}

  /** The link tries a route, or is open. */
  private record Trying(PeerDialer.Attempt attempt) implements State {}

  private final long member;
  private final Preface preface;
  private final ActorSystem system;
  private final PeerDialer dialer;
  private final Listener listener;
  private final PeerTraffic traffic;
  private final ListenerCallQueue events = new ListenerCallQueue();
  private final Callbacks callbacks = new Callbacks();
  private final Semaphore callbacksToPeer = new Semaphore(Callbacks.CONNECTIONS_MAX);

  private State state = new Stopped();
  private List<PeerUrl> urls = List.of();
  private int nextUrl;
  private Duration backoff;
  private boolean wasOpen;
  // Whether the present attempt is the one that began when the peer connected.
  private boolean answering;
  // How many URLs must still refuse connections until the peer's process counts as ended; 0 without
  // a probe.
  private int urlsToProbe;
  private int probes;
  private long probedNanos;
  // For how many more attempts a refusal counts: until each URL was tried again.
  private int refusalLifetime;
  // How many URLs in a row have failed since the peer connected.
  private int failedUrls;
  private volatile @Nullable Open open;

  /** An open connection. */
  private record Open(Route route, SendQueue queue, long sinceNanos) {}

  PeerLink(
      long member,
      Preface preface,
      ActorSystem system,
      PeerDialer dialer,
      Listener listener,
      PeerTraffic traffic) {
    this.member = member;
    this.preface = preface;
    this.system = system;
    this.dialer = dialer;
    this.probedNanos = System.nanoTime() - probeTimeout().toNanos();
    this.listener = listener;
    this.traffic = traffic;
    this.backoff = dialer.timing().backoffMin();
  }

  /** The URLs that are tried; none if the link was stopped. */
  synchronized List<PeerUrl> urls() {
    return urls;
  }

  /** The routes for further connections to the peer. */
  List<? extends Route> routes() {
    return usesCallback() ? List.of(callbacks) : urls();
  }

  /** Whether the connection is open, and the peer has dialled it. */
  boolean usesCallback() {
    Open now = open;
    return now != null && now.route() instanceof Callbacks;
  }

  Callbacks callbacks() {
    return callbacks;
  }

  /** Whether the connection is open. */
  boolean isOpen() {
    return open != null;
  }

  /** Whether a process at one of the URLs has answered the last attempt there, and refused it. */
  synchronized boolean isRefused() {
    return open == null && refusalLifetime > 0;
  }

  /** Queues {@code frames} for the open connection; without one they are dropped. */
  void send(List<SendQueue.MessageFrame> frames) {
    Open now = open;
    int taken = now == null ? 0 : now.queue().offer(frames);
    if (taken < frames.size()) {
      traffic.sentFailures.add(frames.size() - taken);
    }
  }

  /** How long the connection has been open. */
  Duration connectedFor() {
    Open now = open;
    return now == null ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - now.sinceNanos());
  }

  /**
   * Dials these URLs from now on; an empty list stops the link. Call {@link #dispatchEvents}
   * afterwards.
   */
  synchronized void connect(List<PeerUrl> newUrls) {
    if (urls.equals(newUrls)) {
      return;
    }
    urls = newUrls;
    callbacks.standInFor(newUrls);
    nextUrl = 0;
    failedUrls = 0;
    answering = false;
    backoff = dialer.timing().backoffMin();
    if (state instanceof Trying trying) {
      trying.attempt().close(); // onEnded dials again
    } else {
      if (state instanceof Waiting waiting) {
        waiting.timer().cancel();
      }
      scheduleNext(Duration.ZERO);
    }
  }

  /** Closes the present connection, if there is one, and dials again. */
  synchronized void reconnect() {
    if (state instanceof Trying trying) {
      trying.attempt().close(); // onEnded dials again
    }
  }

  /**
   * The peer has opened a connection to this member, so its process is running. Dials it now if
   * this link is not open: ends the pause between two attempts, or an attempt that has heard
   * nothing.
   *
   * <p>For example, a leader dials a new member from the moment that it is added. If there is a
   * proxy before that member, it accepts the connection, and stays silent even when the process has
   * started.
   *
   * <p>An attempt that began like this is not ended again: two members that dial each other at the
   * same time would otherwise end each other's attempts for ever. Call {@link #dispatchEvents}
   * afterwards.
   *
   * @return whether the peer is dialled again
   */
  synchronized boolean onPeerConnected() {
    failedUrls = 0;
    if (state instanceof Waiting waiting) {
      waiting.timer().cancel();
      answering = true;
      attempt();
      return true;
    }
    if (state instanceof Trying trying && !answering && trying.attempt().closeIfSilent()) {
      answering = true; // onEnded dials again
      return true;
    }
    return false;
  }

  /** The peer offers to call back. The URLs may have failed before this has arrived. */
  synchronized void onOffer(Callbacks.Offer offer) {
    callbacks.onOffer(offer);
    if (state instanceof Waiting waiting && isCallbackDue()) {
      waiting.timer().cancel();
      attempt();
    }
  }

  private boolean isCallbackDue() {
    return failedUrls >= urls.size() && callbacks.isOffered();
  }

  /** Reports pending events. Do not call this under a lock. */
  void dispatchEvents() {
    events.dispatch();
  }

  private void scheduleNext(Duration delay) {
    if (urls.isEmpty()) {
      state = new Stopped();
      events.add(() -> listener.onStopped(member));
    } else if (delay.isZero()) {
      attempt();
    } else {
      state =
          new Waiting(
              system.scheduler().scheduleOnce(delay, this::onBackoffOver, system.dispatcher()));
    }
  }

  private synchronized void onBackoffOver() {
    if (state instanceof Waiting) {
      answering = false;
      attempt();
    }
  }

  private void attempt() {
    Route route = nextRoute();
    PeerDialer.Attempt attempt = dialer.dial(route, preface, accepted -> protocol(route, accepted));
    state = new Trying(attempt);
    if (route instanceof PeerUrl url && url.tls()) {
      schedule(dialer.timing().prefaceTimeout(), () -> giveUpIfSilent(attempt));
    }
    attempt
        .ended()
        .whenComplete((done, error) -> {
          if (route instanceof PeerUrl url) {
            dialer.logFailedDial(url, error);
          }
          onEnded(route, attempt, error);
          events.dispatch();
        });
  }

  private Route nextRoute() {
    if (isCallbackDue()) {
      failedUrls = 0;
      return callbacks;
    }
    PeerUrl url = urls.get(nextUrl);
    nextUrl = (nextUrl + 1) % urls.size();
    return url;
  }

  /** A peer that has completed a handshake with this member needs no minute for the next one. */
  private synchronized void giveUpIfSilent(PeerDialer.Attempt attempt) {
    if (isCurrent(attempt) && callbacks.isOffered() && attempt.closeIfSilent()) {
      failedUrls++; // onEnded dials again
    }
  }

  private boolean isCurrent(PeerDialer.Attempt attempt) {
    return state instanceof Trying trying && trying.attempt().equals(attempt);
  }

  private void schedule(Duration delay, Runnable task) {
    system.scheduler().scheduleOnce(delay, task, system.dispatcher());
  }

  private Flow<ByteString, ByteString, NotUsed> protocol(Route route, PeerDialer.Attempt accepted) {
    SendQueue queue = new SendQueue();
    Consumer<ByteString> reader = PeerLink::refuse;
    if (!(route instanceof PeerUrl url)) {
      LOG.atWarn()
          .addKeyValue("remote-peer-id", Long.toHexString(member))
          .addKeyValue("peer-urls", urls())
          .log("cannot dial the peer; using connections that it dials");
      scheduleUrlCheck(accepted);
    } else {
      queue.offer(Callbacks.SIGNAL);
      reader = frame -> callBack(url, frame);
    }
    onOpen(route, queue);
    return Frames.through(new PeerConnectionStage(queue, reader, keepAlive(), traffic));
  }

  private void callBack(PeerUrl url, ByteString request) {
    if (!Callbacks.isSignal(request)) {
      refuse(request);
    } else if (callbacksToPeer.tryAcquire()) {
      Preface callback = preface.withType(ConnectionType.CALLBACK);
      dialer
          .dial(url, callback, accepted -> listener.serveCallback(member, url))
          .ended()
          .whenComplete((done, error) -> callbacksToPeer.release());
    }
  }

  /** Dials the URLs from time to time, and closes {@code callback} once one of them works. */
  private void scheduleUrlCheck(PeerDialer.Attempt callback) {
    PeerDialer.Protocol onAccepted =
        accepted -> {
          callback.close(); // onEnded dials again
          return PeerDialer.Protocol.NONE.open(accepted);
        };
    schedule(
        dialer.timing().urlCheckInterval(),
        () -> {
          if (!callback.ended().toCompletableFuture().isDone()) {
            dialer
                .dialAny(urls(), preface.withType(ConnectionType.REQUEST), onAccepted)
                .whenComplete((done, error) -> scheduleUrlCheck(callback));
          }
        });
  }

  private Duration keepAlive() {
    return dialer.timing().keepAlive();
  }

  private Duration probeTimeout() {
    return dialer.timing().probeTimeout();
  }

  private static void refuse(ByteString frame) {
    throw new RefusedException(
        Preface.Refusal.MESSAGE,
        "unexpected response of " + frame.size() + " bytes on a Raft connection");
  }

  private void onOpen(Route route, SendQueue queue) {
    synchronized (this) {
      if (urlsToProbe > 0) {
        urlsToProbe = 0;
        events.add(() -> listener.onDown(member, false));
      }
      answering = false;
      wasOpen = true;
      open = new Open(route, queue, System.nanoTime());
      failedUrls = 0;
      traffic.opened(route instanceof Callbacks);
      backoff = dialer.timing().backoffMin();
      events.add(() -> listener.onUp(member));
    }
    events.dispatch();
  }

  private synchronized void onEnded(
      Route route, PeerDialer.Attempt attempt, @Nullable Throwable error) {
    if (attempt.wasAccepted()) {
      open = null;
      refusalLifetime = 0;
      traffic.closed();
      // A peer that accepts and closes at once must not be dialled repeatedly without a pause.
      long sinceProbe = System.nanoTime() - probedNanos;
      // URLs that have refused connections all along say nothing about the peer's process.
      if (attempt.wasClosedByPeer(error)
          && route instanceof PeerUrl
          && !urls.isEmpty()
          && sinceProbe >= probeTimeout().toNanos()) {
        probe();
      } else {
        events.add(() -> listener.onDown(member, false));
        scheduleNext(attempt.wasClosedHere() ? Duration.ZERO : backoff);
      }
      return;
    }
    boolean rejected = attempt.hasHeard() && !attempt.wasClosedHere();
    refusalLifetime = rejected ? urls.size() : Math.max(0, refusalLifetime - 1);
    if (urlsToProbe > 0) {
      boolean refused = PeerDialer.isConnectionRefused(error);
      urlsToProbe--;
      if (refused && urlsToProbe > 0) {
        scheduleNext(Duration.ZERO);
        return;
      }
      urlsToProbe = 0;
      events.add(() -> listener.onDown(member, refused));
    }
    if (route instanceof PeerUrl && !attempt.wasClosedHere()) {
      failedUrls = Math.min(failedUrls + 1, urls.size());
    }
    boolean isUrgent = attempt.wasClosedHere() || isCallbackDue();
    Duration delay = isUrgent ? Duration.ZERO : pauseAfter(attempt, error);
    Duration longer = backoff.multipliedBy(2);
    Duration longest = dialer.timing().backoffMax();
    backoff = longer.compareTo(longest) < 0 ? longer : longest;
    scheduleNext(delay);
  }

  /**
   * The pause after an attempt that the peer has not accepted. Before a member that has yet to
   * start, there may be a proxy that accepts connections, and closes them without a word. It is not
   * dialled more often than one that stays silent, since the member connects when it has started.
   */
  private Duration pauseAfter(PeerDialer.Attempt attempt, @Nullable Throwable error) {
    boolean closedSilently = attempt.wasClosedByPeer(error) && !attempt.hasHeard();
    return closedSilently && !wasOpen ? dialer.timing().prefaceTimeout() : backoff;
  }

  private void probe() {
    urlsToProbe = urls.size();
    probedNanos = System.nanoTime();
    int probe = ++probes;
    schedule(
        probeTimeout(),
        () -> {
          onProbeTimeout(probe);
          events.dispatch();
        });
    scheduleNext(Duration.ZERO);
  }

  private synchronized void onProbeTimeout(int probe) {
    if (urlsToProbe > 0 && probe == probes) {
      urlsToProbe = 0;
      events.add(() -> listener.onDown(member, false));
    }
  }
}
