package io.quorate.net.http;

import io.quorate.platform.heap.HeapAccount;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapHolder;
import io.quorate.platform.heap.HeapUse;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The heap that one connection holds, and whether its client makes progress. The connection's
 * thread reports, and {@link ClientConnections} reads from another one.
 */
final class ConnectionMemory {
  /** What an idle connection takes, with its stream of stages and its codec, rounded up. */
  static final int PLAIN_BYTES = 12 << 10;

  /** The same with a TLS engine and its session. */
  static final int TLS_BYTES = 20 << 10;

  /** A frame that waits for the socket takes this multiple of what the codec counts for it. */
  private static final int UNSENT_MULTIPLE = 3;

  /** The codec's buffers count as a part of the idle connection up to this size. */
  private static final int IDLE_BUFFER_BYTES = 1 << 10;

  /** The buffers of a busy connection. They may use the whole reserve, since they are soon free. */
  private static final int BUSY_BUFFER_BYTES = 2 << 20;

  /** A client that has sent less, such as a health check, is always read. */
  private static final int PROBE_BYTES = 4 << 10;

  /** A client is stalled if it moves less than this part of its bytes in so many sweeps. */
  private static final int PROGRESS_DIVISOR = 16;

  private static final int STALLED_SWEEPS = 3;

  /** At each sweep, this part of what a client has sent is forgotten. */
  private static final int DECAY_DIVISOR = 32;

  /** What a client usually sends is averaged over about this many sweeps. */
  private static final int USUAL_SWEEPS = 256;

  private final HeapAccount account;
  private final HeapHolder holder;
  private final Semaphore largeWindows;
  private final HeapClaim state;
  private final HeapClaim codec;
  private final String remote;
  private final Runnable shutDown;
  private final Runnable abort;
  private final AtomicLong receivedBytes = new AtomicLong();
  private final AtomicLong sentBytes = new AtomicLong();
  private final AtomicLong waitingBytes = new AtomicLong();
  private volatile long forgottenBytes;
  private volatile long usualBytes;
  private volatile boolean hasUnsentParts;

  // Used by the connection's thread.
  private long undecodedBytes;
  private int unsentParts;
  private boolean hasLargeWindows;

  // Used by the sweep.
  private long movedBytesAtProgress;
  private int sweepsWithoutProgress;
  private long movedBytesAtSweep;
  private long silentSweeps;
  private boolean isLeaving;

  /**
   * @param host holds the idle connections of the client's host, however many it opens
   * @param largeWindows has a permit for each connection that may have them
   */
  ConnectionMemory(
      HeapAccount account,
      HeapHolder host,
      Semaphore largeWindows,
      String remote,
      Runnable shutDown,
      Runnable abort) {
    this.account = account;
    this.largeWindows = largeWindows;
    this.holder = account.newHolder();
    this.state = host.claim(HeapUse.CONNECTIONS);
    this.codec = holder.claim(HeapUse.BUFFERS);
    this.remote = remote;
    this.shutDown = shutDown;
    this.abort = abort;
  }

  HeapHolder holder() {
    return holder;
  }

  String remote() {
    return remote;
  }

  /** Reserves what the idle connection takes; false if there is no room. */
  boolean admit(int bytes) {
    return state.tryReserve(bytes);
  }

  /** Like {@link #admit} for a connection whose refusal is counted already. Thread-safe. */
  boolean admitLater(int bytes) {
    return state.tryAdd(bytes);
  }

  /** Takes or returns the permit to receive large messages unasked; returns whether it is held. */
  boolean holdLargeWindows(boolean isWanted) {
    if (hasLargeWindows && !isWanted) {
      largeWindows.release();
    }
    hasLargeWindows = isWanted && (hasLargeWindows || largeWindows.tryAcquire());
    return hasLargeWindows;
  }

  boolean hasLargeWindows() {
    return hasLargeWindows;
  }

  /** The codec gets {@code bytes} more. */
  void received(int bytes) {
    undecodedBytes += bytes;
    receivedBytes.addAndGet(bytes);
  }

  long receivedBytes() {
    return receivedBytes.get();
  }

  /** The codec has parsed another field of an incomplete head. */
  void parsedField() {
    undecodedBytes += StreamMemory.FIELD_BYTES;
  }

  /** The codec has passed on a head or a frame. */
  void decoded() {
    undecodedBytes = 0;
  }

  /**
   * Counts the codec's buffers after a turn. If there is no room, the connection must be closed,
   * since nobody could tell where the next frame begins.
   *
   * @param bufferBytes the heap of its large buffers, which hold what it has not decoded yet
   * @param retainedBytes the input that it keeps besides what {@link #received} tells
   * @param unsentBytes what it has written for the socket, counted responses included
   */
  boolean holdBuffers(long bufferBytes, long retainedBytes, long unsentBytes) {
    hasUnsentParts = unsentParts > 0;
    long frames = Math.max(0, unsentBytes - holder.bytes(HeapUse.RESPONSES));
    long input = Math.max(bufferBytes, undecodedBytes) + retainedBytes;
    long bytes = Math.max(0, input + UNSENT_MULTIPLE * frames - IDLE_BUFFER_BYTES);
    if (bytes <= BUSY_BUFFER_BYTES && !account.isExhausted()) {
      codec.set(bytes);
      return true;
    }
    return codec.tryReserve(bytes - codec.bytes());
  }

  /** The socket has taken {@code bytes}. */
  void sent(int bytes) {
    sentBytes.addAndGet(bytes);
  }

  /** The codec holds {@code count} more parts of responses, or fewer. */
  void addUnsentParts(int count) {
    unsentParts += count;
  }

  /** So many more bytes, or fewer, wait for the member rather than for the client. */
  void addWaitingBytes(long bytes) {
    waitingBytes.addAndGet(bytes);
  }

  boolean isProbe() {
    return receivedBytes.get() < PROBE_BYTES;
  }

  /** What the client has sent in about the last half minute. */
  long recentBytes() {
    return receivedBytes.get() - forgottenBytes;
  }

  /** By how much {@link #recentBytes} exceeds what is usual for this client. */
  long surgeBytes() {
    return recentBytes() - 2 * usualBytes;
  }

  /** What the connection, its streams and its watches hold. */
  long longLivedBytes() {
    return state.bytes() + holder.longLivedBytes();
  }

  /**
   * For how many sweeps it has had neither a stream nor a call; 0 after only a short pause. One
   * that was asked to leave counts as the longest idle.
   */
  long idleSweeps() {
    long sweeps = isLeaving ? Long.MAX_VALUE : silentSweeps;
    return isUnused() && sweeps >= STALLED_SWEEPS ? sweeps : 0;
  }

  /** Whether it has neither a stream nor a call. Thread-safe. */
  boolean isUnused() {
    return holder.longLivedBytes() == 0 && holder.bytes(HeapUse.CALLS) == 0;
  }

  /** Notes the progress since the last sweep. */
  void sweep() {
    forgottenBytes = receivedBytes.get() - recentBytes() * (DECAY_DIVISOR - 1) / DECAY_DIVISOR;
    long usual = usualBytes;
    usualBytes = usual + (recentBytes() - usual) / USUAL_SWEEPS;
    long moved = receivedBytes.get() + sentBytes.get();
    silentSweeps = moved == movedBytesAtSweep ? silentSweeps + 1 : 0;
    movedBytesAtSweep = moved;
    if (moved - movedBytesAtProgress >= dependentBytes() / PROGRESS_DIVISOR) {
      movedBytesAtProgress = moved;
      sweepsWithoutProgress = 0;
    } else {
      sweepsWithoutProgress++;
    }
  }

  /** The memory that only the client can release, by sending or by reading. */
  private long dependentBytes() {
    return (hasUnsentParts ? holder.bytes(HeapUse.RESPONSES) : 0)
        + holder.bytes(HeapUse.PARTIAL_REQUESTS)
        + Math.max(0, holder.bytes(HeapUse.BUFFERS) - waitingBytes.get());
  }

  /** What waits for the client if that is stalled, or else 0. For the thread that sweeps. */
  long stalledBytes() {
    return sweepsWithoutProgress >= STALLED_SWEEPS ? dependentBytes() : 0;
  }

  /**
   * Asks the client to leave, so that a call that is just being sent is not lost. The second time,
   * it closes the connection. For the thread that sweeps.
   */
  void evict() {
    (isLeaving ? abort : shutDown).run();
    isLeaving = true;
  }

  /** Closes the connection once its exchanges are complete. */
  void shutDown() {
    shutDown.run();
  }

  /** Closes the connection immediately, with whatever it holds. */
  void abort() {
    abort.run();
  }

  void close() {
    holdLargeWindows(false);
    state.close();
    codec.close();
  }
}
