package io.quorate.net.grpc;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Where a call spends its time. The threads that hand a call to each other use this object in turn,
 * without a lock. Only a time-out can race with them, which at worst misplaces one interval.
 */
public final class CallStages {
  /** What a call does, or waits for. */
  public enum Stage {
    /** Whatever no other stage covers. */
    PROCESSING,
    /** In the queue of admission control. */
    ADMISSION,
    /** Until the leader has confirmed a read, and this member has applied what precedes it. */
    READ_INDEX,
    /** From a proposal until it is committed, which includes the syncs of the logs. */
    CONSENSUS,
    /** From the commit until the entry, and those before it, are applied. */
    APPLY,
    /** In the store, or waiting for a thread that reads it. */
    READING,
    /** Until the client has taken a large response. */
    SENDING;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  private static final Stage[] STAGES = Stage.values();

  private final long[] nanos = new long[STAGES.length];
  private @Nullable Stage current;
  private long sinceNanos;

  /** Ends the current stage and begins {@code next}; returns {@link System#nanoTime}. */
  @SuppressWarnings("EnumOrdinal") // Every call has such a table, so it must be small.
  public long enter(Stage next) {
    long now = System.nanoTime();
    Stage ended = current;
    if (ended != null) {
      nanos[ended.ordinal()] += now - sinceNanos;
    }
    current = next;
    sinceNanos = now;
    return now;
  }

  /** The time in {@code stage} up to the last {@link #enter}. */
  @SuppressWarnings("EnumOrdinal") // As above.
  public long nanos(Stage stage) {
    return nanos[stage.ordinal()];
  }

  /** The stage with the most {@link #nanos}. */
  public Stage longest() {
    Stage longest = Stage.PROCESSING;
    for (Stage each : STAGES) {
      longest = nanos(each) > nanos(longest) ? each : longest;
    }
    return longest;
  }
}
