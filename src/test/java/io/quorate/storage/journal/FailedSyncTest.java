package io.quorate.storage.journal;

import static io.quorate.storage.journal.JournalFixture.append;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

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
      SegmentedLog failing = journal.open();
      JournalFixture.write(failing, append(1, 1, 3));
      journal.failNextSync();
      assertThatIOException().isThrownBy(() -> JournalFixture.write(failing, append(1, 4, 40)));

      SegmentedLog log = journal.open();
      long last = entries(log).size();
      lied += last > 3 ? 1 : 0;
      if (writesMore) {
        JournalFixture.write(log, append(2, last + 1, last + 1));
      }
      List<LogEntry> reliedOn = entries(log);
      journal.ended(true);

      assertThat(entries(journal.open())).as("seed %d", seed).isEqualTo(reliedOn);
    }
    assertThat(lied).as("starts that read the record whose sync failed").isPositive();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theSameHoldsForASegmentThatGrows(boolean failsTruncation) throws IOException {
    for (int seed = 0; seed < SEEDS / 10; seed++) {
      SimJournal journal = new SimJournal(new SeededRandom(seed));
      SegmentedLog failing = journal.open();
      for (int first = 1; first < 3000; first += 50) {
        JournalFixture.write(failing, append(1, first, first + 49));
      }
      journal.failNextSync();
      journal.device.failsTruncation = failsTruncation;
      assertThatIOException()
          .isThrownBy(() -> JournalFixture.write(failing, append(1, 3001, 3050)));
      journal.device.failsTruncation = false;

      List<LogEntry> reliedOn = entries(journal.open());
      journal.ended(true);

      assertThat(reliedOn).hasSize(failsTruncation ? 3050 : 3000);
      assertThat(entries(journal.open())).as("seed %d", seed).isEqualTo(reliedOn);
    }
  }

  private static List<LogEntry> entries(SegmentedLog log) throws IOException {
    return JournalFixture.recover(log, 0, Long.MAX_VALUE).entries();
  }
}
