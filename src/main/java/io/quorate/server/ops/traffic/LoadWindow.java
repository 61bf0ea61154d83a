package io.quorate.server.ops.traffic;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.proto.own.LoadTable;
import io.quorate.proto.own.TopResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The load of the last minute, in slices of which the oldest is dropped. Times are those of {@link
 * System#nanoTime}. Thread-safe.
 */
final class LoadWindow {
  static final Duration SLICE = Duration.ofSeconds(10);
  static final int SLICES_MAX = 6;

  /** The time after the last report for which counting is worth its cost. */
  static final Duration UNREAD_MAX = Duration.ofMinutes(5);

  /**
   * @param index the number of slices between the start and this one
   */
  private record Slice(
      long index,
      HeavyHitters<Bytes> prefixes,
      HeavyHitters<String> users,
      HeavyHitters<String> hosts,
      HeavyHitters<String> methods) {
    Slice(long index) {
      this(
          index,
          new HeavyHitters<>(),
          new HeavyHitters<>(),
          new HeavyHitters<>(),
          new HeavyHitters<>());
    }
  }

  private final long startNanos;
  private volatile long reportedNanos;
  // Guarded by this.
  private final Deque<Slice> slices = new ArrayDeque<>();

  LoadWindow(long nowNanos) {
    startNanos = nowNanos;
    reportedNanos = nowNanos;
    slices.add(new Slice(0));
  }

  /** Whether nobody has asked for a report for {@link #UNREAD_MAX}. */
  boolean isUnread(long nowNanos) {
    return nowNanos - reportedNanos > UNREAD_MAX.toNanos();
  }

  /**
   * @param prefix empty for a call without a key
   */
  synchronized void add(
      Bytes prefix, String user, String host, String method, Tally load, long nowNanos) {
    Slice slice = advance(nowNanos);
    if (!prefix.isEmpty()) {
      slice.prefixes().add(prefix, load);
    }
    slice.users().add(user, load);
    slice.hosts().add(host, load);
    slice.methods().add(method, load);
  }

  /** The tables with at most {@code limit} rows each, and the period that they cover. */
  synchronized TopResponse.Builder report(int limit, long nowNanos) {
    reportedNanos = nowNanos;
    long oldest = Math.max(0, advance(nowNanos).index() - SLICES_MAX + 1);
    long nanos = nowNanos - startNanos - oldest * SLICE.toNanos();
    return TopResponse.newBuilder()
        .setWindowMillis(TimeUnit.NANOSECONDS.toMillis(nanos))
        .setPrefixes(
            HeavyHitters.table(
                slices.stream().map(Slice::prefixes).toList(),
                limit,
                prefix -> ByteString.copyFrom(prefix.unsafeArray())))
        .setUsers(table(Slice::users, limit))
        .setHosts(table(Slice::hosts, limit))
        .setMethods(table(Slice::methods, limit));
  }

  private LoadTable table(Function<Slice, HeavyHitters<String>> names, int limit) {
    return HeavyHitters.table(slices.stream().map(names).toList(), limit, ByteString::copyFromUtf8);
  }

  /** Returns the newest slice. */
  private Slice advance(long nowNanos) {
    long index = (nowNanos - startNanos) / SLICE.toNanos();
    if (index > slices.getLast().index()) {
      slices.removeIf(old -> old.index() <= index - SLICES_MAX);
      slices.add(new Slice(index));
    }
    return slices.getLast();
  }
}
