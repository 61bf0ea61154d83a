package io.quorate.net.peer;

import io.quorate.base.Bytes;
import io.quorate.base.LogSanitizer;
import io.quorate.net.peer.LinkException.Reason;
import io.quorate.net.peer.PeerRequestCodec.Request;
import io.quorate.net.peer.PeerRequestCodec.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to one peer. The first request opens a connection, and the first one after its end
 * opens another; requests in flight at its end fail. Thread-safe.
 */
final class PeerRequestClient {
  private final Preface preface;
  private final Supplier<List<? extends Route>> routes;
  private final ActorSystem system;
  private final PeerDialer dialer;
  private final PeerTraffic traffic;
  private long lastId;
  private @Nullable Connection connection;

  /** One connection, from the request that opens it to its end. */
  private static final class Connection {
    private final SendQueue queue = new SendQueue();
    private final SharedKillSwitch kill = KillSwitches.shared("ask");
    private final Map<Long, CompletableFuture<Bytes>> pending = new HashMap<>();
    private boolean dialled;
    private boolean open;
  }

  PeerRequestClient(
      Preface preface,
      Supplier<List<? extends Route>> routes,
      ActorSystem system,
      PeerDialer dialer,
      PeerTraffic traffic) {
    this.preface = preface;
    this.routes = routes;
    this.system = system;
    this.dialer = dialer;
    this.traffic = traffic;
  }

  /** Sends a request; fails with {@link LinkException}. */
  CompletionStage<Bytes> request(int kind, Bytes content, Duration timeout) {
    if (content.size() > LinkLimits.REQUEST_BYTES_MAX) {
      String text =
          "request of " + content.size() + " bytes, at most " + LinkLimits.REQUEST_BYTES_MAX;
      return CompletableFuture.failedFuture(new LinkException(Reason.REFUSED, text));
    }
    CompletableFuture<Bytes> response = new CompletableFuture<>();
    Connection target;
    long id;
    boolean dial;
    synchronized (this) {
      target = usable();
      id = ++lastId;
      if (target.pending.size() >= LinkLimits.REQUESTS_MAX
          || !target.queue.offer(PeerRequestCodec.encode(new Request(id, kind, content)))) {
        return CompletableFuture.failedFuture(rejection(target));
      }
      target.pending.put(id, response);
      dial = !target.dialled;
      target.dialled = true;
    }
    if (dial) {
      dial(target);
    }
    Cancellable timer =
        system
            .scheduler()
            .scheduleOnce(
                timeout,
                () ->
                    fail(
                        response, Reason.TIMED_OUT, "no response in " + timeout.toMillis() + " ms"),
                system.dispatcher());
    CompletionStage<Bytes> stage = response;
    stage.whenComplete((bytes, error) -> {
      timer.cancel();
      forget(target, id);
    });
    return stage;
  }

  private static LinkException rejection(Connection target) {
    return target.queue.isClosed()
        ? new LinkException(Reason.UNREACHABLE, "the connection has just closed")
        : new LinkException(Reason.TOO_MANY, "too many requests in flight");
  }

  private static void fail(CompletableFuture<Bytes> response, Reason reason, String text) {
    response.completeExceptionally(new LinkException(reason, text));
  }

  private synchronized void forget(Connection target, long id) {
    target.pending.remove(id);
  }

  /** The open connection, or a new one. It may have ended before {@link #onEnd} was called. */
  private Connection usable() {
    Connection now = connection;
    if (now == null || now.queue.isClosed()) {
      now = new Connection();
      connection = now;
    }
    return now;
  }

  private void dial(Connection target) {
    Duration keepAlive = dialer.timing().keepAlive();
    dialer
        .dialAny(
            routes.get(),
            preface,
            accepted -> {
              onOpen(target);
              return Frames.through(
                      new PeerConnectionStage(
                          target.queue, frame -> onReply(target, frame), keepAlive, traffic))
                  .via(target.kill.flow());
            })
        .whenComplete((done, error) -> onEnd(target, error));
  }

  private synchronized void onOpen(Connection target) {
    target.open = true;
  }

  private void onReply(Connection target, ByteString frame) {
    Response decoded = PeerRequestCodec.decodeResponse(frame);
    CompletableFuture<Bytes> response;
    synchronized (this) {
      response = target.pending.get(decoded.id());
    }
    if (response == null) {
      return; // the request has timed out
    }
    if (decoded.answered()) {
      response.complete(decoded.content());
    } else {
      fail(response, Reason.REFUSED, LogSanitizer.sanitize(decoded.content().utf8()));
    }
  }

  private void onEnd(Connection ended, @Nullable Throwable error) {
    List<CompletableFuture<Bytes>> waiting;
    synchronized (this) {
      ended.queue.close();
      if (connection == ended) {
        connection = null;
      }
      waiting = new ArrayList<>(ended.pending.values());
    }
    LinkException failure =
        PeerDialer.cause(error) instanceof LinkException known
            ? known
            : new LinkException(Reason.BROKEN, "the connection was closed");
    waiting.forEach(response -> response.completeExceptionally(failure));
  }

  /** Closes the connection, if there is one; the next request opens another. */
  synchronized void close() {
    Connection now = connection;
    if (now != null) {
      connection = null;
      now.kill.shutdown();
    }
  }

  /**
   * Gives up a connection that is still being opened, so that the next request opens another. The
   * attempt ends when it is accepted or times out.
   */
  synchronized void closeUnlessOpen() {
    if (connection != null && !connection.open) {
      close();
    }
  }
}
