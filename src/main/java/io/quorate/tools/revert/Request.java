package io.quorate.tools.revert;

import java.util.List;
import java.util.stream.Stream;

/**
 * A removal that no other has caused, with those that it has caused.
 *
 * @param removals the cause, and then the others
 */
record Request(List<Removal> removals) {
  Removal cause() {
    return removals.get(0);
  }

  DeletionStart start() {
    return cause().start();
  }

  /** False for the pods, endpoints and the like that went with another object. */
  boolean isSignificant(Removal removal) {
    return !removal.is(ObjectKey::isRoutine) || removal.equals(cause());
  }

  Stream<Removal> significant() {
    return removals.stream().filter(this::isSignificant);
  }
}
