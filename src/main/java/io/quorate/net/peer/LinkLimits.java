package io.quorate.net.peer;

import io.quorate.base.Heap;
import io.quorate.net.sockets.ConnectionLimit;

/** The limits of peer connections that their users must know. */
public final class LinkLimits {
  /** The largest write that members replicate, which bounds {@code --max-request-bytes}. */
  public static final int WRITE_BYTES_MAX = 16 << 20;

  /** The largest log entry: such a write, and its encoding. */
  public static final int ENTRY_BYTES_MAX = WRITE_BYTES_MAX + (512 << 10);

  /**
   * The largest Raft message, in bytes: the largest entry, or several with 1 MiB together, and
   * their overhead. Larger messages are not sent.
   */
  public static final int MESSAGE_BYTES_MAX = ENTRY_BYTES_MAX + (512 << 10);

  /** The largest chunk, header and result of a transfer, in bytes. */
  public static final int CHUNK_BYTES_MAX = 1024 * 1024;

  /** The largest request and the largest response, in bytes. */
  public static final int REQUEST_BYTES_MAX = 4 * 1024 * 1024;

  /** The largest request of a non-member, in bytes. */
  public static final int NON_MEMBER_REQUEST_BYTES_MAX = 64 * 1024;

  /** The most requests in flight to one member, and on one connection. */
  public static final int REQUESTS_MAX = 256;

  /** The most concurrent transfers to one member. */
  public static final int TRANSFERS_MAX = 16;

  /** The most inbound connections of members. */
  public static final int CONNECTIONS_MAX = ConnectionLimit.PEER.max() / 3;

  /**
   * The most other inbound connections: those without a preface, with HTTP requests, or of
   * non-members. One more closes the oldest of them, since members send their preface at once. So a
   * peer port stays below its {@link ConnectionLimit}, and members can always connect.
   */
  public static final int UNIDENTIFIED_MAX = Math.min(128, ConnectionLimit.PEER.max() / 3);

  /** The most appends and proposals that are queued for one connection. */
  public static final int LARGE_FRAMES_MAX = 4096;

  /**
   * The most bytes of appends and proposals that are queued for one connection; a single larger one
   * is allowed.
   */
  public static final long LARGE_BYTES_MAX = Heap.scaled(32L * 1024 * 1024);

  /** The most other messages (votes, heartbeats, responses) that are queued for one connection. */
  public static final int SMALL_FRAMES_MAX = 4096;

  /** The most bytes of other messages that are queued for one connection. */
  public static final long SMALL_BYTES_MAX = 1024 * 1024;

  private LinkLimits() {}
}
