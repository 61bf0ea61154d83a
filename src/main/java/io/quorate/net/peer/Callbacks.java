package io.quorate.net.peer;

import io.quorate.base.Bytes;
import io.quorate.net.peer.LinkException.Reason;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The route to a peer that cannot be dialled, but dials this member, as behind NAT or a firewall.
 * This member asks on the peer's Raft connection, and the peer dials a connection of the type
 * {@link ConnectionType#CALLBACK}. There the two change roles: this member sends a preface, and the
 * peer accepts or refuses it. So every type of connection works as usual, with the checks of both
 * sides.
 *
 * <p>The dialer offers callbacks first, and is called upon only after its offer. Thread-safe.
 */
final class Callbacks implements Route {
  /** The most callbacks for one peer: all transfers, and the connections for Raft and requests. */
  static final int CONNECTIONS_MAX = LinkLimits.TRANSFERS_MAX + 8;

  /**
   * From the dialer of a Raft connection, the offer to call back; to it, the request to do so once.
   * No message begins with this byte, since their versions begin at 1.
   */
  static final SendQueue.Frame SIGNAL =
      new SendQueue.BytesFrame(Bytes.wrap(new byte[1]), Bytes.EMPTY, false);

  /**
   * The Raft connection on which the peer has offered to call back.
   *
   * @param sequence grows with each connection
   * @param queue sends to the peer
   * @param tls whether it uses TLS, as its callbacks then do
   */
  record Offer(long sequence, SendQueue queue, boolean tls) {}

  /**
   * A connection that waits for its callback.
   *
   * @param flow its protocol, from the preface on
   * @param onFailure is called instead of running the flow
   */
  record Call(Flow<ByteString, ByteString, NotUsed> flow, Consumer<LinkException> onFailure) {}

  private final ArrayDeque<Call> waiting = new ArrayDeque<>();
  private @Nullable Offer offer;
  private boolean needsTls;

  /** Whether {@code frame}, with its length field, is the {@link #SIGNAL}. */
  static boolean isSignal(ByteString frame) {
    return frame.size() == Frames.HEAD_BYTES + 1 && frame.apply(Frames.HEAD_BYTES) == 0;
  }

  /** A peer whose URLs all use TLS gets nothing without it, whoever claims to be that peer. */
  synchronized void standInFor(List<PeerUrl> urls) {
    needsTls = urls.stream().allMatch(PeerUrl::tls);
  }

  /** The peer offers to call back, until that connection closes. */
  synchronized void onOffer(Offer next) {
    if (offer == null || offer.sequence() < next.sequence()) {
      offer = next;
    }
  }

  /** Whether the peer can be asked to call back. */
  synchronized boolean isOffered() {
    return offer != null && !offer.queue().isClosed() && (offer.tls() || !needsTls);
  }

  /** Whether a callback begins with a handshake. */
  synchronized boolean usesTls() {
    return offer != null && offer.tls();
  }

  /** Asks the peer to call back for {@code call}, which fails at once if that is impossible. */
  void request(Call call) {
    synchronized (this) {
      Offer now = isOffered() ? offer : null;
      if (now != null && waiting.size() < CONNECTIONS_MAX && now.queue().offer(SIGNAL)) {
        waiting.add(call);
        return;
      }
    }
    call.onFailure().accept(new LinkException(Reason.UNREACHABLE, "the peer cannot call back"));
  }

  /** Takes the call that has waited longest, for a callback that has arrived. */
  synchronized Optional<Call> take(boolean tls) {
    return Optional.ofNullable(tls || !needsTls ? waiting.poll() : null);
  }

  /** Fails {@code call}, unless its callback has arrived. */
  void abandon(Call call, LinkException why) {
    boolean wasWaiting;
    synchronized (this) {
      wasWaiting = waiting.remove(call);
    }
    if (wasWaiting) {
      call.onFailure().accept(why);
    }
  }

  /** A connection of the peer has ended. If it was that of the offer, no call is answered. */
  void onConnectionEnded() {
    List<Call> unanswered;
    synchronized (this) {
      unanswered = isOffered() ? List.of() : List.copyOf(waiting);
    }
    LinkException why = new LinkException(Reason.BROKEN, "the peer has closed its connection");
    unanswered.forEach(call -> abandon(call, why));
  }
}
