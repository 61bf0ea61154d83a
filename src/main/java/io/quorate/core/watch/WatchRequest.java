package io.quorate.core.watch;

import io.quorate.core.mvcc.KeyRange;

/**
 * A request to create a watch, with the fields of etcd's {@code WatchCreateRequest}.
 *
 * @param watchId the id that the client chose, or {@link #AUTO_ID}
 * @param range the keys to watch; an empty range is refused
 * @param startRevision the first revision; 0 for the one after the newest; a negative one is
 *     refused as compacted
 * @param options filters, and what to send besides events
 */
public record WatchRequest(long watchId, KeyRange range, long startRevision, Options options) {
  /** Asks for the next free id of the stream. */
  public static final long AUTO_ID = 0;

  /** A watch of {@code range} from {@code startRevision} on, without any option. */
  public static WatchRequest of(KeyRange range, long startRevision) {
    return new WatchRequest(AUTO_ID, range, startRevision, Options.NONE);
  }

  /**
   * The options of a watch.
   *
   * @param noPut whether to filter out puts
   * @param noDelete whether to filter out deletes
   * @param prevKv whether to send the previous key-value pairs
   * @param progressNotify whether to send progress notifications while the watch is idle
   * @param fragment whether to split responses that are above the request limit
   */
  public record Options(
      boolean noPut, boolean noDelete, boolean prevKv, boolean progressNotify, boolean fragment) {
    /** No option at all. */
    public static final Options NONE = new Options(false, false, false, false, false);
  }
}
