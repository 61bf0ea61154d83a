package io.quorate.client;

import io.quorate.base.Bytes;
import java.time.Duration;
import java.util.List;

/**
 * A watch of some keys. Source: {@code etcdserverpb.WatchCreateRequest}.
 *
 * @param keys the keys to watch
 * @param begin where the watch begins
 * @param filter the changes to filter out
 * @param returnsPrevious whether changes contain the previous key
 * @param quiet the time without a signal after which the client requests a {@link
 *     WatchSignal.Bookmark}; at least {@link #QUIET_MIN}
 */
public record Watch(
    Interval keys, Begin begin, Filter filter, boolean returnsPrevious, Duration quiet) {
  /** The smallest value of {@link #quiet}. */
  public static final Duration QUIET_MIN = Duration.ofMillis(100);

  /**
   * With this value of {@link #quiet}, an idle watch sends nothing. Its monitor can still request a
   * bookmark, and the client checks on the member once for all watches of a connection.
   */
  public static final Duration QUIET_FOREVER = Duration.ofNanos(Long.MAX_VALUE);

  private static final Duration QUIET = Duration.ofSeconds(5);

  /** The changes to filter out. */
  public enum Filter {
    NOTHING,
    PUTS,
    DELETES
  }

  /** Where a watch begins. */
  public sealed interface Begin {
    /** At the current revision: only later changes are delivered. */
    record Now() implements Begin {}

    /** With a listing of all keys, followed by the changes after it. */
    record List() implements Begin {}

    /**
     * At a given revision.
     *
     * @param revision the first revision to deliver, greater than 0
     */
    record At(long revision) implements Begin {}
  }

  /**
   * Learns whether a watch is up to date, which its signals do not show. A watch counts as up to
   * date when it starts, and the calls about that alternate. All run on an I/O thread of the client
   * and must not block.
   */
  public interface Monitor {
    /** Ignores all events. */
    Monitor NONE = new Monitor() {};

    /**
     * The watch begins.
     *
     * @param requestBookmark asks the member for its revision; any thread may run it. A member that
     *     is still sending earlier changes may ignore the request
     */
    default void onStart(Runnable requestBookmark) {}

    /** The watch has lost its member, so that changes may be late. */
    default void onInterrupted() {}

    /** The watch has resumed, and has signalled everything that happened in the meantime. */
    default void onCaughtUp() {}

    /** No member has answered for the call timeout. The list starts over. */
    default void onListFailed(ClientException.Unavailable why) {}

    /**
     * A revision arrives in several messages, and is held in memory until it is complete. Cancel
     * the watch if it grows too large.
     *
     * @param received its changes so far; valid only during the call
     */
    default void onPartialRevision(List<Change> received) {}
  }

  /** Checks the limits. */
  public Watch {
    if (quiet.compareTo(QUIET_MIN) < 0) {
      throw new IllegalArgumentException("quiet is " + quiet + ", below " + QUIET_MIN);
    }
    if (begin instanceof Begin.At at && at.revision() <= 0) {
      throw new IllegalArgumentException(
          "a watch must start at revision 1 or later: " + at.revision());
    }
  }

  /** Watches {@code keys} from now on. */
  public static Watch of(Interval keys) {
    return new Watch(keys, new Begin.Now(), Filter.NOTHING, false, QUIET);
  }

  /** Watches one key from now on. */
  public static Watch of(Bytes key) {
    return of(Interval.of(key));
  }

  /** Watches one key, in UTF-8, from now on. */
  public static Watch of(String key) {
    return of(Interval.of(key));
  }

  /** Watches all keys with a prefix from now on. */
  public static Watch prefix(String prefix) {
    return of(Interval.prefix(prefix));
  }

  /**
   * Returns a copy that begins at {@code revision}, greater than 0.
   *
   * @throws IllegalArgumentException if this watch begins with a list
   */
  public Watch at(long revision) {
    refuseBoth(begin instanceof Begin.List, "at and withList");
    return new Watch(keys, new Begin.At(revision), filter, returnsPrevious, quiet);
  }

  /**
   * Returns a copy that begins with a list of all keys.
   *
   * @throws IllegalArgumentException if this watch begins at a revision
   */
  public Watch withList() {
    refuseBoth(begin instanceof Begin.At, "at and withList");
    return new Watch(keys, new Begin.List(), filter, returnsPrevious, quiet);
  }

  /**
   * Returns a copy with a filter.
   *
   * @throws IllegalArgumentException if this watch filters out the other kind of change
   */
  public Watch without(Filter left) {
    refuseBoth(
        filter != left && filter != Filter.NOTHING && left != Filter.NOTHING,
        "without(PUTS) and without(DELETES)");
    return new Watch(keys, begin, left, returnsPrevious, quiet);
  }

  private static void refuseBoth(boolean hasBoth, String calls) {
    if (hasBoth) {
      throw new IllegalArgumentException("cannot use both " + calls + "; remove one of them");
    }
  }

  /** Returns a copy whose changes contain the previous key. */
  public Watch withPrevious() {
    return new Watch(keys, begin, filter, true, quiet);
  }

  /** Returns a copy that requests a bookmark after {@code silence}. */
  public Watch quiet(Duration silence) {
    return new Watch(keys, begin, filter, returnsPrevious, silence);
  }
}
