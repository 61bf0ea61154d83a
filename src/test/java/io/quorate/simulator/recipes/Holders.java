package io.quorate.simulator.recipes;

import io.quorate.base.Bytes;
import io.quorate.simulator.SimFault;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Those who believe that they hold one lock, permit or leadership. */
final class Holders {
  /**
   * One of them.
   *
   * @param permits how many of its kind may hold at a time; 1 excludes all others
   */
  record Holder(Program program, int permits, Bytes key, long fence, BooleanSupplier isHeld) {
    @Override
    public String toString() {
      return program + " with " + key;
    }
  }

  private final Scene scene;
  private final List<Holder> all = new ArrayList<>();
  private long fence;

  Holders(Scene scene) {
    this.scene = scene;
  }

  void add(Holder next) {
    all.removeIf(holder -> !isHeld(holder));
    if (isHeld(next)) {
      all.add(next);
      scene.check(
          all.stream().allMatch(holder -> all.size() <= holder.permits()),
          "too many holders: %s",
          all);
      scene.check(next.fence() > fence, "%s has fence %d after %d", next, next.fence(), fence);
      fence = next.permits() == 1 ? next.fence() : fence;
      // A pause at a random time would rarely meet a holder.
      if (scene.strikes(SimFault.PAUSED_PROGRAM, 20)) {
        next.program().process.pause(scene.upTo(Troubles.MILLIS_MAX));
      }
    }
  }

  /** Only its guard tells a holder in time that an operator has deleted its key. */
  private boolean isHeld(Holder holder) {
    return holder.program().process.isUp()
        && holder.isHeld().getAsBoolean()
        && !scene.isTampered(holder.key());
  }
}
