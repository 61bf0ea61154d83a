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

  private final Level level;
  private final Function<Bytes, Optional<MvccKeyValue>> store;

  /** The newest known version of the key at hand. */
  private @Nullable MvccKeyValue newest;

  private boolean isLive;

  /**
   * @param store the newest pair of a key
   */
  public Thinning(Level level, Function<Bytes, Optional<MvccKeyValue>> store) {
    this.level = level;
    this.store = store;
  }

  /** The next entry, with or without its value. */
  public Retired apply(Retired entry) {
    if (level == Level.NONE) {
      return entry;
    }
    MvccKeyValue kv = entry.kv();
    MvccKeyValue known = newest;
    if (known == null
        || known.createRevision() != kv.createRevision()
        || !known.key().equals(kv.key())) {
      Optional<MvccKeyValue> live =
          store.apply(kv.key()).filter(now -> now.createRevision() == kv.createRevision());
      isLive = live.isPresent();
      known = live.orElse(kv);
      newest = known;
    }
    long later = Math.max(1, known.version() - kv.version());
    return entry.wasDeleted() || later < (isLive ? level.ofLiveKey : level.ofDeletedKey)
        ? entry
        : entry.lost();
  }
}
