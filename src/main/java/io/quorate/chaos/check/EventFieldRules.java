package io.quorate.chaos.check;

import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.KeyState;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks create revision, version and previous key-value of a watch event against the change of the
 * same key before it. Let {@code u} be the last known change before the event.
 *
 * <ul>
 *   <li>If the watch covers {@code u}, no change between the two is unknown. A write after a write
 *       then increments the version, and a write after a removal has version 1.
 *   <li>Otherwise there may be unknown changes between them. With the same create revision, the
 *       version must then be greater, but grow by no more than the revision.
 * </ul>
 *
 * The previous key-value may be missing if it is compacted.
 */
final class EventFieldRules {
  /** The revision of the first write to an empty store. */
  private static final long REVISION_MIN = 2;

  private final ObservedChanges observed;
  private final WatchFindings findings;

  EventFieldRules(ObservedChanges observed, WatchFindings findings) {
    this.observed = observed;
    this.findings = findings;
  }

  /**
   * Checks one event.
   *
   * @param start the revision from which its watch covers all events
   * @param withPrevious whether the watch asked for previous key-values
   * @param message the message that contains the event
   */
  void check(Fact.Event event, long start, boolean withPrevious, Fact.WatchMessage message) {
    KeyState row = event.row();
    ObservedChange before = observed.before(row.key(), row.modRevision());
    boolean isKnown = before == null ? start <= REVISION_MIN : before.revision() >= start;
    findings.fields.countChecked();
    String wrong =
        event.isRemoval()
            ? wrongRemoval(before, isKnown)
            : first(invalidFields(row), invalidTransition(row, before, isKnown));
    if (!wrong.isEmpty()) {
      findings.fields.broken(
          row.key() + " at " + row.modRevision() + " " + wrong, evidence(message, before));
    }
    boolean isExpected = withPrevious && isKnown && row.modRevision() - 1 >= observed.compacted();
    if (isExpected || event.previous().isPresent()) {
      findings.previous.countChecked();
      String wrongBefore = wrongPrevious(event, before, isExpected, message);
      if (!wrongBefore.isEmpty()) {
        findings.previous.broken(
            row.key() + " at " + row.modRevision() + " " + wrongBefore, evidence(message, before));
      }
    }
  }

  private static String wrongRemoval(@Nullable ObservedChange before, boolean isKnown) {
    return isKnown && (before == null || before.isRemoval())
        ? "was removed, but was not there"
        : "";
  }

  private static String invalidFields(KeyState row) {
    boolean isFirst = row.createRevision() == row.modRevision();
    return row.version() < 1
            || row.createRevision() < 1
            || row.createRevision() > row.modRevision()
            || isFirst != (row.version() == 1)
            || row.version() - 1 > row.modRevision() - row.createRevision()
        ? numbers(row) + ", which is impossible"
        : "";
  }

  private static String invalidTransition(
      KeyState row, @Nullable ObservedChange before, boolean isKnown) {
    boolean isFirst = row.createRevision() == row.modRevision();
    if (before == null || before.isRemoval()) {
      if (isKnown && !isFirst) {
        return numbers(row) + ", but was not there before";
      }
      return before != null && row.createRevision() <= before.revision()
          ? numbers(row) + ", but was removed at " + before.revision()
          : "";
    }
    if (!before.isComplete()) {
      return isKnown && isFirst ? numbers(row) + ", but was there before" : "";
    }
    KeyState old = before.row();
    boolean isSame = row.createRevision() == old.createRevision();
    boolean follows =
        isKnown
            ? isSame && row.version() == old.version() + 1
            : isSame
                ? row.version() > old.version()
                    && row.version() - old.version() <= row.modRevision() - old.modRevision()
                : row.createRevision() > old.modRevision();
    return follows ? "" : numbers(row) + ", but before " + numbers(old);
  }

  private static String wrongPrevious(
      Fact.Event event,
      @Nullable ObservedChange before,
      boolean isExpected,
      Fact.WatchMessage message) {
    Optional<KeyState> reported = event.previous();
    if (reported.isEmpty()) {
      return isExpected && before != null && !before.isRemoval()
          ? "lacks the previous key-value, " + before.text()
          : "";
    }
    KeyState previous = reported.get();
    if (!previous.key().equals(event.row().key())
        || previous.modRevision() >= event.row().modRevision()) {
      return "has the impossible previous key-value " + previous;
    }
    if (before == null) {
      return "has a previous key-value that no other fact shows";
    }
    boolean isSame =
        before.agrees(new ObservedChange(previous, false, true, null, message))
            && before.revision() == previous.modRevision();
    return isSame ? "" : "has a previous key-value that is not " + before.text();
  }

  private static String numbers(KeyState row) {
    return "has created " + row.createRevision() + " and version " + row.version();
  }

  private static String first(String one, String other) {
    return one.isEmpty() ? other : one;
  }

  private static List<Fact> evidence(Fact.WatchMessage message, @Nullable ObservedChange before) {
    return before == null ? List.of(message) : List.of(before.source(), message);
  }
}
