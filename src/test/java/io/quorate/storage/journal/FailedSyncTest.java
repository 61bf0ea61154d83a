package io.quorate.storage.journal;

import static io.quorate.storage.journal.JournalFixture.append;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.SeededRandom;
import io.quorate.core.raft.LogEntry;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A start after a failed fsync: the page cache has what the device lacks. */
class FailedSyncTest {
  private static final int SEEDS = 300;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whatAStartReadsSurvivesAPowerLoss(boolean writesMore) throws IOException {
    int lied = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      SimJournal journal = new SimJournal(new SeededRandom(seed));
      journal.open();
      journal.append(List.of(append(1, 1, 3)));
      journal.failSyncOf(List.of(append(1, 4, 40)));
      journal.open();
      long last = journal.entries().size();
      lied += last > 3 ? 1 : 0;
      if (writesMore) {
        journal.append(List.of(append(2, last + 1, last + 1)));
      }
      List<LogEntry> reliedOn = journal.entries();
      journal.close();
      journal.losePower();
      journal.open();
      assertThat(journal.entries()).as("seed %d", seed).isEqualTo(reliedOn);
    }
    assertThat(lied).as("starts that read the record whose sync failed").isPositive();
  }
}
