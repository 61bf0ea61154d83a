package io.quorate.node.config;

import io.quorate.base.Bytes;
import io.quorate.flags.Flag;
import io.quorate.flags.FlagValues;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * The bounds of the history beyond compaction.
 *
 * @param retention how long versions are kept after their compaction
 * @param excluded prefixes whose versions are not kept
 * @param isHardLimit whether {@code bytesMax} also applies to large deletions
 */
public record UndoSettings(
    Duration retention, long bytesMax, List<Bytes> excluded, boolean isHardLimit) {
  /** What a member has without flags. */
  public static final UndoSettings DEFAULT = of(new FlagValues());

  /** Settings with a hard limit. */
  public UndoSettings(Duration retention, long bytesMax, List<Bytes> excluded) {
    this(retention, bytesMax, excluded, true);
  }

  static UndoSettings of(FlagValues values) {
    long bytes = values.number(Flag.UNDO_MAX_BYTES);
    return new UndoSettings(
        values.durationOrZero(Flag.UNDO_RETENTION),
        bytes < 0 ? Long.MAX_VALUE : bytes,
        Arrays.stream(values.text(Flag.UNDO_EXCLUDE_KEYS).split(",", -1))
            .map(String::strip)
            .filter(prefix -> !prefix.isEmpty())
            .map(Bytes::utf8)
            .toList(),
        values.isSet(Flag.UNDO_MAX_BYTES));
  }

  /** Whether anything is kept. */
  public boolean isOn() {
    return !retention.isZero() && bytesMax > 0;
  }
}
