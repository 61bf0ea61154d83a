package io.quorate.chaos.check;

import io.quorate.chaos.history.Fact;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Builds the finding for one guarantee. It counts the checks, and keeps the first violation with
 * its evidence. Of further violations it keeps only the number, to bound its memory. Not
 * thread-safe.
 */
final class FindingBuilder {
  private final String promise;
  private long checked;
  private long violations;
  private String firstViolation = "";
  private List<Fact> evidence = List.of();
  private long doubts;
  private String doubt = "";

  FindingBuilder(String promise) {
    this.promise = promise;
  }

  /** Counts one check. */
  void countChecked() {
    checked++;
  }

  /** Counts several checks. */
  void countChecked(long count) {
    checked += count;
  }

  /** Records a violation. The facts may be in any order and contain duplicates. */
  @SuppressWarnings("ReferenceEquality") // The same instance, not an equal one.
  void broken(String why, List<? extends Fact> facts) {
    if (violations++ == 0) {
      firstViolation = why;
      List<Fact> distinct = new ArrayList<>();
      for (Fact each : facts) {
        // Two distinct facts may be equal, such as a message that was delivered twice.
        if (distinct.stream().noneMatch(known -> known == each)) {
          distinct.add(each);
        }
      }
      distinct.sort(Comparator.comparingLong(Fact::at));
      evidence = List.copyOf(distinct);
    }
  }

  /** Records something that cannot be decided. */
  void inconclusive(String why) {
    if (doubts++ == 0) {
      doubt = why;
    }
  }

  /** Returns whether nothing was checked. */
  boolean isEmpty() {
    return checked == 0 && violations == 0 && doubts == 0;
  }

  /**
   * Returns the finding; {@code what} names the things that were checked, for one without
   * violations.
   */
  Finding build(String what) {
    if (violations > 0) {
      return Finding.broken(promise, firstViolation + more(violations), checked, evidence);
    }
    if (doubts > 0) {
      return Finding.inconclusive(promise, doubt + more(doubts), checked);
    }
    return Finding.held(promise, checked, what);
  }

  private static String more(long count) {
    return count == 1 ? "" : "; and " + (count - 1) + " more";
  }
}
