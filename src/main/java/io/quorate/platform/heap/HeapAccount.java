package io.quorate.platform.heap;

import io.quorate.base.Heap;
import io.quorate.platform.heap.HeapUse.Kind;
import io.quorate.platform.metrics.MetricsSource;
import io.quorate.platform.metrics.MetricsText;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * The account of one member's heap. It decides whether a client may hold more, by a dynamic
 * threshold (Choudhury and Hahne, 1998): a holder may have a multiple of what is still free. So one
 * client alone gets nearly everything, and the more there are, the sooner the largest ones are
 * stopped. A reserve is open only to those that hold little.
 *
 * <p>Each kind of use leaves room for the one that releases its memory: long-lived uses for calls,
 * and incoming requests for responses. Replication is only counted: it has a share of its own,
 * within fixed bounds. Thread-safe.
 *
 * <p>With the share S, the reserve R = min(S/8, 16 MiB), and the {@linkplain #roomForCalls room for
 * calls} C, of which incoming requests get I = min(C/3, 64 MiB), the ratios must satisfy
 *
 * <pre>{@code
 * R/64 < R/8        a light holder, admitted from the reserve, is too small to be evicted
 * R < 2R <= C       connections and watches leave calls more than the reserve
 * 2R + R/4 < 3R     replicated state leaves room for connections, without evictions
 * 3R < 8R <= S      and most of the share is open to it
 * R + 3I/2 <= C     requests fit into the room for calls, and those of heavy holders into half
 * }</pre>
 *
 * <p>For example, S = 128 MiB gives R = 16, and leases take 32. One client may have W for watches
 * while W &le; 8 (128 - 32 - W - 2R - R), which is 42.7. That leaves C = 53.3. A second client may
 * have a response of X &le; 8 (53.3 - X - R), which is 33.2. Further heavy clients share the 4.1
 * above the reserve. A light one then still gets Y &le; (R - Y) / 64, which is 252 KiB.
 */
public final class HeapAccount implements MetricsSource {
  /** A holder may have this multiple of what is free besides the reserve. */
  private static final int FREE_MULTIPLE = 8;

  /** A holder is light if it has at most the free memory, with the reserve, divided by this. */
  private static final int LIGHT_DIVISOR = 64;

  private static final int RESERVE_DIVISOR = 8;
  private static final long RESERVE_BYTES_MAX = 16L << 20;

  /** A reservation of this size may use part of the reserve, so that any client renews leases. */
  private static final int SMALL_BYTES_MAX = 8 << 10;

  private static final int SMALL_RESERVE_DIVISOR = 2;

  /** The reserves that connections and watches leave for calls. */
  private static final int CALLS_RESERVES = 2;

  /** The reserves that replicated state leaves for connections, watches and calls. */
  private static final int UNREPLICATED_RESERVES = 3;

  /** Incoming requests get the room for calls divided by this. */
  private static final int INCOMING_DIVISOR = 3;

  /** More requests than this only wait longer for the log, whatever the size of the heap. */
  private static final long INCOMING_BYTES_MAX = 64L << 20;

  /** Complete messages may exceed the limit of partial ones, so that none is received in vain. */
  private static final int COMPLETE_PERCENT = 150;

  /** Stalled clients may keep the limit of incoming requests divided by this. */
  private static final int STALLED_DIVISOR = 2;

  /** Evictions begin when long-lived uses have less left than the reserve divided by this. */
  private static final int LOW_WATERMARK_DIVISOR = 4;

  /** They are due only if a holder has more than the reserve divided by this. */
  private static final int EVICTABLE_DIVISOR = 8;

  /** The connections of an idle member are assumed to hold the reserve divided by this. */
  private static final int IDLE_DIVISOR = 8;

  private record Tracked(HeapClaim claim, LongSupplier bytes) {}

  final Balances used = new Balances();
  final Balances refused = new Balances();

  private final long clientBytes;
  private final long replicationBytes;
  private final long reserveBytes;
  private final Map<HeapUse, Tracked> tracked = new ConcurrentHashMap<>();
  private final Map<HeapUse, LongSupplier> limits = new ConcurrentHashMap<>();
  private final AtomicBoolean wasShort = new AtomicBoolean();

  /**
   * @param clientBytes the share of clients
   * @param replicationBytes the share of replication
   */
  public HeapAccount(long clientBytes, long replicationBytes) {
    this.clientBytes = clientBytes;
    this.replicationBytes = replicationBytes;
    this.reserveBytes = Math.min(clientBytes / RESERVE_DIVISOR, RESERVE_BYTES_MAX);
  }

  /** An account for the heap of this process. */
  public static HeapAccount ofProcess() {
    return new HeapAccount(Heap.clientBytes(), Heap.replicationBytes());
  }

  /** A holder that has nothing yet. */
  public HeapHolder newHolder() {
    return new HeapHolder(this);
  }

  /** Counts a use that has a bound of its own. Any thread may call {@code bytes}. */
  public void track(HeapUse use, LongSupplier bytes) {
    tracked.put(use, new Tracked(newHolder().claim(use), bytes));
  }

  /** Reports {@code bytes} as the limit of a use that every member must hold. */
  public void reportLimit(HeapUse use, LongSupplier bytes) {
    limits.put(use, bytes);
  }

  /** Reads the tracked uses again. */
  public void refresh() {
    tracked.values().forEach(each -> each.claim().set(each.bytes().getAsLong()));
  }

  /** Counts a refusal by the owner of a tracked use. */
  public void countRefusal(HeapUse use) {
    refused.add(use, 1);
  }

  /** What all holders have for {@code use}. */
  public long bytes(HeapUse use) {
    return used.of(use);
  }

  /** How many requests were refused for lack of room for {@code use}. */
  public long refusals(HeapUse use) {
    return refused.of(use);
  }

  // ---- the rule

  /** Whether {@code holder} may keep the {@code added} bytes, which are already counted. */
  boolean admits(HeapHolder holder, HeapUse use, long added) {
    long free = freeBytes(use);
    long held = holder.held.of(use.kind);
    boolean isSmall =
        use == HeapUse.BUFFERS || (use.kind == Kind.TRANSIENT && added <= SMALL_BYTES_MAX);
    boolean admits =
        held <= free / LIGHT_DIVISOR
            || held <= FREE_MULTIPLE * (free - reserveBytes)
            || (isSmall && free > reserveBytes / SMALL_RESERVE_DIVISOR);
    if (!admits) {
      wasShort.set(true);
    }
    return admits;
  }

  /** What is free for {@code use}, with the reserve. */
  private long freeBytes(HeapUse use) {
    long room = roomForCalls();
    long free = room - used.of(Kind.TRANSIENT);
    long incoming = incomingBytesMax(room);
    return Math.min(
        free,
        switch (use) {
          case CONNECTIONS, WATCHES -> room - CALLS_RESERVES * reserveBytes;
          case BUFFERS -> reserveBytes / SMALL_RESERVE_DIVISOR + incoming - used.of(use);
          case PARTIAL_REQUESTS -> reserveBytes + incoming - incomingBytes();
          case REQUESTS -> reserveBytes + incoming * COMPLETE_PERCENT / 100 - incomingBytes();
          default -> free;
        });
  }

  /**
   * What the long-lived uses leave. Replicated ones count only up to a bound, so that a member with
   * more leases than it would grant still serves the client that revokes them.
   */
  private long roomForCalls() {
    return clientBytes
        - used.of(Kind.LONG_LIVED)
        - Math.min(used.of(Kind.REPLICATED), clientBytes - UNREPLICATED_RESERVES * reserveBytes);
  }

  /** What requests may take together while they are received, or wait for the log. */
  public long incomingBytesMax() {
    return incomingBytesMax(roomForCalls());
  }

  private static long incomingBytesMax(long roomForCalls) {
    return Math.min(INCOMING_BYTES_MAX, roomForCalls / INCOMING_DIVISOR);
  }

  private long incomingBytes() {
    return used.of(HeapUse.PARTIAL_REQUESTS)
        + used.of(HeapUse.REQUESTS)
        + used.of(HeapUse.PROPOSALS);
  }

  /** What may be added while half of the room for calls stays free; negative if it is not free. */
  long spareBytes() {
    return (roomForCalls() - reserveBytes) / 2 - used.of(Kind.TRANSIENT);
  }

  /** The largest message that {@link #admits} on an idle member, which has a few connections. */
  long messageBytesMax() {
    long room = clientBytes - reserveBytes / IDLE_DIVISOR;
    return incomingBytesMax(room) / (FREE_MULTIPLE + 1) * FREE_MULTIPLE;
  }

  long callBytesMax() {
    return Math.max(0, roomForCalls() - reserveBytes) / FREE_MULTIPLE * (FREE_MULTIPLE - 1);
  }

  // ---- what cannot be refused, and must be taken back

  /** Whether even the reserve is used up. */
  public boolean isExhausted() {
    return roomForCalls() <= used.of(Kind.TRANSIENT);
  }

  /** Whether a holder was denied since the last call, or the reserve is in use. */
  public boolean pollShortage() {
    return wasShort.getAndSet(false) || freeBytes(HeapUse.CALLS) < reserveBytes;
  }

  /** What clients that neither send nor read may keep together during a shortage. */
  public long stalledBytesMax() {
    return incomingBytesMax() / STALLED_DIVISOR;
  }

  /** By how much the long-lived uses exceed their part, since replicated ones have grown. */
  public long longLivedExcessBytes() {
    return CALLS_RESERVES * reserveBytes - roomForCalls();
  }

  /** What long-lived uses must release for light clients to find room; negative if they do. */
  public long longLivedMissingBytes() {
    return longLivedExcessBytes() + reserveBytes / LOW_WATERMARK_DIVISOR;
  }

  /**
   * Whether long-lived uses exceed their part, or nearly fill it while {@code holder} has much of
   * it. Light clients then soon find no room for a stream.
   */
  public boolean isEvictable(HeapHolder holder) {
    return longLivedExcessBytes() > 0
        || (longLivedMissingBytes() > 0
            && holder.longLivedBytes() > reserveBytes / EVICTABLE_DIVISOR);
  }

  // ---- metrics

  @Override
  public void writeTo(MetricsText page) {
    refresh();
    page.family("quorate_budget_used_bytes", MetricsText.Type.GAUGE, "Heap in use, by use.");
    samples(page, used::of);
    page.family("quorate_budget_limit_bytes", MetricsText.Type.GAUGE, "What a use can reach now.");
    samples(page, this::limitBytes);
    page.family("quorate_budget_refused_total", MetricsText.Type.COUNTER, "Refusals, by use.");
    samples(page, refused::of);
  }

  private long limitBytes(HeapUse use) {
    LongSupplier limit = limits.get(use);
    if (limit != null) {
      return limit.getAsLong();
    }
    long free =
        use.kind == Kind.REPLICATION
            ? replicationBytes - used.of(Kind.REPLICATION)
            : freeBytes(use) - reserveBytes;
    return used.of(use) + Math.max(0, free);
  }

  private static void samples(MetricsText page, ToLongFunction<HeapUse> value) {
    for (HeapUse use : HeapUse.values()) {
      page.sample(MetricsText.labels("budget", use.label()), value.applyAsLong(use));
    }
  }
}
