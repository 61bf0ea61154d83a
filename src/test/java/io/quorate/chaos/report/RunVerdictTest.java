package io.quorate.chaos.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.chaos.check.CheckVerdict;
import io.quorate.chaos.check.Finding;
import io.quorate.chaos.history.Fact;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RunVerdictTest {
  private static final Optional<Fact.End> COMPLETE = Optional.of(new Fact.End(1, true, ""));
  private static final Finding HELD = Finding.held("a", 3, "all of it");
  private static final Finding UNKNOWN = Finding.inconclusive("b", "no reason", 0);
  private static final Finding BROKEN = Finding.broken("c", "wrong", 3, List.of());

  private static CheckVerdict verdict(Optional<Fact.End> end, Finding... findings) {
    return RunVerdict.of(end, List.of(findings)).verdict();
  }

  @Test
  void holdsOnlyIfAllHoldInACompleteRun() {
    assertThat(verdict(COMPLETE, HELD, HELD)).isEqualTo(CheckVerdict.HELD);
    assertThat(verdict(COMPLETE, HELD, UNKNOWN)).isEqualTo(CheckVerdict.INCONCLUSIVE);
    assertThat(verdict(COMPLETE)).isEqualTo(CheckVerdict.INCONCLUSIVE);
    assertThat(verdict(Optional.empty(), HELD)).isEqualTo(CheckVerdict.INCONCLUSIVE);
    assertThat(verdict(Optional.of(new Fact.End(1, false, "a disk was full")), HELD))
        .isEqualTo(CheckVerdict.INCONCLUSIVE);
  }

  @Test
  void oneViolationBreaksAnIncompleteRunToo() {
    assertThat(verdict(COMPLETE, HELD, UNKNOWN, BROKEN)).isEqualTo(CheckVerdict.BROKEN);
    assertThat(verdict(Optional.empty(), BROKEN, HELD)).isEqualTo(CheckVerdict.BROKEN);
  }

  @Test
  void hasAReason() {
    assertThat(RunVerdict.of(COMPLETE, List.of(HELD, BROKEN, BROKEN)).reason())
        .isEqualTo("c: wrong, and 1 more");
    assertThat(RunVerdict.of(COMPLETE, List.of(UNKNOWN)).reason()).isEqualTo("b: no reason");
    assertThat(RunVerdict.of(Optional.of(new Fact.End(1, false, "a disk was full")), List.of(HELD)))
        .extracting(RunVerdict::reason)
        .isEqualTo("the run was not completed: a disk was full");
    assertThat(RunVerdict.of(COMPLETE, List.of(HELD, HELD)).reason())
        .isEqualTo("2 guarantees held in 6 checks");
  }
}
