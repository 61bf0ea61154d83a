package io.quorate.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.History;
import io.quorate.chaos.history.Span;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogRulesTest {
  private static final Fact QUARANTINE = new Fact.LogRead(10, "m1", "the store is in quarantine");

  private static Fact fault(long at, String kind, String member) {
    return new Fact.Fault(new Span(at, at + 1), kind, List.of(member), true, "");
  }

  private static CheckVerdict verdict(Fact... facts) {
    return Checkers.verdict(new LogRules().check(new History(List.of(facts))));
  }

  @Test
  void quarantineOfAHealthyMemberBreaksTheRun() {
    assertThat(verdict(fault(1, "restart", "m1"), QUARANTINE)).isEqualTo(CheckVerdict.BROKEN);
    assertThat(verdict(fault(1, "flip-store", "m2"), QUARANTINE)).isEqualTo(CheckVerdict.BROKEN);
    assertThat(verdict(QUARANTINE, fault(20, "flip-store", "m1"))).isEqualTo(CheckVerdict.BROKEN);
  }

  @Test
  void internalErrorBreaksTheRun() {
    Fact error = new Fact.ErrorLogged(10, "m1", "internal error while serving a client");
    assertThat(verdict(new Fact.LogRead(10, "m1", ""), error)).isEqualTo(CheckVerdict.BROKEN);
  }

  @Test
  void memberThatWasDamagedMayEnterQuarantine() {
    assertThat(verdict(fault(1, "flip-store", "m1"), QUARANTINE)).isEqualTo(CheckVerdict.HELD);
    assertThat(verdict(new Fact.LogRead(10, "m1", ""))).isEqualTo(CheckVerdict.HELD);
  }
}
