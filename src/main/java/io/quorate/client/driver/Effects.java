package io.quorate.client.driver;

import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.Deque;

/** The effects that steps have recorded on one thread, and that this thread runs in order. */
final class Effects {
  private record Effect(Runnable action, boolean isReport) {}

  private final Deque<Effect> pending = new ArrayDeque<>();
  private int pendingWork;
  private boolean isTelling;

  /** Adds a call, a timer or the like. */
  void addWork(Runnable action) {
    pending.add(new Effect(action, false));
    pendingWork++;
  }

  /** Adds an effect that reaches the application. */
  void addReport(Runnable action) {
    pending.add(new Effect(action, true));
  }

  /** Whether the thread is in the code of the application. */
  boolean isTelling() {
    return isTelling;
  }

  /**
   * Removes the pending work, for a call that the application makes from a report. It may go on to
   * wait for that work, such as the deletion of a key whose loss it has just learned of.
   */
  Effects takeWork() {
    Effects taken = new Effects();
    if (pendingWork > 0) {
      pending.stream().filter(each -> !each.isReport()).map(Effect::action).forEach(taken::addWork);
      pending.removeIf(each -> !each.isReport());
      pendingWork = 0;
    }
    return taken;
  }

  void run() {
    for (Effect next = pending.poll(); next != null; next = pending.poll()) {
      isTelling = next.isReport();
      pendingWork -= isTelling ? 0 : 1;
      try {
        next.action().run();
      } catch (RuntimeException | Error e) {
        if (!next.isReport()) {
          throw e;
        }
        // The other effects must still run.
        System.getLogger("io.quorate.client").log(Level.ERROR, "a recipe cannot report", e);
      }
    }
  }
}
