package io.quorate.server.admission;

/**
 * What the calls of one class may occupy together, in units of their cost. A call is admitted while
 * anything is left, even if it costs more than that. So every call fits, however small the budget
 * is, and the excess is less than the cost of one call.
 */
public interface Budget {
  /** Whether anything is left. */
  boolean hasRoom();

  /** Occupies {@code cost}, even beyond the budget. */
  void take(long cost);
}
