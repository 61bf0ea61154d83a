package io.quorate.chaos;

import java.util.Set;

/**
 * The members with a part of their own in a run with {@code --sites}, by name.
 *
 * @param preferred those with the highest leader priority
 * @param replicas the read replicas
 */
record Sites(Set<String> preferred, Set<String> replicas) {
  /** All members are alike. */
  static final Sites NONE = new Sites(Set.of(), Set.of());
}
