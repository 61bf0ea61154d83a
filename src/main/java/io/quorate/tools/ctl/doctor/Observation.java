package io.quorate.tools.ctl.doctor;

import java.util.Optional;

/** A fact, or why it is unknown. */
sealed interface Observation<T> {
  record Known<T>(T fact) implements Observation<T> {}

  /** The question got no response, or was not asked. */
  record Missing<T>(String reason) implements Observation<T> {}

  /** The member has rejected the user, or wants one. */
  record Denied<T>(String reason) implements Observation<T> {}

  default Optional<T> value() {
    return this instanceof Known<T> known ? Optional.of(known.fact()) : Optional.empty();
  }

  /** Why the fact is unknown; empty if it is known. */
  default String reason() {
    return "";
  }
}
