package io.quorate.core.statemachine;

import io.quorate.base.Ancestry;
import io.quorate.base.Ancestry.Cause;
import io.quorate.base.Ancestry.Fork;
import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.CodedEnum;
import java.time.Instant;

/**
 * What a log entry says about the {@link Fork} that it makes. The rest depends on the entries
 * before it.
 *
 * @param skipTo the revision at which the timeline is to start, or {@link #NO_SKIP}
 * @param uncommitted how many of the entries before it were not known to be committed
 */
public record ForkRequest(
    long timeline, long cluster, long skipTo, Instant time, Cause cause, long uncommitted) {
  /** The timeline continues with the revisions of its parent. */
  public static final long NO_SKIP = 0;

  /**
   * How many revisions are skipped if the store has passed {@link #skipTo}, as etcd's manual
   * recommends for a restore. Logs are replayed with it, so it never changes.
   */
  private static final long FALLBACK_SKIP_REVISIONS = 1_000_000_000;

  /** The fork of a store at {@code revision}, which has had {@code ancestry} so far. */
  Fork at(long revision, Ancestry ancestry) {
    // A watch that waits for the next revision is cancelled only if that one is skipped, too.
    long above = skipTo > revision + 1 ? skipTo : revision + FALLBACK_SKIP_REVISIONS;
    long first = skipTo == NO_SKIP ? revision : above;
    return new Fork(
        timeline, cluster, ancestry.timeline(cluster), revision, first, time, cause, uncommitted);
  }

  void writeTo(ByteWriter out) {
    out.putLong(timeline).putLong(cluster).putVarLong(skipTo);
    out.putVarLong(time.toEpochMilli()).put(cause.code()).putVarLong(uncommitted);
  }

  static ForkRequest read(ByteReader in) {
    return new ForkRequest(
        in.getLong(),
        in.getLong(),
        in.getVarLong(),
        Instant.ofEpochMilli(in.getVarLong()),
        CodedEnum.ofCode(Cause.values(), in.get()),
        in.getVarLong());
  }
}
