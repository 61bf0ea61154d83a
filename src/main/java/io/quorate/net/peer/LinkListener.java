package io.quorate.net.peer;

import io.quorate.base.Bytes;
import io.quorate.core.raft.Message;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Receives messages, requests and transfers of other members. The threads of the connections call
 * it concurrently for different members, so no method may block. An exception closes the
 * connection.
 */
public interface LinkListener {
  /** Whether {@code member} may open connections to this one, since it belongs to the cluster. */
  boolean admits(long member);

  /**
   * The incarnation of this member's cluster, 0 while it is unknown. Members of different ones do
   * not connect. Call {@link PeerTransport#checkIncarnations} when it becomes known.
   */
  long incarnation();

  /**
   * A Raft message from the member that opened the connection to this one. Each connection delivers
   * its messages in order, one at a time.
   */
  void onMessage(Message message);

  /** The connection to {@code member} is open, so that messages can be sent. */
  void onUp(long member);

  /**
   * The connection to {@code member} was closed. Each call follows one of {@link #onUp} for the
   * same member.
   *
   * @param refused the other side closed the connection, and then all of its URLs refused new ones:
   *     its process has most likely ended. Never true after a timeout
   */
  void onDown(long member, boolean refused);

  /**
   * A request. A failed stage refuses it, with the message of the exception.
   *
   * @param from the sender; 0 for a non-member, see {@link #answersNonMembers}
   * @param kind the kind of request, as the owner numbers them
   * @param request at most {@link LinkLimits#REQUEST_BYTES_MAX} bytes, from non-members {@link
   *     LinkLimits#NON_MEMBER_REQUEST_BYTES_MAX}
   */
  CompletionStage<Bytes> onRequest(long from, int kind, Bytes request);

  /** Whether non-members may send requests of {@code kind}. */
  boolean answersNonMembers(int kind);

  /**
   * A transfer. The stage returns its result, at most {@link LinkLimits#CHUNK_BYTES_MAX} bytes, and
   * should complete soon after {@code chunks}; a failed stage refuses the transfer, with the
   * message of the exception.
   *
   * @param chunks run it once, within five seconds; it completes only after the last chunk, and
   *     fails if the connection breaks earlier
   */
  CompletionStage<Bytes> onTransfer(long from, Bytes header, Source<Bytes, NotUsed> chunks);
}
