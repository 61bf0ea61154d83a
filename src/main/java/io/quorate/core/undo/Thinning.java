package io.quorate.core.undo;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.MvccKeyValue;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides which values a short budget gives up: those after which the key was rewritten most often.
 * The last versions of a deleted key stay longest, since Kubernetes rewrites an object while it
 * deletes it. For one pass over one segment.
 */
public final class Thinning {
  /** The steps, from the least loss to the greatest. None loses what a deleted key last held. */
  public enum Level {
    NONE(Long.MAX_VALUE, Long.MAX_VALUE),
    CONSTANTLY_REWRITTEN(64, 64),
    OFTEN_REWRITTEN(12, 16),
    REWRITTEN_AGAIN(2, 16),
    REWRITTEN(1, 16),
    ALL_BUT_LAST(1, 1);

    // The number of later versions from which a value is lost.
    private final long ofLiveKey;
    private final long ofDeletedKey;

    Level(long ofLiveKey, long ofDeletedKey) {
      this.ofLiveKey = ofLiveKey;
      this.ofDeletedKey = ofDeletedKey;
    }
  }

  private static final int SAMPLES = 128;
  private static final long NOT_LOOKED_UP = -1;

  private final Level level;
  private final Function<Bytes, Optional<MvccKeyValue>> store;

  /** The first version that was passed of the key at hand, and its version in the store, or 0. */
  private @Nullable MvccKeyValue first;

  private long liveVersion = NOT_LOOKED_UP;

  /**
   * @param store the newest pair of a key
   */
  public Thinning(Level level, Function<Bytes, Optional<MvccKeyValue>> store) {
    this.level = level;
    this.store = store;
  }

  /** The next entry, with or without its value. */
  public Retired apply(Retired entry) {
    MvccKeyValue newest = pass(entry);
    if (level == Level.NONE || entry.isLost() || entry.wasDeleted()) {
      return entry;
    }
    if (liveVersion == NOT_LOOKED_UP) {
      liveVersion =
          store
              .apply(entry.key())
              .filter(now -> now.createRevision() == newest.createRevision())
              .map(MvccKeyValue::version)
              .orElse(0L);
    }
    long later = Math.max(1, Math.max(liveVersion, newest.version()) - entry.kv().version());
    return later < (liveVersion > 0 ? level.ofLiveKey : level.ofDeletedKey) ? entry : entry.lost();
  }

  private MvccKeyValue pass(Retired entry) {
    if (first == null
        || first.createRevision() != entry.kv().createRevision()
        || !first.key().equals(entry.key())) {
      first = entry.kv();
      liveVersion = NOT_LOOKED_UP;
    }
    return first;
  }

  /**
   * About how many of the {@code valueBytes} of {@code segment} it would give up, from a sample.
   */
  public long estimateLoss(UndoSegment segment, long valueBytes) {
    long stride = valueBytes / SAMPLES + 1;
    long[] passed = {0};
    long[] lost = {0};
    segment.scan(
        Bytes.EMPTY,
        entry -> {
          pass(entry);
          long before = passed[0] / stride;
          passed[0] += Math.max(0, entry.valueBytes());
          long samples = passed[0] / stride - before;
          lost[0] += samples > 0 && apply(entry).isLost() ? samples * stride : 0;
          return true;
        });
    return lost[0];
  }
}
