package io.quorate.client.driver;

import java.util.function.Predicate;

/** Which {@link Trouble} a step waits out. */
public enum Patience implements Predicate<Throwable> {
  /** The first failure ends the step. */
  NONE,
  /** For a request of a caller who is told of any refusal. */
  OUTAGE,
  /** For a request of a recipe that has nobody to tell. */
  OUTAGE_OR_FULL,
  /** For a round of such a recipe, which begins again after a loss. */
  UNLESS_FINAL;

  @Override
  public boolean test(Throwable failure) {
    return switch (Trouble.of(failure)) {
      case OUTAGE -> this != NONE;
      case FULL -> this == OUTAGE_OR_FULL || this == UNLESS_FINAL;
      case LOSS -> this == UNLESS_FINAL;
      case FINAL -> false;
    };
  }
}
