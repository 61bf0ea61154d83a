package io.quorate.simulator.recipes;

import java.util.List;

/** The code of all programs that uses one kind of recipe, and what it may expect. */
interface Users {
  /** Takes a random step in {@code program}, during the faults. */
  void act(Program program);

  /** Called repeatedly after the faults. Begins no new work. */
  default void settle(Program program) {}

  /** Adds what has yet to happen after the faults, besides the end of all calls. */
  default void addMissing(List<Program> running, List<String> missing) {}

  /** Checks the result of the run, when no request is under way. */
  default void verify() {}
}
