package io.quorate.node.apply;

import io.quorate.core.statemachine.StateMachine;
import java.util.List;

/**
 * Hears what the applied entries changed. Called on the thread that applies them; must only pass on
 * messages.
 */
public interface ChangeListener {
  /** Whether the events of the next batch need their previous pairs. */
  boolean wantsPrevious();

  /**
   * A batch was applied. Readers do not see it yet, and its proposals are not completed.
   *
   * @param results what each entry did, in log order and without gaps
   */
  void applied(List<StateMachine.Applied> results);

  /**
   * Readers see the batch; its proposals are completed next.
   *
   * @param results the same as in {@link #applied}
   * @param nanos how long it took to apply and publish the batch
   */
  void published(List<StateMachine.Applied> results, long nanos);

  /**
   * A snapshot at {@code revision}, with compact revision {@code compacted}, has replaced the
   * state.
   */
  void restored(long revision, long compacted);

  /** The memtables take {@code bytes} of the heap now. */
  void memtablesChanged(long bytes);
}
