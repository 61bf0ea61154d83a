package io.quorate.net.peer;

import io.quorate.base.Bytes;
import io.quorate.net.sockets.ConnectionBrokenException;
import io.quorate.net.sockets.ConnectionRefusedException;
import io.quorate.net.tls.TlsContext;
import io.quorate.platform.threads.Failures;
import java.net.ConnectException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import scala.concurrent.duration.FiniteDuration;

/** Opens connections to other members. Thread-safe. */
final class PeerDialer {
  /** The most probes that are open beside one attempt. */
  private static final int PROBES_MAX = 4;

  private final PeerSockets sockets;
  private final Materializer materializer;
  private final LinkTiming timing;
  private final RefusalLog refusals;
  private final OpenConnections open;
  private final ResponseCheck responseCheck;
  private volatile boolean isWarm;

  /** Judges a member that has accepted a connection. */
  interface ResponseCheck {
    /** Throws {@link RefusedException} to close the connection before anything is sent. */
    void check(long member, long incarnation);
  }

  /** What follows the preface on a connection. */
  interface Protocol {
    /** Nothing follows: the connection only shows that the peer accepts one. */
    Protocol NONE = accepted -> Flow.fromSinkAndSourceCoupled(Sink.ignore(), Source.empty());

    Flow<ByteString, ByteString, ?> open(Attempt accepted);
  }

  PeerDialer(
      PeerSockets sockets,
      Materializer materializer,
      LinkTiming timing,
      RefusalLog refusals,
      OpenConnections open,
      ResponseCheck responseCheck) {
    this.sockets = sockets;
    this.materializer = materializer;
    this.timing = timing;
    this.refusals = refusals;
    this.open = open;
    this.responseCheck = responseCheck;
  }

  LinkTiming timing() {
    return timing;
  }

  /** One connection, from the attempt to its end. */
  static final class Attempt {
    private final SharedKillSwitch kill = KillSwitches.shared("link");
    private final CompletableFuture<Done> ended = new CompletableFuture<>();
    private final AtomicLong chunks = new AtomicLong();
    private volatile boolean accepted;
    private volatile boolean finishedByPeer;
    private volatile boolean closedHere;
    private volatile Runnable onClose = () -> {};

    /**
     * Completes at the end of the connection; fails with the reason unless one side just closed it.
     */
    CompletionStage<Done> ended() {
      return ended;
    }

    /**
     * Whether the other side has sent anything. Until then it may be a proxy, or a load balancer,
     * that accepts connections for a process that does not run.
     */
    boolean hasHeard() {
      return chunks.get() > 0;
    }

    /** Whether the other side accepted the connection. */
    boolean wasAccepted() {
      return accepted;
    }

    /**
     * Whether the other side closed the connection, rather than this side or a timeout. Valid after
     * the end.
     */
    boolean wasClosedByPeer(@Nullable Throwable error) {
      return !closedHere && (finishedByPeer || isReset(error));
    }

    /** Whether this side closed the connection. */
    boolean wasClosedHere() {
      return closedHere;
    }

    /** Closes the connection; data written before is still sent. */
    void close() {
      closedHere = true;
      kill.shutdown();
      onClose.run();
    }

    /** Closes the connection unless {@link #hasHeard}. If this returns true, it never opens. */
    boolean closeIfSilent() {
      return closeIfSilentSince(0);
    }

    private boolean isOpening() {
      return !accepted && !ended.isDone();
    }

    private synchronized boolean closeIfSilentSince(long chunksHeard) {
      if (accepted || chunks.get() > chunksHeard) {
        return false;
      }
      close();
      return true;
    }

    /** Closing takes effect asynchronously, so a response may still arrive afterwards. */
    private synchronized void accept() {
      if (closedHere) {
        throw closedBeforeOpen();
      }
      accepted = true;
    }
  }

  /**
   * Connects by {@code route} and sends {@code preface}. When the other side accepts, {@code then}
   * creates the flow that reads frames, with their lengths, and writes bytes. That of a callback
   * reads bytes.
   */
  Attempt dial(Route route, Preface preface, Protocol then) {
    if (!(route instanceof PeerUrl url)) {
      return awaitCallback((Callbacks) route, preface, then);
    }
    Attempt attempt = connect(url, preface, then);
    if (!preface.isFromNonMember()) {
      new SilenceCheck(attempt, url, preface).schedule();
    }
    return attempt;
  }

  /**
   * Tells a slow peer, which needs patience, from a connection whose bytes were lost. While an
   * attempt is silent, a probe is dialled beside it. A peer serves handshakes in order, so the
   * attempt is given up if a probe overtakes it. The probe is a connection for requests, since one
   * for Raft would replace the attempt at the peer.
   *
   * <p>A probe may be lost or slow, too. So every second one stays for two checks, every fourth for
   * four, and so on: there is always a recent one, and one that has had much time.
   */
  private final class SilenceCheck {
    private final Attempt attempt;
    private final PeerUrl url;
    private final Preface preface;
    private final Map<Integer, Attempt> probes = new HashMap<>();
    private int dialled;
    private long chunksHeard;

    SilenceCheck(Attempt attempt, PeerUrl url, Preface of) {
      this.attempt = attempt;
      this.url = url;
      this.preface = of.withType(ConnectionType.REQUEST);
    }

    void schedule() {
      materializer.scheduleOnce(
          FiniteDuration.fromNanos(timing.redialAfter(isWarm).toNanos()), this::check);
    }

    private void check() {
      if (!attempt.isOpening()) {
        probes.values().forEach(Attempt::close);
        return;
      }
      long chunks = attempt.chunks.get();
      if (chunks == chunksHeard) {
        int place = Integer.numberOfTrailingZeros(++dialled) % PROBES_MAX;
        Attempt replaced = probes.get(place);
        if (replaced != null) {
          replaced.close();
        }
        Attempt probe =
            connect(
                url,
                preface,
                accepted -> {
                  attempt.closeIfSilentSince(chunks);
                  return Protocol.NONE.open(accepted);
                });
        probes.put(place, probe);
      }
      chunksHeard = chunks;
      schedule();
    }
  }

  private Attempt connect(PeerUrl url, Preface preface, Protocol then) {
    Attempt attempt = new Attempt();
    sockets
        .dial(url, timing.connectTimeout(), attempt.chunks::incrementAndGet)
        .join(
            tracked(
                attempt,
                opening(attempt, url.tls(), preface, then),
                error -> logRefusal(url, attempt, error)))
        .withAttributes(PeerSockets.PRIORITY)
        .run(materializer);
    return attempt;
  }

  /** The acceptor runs the flow when the callback arrives. Otherwise it runs on a failed source. */
  private Attempt awaitCallback(Callbacks callbacks, Preface preface, Protocol then) {
    Attempt attempt = new Attempt();
    Flow<ByteString, ByteString, NotUsed> flow =
        tracked(attempt, opening(attempt, false, preface, then), error -> {});
    Callbacks.Call call =
        new Callbacks.Call(
            flow,
            why -> Source.<ByteString>failed(why).via(flow).to(Sink.ignore()).run(materializer));
    attempt.onClose = () -> callbacks.abandon(call, closedBeforeOpen());
    Duration timeout = timing.openTimeout(callbacks.usesTls());
    LinkException late =
        new LinkException(
            LinkException.Reason.TIMED_OUT, "no callback within " + timeout.toMillis() + " ms");
    Cancellable timer =
        materializer.scheduleOnce(
            FiniteDuration.fromNanos(timeout.toNanos()), () -> callbacks.abandon(call, late));
    attempt.ended().whenComplete((done, error) -> timer.cancel());
    callbacks.request(call);
    return attempt;
  }

  /** Sends the preface, checks the response, and continues with {@code then}. */
  private Flow<ByteString, ByteString, NotUsed> opening(
      Attempt attempt, boolean tls, Preface preface, Protocol then) {
    return Flow.of(ByteString.class)
        .via(new PrefaceStage(timing, tls, false, () -> attempt.finishedByPeer = true))
        .flatMapPrefix(
            1,
            first -> {
              responseCheck.check(preface.receiver(), readIncarnation(first));
              attempt.accept();
              isWarm = true;
              Flow<ByteString, ByteString, NotUsed> input =
                  preface.type() == ConnectionType.CALLBACK
                      ? Flow.of(ByteString.class)
                      : Frames.split(preface.type().payloadBytesMax());
              return input.via(then.open(attempt));
            })
        .prepend(Source.single(Frames.of(preface.encode())))
        .via(attempt.kill.flow());
  }

  private Flow<ByteString, ByteString, NotUsed> tracked(
      Attempt attempt,
      Flow<ByteString, ByteString, NotUsed> flow,
      Consumer<@Nullable Throwable> beforeEnd) {
    return open.track(
        flow,
        attempt::close,
        (done, error) -> {
          beforeEnd.accept(error);
          if (error == null) {
            attempt.ended.complete(done);
          } else {
            attempt.ended.completeExceptionally(error);
          }
        });
  }

  /** Logs {@code error} if it says that no connection to {@code url} was established. */
  void logFailedDial(PeerUrl url, @Nullable Throwable error) {
    if (isCausedBy(ConnectException.class, error)) {
      refusals.logFailedDial(url.toString(), text(error), isConnectionRefused(error));
    }
  }

  /** Logs why the other side refused a connection. */
  private void logRefusal(PeerUrl url, Attempt attempt, @Nullable Throwable error) {
    if (attempt.accepted || attempt.closedHere) {
      return;
    }
    Throwable cause = cause(error);
    if (cause instanceof RefusedException refused) {
      refusals.logOutbound(url.toString(), refused);
    } else if (cause instanceof SSLException) {
      refusals.logOutbound(
          url.toString(),
          new RefusedException(Preface.Refusal.TLS, TlsContext.describeFailure(cause)));
    } else if (url.tls() && (attempt.finishedByPeer || isReset(error))) {
      refusals.logOutbound(
          url.toString(),
          new RefusedException(
              Preface.Refusal.TLS,
              "closed without a response: the peer does not use TLS, or rejects our certificate"));
    }
  }

  private static long readIncarnation(List<ByteString> first) {
    if (first.isEmpty()) {
      throw new LinkException(LinkException.Reason.UNREACHABLE, "closed without a response");
    }
    return Preface.readResponse(Bytes.wrap(first.get(0).toArrayUnsafe()));
  }

  /**
   * Tries {@code routes} in turn until one accepts. The stage completes at the end of that
   * connection, and fails with {@link LinkException} if it broke or none was accepted.
   */
  CompletionStage<Done> dialAny(List<? extends Route> routes, Preface preface, Protocol then) {
    if (routes.isEmpty()) {
      return CompletableFuture.failedFuture(
          new LinkException(LinkException.Reason.UNREACHABLE, "no such member"));
    }
    Attempt attempt = dial(routes.get(0), preface, then);
    return attempt
        .ended()
        .handle((done, error) -> next(routes, preface, then, new Outcome(attempt, error)))
        .thenCompose(stage -> stage);
  }

  private record Outcome(Attempt attempt, @Nullable Throwable error) {}

  private CompletionStage<Done> next(
      List<? extends Route> routes, Preface preface, Protocol then, Outcome outcome) {
    Throwable error = outcome.error();
    if (outcome.attempt().wasAccepted()) {
      return error == null
          ? CompletableFuture.completedFuture(Done.getInstance())
          : CompletableFuture.failedFuture(failure(LinkException.Reason.BROKEN, error));
    }
    if (routes.size() > 1) {
      return dialAny(routes.subList(1, routes.size()), preface, then);
    }
    return CompletableFuture.failedFuture(
        error == null ? closedBeforeOpen() : failure(LinkException.Reason.UNREACHABLE, error));
  }

  private static LinkException closedBeforeOpen() {
    return new LinkException(LinkException.Reason.UNREACHABLE, "closed before it was open");
  }

  private static LinkException failure(LinkException.Reason reason, Throwable error) {
    if (error instanceof LinkException known) {
      return known;
    }
    LinkException.Reason better =
        error instanceof RefusedException ? LinkException.Reason.REFUSED : reason;
    return new LinkException(better, String.valueOf(error.getMessage()), error);
  }

  /** Whether the operating system reports a refused connection, since nobody listens. */
  static boolean isConnectionRefused(@Nullable Throwable error) {
    return isCausedBy(ConnectionRefusedException.class, error);
  }

  private static boolean isReset(@Nullable Throwable error) {
    return isCausedBy(ConnectionBrokenException.class, error);
  }

  /** The message of {@code error}, without the wrapper that stages add. */
  static String text(@Nullable Throwable error) {
    Throwable cause = cause(error);
    return cause == null ? "" : String.valueOf(cause.getMessage());
  }

  /** {@code error} without the wrapper that stages add. */
  static @Nullable Throwable cause(@Nullable Throwable error) {
    return error == null ? null : Failures.unwrap(error);
  }

  private static boolean isCausedBy(Class<? extends Throwable> type, @Nullable Throwable error) {
    for (Throwable e = error; e != null; e = e.getCause()) {
      if (type.isInstance(e)) {
        return true;
      }
    }
    return false;
  }
}
