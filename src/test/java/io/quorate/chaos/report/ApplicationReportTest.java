package io.quorate.chaos.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.History;
import io.quorate.chaos.history.OperationOutcome;
import io.quorate.chaos.history.Span;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class ApplicationReportTest {
  private static final long SECOND = 1_000_000_000;

  private static Fact lock(int second, String instance, String lock, boolean isHeld) {
    return new Fact.LockUpdate(second * SECOND, instance, lock, 1, isHeld);
  }

  @Test
  void lateWriteNamesTheLocksThatEndedBeforeOrAfterItWasSent() {
    Span late = new Span(4 * SECOND, 8 * SECOND);
    List<Fact> facts =
        List.of(
            lock(1, "alice", "before", true),
            lock(1, "alice", "after", true),
            lock(1, "alice", "kept", true),
            lock(1, "bob", "other", true),
            lock(2, "bob", "other", false),
            lock(3, "alice", "before", false),
            new Fact.Call(late, "alice", "put k = v", OperationOutcome.DONE, "succeeded", true),
            lock(5, "alice", "after", false),
            lock(9, "alice", "kept", false));
    assertThat(ApplicationReport.page(new History(facts), "failed", 1, Instant.EPOCH))
        .containsPattern("it had held after until [\\d:]+05.000, before until [\\d:]+03.000<");
  }
}
